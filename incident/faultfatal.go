package incident

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
	"simulate/sim/metrics"
	"simulate/sim/wire"
)

// The rules in this file explain why a member stopped by an error that ended its process or its consumer.

var fatalDetails = map[string]FaultDetail{
	kafka.OutOfMemory: faultdetail.OutOfMemory, kafka.UnhandledError: faultdetail.Unhandled,
	kafka.TaskFailed: faultdetail.TaskFailed, logs.UnreadableRecord: faultdetail.Unreadable,
	kafka.ServiceError: faultdetail.ServiceError, kafka.Unauthorized: faultdetail.Unauthorized,
}

// fatalError is an error that ended a process or a consumer, between at and at+took.
type fatalError struct {
	clue
	members     map[string][]wire.MemberID // that its log had then, by group
	group       string                     // of a log that names none: the only group that lost a member then
	named       bool                       // group is that of its log, which has no member ID
	maySurvive  bool                       // it may have been caught, or have ended only a thread
	restarts    int                        // of a container that Kubernetes killed, at least 1; otherwise 0
	mayBeResult bool                       // a pause or an outage can cause it, after the eviction
}

// noteFatalError keeps the fatal error that an event reports, if any.
func (f *Fold) noteFatalError(s *source, e *logs.Event) {
	c := clue{kind: e.Kind, library: e.Library, at: e.At, place: e.Place}
	switch {
	case e.Kind == logs.FatalError:
		c.text, c.took, c.name = e.Text, e.For, e.Client
	case e.Kind == logs.ClientError && e.Text == logs.ConsumerCrashed:
		c.text = e.ClientReason
	case e.Kind == logs.ClientStopped && strings.HasPrefix(e.Text, "KafkaJS") && logs.ProtocolError(e.Text) == "" &&
		!mentions(e.Text, "connect", "timed out", "timeout", "broker", "coordinator", "leader"):
		c.text = kafka.UnhandledError
	}
	if c.text == "" || e.At == logs.NoTime {
		return
	}
	maySurvive := e.ClientReason == kafka.MaySurvive || e.ClientReason == kafka.EndedPolling
	fatal := fatalError{clue: c, members: map[string][]wire.MemberID{}, maySurvive: maySurvive, group: e.Group}
	if e.ClientReason == kafka.ContainerKilled {
		fatal.restarts = max(1, int(e.Count))
	}
	for _, g := range f.order {
		for i := 0; g.view != nil && i < len(g.view.order); i++ {
			if own := g.view.order[i]; own.source == e.Place.Log() && own.Member != "" && fatal.concerns(own.Name) {
				fatal.members[g.name] = append(fatal.members[g.name], own.Member)
			}
		}
	}
	sameLog := func(c *client) bool { return c.source == e.Place.Log() }
	if s.group != nil && s.group.view != nil && slices.ContainsFunc(s.group.view.order, sameLog) && len(fatal.members) == 0 && fatal.isCertain() {
		fatal.group, fatal.named = s.group.name, true
	}
	s.fatal.add(fatal, &f.room)
}

// isCertain reports whether the error ended a whole process that is not a JVM. The Java consumer logs its member ID.
func (e *fatalError) isCertain() bool {
	return e.kind == logs.FatalError && e.name == "" && !e.maySurvive && e.library != logs.Java
}

// explains reports whether the error can have caused a fault.
func (e *fatalError) explains(f *Fault, ownLog bool) bool {
	const closing, restarting = 30 * time.Second, 15 * time.Second
	after := elapsed(e.at, f.At)
	late := after - max(0, e.took) // after the next line of the log
	left := f.Symptom == SymptomLeft
	silentBeyond := left && late < -restarting || !left && f.Symptom != SymptomReplaced && late < -prompt
	switch {
	case left && after < -prompt, !left && after < 0, f.At == logs.NoTime, e.mayBeResult && silentBeyond:
		return false
	case e.took < 0 && ownLog: // the log ends with it
		return true
	case left && e.name == "": // the consumer closes at once, or before the error is printed
		return late <= prompt
	case left:
		return late <= closing
	}
	return late <= longestUsualSession
}

