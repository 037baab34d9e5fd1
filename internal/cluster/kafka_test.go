//go:build unix

package cluster

import (
	"bytes"
	"os"
	"testing"
)

func TestKafka(t *testing.T) {
	k := startKafka(t, os.Getenv("KAFKA_LIBS"), "/tmp/real/run")
	for _, name := range []string{"app-1", "app-2", "app-3"} {
		k.startApp(name)
	}
	k.settle(3)
	k.injectFaults()
	for _, user := range []string{"reader", "viewer", "guest"} {
		c := must(Connect(k.secure, k.path(user+".properties")))
		s, err := c.Read(t.Context(), Options{})
		if err != nil {
			t.Error(user, err)
			continue
		}
		var b bytes.Buffer
		s.Write(&b)
		writeFile(t, "/tmp/real/"+user+".jsonl", b.String())
	}
	writeFile(t, "/tmp/real/server.log", k.serverLog())
}
