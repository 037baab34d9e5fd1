package drawn

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"simulate/sim/consumers"
)

// Planted is a small scenario of the group "orders" whose faults are known.
type Planted struct {
	Client   string
	Consumer bool // the fleet uses the consumer protocol
	Faults   []Fault
	Calm     time.Duration // the startup is over by then, and no event has begun

	head, fleet string
}

// Fault is one planted cause.
type Fault struct {
	Name    string // a key of faultMakers or changeMakers, or else its event
	Member  string // "" if it affects no single member
	Planned bool   // a routine change, which should cost little

	events []string
}

// Text returns the scenario file.
func (p *Planted) Text() string { return p.TextWith(p.Faults...) }

// TextWith returns the scenario file with only some of its faults.
func (p *Planted) TextWith(faults ...Fault) string {
	var b strings.Builder
	for _, f := range faults {
		fmt.Fprintf(&b, "# Planted: %s\n", strings.TrimSpace(f.Name+" "+f.Member))
	}
	b.WriteString(p.head + "event = [\n")
	for _, f := range faults {
		for _, e := range f.events {
			fmt.Fprintf(&b, "  { %s },\n", e)
		}
	}
	return b.String() + "]\n\n[[fleet]]\n" + p.fleet
}

// planter holds the choices made so far. Times are in seconds.
type planter struct {
	*rand.Rand
	profile               consumers.Profile
	consumer, static, pod bool
	count, partitions     int
	session, patience     int // the session timeout, and the poll or rebalance timeout
	rate, perRecord       int // records per second, and milliseconds for each
	startEvery            string
	at, end               int // when the next fault begins, and when the last one ends
	victims               []int
}

// Plant returns the scenario of a seed. About a quarter have only a routine change, and a sixth have two faults.
func Plant(seed uint64) *Planted { return plant(seed, false) }

// PlantCustom is Plant for a group that differs from the defaults: it has its own size, session timeout and heartbeats.
func PlantCustom(seed uint64) *Planted { return plant(seed, true) }

func plant(seed uint64, custom bool) *Planted {
	p := &planter{Rand: rand.New(rand.NewPCG(seed, seed)), startEvery: "300ms"}
	config, brokers := p.drawFleet(), ""
	if custom {
		config, brokers = append(config, p.customise()...), p.brokerLimits()
	}
	out := &Planted{Client: p.profile.Name, Consumer: p.consumer}
	p.at = p.between(70, 130)
	out.Calm = time.Duration(p.at-1) * time.Second
	switch n := p.IntN(12); {
	case n < 3:
		out.Faults = []Fault{p.draw(changeMakers)}
		out.Faults[0].Planned = true
	case n < 10:
		out.Faults = []Fault{p.draw(faultMakers)}
	default:
		first := p.draw(faultMakers[:combinable])
		p.at = p.end + p.session + p.between(40, 80)
		out.Faults = []Fault{first, p.draw(faultMakers[:combinable])}
	}
	load := ""
	if p.rate > 0 {
		load = fmt.Sprintf(`, rate = "%d/s"`, p.rate)
		config = append(config, fmt.Sprintf(`per-record = "%dms"`, p.perRecord))
	}
	out.head = fmt.Sprintf("seed = %d\nduration = \"%ds\"\nbrokers.count = 3\ntopic = [{ name = \"orders\", partitions = %d%s }]\n",
		seed, max(p.at, p.end)+p.session+p.between(70, 110), p.partitions, load)
	out.head += brokers
	// The broker log of a Kafka 3 run has no storage errors.
	if p.IntN(3) == 0 && !p.consumer && out.Faults[0].Name != "offsets-writes" {
		out.head += "kafka = \"3\"\n"
	}
	out.fleet = fmt.Sprintf("name = \"orders\"\ntopics = [\"orders\"]\nclient = %q\ncount = %d\nstatic = %v\nstart.every = %q\n%s\n",
		p.profile.Name, p.count, p.static, p.startEvery, strings.Join(config, "\n"))
	return out
}

func (p *planter) between(low, high int) int { return low + p.IntN(high-low+1) }

