package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"simulate/internal/diagnosis/finding"
	"simulate/internal/testenv"
)

// How client logs were collected must not change the answer that they give together with the broker's.

var labIncidents = []string{"alerts", "billing", "clicks", "ledger", "mailer", "orders", "quotes", "stock", "tracks", "visits"}

// withClients returns the files with each line of the clients changed.
func (l logFiles) withClients(change func(line string) string) logFiles {
	changed := logFiles{"server.log": l["server.log"]}
	for name, lines := range l {
		for _, line := range lines {
			if name != "server.log" {
				changed[name] = append(changed[name], change(line))
			}
		}
	}
	return changed
}

func (l logFiles) ahead(d time.Duration) logFiles {
	const layout = "[2006-01-02 15:04:05,000]"
	return l.withClients(func(line string) string {
		at, err := time.Parse(layout, line[:min(len(line), len(layout))])
		if err != nil {
			return line
		}
		return at.Add(d).Format(layout) + line[len(layout):]
	})
}

func (l logFiles) onlyWarnings() logFiles {
	return l.withClients(func(line string) string {
		if !strings.Contains(line, "] WARN ") {
			return ""
		}
		return line
	})
}

func TestTheClientsZoneChangesNoAnswer(t *testing.T) {
	for _, name := range testenv.Sample(labIncidents) {
		files := labLogs(t, name)
		want := files.answer(t)
		for _, zone := range []time.Duration{time.Hour, -8 * time.Hour, 330 * time.Minute} {
			if got := files.ahead(zone).answer(t); got != want {
				t.Errorf("%s, %v ahead:\ngot  %swant %s", name, zone, got, want)
			}
		}
	}
}

func TestALogMovesOnlyByItsTrueOffset(t *testing.T) {
	for kind, c := range map[string]struct {
		ahead    time.Duration
		warnings bool
	}{"exact": {}, "exact warnings": {0, true}, "skew": {4 * time.Second, false}, "warnings in a zone": {2 * time.Hour, true}} {
		moved := 0
		for _, name := range labIncidents {
			files := labLogs(t, name).ahead(c.ahead)
			if c.warnings {
				files = files.onlyWarnings()
			}
			_, found := files.read(t, nil)
			for file, d := range found {
				if moved++; (d - c.ahead).Abs() > time.Second/2 {
					t.Errorf("%s: %s is moved by %v", kind, file, d)
				}
			}
		}
		if c.ahead != 0 && moved == 0 {
			t.Errorf("%s: no log is moved", kind)
		}
	}
}

func TestOverlappingFilesChangeNoAnswer(t *testing.T) {
	for _, name := range testenv.Sample(labIncidents) {
		whole, rotated, copied := labLogs(t, name), logFiles{}, logFiles{}
		for file, lines := range whole {
			rotated[file+".1"], rotated[file] = lines[:len(lines)*4/5], lines[len(lines)/3:]
			copied["0-"+file], copied[file] = lines[:len(lines)*2/3], lines
		}
		for kind, files := range map[string]logFiles{"rotated": rotated, "copied": copied} {
			if got, want := files.answer(t), whole.answer(t); got != want {
				t.Errorf("%s, %s:\ngot  %swant %s", name, kind, got, want)
			}
		}
	}
}

func formedWith(members ...string) (lines []string) {
	for _, id := range members {
		lines = append(lines, addedAt("00:00,000", id))
	}
	return append(lines,
		brokerLine("00:00,001", "Preparing to rebalance group g in state PreparingRebalance with old generation 0 "+
			"(reason: Adding new member "+members[0]+" with group instance id null; client reason: not provided)."),
		brokerLine("00:03,000", fmt.Sprintf("Stabilized group g generation 1 with %d members.", len(members))),
		brokerLine("00:03,010", fmt.Sprintf("Assignment received from leader %s for group g for generation 1. "+
			"The group has %d members, 0 of which are static.", members[0], len(members))))
}

func addedAt(at, member string) string {
	return brokerLine(at, "Pending dynamic member with id "+member+" joins group g in Empty state. Adding to the group now.")
}

func expiredAt(at, member string) string {
	return brokerLine(at, "Member "+member+" in group g has failed, removing it from the group.")
}

