package clientconfig

import (
	"fmt"
	"strings"
	"testing"
)

const startUp = `09:00:00 INFO ConsumerConfig values: 
	group.id = null
	session.timeout.ms = 7000

09:00:01 INFO ConsumerConfig values: 
	client.rack = 
	group.id = parcels
	group.instance.id = null
	partition.assignment.strategy = [class org.apache.kafka.clients.consumer.RoundRobinAssignor, class org.apache.kafka.clients.consumer.RangeAssignor]
	request.timeout.ms = 40000
	sasl.jaas.config = hunter2-secret
	session.timeout.ms = 21000
09:00:02 INFO ProducerConfig values: 
	request.timeout.ms = 5000
09:00:03 INFO ConsumerConfig values: 
	group.id = letters
	group.instance.id = pod-1
	session.timeout.ms = 9000
`

func TestLoggedBlock(t *testing.T) {
	for layout, text := range map[string]string{
		"plain":    startUp,
		"CRLF":     strings.ReplaceAll(startUp, "\n", "\r\n"),
		"prefixed": strings.ReplaceAll(startUp, "\n\t", "\napp-1  |     "),
		"JSON":     `{"m":"` + strings.NewReplacer("\n\t", `\n\t`, "\n", `\n"}`+"\n"+`{"m":"`).Replace(startUp),
	} {
		c, err := Read("app.log", []byte(text), Detect("app.log", []byte(text)), "")
		if err != nil {
			t.Fatalf("%s: %v", layout, err)
		}
		got := fmt.Sprint(c.Group.Value, " ", c.Static != nil, len(c.Notes))
		for _, s := range c.Settings {
			got += fmt.Sprint(" ", s.Value)
		}
		if want := "parcels false 1 [roundrobin range] 40000 21000"; got != want || strings.Contains(fmt.Sprint(c), "hunter2") {
			t.Errorf("%s: got %s, want %s: %+v", layout, got, want, c)
		}
	}
}

func TestLoggedBlockOfGroup(t *testing.T) {
	c, err := ReadLog("app.log", strings.NewReader(startUp), "letters", "")
	if err != nil || c.Static == nil || len(c.Settings) != 1 || c.Settings[0].Line != 18 {
		t.Errorf("letters: %+v, %v", c, err)
	}
	if c, err := ReadLog("app.log", strings.NewReader(startUp), "absent", ""); c != nil || err != nil {
		t.Errorf("absent: %+v, %v", c, err)
	}
}
