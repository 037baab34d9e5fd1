package drawn

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// coincidences are everyday events, which seldom add to the harm of a fault. MEMBER and SPAN are drawn.
var coincidences = []string{
	`do = "slow-append", append = "100ms", for = SPAN`,
	`do = "delay", who = MEMBER, add = "20ms", for = SPAN`,
	`do = "reset", who = MEMBER`,
	`do = "pause", who = MEMBER, for = "2s"`,
	`do = "stall", who = MEMBER, for = "2s"`,
	`do = "drop", who = MEMBER, for = "1s"`,
	`do = "restart", who = MEMBER, down = "2s"`,
	`do = "scale", who = "orders", to = 7`,
	`do = "move-coordinator", group = "orders"`,
	`do = "create-topic", topic = "audit", count = 3`,
}

// outages leave partitions without a consumer while the group is at rest.
var outages = []string{
	`do = "stop", who = "orders"`,
	`do = "partitions", topic = "orders", count = 24`,
}

// PlantBeside returns the scenario of a seed, and a minor event at about the time of its first fault. A lasting outage takes
// the place of most routine changes.
func PlantBeside(seed uint64) (p *Planted, coincidence Fault) {
	p = Plant(seed)
	r := rand.New(rand.NewPCG(seed, 0))
	draw := func(events []string, delay int) Fault {
		event := strings.NewReplacer("MEMBER", fmt.Sprintf(`"orders-%d"`, 1+r.IntN(3)), "SPAN", fmt.Sprintf(`"%ds"`, 5+r.IntN(200))).
			Replace(events[r.IntN(len(events))])
		event = fmt.Sprintf(`at = "%v", %s`, p.Calm+time.Duration(delay)*time.Second, event)
		return Fault{Name: event, events: []string{event}}
	}
	if p.Faults = p.Faults[:1]; p.Faults[0].Planned && seed%4 < 3 {
		p.Faults[0] = draw(outages, 1)
	}
	return p, draw(coincidences, r.IntN(90)-20)
}
