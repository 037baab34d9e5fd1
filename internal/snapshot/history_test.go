package snapshot

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"simulate/sim/assignors"
	"simulate/sim/coordinator"
	"simulate/sim/wire"
)

// offsetsTopic writes records to one partition of a History.
type offsetsTopic struct {
	*History
	offset int64
}

func newOffsetsTopic() *offsetsTopic {
	return &offsetsTopic{History: NewHistory(func(string) bool { return true })}
}

func (o *offsetsTopic) write(atMs int64, r coordinator.Record) {
	key, value := coordinator.Encode(r)
	o.Add(0, o.offset, atMs, key, value)
	o.offset++
}

// generation writes a generation in which member i owns partition i. The session timeout is 10s.
func (o *offsetsTopic) generation(atMs int64, group string, number int, members ...int32) {
	r := coordinator.GroupMetadataRecord{
		Group: group, ProtocolType: "consumer", Protocol: "range", Generation: wire.Generation(number), StateTimestampMs: atMs,
	}
	for _, m := range members {
		r.Members = append(r.Members, coordinator.MemberRecord{
			Member: wire.MemberID(fmt.Sprint("m", m)), SessionTimeoutMs: 10_000, RebalanceTimeoutMs: 60_000,
			Assignment: assignors.EncodeAssignment([]wire.TopicPartition{{Topic: "orders", Partition: m}}, nil, 0),
		})
	}
	o.write(atMs, r)
}

// commits writes a commit a second for each of the members, at 10 records a second.
func (o *offsetsTopic) commits(fromMs, toMs int64, group string, members ...int32) {
	for at := fromMs; at <= toMs; at += 1000 {
		for _, m := range members {
			r := &coordinator.OffsetCommitRecord{Group: group}
			r.TopicPartition, r.Offset = wire.TopicPartition{Topic: "orders", Partition: m}, at/100
			o.write(at, r)
		}
	}
}

func (o *offsetsTopic) snapshot() *Snapshot {
	s := &Snapshot{}
	o.Into(s)
	return s
}

func TestCommitsShowHowAMemberWasRemoved(t *testing.T) {
	for _, c := range []struct {
		name                  string
		othersUntil, removeAt int64 // the member's last commit is at 20s
		want                  Exit
	}{
		{"at once", 21_000, 21_500, Left},
		{"after a session timeout", 31_000, 31_500, Expired},
		{"after max.poll.interval.ms", 80_000, 81_000, Stalled},
		{"after neither", 50_000, 50_500, Undecided},
		{"after the traffic stopped", 20_000, 31_500, Undecided},
	} {
		o := newOffsetsTopic()
		o.generation(1000, "g", 1, 0, 1)
		o.commits(2000, 20_000, "g", 0, 1)
		o.commits(21_000, c.othersUntil, "g", 0)
		o.generation(c.removeAt, "g", 2, 0)
		s := o.snapshot()
		removed := s.Changes[slices.IndexFunc(s.Changes, func(c Change) bool { return c.Kind == Removed })]
		if got, evidence := removed.Exit(Circumstances{}); got != c.want || removed.Member.ID != "m1" {
			t.Errorf("%s: got exit %d of %s (%s), want %d", c.name, got, removed.Member.ID, evidence, c.want)
		}
		if topic := s.Topics[0]; topic.Partitions != 2 || topic.Records*1000/topic.PeriodMs != 20 {
			t.Errorf("%s: got %+v, want 2 partitions and 20 records a second", c.name, topic)
		}
	}
}

func TestCompactionCutsTheHistory(t *testing.T) {
	o := newOffsetsTopic()
	o.generation(1000, "quiet", 4, 0)
	o.generation(2000, "busy", 9, 0, 1)
	o.offset += 1000
	o.commits(50_000, 50_000, "busy", 0)
	o.generation(60_000, "busy", 10, 0)
	s := o.snapshot()
	for _, g := range s.Groups {
		if g.HistoryFromMs != 50_000 || g.HistoryCut != compacted || len(g.Members) != 1 {
			t.Errorf("got %+v, want one member and a history from the first record after the gap", g)
		}
	}
	if got := describe(s.Changes); got != "Member m1 was removed; Generation 10, members: 1" {
		t.Errorf("got %s", got)
	}
}

