package textfmt

import (
	"strings"
	"testing"
	"time"
)

func TestUnits(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range [][2]string{
		{Duration(0), "0s"}, {Duration(ms / 5), "<1ms"}, {Duration(250 * ms), "250ms"}, {Duration(3240 * ms), "3.2s"},
		{Duration(9990 * ms), "10s"}, {Duration(59600 * ms), "1m00s"}, {Duration(-239400 * ms), "-3m59s"},
		{Duration(time.Hour - ms), "1h00m"},
		{PartitionMinutes(0), "0"}, {PartitionMinutes(ms), "<0.1"}, {PartitionMinutes(1913437 * ms), "31.9"},
		{PartitionMinutes(20 * time.Hour), "1,200"}, {Count(-123456), "-123,456"}, {Count(999), "999"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %s, want %s", c[0], c[1])
		}
	}
}

func TestLayout(t *testing.T) {
	var p Page
	p.Labelled("Cause", "One.", "", "Two.")
	p.Table(Table{Head: []string{"Option", "Longest\nwait"}, Rows: [][]string{{strings.Repeat("word ", 15) + "end", "4m00s"}}, Align: "l"})
	p.Command("Try: ", "simulate run x", "--set", strings.Repeat("k", 60))
	want := `Cause    One.
         Two.
Option                                                                   Longest
                                                                            wait
word word word word word word word word word word word word word word      4m00s
word end
Try: simulate run x --set \
  ` + strings.Repeat("k", 60) + "\n"
	if p.String() != want {
		t.Errorf("got\n%s\nwant\n%s", p.String(), want)
	}
}

func TestTableKeepsSettingWhole(t *testing.T) {
	const setting = "group.consumer.migration.policy=bidirectional"
	var p Page
	p.Table(Table{Head: []string{"Fix", "Effect"}, Rows: [][]string{{"Set " + setting, strings.Repeat("word ", 15)}}, Align: "ll"})
	if !strings.Contains(p.String(), setting) {
		t.Error(p.String())
	}
}

func TestSqueeze(t *testing.T) {
	const text = "headline\n\nsettings\n\ntable\n\nnext\n"
	for height, want := range map[int]string{
		7: text, 6: "headline\n\nsettings\n\ntable\nnext\n", 5: "headline\nsettings\n\ntable\nnext\n", 1: "headline\nsettings\ntable\nnext\n",
	} {
		if got := string(Squeeze([]byte(text), height)); got != want {
			t.Errorf("%d lines: got %q, want %q", height, got, want)
		}
	}
}
