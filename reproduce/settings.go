package reproduce

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis"
	"simulate/internal/kafka"
	"simulate/sim/assignors"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// Kafka's keys of what is inferred.
const (
	sessionTimeout    = "session.timeout.ms"
	heartbeatInterval = "heartbeat.interval.ms"
	maxPollInterval   = "max.poll.interval.ms"
	rebalanceTimeout  = "rebalance.timeout.ms"
	assignorList      = "partition.assignment.strategy"
	metadataMaxAge    = "metadata.max.age.ms"
	fetchMaxWait      = "fetch.max.wait.ms"
	initialDelay      = "group.initial.rebalance.delay.ms"
)

// millis writes a duration as Kafka's settings have it.
func millis(d time.Duration) string {
	return strconv.FormatInt(d.Round(time.Millisecond).Milliseconds(), 10)
}

// configure infers the settings of a fleet.
func (d *draft) configure(f *fleet) {
	profile, facts := f.profile(), d.facts(f)
	for _, s := range slices.Concat(d.choices.config, d.choices.set) {
		countsThreads := s.key == "concurrency" || s.key == "num.stream.threads" // the log has a member for each already
		if !ofBroker(s.key) && !ofConsumerProtocol(s.key) && !countsThreads && profile.Has(s.key) {
			f.settings = set(f.settings, s)
		}
	}
	infer := func(s setting) {
		if s.value != "" && f.setting(s.key).key == "" {
			f.settings = append(f.settings, s)
		}
	}
	beats := d.story.heartbeat(profile.Config.HeartbeatInterval)
	if len(facts.intervals) > 2 && median(facts.intervals) >= shortJoin {
		beats = setting{heartbeatInterval, millis(median(facts.intervals).Round(shortJoin)), derived, "the client logs heartbeats at this interval"}
	} else if d.choices.heartbeat > 0 {
		beats.value, beats.why = millis(d.choices.heartbeat), fitsBest
	}
	infer(d.patience(f))
	infer(d.pollInterval(f))
	if f.consumer {
		d.configureConsumer(f)
		return
	}
	infer(d.session(f, cmp.Or(f.duration(heartbeatInterval), beats.duration())))
	if session := f.duration(sessionTimeout); session <= beats.duration() {
		infer(setting{heartbeatInterval, millis(session / 3), assumed, "a third of the session timeout"})
	} else if beats.duration() != profile.Config.HeartbeatInterval {
		infer(beats)
	}
	infer(d.assignor(f, &facts))
	if f.leavesOnClose() {
		infer(setting{"leave-group-on-close", "true", derived, "members leave when they shut down"})
	}
	if d.choices.stateful && f.streams() {
		infer(setting{"restore-time", `"1ms"`, assumed, "tasks return to a restarted instance, as those with state do"})
	}
	if d.choices.fetchWait > 0 && profile.Has(fetchMaxWait) && !profile.OnJava() {
		infer(setting{fetchMaxWait, millis(d.choices.fetchWait), assumed, "stands in for a steady flow of records"})
	}
}

func (f *fleet) streams() bool { return f.profile().Framework == consumers.Streams }

// leavesOnClose reports whether a Streams application sends the LeaveGroup that Streams omits by default.
func (f *fleet) leavesOnClose() bool {
	return f.streams() && slices.ContainsFunc(allLives(f.members), func(l *life) bool {
		return l.end == left && l.fault != nil && l.fault.Kinds[0] == incident.FaultDeployment
	})
}

const fitsBest = "fits the log best"

// ofBroker reports whether a key is one of the coordinator's.
func ofBroker(key string) bool {
	return key != "group.instance.id" && !ofConsumerProtocol(key) && (strings.HasPrefix(key, "group.") || strings.HasPrefix(key, "offsets."))
}

// duration returns the value of a setting that is one.
func (s setting) duration() time.Duration {
	text := strings.Trim(s.value, `"`)
	if ms, err := strconv.ParseInt(text, 10, 64); err == nil {
		return time.Duration(ms) * time.Millisecond
	}
	d, _ := scenario.ParseDuration(text)
	return d
}