func TestLaterJoinsOfAMemberProveNoZone(t *testing.T) {
	files := logFiles{"server.log": formedWith(someMember)}
	for i, at := range []string{"15:00,100", "22:10,000", "41:30,000"} {
		files["app.log"] = append(files["app.log"], clientLine(at,
			fmt.Sprintf("Successfully joined group with generation Generation{generationId=%d, memberId='%s', protocol='range'}",
				i+2, someMember)))
		if _, moved := files.read(t, nil); moved != nil {
			t.Errorf("after %d joins: moved by %v", i+1, moved)
		}
	}
}

func TestPodsThatBeginAlikeInOneSecondStayApart(t *testing.T) {
	lines := saramaLines(slices.Repeat([]string{"00:04 client/metadata fetching metadata for all topics"}, 20)...)
	if a, _ := (logFiles{"a.log": lines, "b.log": lines}).read(t, nil); len(a.Groups[0].Clients) != 2 {
		t.Errorf("got %d clients, want 2", len(a.Groups[0].Clients))
	}
}

func saramaLines(lines ...string) []string {
	all := append([]string{
		"00:00 client/coordinator coordinator for g is #1 (broker:9092)", "00:03 consumer/broker/1 added subscription to t/0",
	}, lines...)
	for i := range all {
		all[i] = "[sarama] 2026/01/01 00:" + all[i] + "\n"
	}
	return all
}

func TestSaramaShowsThatTheBrokerLogEndsEarly(t *testing.T) {
	for ended, want := range map[string]finding.Verdict{
		"closed dead subscription to t/0":                                     finding.Inconclusive,
		"abandoned subscription to t/0 because consuming was taking too long": finding.NoProblem,
	} {
		files := logFiles{
			"server.log": formedWith(someMember),
			"app.log":    saramaLines("01:00 consumer/broker/1 "+ended, "01:02 consumer/broker/1 added subscription to t/0"),
		}
		if files.verdict(t) != want {
			t.Errorf("%s: %s", ended, files.answer(t))
		}
	}
}

func TestAnotherPodsStartupProvesNoRestart(t *testing.T) {
	files := logFiles{
		"server.log": append(formedWith(someMember), expiredAt("01:00,000", someMember)),
		"all.log":    saramaLines("00:40 Successfully initialized new client", "01:20 consumergroup/session/"+someMember+"/1 released"),
	}
	if len(files.worst(t).Findings[0].Candidates) == 0 {
		t.Error(files.answer(t))
	}
}

// sessionLostAt returns librdkafka's line for a session timeout, some seconds after the start of the broker's log.
func sessionLostAt(second int) []string {
	return []string{fmt.Sprintf("%%4|%d.000|SESSTMOUT|c1#consumer-1| [thrd:main]: Consumer group session timed out (in join-state steady) "+
		"after 45000 ms without a successful response from the group coordinator (broker 1, last error was Success): "+
		"revoking assignment and rejoining group\n", time.Date(2026, 1, 1, 0, 0, second, 0, time.UTC).Unix())}
}

func TestAClockDoesNotTurnAPauseIntoNetworkLoss(t *testing.T) {
	const resumed = 80
	files := logFiles{"server.log": oneEviction()}
	for _, ahead := range []int{0, -2, -5, 3600} {
		files["app.log"] = sessionLostAt(resumed + ahead)
		if got := files.answer(t); !strings.Contains(got, "process pause") || ahead >= 0 && strings.Contains(got, "network") {
			t.Errorf("%ds ahead: %s", ahead, got)
		}
	}
}

func TestOnePodsLogDoesNotSplitASharedOutage(t *testing.T) {
	other := strings.Replace(someMember, "c1", "c2", 1)
	files := logFiles{"app.log": sessionLostAt(60), "server.log": slices.Concat(formedWith(someMember, other), []string{
		expiredAt("01:00,000", someMember), expiredAt("01:00,300", other),
		addedAt("01:20,000", memberID("c1")), addedAt("01:20,300", memberID("c2")),
	})}
	if got := files.answer(t); !strings.Contains(got, "lost 2 members") {
		t.Error(got)
	}
}

