// Package starter writes a scenario to start from, as commented as those of the library: from the configuration of a
// real client, from flags, or from both. It says of each value where it came from, whether it is Kafka's default or
// only assumed; one thing happens, and the scenario expects what its own run measured, so that a later change shows.
//
//	text, err := starter.Write(ctx, starter.Options{File: "orders.toml", Config: config, Shape: "deploy"})
package starter

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/clientconfig"
	"simulate/internal/measure"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// Options say what to write. What is zero is taken from the configuration, or assumed.
type Options struct {
	File       string               // where the text goes, for the commands in its comment
	Config     *clientconfig.Config // nil: there is none
	Group      string
	Client     string // a profile
	Topics     []string
	Members    int // all processes together
	Partitions int // of each topic
	Static     bool
	Shape      string // one of Shapes

	Production
	Measured measure.Workload // set by the command line; Production overrides it

	Link *scenario.Link // writes config-from instead of the values of Config; paths are relative to File
}

// Bounds of Options.
const (
	MostMembers    = 500
	MostPartitions = 10_000
)

// What is assumed of a fleet.
const (
	assumedProcesses = 3
	mostSteps        = 12 // of a deployment; larger fleets go in batches
)

// draft is a scenario on its way to a text. Its Config is never nil: where there is none, it is empty.
type draft struct {
	Options
	shape       shape
	profile     consumers.Profile
	fleet       string
	concurrency int // consumers a process
	processes   int
	batch       int // processes that restart at once
	duration    time.Duration
	text        strings.Builder

	settingList     []clientconfig.Setting
	values          map[string]clientconfig.Setting // the same, by scenario key
	events          []planned
	firstEvent      time.Duration
	rate, perRecord row
	guesses         []string
	unformed        int     // runs in which the group was never Stable
	unsettled       int     // see isUnsettled
	arrival         float64 // records a second
	behind          int     // runs in which the consumers are too slow
	probed          bool    // the pods have a liveness probe
	fenced          bool    // the members share an instance ID, and fence each other
	overruns        bool    // a poll timeout need not evict its member
	warning         string
	caveats         []string

	assumed struct{ topics, partitions, members bool }
}

// Write returns the text of a scenario. It loads without a warning unless the configuration has a scenario.Caveat, and
// what it expects holds if the group forms. The error says which option is wrong, or why the settings make no scenario.
func Write(ctx context.Context, o Options) ([]byte, error) {
	result, err := Generate(ctx, o)
	return result.Text, err
}

// Result is a generated scenario.
type Result struct {
	Text    []byte
	Guesses []string // the assumed values, as flags of init
	Warning string   // set if the group did not form; the scenario then has no baseline
	Caveats []string // settings that fail in a real deployment, although the scenario runs
}

// Generate is Write, and also returns what the user should review.
func Generate(ctx context.Context, o Options) (Result, error) {
	d, err := begin(o)
	if err != nil {
		return Result{}, err
	}
	if err := d.expectations(ctx); err != nil {
		return Result{}, err
	}
	return Result{[]byte(d.text.String()), d.guesses, d.warning, d.caveats}, nil
}

// Draft is Generate without expectations, so it makes no runs.
func Draft(o Options) (Result, error) {
	d, err := begin(o)
	if err != nil {
		return Result{}, err
	}
	return Result{Text: []byte(d.text.String()), Guesses: d.guesses, Caveats: d.caveats}, nil
}

// Minimal returns a scenario that has only the configuration, for static checks. It loads with c.Linker. Topics of
// unknown size are large enough for any group.
func Minimal(c *clientconfig.Config) []byte {
	d := &draft{Options: Options{Config: c, Link: &scenario.Link{}}}
	_ = d.settle() // only flags can be wrong
	d.fleet = FleetName(cmp.Or(d.group(), c.Workload))
	d.rows("", row{key: "duration", value: `"1h"`})
	d.Partitions = MostPartitions
	d.topics()
	d.rows("[[fleet]]", row{key: "name", value: literal(d.fleet)}, row{key: "config-from", value: literal(filepath.Base(c.Name))}, d.topicsRow())
	return []byte(d.text.String())
}

// begin writes everything but what the scenario expects.
func begin(o Options) (*draft, error) {
	d := &draft{Options: o}
	if d.Config == nil {
		d.Config = &clientconfig.Config{}
	}
	if err := d.settle(); err != nil {
		return nil, err
	}
	d.header()
	d.world()
	d.consumers()
	d.settings()
	d.pods()
	d.text.WriteByte('\n')
	d.comment("", d.filled(d.shape.story))
	d.text.WriteString(d.filled(d.shape.block))
	for _, e := range d.events {
		d.text.WriteByte('\n')
		d.comment("", e.about)
		d.text.WriteString("[[event]]\n")
		d.rows("", e.rows...)
	}
	return d, nil
}

