package incident

import (
	"cmp"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/sim/wire"
)

// run is the part of a client log that one process wrote.
type run struct {
	clientLog
	last       bool // no later process wrote to the same source
	member     wire.MemberID
	generation int32
	joined     int // the index of its last join; -1
}

// runs splits a client log where a new process starts.
func (l *clientLog) runs() []*run {
	var all []*run
	for i, c := range l.clues {
		next := l.clues[i+1 : min(i+3, len(l.clues))]
		starts := c.kind == logs.ClientStarted && (startsProcess(logs.NoKind, c.kind, c.text, c.library) ||
			slices.ContainsFunc(next, func(n clue) bool { return startsProcess(c.kind, n.kind, n.text, n.library) }))
		if c.kind == logs.MemberIDChanged && len(next) > 0 { // librdkafka makes its ID up before it logs its version
			starts = next[0].kind == logs.ClientStarted
		} else if i > 0 && l.clues[i-1].kind == logs.MemberIDChanged {
			starts = false
		}
		if i == 0 || starts {
			all = append(all, &run{of: l.of, pauses: l.pauses, generation: logs.Unknown, joined: -1})
		}
		r := all[len(all)-1]
		if c.joined() {
			r.joined = len(r.clues)
		}
		r.clues, r.end = l.clues[i-len(r.clues):i+1], c.at
		r.member, r.generation = cmp.Or(c.member, r.member), max(r.generation, c.generation)
	}
	all[len(all)-1].last, all[len(all)-1].end = true, l.end
	return all
}

// unannounced finds the members whose process ended without LeaveGroup, from client logs alone.
func unannounced(runs []*run) []Fault {
	const mostRuns = 2_000 // they are compared in pairs
	runs = runs[max(0, len(runs)-mostRuns):]
	var all []Fault
	for _, r := range runs {
		if r.joined < 0 || r.end == logs.NoTime || r.member == "" {
			continue
		}
		tail := r.clues[r.joined:]
		if firstClue(tail, func(c clue) bool {
			return c.kind == logs.LeaveSent || c.kind == logs.ClientFenced || c.pollTimeout() || c.rejected() || c.sessionTimer()
		}) != nil {
			continue
		}
		if f := r.ended(runs); f.Kinds != nil {
			all = append(all, f)
		}
	}
	for _, r := range runs {
		if f, found := r.followsUnloggedExit(all); found {
			all = append(all, f)
		}
	}
	return all
}

// followsUnloggedExit finds the restart at the start of a log. The process before it logged no member ID, but the new one
// waited as long as after the next restart.
func (r *run) followsUnloggedExit(exits []Fault) (f Fault, found bool) {
	if r.joined < 0 || r.clues[0].kind != logs.ClientStarted {
		return f, false
	}
	first := r.firstMember()
	next := slices.IndexFunc(exits, func(o Fault) bool { return o.Member == r.member && o.blocked > 0 })
	if next < 0 || slices.ContainsFunc(exits, func(o Fault) bool { return o.Successor == first }) {
		return f, false
	}
	back, waited := firstClue(r.clues, clue.joined), r.firstWait()
	f = exits[next]
	f.Member, f.Successor, f.Lines, f.Decisive = "", first, []logs.Place{back.place}, back.place
	f.Since, f.At, f.Until, f.blocked = logs.NoTime, back.at, r.clues[0].at, waited
	return f, back.generation != 1 && waited >= slowJoin && (waited-exits[next].blocked).Abs() < prompt
}