// lastAnswer returns when a member was last told a generation, up to which it must have polled: the thread that leaves for an
// application that does not runs from then on. Brokers may print a leave after the join phase that it ended.
func (s *story) lastAnswer(l *life) time.Duration {
	joined := s.joinedAt(l)
	for i := l.until - 1; i > joined || !l.joins && i >= 0; i-- { // a member that predates the log was in each generation
		if s.events[i].Kind == logs.Completing && s.at(l.until)-s.at(i) > Within && !s.completesWithout(l, i) {
			return s.at(i)
		}
	}
	return s.at(joined)
}

// usualPatience are what people set max.poll.interval.ms to.
var usualPatience = []time.Duration{
	10 * time.Second, 12 * time.Second, 15 * time.Second, 20 * time.Second, 25 * time.Second, 30 * time.Second, 40 * time.Second, 45 * time.Second, time.Minute,
	90 * time.Second, 2 * time.Minute, 3 * time.Minute, 5 * time.Minute, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute, time.Hour,
}

func floorUsual(d time.Duration) time.Duration {
	found := d
	for _, u := range usualPatience {
		if u <= d {
			found = u
		}
	}
	return found
}

// ceilUsual returns the shortest usual value that is at least as long.
func ceilUsual(d time.Duration) time.Duration {
	for _, u := range usualPatience {
		if u >= d {
			return u
		}
	}
	return d.Truncate(time.Hour) + time.Hour
}

// longestWait returns how long the longest join phase lasted that came to an end.
func (s *story) longestWait() time.Duration {
	longest := time.Duration(0)
	for i := range s.events {
		end := s.after(i, logs.Completing, logs.Preparing, logs.EmptyGroup, logs.GroupLoaded)
		if s.events[i].Kind == logs.Preparing && end >= 0 && s.events[end].Kind == logs.Completing {
			longest = max(longest, s.at(end)-s.at(i))
		}
	}
	return longest
}

// longestJoin returns how long a rebalance lasted that ended because members did not rejoin, or did not sync: the longest
// timeout of all members counts.
func (s *story) longestJoin() (time.Duration, string) {
	for _, l := range s.lives {
		switch {
		case s.endsInConsumerGroup(l):
		case l.end == notRejoined:
			if i := s.before(l.until, logs.Preparing); i >= 0 {
				return roundUsual(s.at(l.until) - s.at(i)), fmt.Sprintf("a join phase ended without %s", incident.ClientOf(l.id))
			}
		case l.end == notSynced:
			if i := s.before(l.until, logs.Completing); i >= 0 {
				return roundUsual(s.at(l.until) - s.at(i)), fmt.Sprintf("%s was removed because it did not sync", incident.ClientOf(l.id))
			}
		}
	}
	longestWait := s.longestWait()
	for i := range s.events {
		missed := func(f incident.Fault) bool { return diagnosis.AbsentAt(&f, s.events[i].At.Add(incident.BrokerLag)) }
		if s.events[i].Kind != logs.Completing || !slices.ContainsFunc(s.faults, missed) {
			continue
		}
		began := s.before(i, logs.Preparing)
		endedIt := func(l *life) bool { return l.end == expired && (s.at(l.until)-s.at(i)).Abs() < incident.BrokerLag }
		if began < 0 || slices.ContainsFunc(s.lives, endedIt) { // an expiry ends the wait before any timeout
			continue
		}
		// When the member fell silent is an estimate. No join phase outlasts the timeout, so a shorter one had that member.
		if took := roundUsual(s.at(i) - s.at(began)); took != kafka.NewMemberTimeout && took+time.Second >= longestWait {
			return took, "a join phase ended without a static member"
		}
	}
	return 0, ""
}

// roundUsual takes a usual value for one that is a little more than that.
func roundUsual(d time.Duration) time.Duration {
	if u := floorUsual(d); d-u < time.Second {
		return u
	}
	return d
}

// before returns the last event of a kind before another one; -1 when there is none.
func (s *story) before(i int, kind logs.Kind) int {
	for i--; i >= 0; i-- {
		if s.events[i].Kind == kind {
			return i
		}
	}
	return -1
}