// noteFatalErrors gives each fatal error the members that stopped because of it.
func (g *group) noteFatalErrors(f *Fold, all []Fault, clients []*clientLog) []Fault {
	for i := range f.sources {
		logged := f.sources[i].fatal.items
		for _, e := range logged {
			if e.name == "" && e.group != g.name && len(e.members[g.name]) == 0 {
				continue
			}
			if i := slices.IndexFunc(clients, func(l *clientLog) bool { return l.clues[0].place.Log() == e.place.Log() }); i >= 0 {
				e.at = e.at.Add(-clients[i].shifted)
			}
			e.mayBeResult = e.text == kafka.ServiceError || e.text == kafka.UnhandledError && e.maySurvive && len(logged) < leastLoop
			cutOff := func(f Fault) bool {
				return (f.Outage || f.Kinds[0] == FaultNetwork) && elapsed(f.At, e.at).Abs() < rolloutStep
			}
			switch {
			case e.text == kafka.ServiceError && !g.brokered() && slices.ContainsFunc(all, cutOff):
			case e.restarts > 0:
				e.blameKills(all)
			case len(e.members[g.name]) > 0:
				all = g.blameOwnLog(f, all, &e)
			case e.name != "":
				e.blame(e.victim(all, false, func(f *Fault) bool { return e.concerns(f.Client) }), "The application's log")
			case e.named && g.brokered():
				e.blame(e.victim(all, false, notJava), "A consumer's log")
			case e.named:
				if exit := g.exitOf("", &e); g.covers(f, &e) && e.blame(&exit, "Its log") {
					all = append(all, exit)
				}
			case e.kind == logs.FatalError && e.group != "" && !e.recursHarmlessly(logged):
				victim := e.victim(all, false, notJava)
				if e.blame(victim, "A log that names no group") {
					victim.Evidence += " Check that it is this consumer's log."
				}
			}
		}
	}
	return all
}

// blameKills explains the eviction that follows an OOM kill. Kubernetes keeps only the last reason, so the evictions of the
// member's predecessors count too, up to the container's number of restarts.
func (e *fatalError) blameKills(all []Fault) {
	last := e.victim(all, false, func(f *Fault) bool { return f.Symptom != SymptomLeft })
	chain := []*Fault{last}
	for last != nil && len(chain) < e.restarts {
		oldest := chain[len(chain)-1]
		i := slices.IndexFunc(all, func(f Fault) bool {
			exited := slices.ContainsFunc(slices.Concat(f.Kinds, f.Also), isExit)
			return f.Successor == oldest.Member && f.At < oldest.At && f.evicted() && exited && !faultdetail.Fatal(uint8(f.Detail))
		})
		if i < 0 {
			break
		}
		chain = append(chain, &all[i])
	}
	for n, f := range chain {
		if !e.blame(f, "") {
			return
		}
		when := "at that time"
		if n > 0 {
			when = "as the last of " + metrics.Plural(e.restarts, "restart")
		}
		f.Evidence = f.subject() + " stopped without LeaveGroup. A pod's status shows an OOM kill " + when + ". Check that it is this consumer's pod."
	}
}

func notJava(f *Fault) bool { return f.Library != logs.Java && f.behaviour().Library != logs.Java }

// blameOwnLog explains the stops of the members in whose log the error is. Without a broker's log, it adds those stops.
func (g *group) blameOwnLog(f *Fold, all []Fault, e *fatalError) []Fault {
	for _, member := range e.members[g.name] {
		if e.blame(e.victim(all, true, func(f *Fault) bool { return f.Member == member }), "Its log") {
			continue
		}
		removed := slices.ContainsFunc(all, func(f Fault) bool { return f.Member == member && f.Symptom <= SymptomRemoved })
		if g.brokered() || removed || e.kind != logs.FatalError || !g.covers(f, e) {
			continue
		}
		if exit := g.exitOf(member, e); exit.Symptom == SymptomLeft || !e.maySurvive {
			e.blame(&exit, "Its log")
			all = append(all, exit)
		}
	}
	return all
}