// ended explains the end of a process that was a member and logged no LeaveGroup.
func (r *run) ended(runs []*run) Fault {
	last := r.clues[len(r.clues)-1]
	f := Fault{
		Symptom: SymptomExpired, Member: r.member, Client: cmp.Or(last.name, ClientOf(r.member)), Library: last.library,
		Protocol: wire.ClassicProtocol, Since: last.at, Until: logs.NoTime, Lines: []logs.Place{last.place},
	}
	after := r.outlivedAt(runs)
	if firstClue(r.clues, func(c clue) bool { return c.consumer }) != nil {
		f.Protocol, after = wire.ConsumerProtocol, r.takenOver(runs)
	}
	next, closed := r.successor(runs), firstClue(r.clues[r.joined:], clue.closing)
	var back clue
	var waited time.Duration
	if next != nil {
		back = *firstClue(next.clues, clue.joined)
		f.Successor, f.Until, waited = next.firstMember(), next.clues[0].at, next.firstWait()
		if restartedInOneLog := !r.last && f.Successor != r.member; restartedInOneLog && f.UsesConsumerProtocol() {
			after = back.at // takenOver knows only the partitions of a log's last process
		}
	}
	f.At = cmp.Or(known(after), known(back.at))
	static := r.of.Instance != ""
	// Only Java names the consumer in each line, so for other libraries the restart has to be within one log.
	replacedInLog := !r.last && next != nil && back.generation > r.generation
	wouldLogLeave := f.Library == logs.Java || f.behaviour().LogsLeave && replacedInLog && !r.mayOverlap(runs, back.at)
	switch expired := back.generation > r.generation+1 && r.generation >= 0; {
	case static && closed != nil && next != nil && expired:
		f.For, f.Decisive = elapsed(closed.at, f.At), closed.place
		f.conclude(f.subject()+" shut down without leaving, as static members do. It was away for "+
			roughly(elapsed(closed.at, f.Until))+", longer than its session timeout.", FaultDeployment)
	case static && next != nil && !expired:
		f.Symptom, f.At = SymptomReplaced, last.at
		f.conclude(f.subject()+" restarted with the same group.instance.id.", FaultDeployment)
		if closed == nil {
			f.conclude("Its log shows no shutdown.", FaultRestart, FaultDeployment)
		}
	case next != nil && waited >= slowJoin && waited <= longestUsualSession && back.generation != 1 && after >= back.at.Add(-prompt):
		f.blocked, f.Decisive, f.Lines = waited, back.place, append(f.Lines, back.place)
		f.conclude(f.subject()+" ended without LeaveGroup, and a new process with its client ID waited "+roughly(waited)+
			" for the old member's session to expire.", FaultRestart)
	case after == logs.NoTime || !wouldLogLeave:
	case closed != nil && f.behaviour().StaysOnClose && next != nil:
		f.Decisive = closed.place
		f.conclude(f.subject()+" shut down without LeaveGroup, as Streams does by default, and then started again.", FaultRestart)
	case closed != nil:
	case next == nil && last.kind == logs.JoinSent && elapsed(last.at, after) < prompt: // that generation has it as a member
	case next != nil:
		f.Symptom = SymptomRemoved
		f.conclude("The log of "+f.subject()+" ends without LeaveGroup, and a new process followed.", FaultRestart, FaultDeployment)
	default:
		f.Symptom = SymptomRemoved
		f.conclude("The log of "+f.subject()+" ends without LeaveGroup, and the group went on without it. The file may be incomplete.",
			FaultCrash, FaultPause, FaultDeployment)
	}
	return f
}

// mayOverlap reports whether a process may only share its log with one that joined at a time. Its member ID then appears
// again, or a leave follows, which need not name the member.
func (r *run) mayOverlap(runs []*run, joined logs.Instant) bool {
	mayBeOwn := func(c clue) bool {
		return c.member == r.member || c.kind == logs.LeaveSent && elapsed(joined, c.at) < rolloutStep
	}
	return slices.ContainsFunc(runs, func(o *run) bool { return o.of == r.of && firstClue(o.between(r.end, logs.NoTime), mayBeOwn) != nil })
}

// longestUsualSession bounds a wait for a stale member. A longer one points to the rebalance timeout.
const longestUsualSession = 2 * time.Minute

// outlivedAt returns when another process joined a generation that this one missed, or NoTime.
func (r *run) outlivedAt(runs []*run) logs.Instant {
	first := logs.NoTime
	for _, o := range runs {
		if o.end <= r.end {
			continue
		}
		c := firstClue(o.between(r.end, logs.NoTime), func(c clue) bool { return c.joined() && c.generation > r.generation })
		if c != nil && (first == logs.NoTime || c.at < first) {
			first = c.at
		}
	}
	return first
}

