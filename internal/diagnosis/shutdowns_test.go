package diagnosis

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"simulate/incident"
	"simulate/incident/logs"
)

// javaLogs collects the lines of Java consumers of one group.
type javaLogs []string

func (l *javaLogs) say(second float64, client, text string) {
	*l = append(*l, fmt.Sprintf("2026-03-01 10:%02d:%06.3f INFO ConsumerCoordinator - [Consumer clientId=%s, groupId=g] %s",
		int(second)/60, second-float64(int(second)/60*60), client, text))
}

func (l *javaLogs) starts(second float64, client string) {
	l.say(second, client, "Subscribed to topic(s): t")
	l.say(second+0.01, client, "Discovered group coordinator broker:9092 (id: 2147483646 rack: null)")
}

func memberID(client string) string { return client + "-00000000-0000-4000-8000-000000000000" }

func (l *javaLogs) join(second float64, generation int, clients ...string) {
	for _, c := range clients {
		of := fmt.Sprintf("Generation{generationId=%d, memberId='%s', protocol='range'}", generation, memberID(c))
		l.say(second, c, "(Re-)joining group")
		l.say(second+0.5, c, "Successfully joined group with generation "+of)
		l.say(second+0.6, c, "Successfully synced group in generation "+of)
	}
}

func (l *javaLogs) closes(second float64, client string) {
	l.say(second, client, "Member "+memberID(client)+" sending LeaveGroup request to coordinator broker:9092 (id: 2147483646 rack: null) "+
		"due to the consumer is being closed")
}

// replaced returns the logs of a group in which each of some consumers closes in turn, and a new one starts.
func replaced(closing ...string) (l javaLogs) {
	members := []string{"a", "b", "c"}
	for _, c := range members {
		l.starts(0, c)
	}
	l.join(1, 1, members...)
	for i, old := range closing {
		at, next := 60+30*float64(i), old+"x"
		l.closes(at, old)
		members = slices.DeleteFunc(members, func(c string) bool { return c == old })
		l.join(at+2, 2+2*i, members...)
		l.starts(at+9, next)
		l.say(at+9.5, next, "(Re-)joining group")
		members = append(members, next)
		l.join(at+10, 3+2*i, members...)
	}
	return l
}

var clientID = regexp.MustCompile(`(clientId=|memberId='|Member )([a-c]x*)\b(-0{8})?`)

// withOneClientID gives each process a file of its own and the default client ID.
func withOneClientID(lines javaLogs) fstest.MapFS {
	files := fstest.MapFS{}
	for _, line := range lines {
		process := clientID.FindStringSubmatch(line)[2]
		if files[process+".log"] == nil {
			files[process+".log"] = &fstest.MapFile{}
		}
		line = clientID.ReplaceAllString(line, "${1}consumer-g-1$3")
		line = strings.ReplaceAll(line, "-00000000-0000-4", fmt.Sprintf("-%08x-0000-4", process))
		files[process+".log"].Data = append(files[process+".log"].Data, line+"\n"...)
	}
	return files
}

func groupIn(t *testing.T, files fstest.MapFS) *incident.Group {
	t.Helper()
	r, err := logs.Open(slices.Sorted(maps.Keys(files)), nil, logs.Options{FS: files})
	if err != nil {
		t.Fatal(err)
	}
	a, err := incident.Analyze(t.Context(), r, incident.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return &a.Groups[0]
}

func TestShutdownsInClientLogs(t *testing.T) {
	const unknownMember = "SyncGroup failed: The coordinator is not aware of this member. Need to re-join the group."
	with := func(l javaLogs, second float64, client, text string) javaLogs {
		l.say(second, client, text)
		return l
	}
	for name, c := range map[string]struct {
		logs javaLogs
		want string
	}{
		"deployment":                   {replaced("a", "b", "c"), `no-problem-found: "g" rebalanced 7 times and is Stable [restarts]`},
		"deployment and rollback":      {replaced("a", "b", "c", "ax", "bx", "cx"), "no-problem-found"},
		"three deployments":            {replaced("a", "b", "c", "ax", "bx", "cx", "axx", "bxx", "cxx"), "frequent-rebalances"},
		"one consumer stays":           {replaced("a", "b", "ax", "bx", "axx", "bxx"), "frequent-rebalances"},
		"short-lived consumers":        {replaced("a", "ax", "axx", "axxx", "axxxx"), "frequent-rebalances"},
		"SyncGroup fails after close":  {with(replaced("a", "b", "c"), 60.05, "a", unknownMember), "no-problem-found"},
		"SyncGroup fails for a member": {with(replaced("a", "b", "c"), 60.05, "b", unknownMember), "eviction"},
	} {
		slices.Sort(c.logs)
		if got := transcript(t, strings.Join(c.logs, "\n")); !strings.HasPrefix(got, "java "+c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
		verdict, _, _ := strings.Cut(c.want, ":")
		if got := Diagnose(groupIn(t, withOneClientID(c.logs)), incident.Options{})[0]; string(got.Verdict) != verdict {
			t.Errorf("%s, with one client ID: got %s (%s), want %s", name, got.Verdict, got.Summary, verdict)
		}
	}
}

// A commit that reaches the former coordinator is retried. Only one that the group refuses can repeat records.
func TestACommitErrorOfTheCoordinatorIsNoRefusal(t *testing.T) {
	for reason, refused := range map[string]bool{
		"This is not the correct coordinator.":                         false,
		"The coordinator is not available.":                            false,
		"Specified group generation id is not valid.":                  true,
		"The group is rebalancing, so a rejoin is needed.":             true,
		"The coordinator is loading and hence can't process requests.": false,
	} {
		log := "2026-03-01 10:00:00.000 WARN ConsumerCoordinator - [Consumer clientId=a, groupId=g] " +
			"Offset commit failed on partition t-0 at offset 7: " + reason
		if n := analyzed(t, log).Groups[0].Clients[0].CommitsRefused; n > 0 != refused {
			t.Errorf("%s: %d refused commits", reason, n)
		}
	}
}

// A new process shows its start before it has a member ID, and again when it gets one.
func TestARestartIsCountedOnce(t *testing.T) {
	old, next := replaced(), javaLogs{}
	old.closes(60, "a")
	old.join(62, 2, "b", "c")
	next.starts(69, "a")
	next.say(69.5, "a", "(Re-)joining group")
	next.join(70, 3, "a")
	old.join(70, 3, "b", "c")
	slices.Sort(old)
	files := fstest.MapFS{
		"old.log": {Data: []byte(strings.Join(old, "\n") + "\n")},
		"new.log": {Data: []byte(strings.Join(next, "\n") + "\n")},
	}
	if got := groupIn(t, files).Causes[0].Text; !strings.HasPrefix(got, "1 member left, and 1 joined") {
		t.Error(got)
	}
}