func (p *planter) drawFleet() (config []string) {
	profiles := consumers.Profiles()
	if p.consumer = p.IntN(4) == 0; p.consumer {
		profiles = slices.DeleteFunc(slices.Clone(profiles), func(c consumers.Profile) bool { return !c.HasConsumerProtocol() })
		config = append(config, `config.group.protocol = "consumer"`)
	}
	p.profile = profiles[p.IntN(len(profiles))]
	c := &p.profile.Config
	p.count = p.between(3, 5)
	p.partitions = p.count * p.between(2, 3)
	p.victims = p.Perm(p.count)
	p.static = !p.profile.AlwaysDynamic && p.IntN(4) == 0
	p.session, p.patience = int(c.SessionTimeout/time.Second), int(max(c.MaxPollInterval, c.RebalanceTimeout)/time.Second)
	if p.consumer {
		p.session = 45
	}
	if p.patience > 60 && p.IntN(4) > 0 {
		p.patience = 30 * p.between(2, 4)
		config = append(config, fmt.Sprintf("config.max.poll.interval.ms = %d", 1000*p.patience))
	}
	const cooperative = "cooperative-sticky"
	if !p.consumer && p.profile.Has("partition.assignment.strategy") && slices.Contains(p.profile.Assignors(), cooperative) && p.IntN(3) == 0 {
		config = append(config, fmt.Sprintf("config.partition.assignment.strategy = %q", cooperative))
	}
	if p.pod = p.IntN(3) == 0; p.pod {
		config = append(config, `pod.scheduling = "2s"`)
	}
	if p.IntN(3) == 0 && p.profile.Framework != consumers.KafkaConnect {
		p.rate, p.perRecord = p.between(2, 5), p.between(20, 80)
	}
	return config
}

// customise draws another size, session timeout and heartbeat interval.
func (p *planter) customise() (config []string) {
	p.count = p.between(3, 10)
	p.partitions, p.victims = p.count*p.between(1, 4), p.Perm(p.count)
	sessions := slices.DeleteFunc([]int{10, 15, 20, 30, 60, 90, 120}, func(s int) bool { return s > p.patience })
	p.session = sessions[p.IntN(len(sessions))]
	prefix, heartbeat := "config.", min(p.session/3, []int{2, 3, 5, 10}[p.IntN(4)])
	if p.consumer {
		prefix = "config.consumer."
	}
	return []string{
		fmt.Sprintf("%ssession.timeout.ms = %d", prefix, 1000*p.session), fmt.Sprintf("%sheartbeat.interval.ms = %d", prefix, 1000*heartbeat),
	}
}

// brokerLimits lets a consumer group have the timeouts that customise draws.
func (p *planter) brokerLimits() string {
	if !p.consumer {
		return ""
	}
	return "broker.group.consumer = { min.session.timeout.ms = 10000, max.session.timeout.ms = 120000, min.heartbeat.interval.ms = 2000 }\n"
}

// maker plants one kind of fault. It returns no events if the fleet cannot have it.
type maker struct {
	name string
	make func(p *planter, who string) (member string, events []string)
}

func (p *planter) draw(makers []maker) Fault {
	for {
		m := makers[p.IntN(len(makers))]
		if member, events := m.make(p, fmt.Sprintf("orders-%d", p.victims[0]+1)); events != nil {
			p.victims = p.victims[1:]
			return Fault{Name: m.name, Member: member, events: events}
		}
	}
}

// event returns an event that begins after a delay and whose effects last for a time.
func (p *planter) event(delay, lasts int, format string, args ...any) string {
	p.end = max(p.end, p.at+delay+lasts)
	return fmt.Sprintf(`at = "%ds", `, p.at+delay) + fmt.Sprintf(format, args...)
}

func (p *planter) lasting(verb, who string, lasts int) string {
	return p.event(0, lasts, `do = %q, who = %q, for = "%ds"`, verb, who, lasts)
}

// join adds a member, so that a rebalance meets the fault.
func (p *planter) join() string {
	return p.event(p.between(4, 8), 0, `do = "scale", who = "orders", to = %d`, p.count+1)
}

func (p *planter) hasCallbacks() bool { return !slices.Contains(p.profile.Inert, "on-revoke") }

// combinable is how many of faultMakers can follow each other in one scenario.
const combinable = 5

