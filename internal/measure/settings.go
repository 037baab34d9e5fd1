package measure

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/clientconfig"
	"simulate/incident"
	"simulate/internal/snapshot"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

const (
	sessionKey   = "session.timeout.ms"
	heartbeatKey = "heartbeat.interval.ms"
	assignorKey  = "partition.assignment.strategy"
	protocolKey  = "group.protocol"
	remoteKey    = "group.remote.assignor"
)

// overlay writes measured values over a configuration. Their settings have no line.
type overlay struct {
	*clientconfig.Config
	source  string
	profile consumers.Profile
}

func newOverlay(source string, r Request) *overlay {
	c := clientconfig.Config{Name: source, Client: "java", ClientAssumed: true}
	if r.Config != nil {
		c = *r.Config
		c.Settings, c.Deployment, c.Notes = slices.Clone(c.Settings), slices.Clone(c.Deployment), slices.Clone(c.Notes)
		c.Assumed = slices.Clone(c.Assumed)
	}
	if r.Client != "" {
		c.Client, c.ClientAssumed = scenario.ClientName(r.Client), false
	}
	return &overlay{Config: &c, source: source}
}

func (o *overlay) measured(key string, value any) *clientconfig.Setting {
	return &clientconfig.Setting{Key: key, Value: value, File: o.source, Note: "measured"}
}

func (o *overlay) note(format string, args ...any) {
	o.Notes = append(o.Notes, o.source+": "+fmt.Sprintf(format, args...))
}

func drop(list *[]clientconfig.Setting, keys ...string) {
	*list = slices.DeleteFunc(*list, func(s clientconfig.Setting) bool { return slices.Contains(keys, s.Key) })
}

// set replaces a consumer setting, unless a file has the same value: a fix then points at that line.
func (o *overlay) set(key string, value any) {
	drop(&o.Assumed, key)
	if old, ok := o.Find(key); ok && fmt.Sprint(old.Value) == fmt.Sprint(value) {
		return
	} else if ok && old.Line > 0 {
		o.note("the running consumers have %s=%v, which replaces %v from %s", key, value, old.Value, old.Origin())
	}
	drop(&o.Settings, key)
	o.Settings = append(o.Settings, *o.measured(key, value))
}

// assume marks a setting that could not be measured as a guess, unless a file has it.
func (o *overlay) assume(key string) {
	listed := slices.ContainsFunc(o.Assumed, func(s clientconfig.Setting) bool { return s.Key == key })
	if _, given := o.Find(key); !given && !listed {
		o.Assumed = append(o.Assumed, clientconfig.Setting{Key: key, Value: "", File: o.source, Note: "it could not be read"})
	}
}

func (o *overlay) deploy(key string, value any) {
	drop(&o.Deployment, key)
	o.Deployment = append(o.Deployment, *o.measured(key, value))
}

// Settings returns a group's effective configuration, which overrides that of the request.
func Settings(s *snapshot.Snapshot, g *snapshot.Group, r Request) (*clientconfig.Config, error) {
	members := s.LastMembers(g)
	switch {
	case g.ProtocolType != "" && g.ProtocolType != "consumer":
		return nil, fmt.Errorf("%s: group %s has the protocol type %s; only consumer groups can be measured",
			s.Name, scenario.Quote(g.Name), scenario.Quote(g.ProtocolType))
	case len(members) == 0:
		return nil, fmt.Errorf("%s: group %s has no members and no history of any; start its consumers first", s.Name, scenario.Quote(g.Name))
	}
	o := newOverlay(s.Name, r)
	o.Group = o.measured("group.id", g.Name)
	if len(g.Members) == 0 {
		o.note("the group is empty, so its last members are used")
	}
	processes := countProcesses(members)
	o.chooseClient(g, members, processes)
	o.size(members, processes)
	o.topics(s, members)
	if g.Protocol == wire.ConsumerProtocol {
		o.consumerProtocol(g, members)
	} else {
		o.classicProtocol(g, members)
	}
	if poll := o.common(members, "rebalance timeouts", func(m snapshot.Member) int32 { return m.RebalanceTimeoutMs }); poll > 0 {
		o.set(o.profile.RebalanceTimeoutKey(), poll)
	} else {
		o.note("the members' timeouts could not be read, so they are assumed")
		o.assume(o.profile.RebalanceTimeoutKey())
	}
	o.brokerLimits(s.Broker, g.Protocol == wire.ConsumerProtocol)
	return o.Config, nil
}