func describe(changes []Change) string {
	var all []string
	for _, c := range changes {
		all = append(all, c.Describe())
	}
	return strings.Join(all, "; ")
}

func TestOnlyTheBusiestGroupLosesHistory(t *testing.T) {
	o := newOffsetsTopic()
	o.generation(1, "quiet", 1, 0)
	for i := range mostChanges + 1 {
		o.add(o.group("busy", 0), Change{Kind: Generation, AtMs: int64(i + 2)})
	}
	s := o.snapshot()
	if len(s.Changes) > mostChanges || s.Group("busy").HistoryCut != dropped || len(s.Only("quiet").Changes) != 2 {
		t.Errorf("got %d changes and the groups %+v", len(s.Changes), s.Groups)
	}
}

const (
	printedMembers = `"members":[{"memberId":"a","groupInstanceId":null,"clientId":"app","clientHost":"/10.0.0.1",` +
		`"rebalanceTimeout":60000,"sessionTimeout":10000,`
	printedGroup = `"data":{"protocolType":"consumer","generation":1,"protocol":"range","leader":"a","currentStateTimestamp":5000,` + printedMembers

	formatted = `{"key":{"type":2,"data":{"group":"g"}},"value":{"version":3,` + printedGroup +
		`"subscription":"AAAAAAABAAZvcmRlcnP/////","assignment":"AAAAAAABAAZvcmRlcnMAAAABAAAAAv////8="}]}}}`
	dumped = `| offset: 7 CreateTime: 5000 keySize: 5 valueSize: 99 sequence: 0 headerKeys: [] key: {"type":"2","data":{"group":"g"}} ` +
		`payload: {"version":"3",` + printedGroup +
		`"subscription":{"topics":["orders"]},"assignment":{"assignedPartitions":[{"topic":"orders","partitions":[2]}]}}]}}`
)

var printed = map[string]struct{ text, note, cut string }{
	"formatter":             {text: formatted + "Processed a total of 1 messages\n"},
	"formatter, cut off":    {text: "a warning\r\n" + formatted + formatted[:90], note: "damaged records: 1"},
	"formatter of 3.9":      {text: strings.Replace(formatted, `"type":2`, `"version":2`, 1) + "\n"},
	"filtered dump":         {text: dumped + "\r\n"},
	"dump after compaction": {text: "Dumping __consumer_offsets-3/0.log\nbaseOffset: 7 lastOffset: 7\n" + dumped, cut: compacted},
}

func TestOutputOfKafkasTools(t *testing.T) {
	for name, c := range printed {
		s, err := Read(name, strings.NewReader(c.text))
		if err != nil || !Detect([]byte(c.text)) || len(s.Groups) != 1 {
			t.Fatalf("%s: got %+v, %v", name, s, err)
		}
		got := fmt.Sprint(s.Groups[0].Members, s.Topics[0].Partitions, describe(s.Changes))
		if want := "[{a  app /10.0.0.1 10000 60000 [orders] 0 [] false}] 3Member a (app on /10.0.0.1) joined; Generation 1, members: 1"; got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
		if notes := strings.Join(s.Notes, ""); !strings.Contains(notes, c.note) || c.note == "" && notes != "" || s.Groups[0].HistoryCut != c.cut {
			t.Errorf("%s: got the notes %q and the cut %q", name, notes, s.Groups[0].HistoryCut)
		}
	}
}