// after returns the first event of a kind after another one; -1 when there is none.
func (s *story) after(i int, kinds ...logs.Kind) int {
	for i++; i < len(s.events); i++ {
		for _, k := range kinds {
			if s.events[i].Kind == k {
				return i
			}
		}
	}
	return -1
}

// assignor infers whether a fleet is cooperative; "" where the default of its client will do.
func (d *draft) assignor(f *fleet, facts *clientFacts) setting {
	s, profile := d.story, f.profile()
	lacks := func(name string) bool {
		_, has := profile.Assignor(name)
		return !has || !profile.Has(assignorList)
	}
	if m := detailsOf(allLives(f.members)); m != nil && len(m.Protocols) > 0 && !slices.ContainsFunc(m.Protocols, lacks) {
		return setting{assignorList, quotedList(m.Protocols), observed, inMetadata}
	}
	switch {
	case lacks("cooperative-sticky"):
	case slices.ContainsFunc(s.events, func(e logs.Event) bool { return hasPrefix(e.ClientReason, revoking...) }):
		return setting{assignorList, cooperative, derived, "members rejoin to revoke partitions"}
	case !lacks(facts.assignor):
		return setting{assignorList, quotedList([]string{facts.assignor}), observed, "the client logged it"}
	case d.choices.assignors != "":
		return setting{assignorList, d.choices.assignors, assumed, fitsBest}
	case facts.eager:
		return setting{assignorList, eager, assumed, "the client logs eager rebalances"}
	case facts.rejoinedWith:
		return setting{assignorList, cooperative, assumed, "the client rejoins without revoking its partitions"}
	case s.followsUps():
		return setting{assignorList, cooperative, assumed, "members rejoin right after an assignment"}
	case !profile.OnJava() && assignors.Cooperative(profile.Config.Assignors) && s.grew():
		return setting{assignorList, eager, assumed, "no second rebalance follows when the group grows"}
	}
	return setting{}
}

// The assignors of members that keep their partitions while they rejoin, and of such that give them all away.
const (
	cooperative = `["cooperative-sticky"]`
	eager       = `["range"]`
)

// followsUp reports whether a member of a library that gives no reasons rejoins at once when it has an assignment, as cooperative
// ones do to let others have what they gave away.
func (s *story) followsUp(i int) bool {
	e := &s.events[i]
	if e.Kind != logs.Preparing || e.ClientReason != "" || e.Reason != trace.LeaderRejoined && e.Reason != trace.MemberRejoined {
		return false
	}
	assigned := s.before(i, logs.AssignmentReceived)
	return assigned >= 0 && s.at(i)-s.at(assigned) < atOnce
}

const whyRevokeCallback = "members rejoin this long after losing partitions"

// revokeCallback returns how long the scenario assumes a fleet's revoke callback to take.
func (d *draft) revokeCallback(f *fleet) time.Duration {
	if profile := f.profile(); d.story.loggedBatch() == 0 && (profile.OnJava() || profile.Name == "franz-go") {
		return d.story.drain()
	}
	return 0
}

// drain returns how long members take at least to give away the partitions that an assignment takes from them; 0 where some
// do so at once, or nobody does.
func (s *story) drain() time.Duration {
	least := time.Duration(0)
	for i := range s.events {
		assigned := s.before(i, logs.AssignmentReceived)
		e := &s.events[i]
		if assigned < 0 || e.Kind != logs.Preparing || !hasPrefix(e.ClientReason, revoking...) || e.Reason == trace.MemberJoined {
			continue
		}
		if joinEnded := s.before(assigned, logs.Completing); joinEnded >= 0 && s.unseen[joinEnded] {
			continue // the join phase may have taken that time
		}
		if took := s.at(i) - s.at(assigned); least == 0 || took < least {
			least = took
		}
	}
	if least < atOnce {
		return 0
	}
	return least.Round(10 * time.Millisecond)
}

// atOnce is how soon a member that has an assignment rejoins because of that.
const atOnce = 500 * time.Millisecond

// followsUps reports whether any member does.
func (s *story) followsUps() bool {
	for i := range s.events {
		if s.followsUp(i) {
			return true
		}
	}
	return false
}