// recursHarmlessly reports whether the same log has such an error nearby that matches no loss, so that it is probably caught.
func (e *fatalError) recursHarmlessly(logged []fatalError) bool {
	return e.maySurvive && slices.ContainsFunc(logged, func(o fatalError) bool {
		return o.group == "" && o.place.Log() == e.place.Log() && elapsed(o.at, e.at).Abs() < quietPeriod
	})
}

// covers reports whether an error belongs to the episode that is analysed, and not to an earlier or a later one.
func (g *group) covers(f *Fold, e *fatalError) bool {
	earlier := elapsed(e.at, g.from) > max(0, e.took)+longestUsualSession
	return !earlier && (!f.continued || elapsed(g.to, e.at) < time.Minute)
}

// concerns reports whether an error is about a client. One that names no task or Streams instance is about all of its log.
func (e *fatalError) concerns(client string) bool {
	return e.name == "" || strings.HasSuffix(client, e.name) || strings.HasPrefix(client, e.name+"-StreamThread-")
}

// victim returns the first stop of a selected member that the error explains and nothing else does, or nil. An expiry comes
// before a leave, because other members may be shutting down at the same time.
func (e *fatalError) victim(all []Fault, ownLog bool, selected func(*Fault) bool) (first *Fault) {
	stop := func(k FaultKind) bool { return k == FaultCrash || k == FaultRestart || k == FaultDeployment }
	for i := range all {
		f := &all[i]
		left := f.Symptom == SymptomLeft
		stopped := (left || f.Symptom == SymptomReplaced || f.Symptom >= SymptomExpired && f.Symptom <= SymptomRemoved) &&
			slices.ContainsFunc(slices.Concat(f.Kinds, f.Also), stop)
		explained := faultdetail.Fatal(uint8(f.Detail)) || f.Detail == faultdetail.Hung ||
			f.Detail == DetailWrites && f.Symptom != SymptomReplaced
		if stopped && !explained && selected(f) && e.explains(f, ownLog) &&
			(first == nil || cmp.Or(cmp.Compare(f.Symptom, first.Symptom), cmp.Compare(f.At, first.At)) < 0) {
			first = f
		}
	}
	return first
}

// exitOf returns the stop of a member that only its own log shows.
func (g *group) exitOf(member wire.MemberID, e *fatalError) Fault {
	f := Fault{Symptom: SymptomRemoved, Member: member, Client: ClientOf(member), Since: e.at, At: e.at, Until: logs.NoTime}
	leftThen := func(l Leave) bool { return l.Member == member && elapsed(e.at, l.At).Abs() < time.Minute }
	if i := slices.IndexFunc(g.departures.items, leftThen); i >= 0 {
		f.Symptom, f.At = SymptomLeft, g.departures.items[i].At
	}
	return f
}

// blame makes the error the cause of a fault, unless that is nil.
func (e *fatalError) blame(f *Fault, witness string) bool {
	if f == nil {
		return false
	}
	kind, then := FaultRestart, " stopped without LeaveGroup."
	switch {
	case f.Symptom == SymptomLeft:
		kind, then = FaultDeployment, " left the group." // a scenario simulates that as a shutdown
	case f.Symptom == SymptomReplaced:
		then = " restarted."
	case f.Successor == "":
		kind = FaultCrash
	}
	f.Detail, f.Kinds, f.Also, f.Handler, f.Decisive = fatalDetails[e.text], []FaultKind{kind}, nil, false, e.place
	f.Evidence, f.Lines = f.subject()+then+" "+witness+" shows the error at that time.", append(f.Lines, e.place)
	return true
}