// The dump is of a real broker, without its commits.
func TestDumpOfBothProtocols(t *testing.T) {
	packed, err := os.ReadFile("testdata/dump-4.4.0.txt.gz")
	if err != nil {
		t.Fatal(err)
	}
	text, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	s, err := Read("dump", text)
	if err != nil || len(s.Groups) != 9 || s.Notes != nil {
		t.Fatalf("got %+v, %v", s, err)
	}
	for name, want := range map[string]string{
		"classic-stable":  "classic range [30000/240000 45000/300000 45000/300000]",
		"classic-static":  "classic cooperative-sticky [10000/300000 10000/300000]",
		"consumer-stable": "consumer uniform [0/240000 0/300000 0/60000]",
		"migrating":       "consumer  [0/300000 45000/300000]",
	} {
		var timeouts []string
		g := s.Group(name)
		for _, m := range g.Members {
			timeouts = append(timeouts, fmt.Sprintf("%d/%d", m.SessionTimeoutMs, m.RebalanceTimeoutMs))
		}
		slices.Sort(timeouts)
		if got := fmt.Sprint(g.Protocol, " ", g.Assignor, " ", timeouts); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestUnusableFiles(t *testing.T) {
	for text, want := range map[string]string{
		`{"schema":"simulate.snapshot/2"}`:                     "newer than this version",
		`{"schema":"simulate.snapshot/1","change_count":2}`:    "it has 0 of 2 changes",
		`{"schema":"simulate.snapshot/1"}` + "\n" + `{"at_ms"`: "line 2 is truncated",
		"g::GroupMetadata(groupId=g, generation=2)":            "older Kafka tool",
	} {
		if _, err := Read("file", strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) || !Detect([]byte(text)) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	stored, err := os.ReadFile("testdata/version1.jsonl")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(string(stored))
	for _, c := range printed {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if s, err := Read("file", strings.NewReader(text)); err == nil {
			checkSaving(t, s)
		}
	})
}

// FuzzPrinted changes only the types and the data of two records, so that every input is recognised and gets past the
// envelope of either tool. Fuzz with -fuzzminimizetime 100x: by default, each new input is minimised for up to a minute.
func FuzzPrinted(f *testing.F) {
	const classic, commit, member = 2, 1, 5
	f.Add(uint8(classic), `"generation":1,"members":[{"memberId":"a"}]`, uint8(classic), `"generation":2,"members":[]`)
	f.Add(uint8(classic), `"members":[{"memberId":"a","assignment":"AAAAAAABAAF0AAAAAQAAAAD/////"}]`, uint8(commit), `"offset":5`)
	f.Add(uint8(member), `"clientId":"c","subscribedTopicNames":["t"]`, uint8(member+3), `"memberEpoch":1,"state":1`)
	f.Add(uint8(member-2), `"epoch":2`, uint8(member+1), `"assignmentEpoch":2`)
	f.Fuzz(func(t *testing.T, firstType uint8, first string, secondType uint8, second string) {
		const key = `"data":{"group":"g","groupId":"g","memberId":"a","topic":"t","partition":0}`
		for _, format := range []string{
			`{"key":{"type":%[2]d,` + key + `},"value":{"version":3,"data":{"protocolType":"consumer",%[3]s}}}`,
			`| offset: %[1]d CreateTime: %[1]d000 keySize: 5 key: {"type":"%[2]d",` + key +
				`} payload: {"version":"3","data":{"protocolType":"consumer",%[3]s}}`,
		} {
			text := fmt.Sprintf(format, 1, firstType%9, first) + "\n" + fmt.Sprintf(format, 2, secondType%9, second)
			s, err := Read("file", strings.NewReader(text))
			if err != nil {
				t.Fatalf("a damaged record must be skipped, but: %v\n%s", err, text)
			}
			checkSaving(t, s)
		}
	})
}

func checkSaving(t *testing.T, s *Snapshot) {
	t.Helper()
	var saved bytes.Buffer
	if err := s.Write(&saved); err != nil {
		t.Fatal(err)
	}
	if again, err := Read("saved", &saved); err != nil || len(again.Changes) != len(s.Changes) {
		t.Errorf("the snapshot does not survive saving: %v", err)
	}
}

// BenchmarkHistory has 500 groups, whose every fiftieth round of commits is followed by a rebalance.
func BenchmarkHistory(b *testing.B) {
	for _, records := range []int64{100_000, 1_000_000} {
		b.Run(fmt.Sprint(records), func(b *testing.B) {
			for b.Loop() {
				o := newOffsetsTopic()
				for round := 0; o.offset < records; round++ {
					for g := range 500 {
						at, name := int64(round+1)*1000, fmt.Sprint("group-", g)
						if round%50 == 0 {
							o.generation(at, name, round/50+1, 0, 1, int32(2+round/50%2))
						}
						o.commits(at, at, name, 0, 1)
					}
				}
				o.snapshot()
			}
		})
	}
}
