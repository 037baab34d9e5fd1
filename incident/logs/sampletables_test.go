package logs

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// testdata/cli is the output of Kafka 4.4.0's kafka-consumer-groups for groups in known states.
func TestRecordedTables(t *testing.T) {
	const reconciling = `text="(Reconciling|rebalancing)"`
	truth := map[string]string{
		"classic-stable": "(members=3 )?state=Stable", "classic-static": "(members=2 )?state=Stable",
		"consumer-stable": "(members=3 )?state=Stable", "migrating": "(members=2 )?state=Stable",
		"classic-empty": "(members=0 )?state=Empty", "consumer-empty": "(members=0 )?state=Empty",
		"consumer-reconciling": "(members=3 )?" + reconciling, "consumer-static-away": "(members=2 )?" + reconciling,
		// The offsets table omits the new member, which has no partitions.
		"classic-rebalancing": `((members=3 )?state=PreparingRebalance|members=[23] text="rebalancing")`,
		"missing":             "state=Dead",
	}
	awaited := map[string]string{
		"consumer-reconciling": `member="7wJI\w+" list=\["\w+"\] members=3 text="Reconciling" details=\S+ partitions=\["orders-2"\]`,
		"consumer-static-away": `member="3k_q\w+" list=\["\w+"\] members=2 text="Reconciling" details=\S+`,
	}
	files, err := os.ReadDir("testdata/cli")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		got := readPaths(t, "", Options{}, "testdata/cli/"+file.Name())
		group, command, _ := strings.Cut(file.Name(), ".")
		groups := 9
		if truth[group] != "" {
			groups = 1
		}
		equal(t, file.Name(), groups, len(got.events))
		undecided := strings.Contains(truth[group], "Stable") && !strings.Contains(command, "state")
		equal(t, file.Name()+" warns", undecided, got.warning != "")
		for _, e := range got.events {
			name := strings.Split(e, `"`)[1]
			want := truth[name]
			if awaited[name] != "" && strings.Contains(command, "members-verbose") {
				want = awaited[name]
			}
			if undecided {
				want = strings.Replace(want, " )?state=Stable", ")", 1)
			}
			if !regexp.MustCompile(`" (generation=\d )?` + want + "$").MatchString(e) {
				t.Errorf("%s: got %s, want %s", file.Name(), e, want)
			}
		}
	}
}