// takenOver returns when another member got a partition of this one, or NoTime. Under the consumer protocol, a member
// logs nothing about the epochs that leave its assignment unchanged.
func (r *run) takenOver(runs []*run) logs.Instant {
	first := logs.NoTime
	held := func(partition string) bool { return slices.Contains(r.of.parts.held, partition) }
	for _, o := range runs {
		if !r.last || !o.last || o == r {
			continue
		}
		for _, m := range o.of.parts.moves.list() {
			named := m.New
			if len(named) == 0 {
				named = o.of.parts.held
			}
			if m.Assigned() && m.Count > 0 && m.At > r.end && slices.ContainsFunc(named, held) && (first == logs.NoTime || m.At < first) {
				first = m.At
			}
		}
	}
	return first
}

// successor returns the next process with the same client ID that joined, or nil.
func (r *run) successor(runs []*run) *run {
	var next *run
	for _, o := range runs {
		start := o.clues[0]
		isNew := start.kind == logs.ClientStarted || start.kind == logs.CoordinatorFound
		if o != r && o.joined >= 0 && isNew && start.name == r.clues[0].name && start.at >= r.end && (next == nil || start.at < next.clues[0].at) {
			next = o
		}
	}
	return next
}

func (r *run) firstMember() wire.MemberID {
	if c := firstClue(r.clues, func(c clue) bool { return c.member != "" }); c != nil {
		return c.member
	}
	return ""
}

// firstWait returns how long the first successful JoinGroup of a process took.
func (r *run) firstWait() time.Duration {
	end := slices.IndexFunc(r.clues, clue.joined)
	for _, c := range slices.Backward(r.clues[:end]) {
		if c.kind == logs.JoinSent {
			return elapsed(c.at, r.clues[end].at)
		}
	}
	return r.clues[end].took
}

// longPause is the shortest pause that outranks other evidence.
const longPause = 30 * time.Second

// notePause decides a lost membership if the application logged that its whole process was paused at the time.
func (f *Fault) notePause(clients []*clientLog) {
	if f.Symptom < SymptomPollTimeout || f.Symptom > SymptomRemoved || f.At == logs.NoTime || faultdetail.Fatal(uint8(f.Detail)) {
		return
	}
	least := slowJoin
	switch { // a short pause is only a small part of a long batch, and does not explain failed connections
	case f.Symptom == SymptomPollTimeout && f.limit > 0:
		least = f.limit / 2
	case f.Symptom == SymptomPollTimeout, f.Outage, !slices.Contains(f.Kinds, FaultPause):
		least = longPause
	}
	for _, l := range clients {
		var pause *clue // the longest that began before the loss
		for i := range l.pauses {
			p := &l.pauses[i]
			spans := p.at != logs.NoTime && f.At >= p.at.Add(-p.took) && f.At <= p.at.Add(longWait)
			// Other libraries send their heartbeats from a thread, whatever the event loop does.
			matters := p.library != logs.Aiokafka || l.of.Library == logs.Aiokafka || f.Symptom == SymptomPollTimeout
			if spans && matters && p.took >= least && (pause == nil || p.took > pause.took) {
				pause = p
			}
		}
		if pause != nil && l.shows(f) {
			f.Decisive, f.Lines, f.Also, f.Outage, f.Handler = pause.place, append(f.Lines, pause.place), nil, false, false
			f.Evidence = ""
			if pause.library == logs.Aiokafka {
				f.conclude(f.subject()+" lost its membership. One task blocked its event loop for "+roughly(pause.took)+" at that time.", FaultSlow)
				if f.Symptom != SymptomPollTimeout { // it stopped the heartbeats
					f.Detail, f.limit, f.For = faultdetail.Handler, pause.took, max(f.For, pause.took)
				}
				return
			}
			f.conclude(f.subject()+" lost its membership. The application logged that its process or host was suspended for up to "+
				roughly(pause.took)+" at that time.", FaultPause)
			return
		}
	}
}

// keptRunning reports whether the consumer that left in a fault is the one that joined again. Only a new consumer looks its
// coordinator up again. If the log omits those lines, the return must be too quick for a restart.
func (l *clientLog) keptRunning(f *Fault) bool {
	found := ofKind(logs.CoordinatorFound)
	if firstClue(l.clues, found) == nil && elapsed(f.At, f.Until) > prompt {
		return false
	}
	return len(l.runs()) == 1 && firstClue(l.between(f.At, f.Until), found) == nil
}