// migrationDefaults are Kafka's defaults for the broker settings that decide how a classic group can migrate.
var migrationDefaults = map[string]int64{
	"group.consumer.session.timeout.ms": 45_000, "group.consumer.min.session.timeout.ms": 45_000, "group.consumer.max.session.timeout.ms": 60_000,
	"group.consumer.heartbeat.interval.ms": 5000, "group.consumer.min.heartbeat.interval.ms": 5000, "group.consumer.max.heartbeat.interval.ms": 15_000,
}

// brokerLimits takes the broker's settings for the group's protocol. A classic group also gets unusual ones for a migration.
func (o *overlay) brokerLimits(broker map[string]string, consumerGroup bool) {
	kinds := scenario.SettingKinds()
	for _, key := range slices.Sorted(maps.Keys(broker)) {
		n, err := strconv.ParseInt(broker[key], 10, 32)
		numeric := err == nil && (kinds["broker."+key] == scenario.MillisKey || kinds["broker."+key] == scenario.NumberKey)
		usual, migrates := migrationDefaults[key]
		applies := consumerGroup || !strings.HasPrefix(key, "group.consumer.") || migrates && n != usual
		if numeric && applies && n != math.MaxInt32 { // which means no limit
			o.deploy("broker."+key, n)
		}
	}
}

// defaultIDs match the client IDs that libraries generate.
var defaultIDs = []struct {
	client string
	id     *regexp.Regexp
}{
	{"streams", streamsID},
	{"java", javaID},
	{"librdkafka", regexp.MustCompile(`^rdkafka$`)},
	{"franz-go", regexp.MustCompile(`^kgo$`)},
	{"sarama", regexp.MustCompile(`^sarama$`)},
	{"kafkajs", regexp.MustCompile(`^kafkajs$`)},
	{"kafka-python-2.0", regexp.MustCompile(`^kafka-python-[12]\.`)},
	{"kafka-python", regexp.MustCompile(`^kafka-python-`)},
	{"aiokafka", regexp.MustCompile(`^aiokafka-`)},
	{"kafka-go", regexp.MustCompile(`segmentio/kafka-go`)},
}

var (
	streamsID = regexp.MustCompile(`^(.*)-StreamThread-\d+-consumer$`)
	javaID    = regexp.MustCompile(`^consumer-(.+-)?\d+$`)
)

func libraryOf(m snapshot.Member) string {
	for _, d := range defaultIDs {
		if d.id.MatchString(m.ClientID) {
			return d.client
		}
	}
	return ""
}

// chooseClient guesses the library, which no request reveals.
func (o *overlay) chooseClient(g *snapshot.Group, members []snapshot.Member, processes int) {
	guess, others := commonest(members, libraryOf)
	if others > 0 && guess != "" {
		o.note("the client IDs suggest several libraries; the scenario has one")
	}
	switch {
	case !o.ClientAssumed:
	case g.Assignor == "stream":
		o.Client, o.ClientAssumed = "streams", false
	case g.Assignor == "RoundRobinAssigner":
		o.Client = "kafkajs"
	case guess != "" && guess != "java":
		o.Client = guess
	case processes < len(members) && len(members)%processes == 0:
		o.Client = "spring" // the model's Java client with several consumers in a process
	}
	o.profile, _ = consumers.FindProfile(o.Client) // an unknown name is reported with the other flags
}