func TestARefusedLibrdkafkaMemberIsNoGroupOfItsOwn(t *testing.T) {
	files := logFiles{
		"server.log": {brokerLine("00:00,000", "[GroupId g] Static member bbbbbbbbbbbbbbbbbbbbbb with instance id c1 cannot join the group "+
			"because the instance id is owned by member aaaaaaaaaaaaaaaaaaaaaa.")},
		"app.log": {"%0|1767225600.003|FATAL|c1#consumer-1| [thrd:main]: Fatal error: Broker: The instance ID is still used by " +
			"another member in the consumer group\n"},
	}
	if a, _ := files.read(t, nil); len(a.Groups) != 1 || len(a.Groups[0].Clients) != 1 || a.Groups[0].Name != "g" {
		t.Errorf("got %d groups, want g with its client", len(a.Groups))
	}
}

func TestALateBrokerLogHidesNoSlowRevocation(t *testing.T) {
	const member = "Member aaaaaaaaaaaaaaaaaaaaaa "
	files := logFiles{
		"server.log": {brokerLine("01:00,010", "[GroupId g] "+member+"new assignment state: epoch=3, previousEpoch=2, state=STABLE, "+
			"assignedPartitions=[] and revokedPartitions=[].")},
		"app.log": {
			clientLine("00:10,000", member+"with epoch 2 transitioned from STABLE to RECONCILING."),
			clientLine("01:00,000", "Adding newly assigned partitions: []"),
		},
	}
	if !files.verdict(t).Problem() {
		t.Error(files.answer(t))
	}
}

func oneEviction() []string {
	return append(formedWith(someMember), expiredAt("01:00,000", someMember), addedAt("01:20,005", memberID("c1")))
}

func TestSaramasFailedDialsAreConnectionErrors(t *testing.T) {
	const consuming = "kafka: error while consuming t/0: "
	for _, failed := range []string{"client/metadata got error from broker 1 while fetching metadata: ", consuming} {
		files := logFiles{"server.log": oneEviction(), "app.log": saramaLines("01:10 "+failed+"dial tcp 10.0.0.1:9092: i/o timeout",
			"01:20 "+consuming+"kafka server: The provided member is not known in the current generation")}
		if cause := files.worst(t).Findings[0].Cause; !strings.Contains(cause, "failed to connect") {
			t.Errorf("%s%s", failed, cause)
		}
	}
}

func TestAPeersLogShowsTheLibraryOfAnEvictedMember(t *testing.T) {
	files := logFiles{"server.log": oneEviction(), "peer.log": {
		`{"level":"INFO","timestamp":"2026-01-01T00:00:03.020Z","logger":"kafkajs","message":"[ConsumerGroup] Consumer has joined the group",` +
			`"groupId":"g","memberId":"` + memberID("c2") + `"}` + "\n",
	}}
	if title := files.worst(t).Title; !strings.HasPrefix(title, "slow") {
		t.Error(title)
	}
}

func TestALogThatBeginsAfterTheJoinShowsTheLibrary(t *testing.T) {
	const line = `{"level":"INFO","timestamp":"2026-01-01T00:01:%sZ","logger":"kafkajs","groupId":"g","message":%s}` + "\n"
	files := logFiles{"server.log": oneEviction(), "app.log": {
		fmt.Sprintf(line, "20.000", `"[Runner] The coordinator is not aware of this member, re-joining the group"`),
		fmt.Sprintf(line, "22.000", `"[ConsumerGroup] Consumer has joined the group","memberId":"`+memberID("c1")+`"`),
	}}
	if title := files.worst(t).Title; !strings.HasPrefix(title, "slow") {
		t.Error(title)
	}
}

func TestAnUnansweredHeartbeatExplainsAnExpiry(t *testing.T) {
	const member = "[GroupId g] Member aaaaaaaaaaaaaaaaaaaaaa "
	files := logFiles{"server.log": {
		brokerLine("01:00,000", member+"fenced from the group because the member session expired."),
		brokerLine("01:30,000", member+"joins the consumer group using the consumer protocol."),
	}}
	// A paused process notices only when it resumes.
	for second, decided := range map[int]bool{20: true, 89: false} {
		files["app.log"] = []string{fmt.Sprintf("%%5|%d.000|REQTMOUT|c1#consumer-1| [thrd:GroupCoordinator]: GroupCoordinator/1: "+
			"Timed out ConsumerGroupHeartbeatRequest in flight (after 5001ms, timeout #0)\n", 1767225600+second)}
		if title := files.worst(t).Title; (title == "network loss") != decided {
			t.Errorf("at %ds: %s", second, title)
		}
	}
}