var faultMakers = []maker{
	{"crash", func(p *planter, who string) (string, []string) {
		if p.pod { // the kubelet would restart it
			return "", nil
		}
		return who, []string{p.event(0, 0, `do = "kill", who = %q`, who)}
	}},
	{"crash-restart", func(p *planter, who string) (string, []string) {
		down := p.between(3, 70)
		return who, []string{p.event(0, down, `do = "restart", who = %q, graceful = false, down = "%ds"`, who, down)}
	}},
	{"pause", func(p *planter, who string) (string, []string) {
		return who, []string{p.lasting("pause", who, p.session+p.between(5, 40))}
	}},
	{"network", func(p *planter, who string) (string, []string) {
		return who, []string{p.lasting("drop", who, p.session+p.between(5, 40))}
	}},
	{"stall", func(p *planter, who string) (string, []string) {
		return who, []string{p.lasting("stall", who, p.patience+p.between(10, 70))}
	}},
	{"stall-in-rebalance", func(p *planter, who string) (string, []string) {
		return who, []string{p.lasting("stall", who, p.between(45, 110)), p.join()}
	}},
	{"slow-callback", func(p *planter, who string) (string, []string) {
		if !p.hasCallbacks() {
			return "", nil
		}
		return who, []string{p.lasting("slow-revoke", who, p.between(35, 55)), p.join()}
	}},
	{"slow-assignor", func(p *planter, _ string) (string, []string) {
		if p.consumer {
			return "", nil
		}
		return "", []string{p.lasting("slow-assign", "leader(orders)", p.between(35, 70)), p.join()}
	}},
	{"crash-loop", func(p *planter, who string) (string, []string) {
		lasts := p.between(150, 240)
		return who, []string{p.event(0, lasts, `do = "crash-loop", who = %q, up = "%ds", down = "%ds", until = "%ds"`,
			who, p.between(15, 40), p.between(5, 25), p.at+lasts)}
	}},
	{"coordinator", func(p *planter, _ string) (string, []string) {
		down := p.between(20, 60)
		return "", []string{p.event(0, down, `do = "broker-restart", broker = "coordinator(orders)", graceful = false, down = "%ds"`, down)}
	}},
	{"offsets-writes", func(p *planter, _ string) (string, []string) {
		lasts := p.between(45, 90)
		return "", []string{p.event(0, lasts, `do = "slow-append", append = "7s", for = "%ds"`, lasts), p.join()}
	}},
	{"duplicate-id", func(p *planter, who string) (string, []string) {
		if p.profile.AlwaysDynamic || p.profile.Framework == consumers.Streams {
			return "", nil
		}
		p.static = true
		owner := fmt.Sprintf("orders-%d", p.victims[1]+1)
		return "", []string{
			p.event(0, 0, `do = "stop", who = %q`, who),
			p.event(5, 0, `do = "start", who = %q, config.group.instance.id = %q`, who, owner),
		}
	}},
	{"new-instance-ids", func(p *planter, _ string) (string, []string) {
		if p.profile.AlwaysDynamic || !p.pod {
			return "", nil
		}
		p.static = true
		return "", []string{p.event(0, 30*p.count, `do = "rollout", who = "orders", kind = "deployment"`)}
	}},
	{"overload", func(p *planter, _ string) (string, []string) {
		if p.profile.Framework == consumers.KafkaConnect {
			return "", nil
		}
		p.rate = p.count * p.between(5, 8)
		p.perRecord = 10 * p.between(130, 180) * p.count / p.rate
		p.end = p.at + 120
		return "", []string{}
	}},
}

var changeMakers = []maker{
	{"nothing", func(*planter, string) (string, []string) { return "", []string{} }},
	{"startup", func(p *planter, _ string) (string, []string) {
		p.startEvery = fmt.Sprintf("%ds", p.between(4, 12))
		return "", []string{}
	}},
	{"rolling-restart", func(p *planter, _ string) (string, []string) {
		gap := p.between(15, 30)
		return "", []string{p.event(0, p.count*(gap+5), `do = "rolling-restart", who = "orders", down = "%ds", gap = "%ds"`, p.between(2, 4), gap)}
	}},
	{"rollout", func(p *planter, _ string) (string, []string) {
		if !p.pod {
			return "", nil
		}
		kind := "deployment"
		if p.static || p.IntN(3) == 0 {
			kind = "statefulset"
		}
		return "", []string{p.event(0, 25*p.count, `do = "rollout", who = "orders", kind = %q`, kind)}
	}},
	{"scale-up", func(p *planter, _ string) (string, []string) { return "", []string{p.join()} }},
	{"scale-down", func(p *planter, _ string) (string, []string) {
		return "", []string{p.event(0, 0, `do = "scale", who = "orders", to = %d`, p.count-1)}
	}},
}