// countProcesses estimates how many processes run the members.
func countProcesses(members []snapshot.Member) int {
	type place struct{ host, id string }
	named, perHost, sameID := map[place]bool{}, map[string]int{}, map[place]int{}
	numbered := 0
	for _, m := range members {
		if found := streamsID.FindStringSubmatch(m.ClientID); found != nil {
			named[place{m.Host, found[1]}] = true
		}
		perHost[m.Host]++
		sameID[place{m.Host, m.ClientID}]++
		numbered += count(javaID.MatchString(m.ClientID) && m.Instance == "")
	}
	sizes := slices.Collect(maps.Values(perHost))
	switch {
	case len(named) > 0:
		return len(named)
	case numbered == len(members): // a JVM numbers its consumers, so a repeated ID belongs to another JVM
		clear(perHost)
		for p, n := range sameID {
			perHost[p.host] = max(perHost[p.host], n)
		}
		processes := 0
		for _, n := range perHost {
			processes += n
		}
		return processes
	case len(sizes) > 1 && slices.Min(sizes) == slices.Max(sizes) && len(sameID) == len(members):
		return len(sizes)
	}
	return len(members)
}

func (o *overlay) size(members []snapshot.Member, processes int) {
	drop(&o.Deployment, "count")
	o.Members = o.measured("members", int64(len(members)))
	for _, key := range []string{"concurrency", "num.stream.threads"} {
		if o.Concurrency == nil && o.profile.Has(key) && processes < len(members) && len(members)%processes == 0 {
			o.Concurrency = o.measured(key, int64(len(members)/processes))
			o.Concurrency.Note = "inferred from hosts and client IDs"
		}
	}
	static, others := commonest(members, func(m snapshot.Member) string { return strconv.FormatBool(m.Instance != "") })
	if others > 0 {
		o.note("only some members have a group.instance.id; the scenario follows the majority")
	}
	if static == "false" || o.profile.AlwaysDynamic {
		o.Static, o.SharedInstanceID = nil, false
	} else if o.Static == nil {
		o.Static = o.measured("group.instance.id", "")
	}
}

func (o *overlay) topics(s *snapshot.Snapshot, members []snapshot.Member) {
	subscribed := map[string]bool{}
	for _, m := range members {
		for _, name := range m.Topics {
			if scenario.LegalName(name) {
				subscribed[name] = true
			}
		}
	}
	if len(subscribed) == 0 {
		return
	}
	if _, others := commonest(members, func(m snapshot.Member) string { return fmt.Sprint(slices.Sorted(slices.Values(m.Topics))) }); others > 0 {
		o.note("the members subscribe to different topics; in the scenario, each subscribes to all")
	}
	o.deploy("topics", slices.Sorted(maps.Keys(subscribed)))
	for _, t := range s.Topics {
		if subscribed[t.Name] && t.Partitions > 0 {
			o.deploy("partitions."+t.Name, int64(t.Partitions))
		}
	}
}

func (o *overlay) classicProtocol(g *snapshot.Group, members []snapshot.Member) {
	drop(&o.Settings, protocolKey, remoteKey)
	if _, known := o.profile.Assignor(g.Assignor); known && o.profile.Has(assignorKey) {
		if listed, ok := o.Find(assignorKey); !ok || !strings.HasPrefix(fmt.Sprint(listed.Value), "["+g.Assignor) {
			o.setAssignor(g.Assignor, ok)
		}
	} else if g.Assignor != "" && o.profile.Has(assignorKey) {
		o.note("client %s has no assignor %s in the model, so its default is used", o.Client, scenario.Quote(g.Assignor))
	}
	session := o.common(members, "session timeouts", func(m snapshot.Member) int32 { return m.SessionTimeoutMs })
	if session == 0 {
		o.assume(sessionKey)
		return
	}
	o.set(sessionKey, session)
	heartbeat := o.profile.Config.HeartbeatInterval
	given, isGiven := o.Find(heartbeatKey)
	if isGiven {
		heartbeat = given.Millis()
	}
	// The broker never learns the heartbeat interval. A default that does not fit the session has probably been lowered.
	if limit := time.Duration(session) * time.Millisecond; heartbeat >= limit || !isGiven && heartbeat > limit/3 {
		drop(&o.Settings, heartbeatKey)
		o.assume(heartbeatKey)
		guess := o.measured(heartbeatKey, max(1, session/3))
		guess.Note = "assumed: a third of the session timeout"
		o.Settings = append(o.Settings, *guess)
	}
}

// setAssignor keeps a default list that starts with the group's assignor, because the rest of it decides how to migrate.
func (o *overlay) setAssignor(name string, configured bool) {
	names := o.profile.Config.Assignors
	if configured || len(names) == 0 || names[0] != name {
		names = []string{name}
	}
	o.set(assignorKey, names)
}

