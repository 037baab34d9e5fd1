package scenario

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestAssignorAcrossProtocols checks what a restart or a flag that changes the protocol keeps of the fleet's assignor.
func TestAssignorAcrossProtocols(t *testing.T) {
	const (
		consumer = `group.protocol = "consumer"`
		classic  = `group.protocol = "classic"`
		remote   = `group.remote.assignor = "range"`
		flag     = "group.protocol=consumer"
	)
	balancer := func(name string) string { return `partition.assignment.strategy = "` + name + `"` }
	for _, c := range []struct{ client, fleet, event, set, want, rule string }{
		{"franz-go", balancer("roundrobin"), consumer, "", "classic roundrobin", RuleBalancerStaysClassic},
		{"franz-go", balancer("roundrobin"), "", flag, "classic roundrobin", RuleBalancerStaysClassic},
		{"franz-go", balancer("roundrobin"), consumer + "," + balancer("sticky"), "", "consumer uniform", ""},
		{"franz-go", balancer("roundrobin"), consumer + "," + remote, "", "consumer range", ""},
		{"franz-go", balancer("range"), consumer, "", "consumer range", ""},
		{"franz-go", balancer("range"), "", flag, "consumer range", ""},
		{"franz-go", balancer("range"), consumer + "," + balancer("sticky"), "", "consumer uniform", ""},
		{"franz-go", balancer("range") + "," + consumer, balancer("sticky"), "", "consumer uniform", ""},
		{"franz-go", balancer("range") + "," + consumer, classic, "", "classic range", ""},
		{"franz-go", balancer("sticky"), consumer, "", "consumer ", ""},
		{"java", balancer("roundrobin"), consumer, "", "consumer ", ""},
		{"librdkafka", remote, consumer, "", "consumer range", ""},
		{"java", consumer + "," + remote, classic, "", "classic range", RuleRollbackKeepsRemoteAssignor},
		{"java", consumer + "," + remote, classic + `, group.remote.assignor = ""`, "", "classic range", ""},
		{"java", consumer + "," + remote, "", "group.protocol=classic", "classic range", ""},
	} {
		t.Run(strings.Join([]string{c.client, c.fleet, c.event, c.set}, " "), func(t *testing.T) {
			var overrides []Override
			if o, err := ParseOverride(c.set); err == nil {
				overrides = append(overrides, o)
			}
			s := load(t, "a.toml", []byte(`duration = "5m"
topic = [{ name = "t", partitions = 6 }]
fleet = [{ name = "a", topics = ["t"], client = "`+c.client+`", config = { `+c.fleet+` } }]
event = [{ at = "1m", do = "restart", who = "a", config = { `+c.event+` } }]`), overrides...)
			config := s.Events[0].Plan.Config
			got := "classic " + config.Assignors[0]
			if config.ConsumerProtocol {
				got = "consumer " + config.RemoteAssignor
			}
			rules := ""
			for _, caveat := range s.Caveats {
				rules += caveat.Rule
			}
			if got != c.want || rules != c.rule {
				t.Errorf("got %q with caveats %q, want %q with %q", got, rules, c.want, c.rule)
			}
			again := load(t, "a.toml", []byte(s.TOML()))
			if diff := cmp.Diff(s, again, equal); diff != "" || len(again.Caveats) > len(s.Caveats) {
				t.Errorf("the formatted scenario differs, or has new caveats %v:\n%s", again.Caveats, diff)
			}
		})
	}
}