// grew reports whether a group that had an assignment had one for more members next, and rested then.
func (s *story) grew() bool {
	was := int32(0)
	for i := range s.events {
		switch e := &s.events[i]; e.Kind {
		case logs.EmptyGroup:
			was = 0
		case logs.AssignmentReceived:
			next := s.after(i, logs.Preparing, logs.EmptyGroup)
			rests := s.length - s.at(i)
			if next >= 0 {
				rests = s.at(next) - s.at(i)
			}
			if was > 0 && e.Members > was && rests > atOnce {
				return true
			}
			was = e.Members
		}
	}
	return false
}

func allLives(processes []*process) []*life {
	var all []*life
	for _, p := range processes {
		all = append(all, p.lives...)
	}
	return all
}

// delay infers group.initial.rebalance.delay.ms from the first join phases of an empty group.
func (s *story) delay() setting {
	const usual = 3 * time.Second
	for i := range s.events {
		if !s.startsEmpty(i) {
			continue
		}
		end := s.after(i, logs.Completing, logs.EmptyGroup, logs.Preparing)
		if end < 0 || s.events[end].Kind != logs.Completing || s.unseen[end] {
			continue
		}
		took := s.at(end) - s.at(i)
		joins := s.joinsBetween(i, end)
		if (firstPhase(usual, joins) - took).Abs() < time.Second {
			return setting{initialDelay, millis(usual), derived, "the length of the first join phase"}
		}
		for n := 1; n <= len(joins)+1; n++ {
			d := (took / time.Duration(n)).Round(10 * time.Millisecond)
			if (firstPhase(d, joins) - took).Abs() < 100*time.Millisecond {
				return setting{initialDelay, millis(d), derived, "the length of the first join phase"}
			}
		}
	}
	return setting{initialDelay, millis(usual), assumed, "the broker's default"}
}

// startsEmpty reports whether an event is the entry of an empty group into a join phase.
func (s *story) startsEmpty(i int) bool {
	e := &s.events[i]
	if e.Kind != logs.Preparing || e.Reason != trace.MemberJoined {
		return false
	}
	for j := i - 1; j >= 0; j-- {
		switch s.events[j].Kind {
		case logs.EmptyGroup:
			return true
		case logs.Preparing, logs.Completing, logs.AssignmentReceived:
			return false
		}
	}
	return e.Generation == 0 || !slices.ContainsFunc(s.lives, func(l *life) bool { return !l.joins })
}

// joinsBetween returns when members were added in a first join phase, from its beginning, but for the one that began it.
// Kafka 3 logs only that a member got its ID, which can be just before the phase. It prolongs only that of a new group.
func (s *story) joinsBetween(from, to int) []time.Duration {
	var all []time.Duration
	for _, l := range s.lives {
		i, endedBefore := s.joinedAt(l), l.until >= 0 && l.until < from
		inPhase := i < to && (i >= from || s.events[from].Generation == 0 && !endedBefore)
		if l.joins && !l.pending && inPhase && l.id != s.events[from].Member {
			all = append(all, max(0, s.at(i)-s.at(from)))
		}
	}
	return all
}

// firstPhase returns how long the first join phase of a group lasts: one delay after the other, as long as members came in
// the last one. Kafka: tryCompleteInitialRebalanceElseSchedule.
func firstPhase(delay time.Duration, joins []time.Duration) time.Duration {
	for end := delay; delay > 0; end += delay {
		came := false
		for _, j := range joins {
			came = came || j >= end-delay && j < end
		}
		if !came {
			return end
		}
	}
	return 0
}

// completesWithout reports whether a join phase can have ended while a member was not polling: the coordinator keeps an
// absent static member, and some cooperative clients rejoin in the background until they have to revoke.
func (s *story) completesWithout(l *life, completing int) bool {
	if prepared := s.before(completing, logs.Preparing); l.instance != "" && prepared > s.joinedAt(l) && s.at(completing)-s.at(prepared) >= usualPatience[0] {
		return true
	}
	next := s.after(completing, logs.Preparing)
	return next >= 0 && next < l.until && s.followsUp(next)
}