func (o *overlay) consumerProtocol(g *snapshot.Group, members []snapshot.Member) {
	drop(&o.Settings, sessionKey, heartbeatKey, assignorKey)
	drop(&o.Assumed, sessionKey, heartbeatKey, assignorKey)
	o.set(protocolKey, wire.ConsumerProtocol)
	if g.Assignor == "range" || g.Assignor == "uniform" {
		o.set(remoteKey, g.Assignor)
	}
	for _, key := range []string{snapshot.SessionKey, snapshot.HeartbeatKey} {
		if ms, err := strconv.ParseInt(g.Config[key], 10, 32); err == nil && ms > 0 {
			o.set(key, ms)
		} else if members != nil {
			o.note("the group's %s could not be read, so the broker's value or Kafka's default is assumed", key)
		}
	}
	if slices.ContainsFunc(members, func(m snapshot.Member) bool { return m.Classic }) {
		o.note("some members still use the classic protocol; in the scenario, all use the consumer protocol")
	}
}

// common returns the timeout that most members have, or 0 if none is known.
func (o *overlay) common(members []snapshot.Member, what string, of func(snapshot.Member) int32) int64 {
	known := slices.DeleteFunc(slices.Clone(members), func(m snapshot.Member) bool { return of(m) <= 0 })
	ms, others := commonest(known, of)
	if others > 0 {
		o.note("the members have different %s; %d of %d have the %d ms that the scenario uses", what, len(known)-others, len(known), ms)
	}
	return int64(ms)
}

// commonest returns the most frequent value, or the greatest of several, and how many members have another.
func commonest[T cmp.Ordered](members []snapshot.Member, of func(snapshot.Member) T) (value T, others int) {
	counts := map[T]int{}
	for _, m := range members {
		counts[of(m)]++
	}
	for v, n := range counts {
		if n > counts[value] || n == counts[value] && v > value {
			value = v
		}
	}
	return value, len(members) - counts[value]
}

// loggedSettings returns the little that a broker's log says about a group's configuration.
func loggedSettings(g *incident.Group, source string, r Request) *clientconfig.Config {
	o := newOverlay(source, r)
	if g == nil {
		return o.Config
	}
	o.Group = o.measured("group.id", g.Name)
	o.profile, _ = consumers.FindProfile(o.Client)
	if g.Consumer && o.profile.HasConsumerProtocol() {
		o.consumerProtocol(&snapshot.Group{}, nil)
	} else if !g.Consumer && g.Members > 0 { // a consumer group's log has no count
		o.Members = o.measured("members", int64(g.Members))
	}
	static := slices.ContainsFunc(g.Fleet, func(m incident.Member) bool { return m.Instance != "" })
	if static && o.Static == nil && !o.profile.AlwaysDynamic {
		o.Static = o.measured("group.instance.id", "")
	}
	return o.Config
}

func concurrencyOf(c *clientconfig.Config) int {
	if c == nil || c.Concurrency == nil {
		return 1
	}
	n, _ := c.Concurrency.Value.(int64)
	return max(1, int(n))
}

func processesOf(c *clientconfig.Config) int {
	if c != nil {
		for _, s := range c.ScenarioSettings() {
			if n, ok := s.Value.(int64); ok && s.Key == "count" {
				return max(1, int(n))
			}
		}
	}
	return 1
}

func membersOf(c *clientconfig.Config) int { return processesOf(c) * concurrencyOf(c) }

// ForIncident returns the measured settings that the events of a group do not carry, or nil. A classic member's timeouts
// are left out: its own records have those that it used at the time.
func ForIncident(s *snapshot.Snapshot, group string) *clientconfig.Config {
	g := s.Group(group)
	if g == nil {
		return nil
	}
	c, err := Settings(s, g, Request{})
	if err != nil {
		return nil
	}
	settings := slices.DeleteFunc(c.Settings, func(s clientconfig.Setting) bool {
		return g.Protocol == wire.ClassicProtocol && s.Key != assignorKey || s.Key == protocolKey
	})
	return &clientconfig.Config{Name: s.Name, Client: c.Client, ClientAssumed: c.ClientAssumed, Settings: settings}
}