// settle decides what the options leave open.
func (d *draft) settle() error {
	d.settingList, d.values = d.Config.ScenarioSettings(), map[string]clientconfig.Setting{}
	for _, s := range d.settingList {
		d.values[s.Key] = s
	}
	var ok bool
	if d.shape, ok = shapeNamed(cmp.Or(d.Shape, Shapes()[0])); !ok {
		return fmt.Errorf("--shape %s: unknown shape; use one of %s", scenario.Brief(d.Shape), strings.Join(Shapes(), ", "))
	}
	client := scenario.ClientName(cmp.Or(d.Client, d.Config.Client))
	if d.profile, ok = consumers.FindProfile(client); !ok {
		return fmt.Errorf("--client %s: unknown client; use one of %s", scenario.Brief(client), strings.Join(Clients(), ", "))
	}
	if d.Group != "" && !scenario.LegalGroup(d.Group) {
		return fmt.Errorf("--group %s: use no spaces, commas or parentheses", scenario.Brief(d.Group))
	}
	if d.Static && d.profile.AlwaysDynamic {
		return fmt.Errorf("--static: client %s has no group.instance.id", d.profile.Name)
	}
	for i, t := range d.Topics {
		switch {
		case !scenario.LegalName(t):
			return fmt.Errorf("--topic %s: use 1 to 249 letters, digits, dots, _ and -", scenario.Brief(t))
		case slices.Contains(d.Topics[:i], t):
			return fmt.Errorf("--topic %s: the topic is given twice", t)
		}
	}
	if d.Client == "" && d.Config.ClientAssumed {
		d.assume("--client", d.profile.Name)
	}
	d.fleet, d.firstEvent = FleetName(d.group()), happens
	d.size()
	d.chooseTopics()
	if d.loaded() {
		d.rate, d.perRecord = d.loadRows()
	}
	if d.shape.name == ProductionShape {
		d.planProduction()
	}
	return nil
}

func (d *draft) chooseTopics() {
	if d.assumed.topics = len(d.Topics) == 0; d.assumed.topics {
		names, _ := d.values["topics"].Value.([]any)
		for _, name := range names {
			d.Topics = append(d.Topics, name.(string))
		}
	}
	if len(d.Topics) == 0 {
		d.Topics = []string{"orders"}
	}
	if d.assumed.partitions = d.Partitions == 0; d.assumed.partitions {
		if d.Partitions = 12; d.shape.name == ProductionShape {
			d.Partitions = min(max(d.Partitions, d.Members), MostPartitions)
		}
		if slices.ContainsFunc(d.Topics, func(t string) bool { return !d.has("partitions." + t) }) {
			d.assume("--partitions", strconv.Itoa(d.Partitions))
		}
	}
}

// Clients names the client libraries that a fleet can have.
func Clients() []string {
	var names []string
	for _, p := range consumers.Profiles() {
		names = append(names, p.Name)
	}
	return names
}

// group returns what the consumers' group is called where they run; "" when nobody says.
func (d *draft) group() string {
	if d.Group != "" {
		return d.Group
	}
	if g := d.Config.Group; g != nil {
		return g.Value.(string)
	}
	return ""
}

// named returns the group as the scenario calls it: by its own name, if expectations can say that.
func (d *draft) named() string {
	if g := d.group(); scenario.LegalGroup(g) {
		return g
	}
	return d.fleet
}

// longestFleet leaves room for the numbers of members.
const longestFleet = 100

// FleetName makes a name for a fleet of that of its group.
func FleetName(group string) string {
	name := strings.Map(func(c rune) rune {
		if scenario.LegalName(string(c)) || c == '.' {
			return c
		}
		return '-'
	}, group)
	return cmp.Or(strings.Trim(name[:min(len(name), longestFleet)], "-."), "consumers")
}

// size decides how many consumers there are, and how long the run takes.
func (d *draft) size() {
	perProcess := 1
	if c := d.Config.Concurrency; c != nil {
		perProcess = int(c.Value.(int64))
	}
	if d.concurrency = 1; perProcess > 1 && d.has("config."+d.Config.Concurrency.Key) {
		d.concurrency = perProcess
	}
	count, known := d.values["count"].Value.(int64)
	switch d.assumed.members = d.Members == 0; {
	case !d.assumed.members:
	case known:
		d.Members = int(count) * d.concurrency
	default:
		d.Members = perProcess * max(1, min(assumedProcesses, MostMembers/perProcess))
		d.assume("--members", strconv.Itoa(d.Members))
	}
	d.processes = (d.Members + d.concurrency - 1) / d.concurrency
	d.batch = (d.processes + mostSteps - 1) / mostSteps
	steps := (d.processes + d.batch - 1) / d.batch
	d.duration = max(20*time.Minute, 10*time.Minute+time.Duration(steps)*time.Minute)
}

// source names a place in the configuration.
func (d *draft) source(s clientconfig.Setting) string {
	if s.Line == 0 && s.Note != "" { // measured
		return s.Note
	}
	place := fmt.Sprintf("%s:%d", scenario.Brief(filepath.Base(cmp.Or(s.File, d.Config.Name))), s.Line)
	if s.Note != "" {
		place += ", " + s.Note
	}
	return place
}

// called names the file in commands.
func (d *draft) called() string {
	odd := func(c rune) bool { return c != '/' && c != '.' && !scenario.LegalName(string(c)) }
	if d.File == "" || strings.ContainsFunc(d.File, odd) {
		return "FILE"
	}
	return d.File
}
