package phrase

import (
	"slices"
	"strings"
	"time"

	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// firstHolders is how many holders in turn a story tells of before it skips to the last.
const firstHolders = 2

// StuckLines tells the story of a stuck stay: how long, who held it, what the holder did meanwhile, why
// its session did or did not expire, and what ended the wait or will. An open stay is told in the
// present.
func StuckLines(group string, s *metrics.Stuck) []string {
	lines := []string{stayWords(group, s)}
	turns := TurnsOf(s)
	last, told := len(turns)-1, map[string]bool{}
	for i, b := range turns {
		t := teller{stay: s, blocked: b, open: s.Open && i == last, told: told}
		switch {
		case i == 0:
		case i >= firstHolders && i < last:
			if i == firstHolders {
				lines = append(lines, "then waited for other members ("+metrics.Plural(last-firstHolders, "change")+" omitted)")
			}
			continue
		default:
			t.from = "from " + Instant(b.At) + " on, it "
		}
		lines = append(lines, t.tell(b.Chain)...)
	}
	if s.Open {
		return append(lines, deadlineWords(s))
	}
	return append(lines, "ended when "+FreedWords(s)+inVain(s))
}

// briefTurn is how short a turn is that nobody needs to hear of, when the same members held the group before it.
const briefTurn = time.Second

// TurnsOf returns whom the group waited for in turn. The steps by which the same members come back at last, such as
// the request that is on its way, are no turn of their own.
func TurnsOf(s *metrics.Stuck) []*metrics.Blocked {
	var turns []*metrics.Blocked
	for i := range s.Blocked {
		b, until := &s.Blocked[i], s.Until
		if i+1 < len(s.Blocked) {
			until = s.Blocked[i+1].At
		}
		n := len(turns)
		if n > 0 && until.Sub(b.At) < briefTurn && !(s.Open && i == len(s.Blocked)-1) && sameMembers(turns[n-1].Chain, b.Chain) {
			continue
		}
		turns = append(turns, b)
	}
	return turns
}

func sameMembers(a, b []trace.Link) bool {
	return slices.EqualFunc(a, b, func(a, b trace.Link) bool { return a.Member == b.Member && a.Who == b.Who && a.On == b.On })
}

// StuckState names the state or states in which a group was stuck.
func StuckState(s *metrics.Stuck) string {
	if s.Alternated {
		return "Assigning/Reconciling"
	}
	return s.State.String()
}

func stayWords(group string, s *metrics.Stuck) string {
	was, when := " was in ", Instant(s.Since)+" to "+Instant(s.Until)
	if s.Open {
		was, when = " has been in ", "since "+Instant(s.Since)+", to the end of the run"
	}
	where := StuckState(s)
	if s.State == wire.Dead {
		where += ", without a coordinator,"
	}
	return textfmt.Short(group) + was + where + " for " + metrics.Brief(s.For()) +
		" (" + Version(s.State.Converging(), s.Generation) + ", " + when + ")"
}

// teller puts one chain of waiting into words.
type teller struct {
	stay    *metrics.Stuck
	blocked *metrics.Blocked
	open    bool
	told    map[string]bool // what earlier chains have said about each member
	from    string          // begins the first sentence when an earlier chain was told before
}

func (t *teller) tell(chain []trace.Link) []string {
	if len(chain) == 0 {
		return nil
	}
	lines := []string{t.waiting(chain)}
	const most = 3
	for i := range chain[:min(most, len(chain))] {
		l := &chain[i]
		about := slices.DeleteFunc([]string{t.handover(l), t.doing(l), t.session(l)}, func(line string) bool { return line == "" })
		if key := string(l.Member) + strings.Join(about, "\n"); !t.told[key] {
			lines, t.told[key] = append(lines, about...), true
		}
	}
	return lines
}

// tense chooses between what was and what is.
func (t *teller) tense(past, present string) string {
	if t.open {
		return present
	}
	return past
}

func (t *teller) waiting(chain []trace.Link) string {
	first := &chain[0]
	wait := t.from + t.tense("waited", "waits")
	switch {
	case first.Because == trace.CauseDelay && t.stay.Generation > 0: // the trace also says so after a refusal at group.max.size
		return wait + " only for a timer (group.initial.rebalance.delay.ms, if the group was empty)"
	case first.Because == trace.CauseDelay:
		return wait + " for group.initial.rebalance.delay.ms, to let more members join"
	case first.On == trace.OwesCoordinator:
		return wait + " for a coordinator"
	case first.On == trace.OwesAppend:
		return wait + " for the log to store the assignment"
	}
	var names []string
	for i := range chain {
		if chain[i].On == first.On {
			names = append(names, t.holder(&chain[i]))
		}
	}
	if t.stay.State.Converging() {
		return wait + " for a " + first.On + " from " + textfmt.Listed(names)
	}
	return wait + " for " + first.On + " from " + textfmt.Listed(names) + t.parked(chain)
}

// holder names whom the group waits for. A process that asked for a member id need not be the one that
// has its name among the members.
func (t *teller) holder(l *trace.Link) string {
	if l.Because == trace.CausePendingID {
		return "the member ID issued at " + Instant(l.Since)
	}
	return t.name(l)
}

// name names the member of a link; what the process was before it started anew is not what it is now.
func (t *teller) name(l *trace.Link) string {
	if slices.Contains(t.blocked.Ghosts, l.Member) {
		return "the previous " + NameOf(l.Who, l.Member)
	}
	return NameOf(l.Who, l.Member)
}

// parked counts who waits for the answer meanwhile. They are the others of the group where the group waits
// for members, and all of it where it only waits for member ids to be used.
func (t *teller) parked(chain []trace.Link) string {
	n, others := chain[0].Parked, "the other "
	if len(t.blocked.Pending) == len(chain) {
		others = "the "
	}
	switch n {
	case 0:
		return ""
	case 1:
		return "; " + others + "member " + t.tense("was", "is") + " waiting for assignment"
	}
	return "; " + others + metrics.Plural(n, "member") + " " + t.tense("were", "are") + " waiting for assignment"
}

// doing says what the process did instead of what it owed.
func (t *teller) doing(l *trace.Link) string {
	name := t.name(l)
	switch l.Because {
	case trace.CauseProcessing:
		return name + " " + t.tense(LibraryOf(l.Client).processed()) + t.during(l)
	case trace.CauseStalled:
		return name + " " + t.tense(LibraryOf(l.Client).Stalled()) + t.during(l)
	case trace.CauseListener:
		return name + t.tense(" was", " is") + " inside a rebalance callback" + t.during(l)
	case trace.CauseAssigning:
		return name + t.tense(" was", " is") + " computing the assignment" + t.during(l)
	case trace.CauseFrozen:
		return name + t.tense(" was", " is") + " paused" + t.during(l)
	case trace.CauseDead:
		return name + " exited at " + Instant(l.Since) + " without leaving the group"
	case trace.CauseDeadParked:
		return name + " exited at " + Instant(l.Since) + " with its JoinGroup pending, and " +
			"the coordinator made it the leader"
	case trace.CauseStaticGhost:
		if t.stay.State.Converging() { // it may have sent a temporary leave
			return name + " exited at " + Instant(l.Since) + ", but a static member keeps its place"
		}
		return name + " exited at " + Instant(l.Since) + " without leaving the group (a static member " +
			"keeps its place)"
	case trace.CausePendingID:
		return t.pending(l)
	case trace.CauseForgotten:
		return name + " abandoned its member ID without leaving the group"
	case trace.CauseUnreachable:
		return name + t.tense(" was", " is") + " unable to reach the broker" + t.during(l)
	case trace.CauseUnaware:
		return name + t.tense(" was", " is") + " alive but learns of a rebalance only at its next heartbeat"
	case trace.CauseUnsubscribed:
		return name + t.tense(" was", " is") + " unsubscribed but, as a static member, still in the group"
	case trace.CauseConnecting:
		return name + t.tense(" was", " is") + " looking for its coordinator"
	case trace.CauseQueued:
		return "the request of " + name + t.tense(" waited", " waits") + " behind a pending request on the same connection"
	case trace.CauseCommitting:
		if t.stay.State.Converging() && l.On != trace.OwesJoin {
			return name + t.tense(" could", " can") + " not commit its offsets" + t.during(l)
		}
		return name + t.tense(" could", " can") + " not commit its offsets before rejoining" + t.during(l)
	case trace.CauseLoading:
		return "the new coordinator " + t.tense("was", "is") + " loading the offsets partition" + t.during(l)
	case trace.CauseDeadBroker:
		return "the old coordinator stopped at " + Instant(l.Since) + ", and no broker " +
			t.tense("had", "has") + " taken over"
	case trace.CauseRejoining:
		return "the request of " + name + t.tense(" was", " is") + " in flight"
	}
	return ""
}

// pending says who was given a member id and did not use it.
func (t *teller) pending(l *trace.Link) string {
	if l.Who == "" {
		return "no consumer " + t.tense("had joined", "has joined") + " with that ID"
	}
	return "a process with the client.id " + textfmt.Short(l.Who) + " requested a member ID and " +
		t.tense("had", "has") + " not joined with it"
}

// during says when a member was busy. A link has the planned end, which a process that exits does not reach.
func (t *teller) during(l *trace.Link) string {
	for i := range t.stay.Blocked {
		for _, later := range t.stay.Blocked[i].Chain {
			exited := l.Member != "" && later.Member == l.Member && trace.IsDead(later.Because)
			if exited && l.Since < later.Since && later.Since < l.Until {
				return " from " + Instant(l.Since) + " until it exited"
			}
		}
	}
	if l.Until == clock.Never {
		return " from " + Instant(l.Since) + " on"
	}
	return " from " + Instant(l.Since) + " to " + Instant(l.Until) + " (" + metrics.Brief(l.Until.Sub(l.Since)) + ")"
}

// session says why the session of the holder did or did not expire.
func (t *teller) session(l *trace.Link) string {
	switch {
	case l.Silent && !t.stay.Open && !t.expired(l) && l.Client == "librdkafka":
		return "" // it stops its heartbeats only at the poll timeout, just before it leaves
	case silent(l), leftJoin(l):
		return "it " + t.tense("sent", "sends") + " no heartbeats" + t.sessionEnd(l)
	case t.stay.State.Converging(): // librdkafka stops its heartbeats later, at the poll timeout
		return ""
	case busy(l) && t.someSessionExpired():
		return LibraryOf(l.Client).heartbeats() + " was alive at first (answered " + t.heartbeat() + ")"
	case busy(l) && !t.expired(l):
		return LibraryOf(l.Client).heartbeats() + " " + t.tense("was", "is") + " alive (answered " + t.heartbeat() +
			"), so its session " + t.tense("did", "does") + " not expire"
	}
	return ""
}

// busy reports whether only the application of the holder does something else.
func busy(l *trace.Link) bool {
	switch l.Because {
	case trace.CauseProcessing, trace.CauseStalled, trace.CauseListener:
		return !l.Silent && !leftJoin(l)
	}
	return false
}

// leftJoin reports whether a Java consumer's poll() returned before its JoinGroup response. Its heartbeat thread stays off until
// the next poll, or else that thread would send the SyncGroup.
func leftJoin(l *trace.Link) bool {
	betweenPolls := l.Because == trace.CauseProcessing || l.Because == trace.CauseStalled
	return l.Client == "" && l.On == trace.OwesSync && betweenPolls && sessionTimer(l)
}

// silent reports whether no heartbeats of the holder arrive. One that assigns holds the lock of its heartbeat thread.
func silent(l *trace.Link) bool {
	switch l.Because {
	case trace.CauseUnsubscribed, trace.CauseAssigning, trace.CauseFrozen, trace.CauseForgotten, trace.CauseUnreachable,
		trace.CauseDead, trace.CauseDeadParked, trace.CauseStaticGhost:
		return true
	}
	return l.Silent
}

// heartbeat is what the coordinator answers to a member's heartbeats during the stay.
func (t *teller) heartbeat() string {
	if t.stay.State == wire.CompletingRebalance {
		return wire.None.String()
	}
	return wire.RebalanceInProgress.String()
}

func (t *teller) sessionEnd(l *trace.Link) string {
	switch {
	case t.expired(l):
		return ", so its session expired"
	case !sessionTimer(l) || l.Fires == clock.Never:
		return ""
	case t.open:
		return ", so its session expires at " + Instant(l.Fires)
	}
	return ", but its session was valid until " + Instant(l.Fires)
}

// someSessionExpired reports whether the stay ended with the session of some member, which may have been held like the
// others: a static member that exceeds max.poll.interval.ms stays silent from then on.
func (t *teller) someSessionExpired() bool {
	return !t.stay.Open && t.stay.Freed.Reason == trace.SessionExpired && !t.stay.Freed.Pending
}

// expired reports whether the stay ended with the session of this very member.
func (t *teller) expired(l *trace.Link) bool {
	f := &t.stay.Freed
	return !t.stay.Open && f.Reason == trace.SessionExpired && f.Who == l.Who && f.Member == l.Member
}

// lastLink returns the link of the chain recorded last that can last longest: when its timer fires, the
// group waits for nobody any more.
func lastLink(s *metrics.Stuck) *trace.Link {
	turns := TurnsOf(s)
	if len(turns) == 0 {
		return nil
	}
	chain := turns[len(turns)-1].Chain
	if len(chain) == 0 {
		return nil
	}
	longest := &chain[0]
	for i := range chain {
		if chain[i].Fires > longest.Fires {
			longest = &chain[i]
		}
	}
	return longest
}

func deadlineWords(s *metrics.Stuck) string {
	l := lastLink(s)
	switch {
	case l == nil:
		return "the trace does not record what blocks it"
	case l.Timer == trace.TimerNone || l.Fires == clock.Never:
		return "no timer ends the wait"
	case l.Timer == trace.TimerDelay && l.Fires < s.Until:
		return "new members have extended " + trace.TimerDelay
	}
	return "the wait ends at " + Instant(l.Fires) + " at the latest, when " + timerWords(l.Timer, s) + " expires" + timerOf(l)
}

// inVain names the timer that would have ended the stay, when something else did earlier. The session of
// a silent holder was told before.
func inVain(s *metrics.Stuck) string {
	l := lastLink(s)
	if l == nil || l.Timer == trace.TimerNone || l.Fires == clock.Never || l.Fires <= s.Until || byTimer(&s.Freed) {
		return ""
	}
	if sessionTimer(l) && silent(l) {
		return ""
	}
	return "; " + timerWords(l.Timer, s) + " would have ended the wait at " + Instant(l.Fires)
}

// timerOf names whose timer it is, where members have one each.
func timerOf(l *trace.Link) string {
	switch {
	case !sessionTimer(l) && l.Timer != trace.TimerPoll:
		return ""
	case l.Because == trace.CausePendingID:
		return " for the unused member ID"
	}
	return " for " + NameOf(l.Who, l.Member)
}

func byTimer(f *metrics.Freed) bool {
	switch f.Reason {
	case trace.SessionExpired, trace.NewMemberExpired, trace.NotRejoinedInTime, trace.SyncExpired, trace.RevocationExpired:
		return true
	}
	return f.PollTimeout
}

func timerWords(timer string, s *metrics.Stuck) string {
	if timer == trace.TimerRebalance && s.State.Converging() {
		return ownRebalanceTimeout(s)
	}
	if timer == trace.TimerRebalance {
		return rebalanceTimeoutWords(s.Clients)
	}
	return timer
}

// FreedWords says what ended a stay.
func FreedWords(s *metrics.Stuck) string {
	f := &s.Freed
	name := NameOf(f.Who, f.Member)
	switch f.Reason {
	case trace.JoinPhaseComplete:
		switch {
		case f.Delayed && s.Generation > 0:
			return "the timer elapsed"
		case f.Delayed:
			return trace.TimerDelay + " elapsed"
		case f.Who == "":
			return "the last missing JoinGroup arrived"
		}
		return "the JoinGroup of " + name + " arrived"
	case trace.Reconciled:
		return name + " caught up"
	case trace.RevocationExpired:
		return ownRebalanceTimeout(s) + " expired"
	case trace.NoMembersLeft:
		return "no member was left"
	case trace.AssignmentStored:
		return "the assignment was stored"
	case trace.Unloaded:
		return "its coordinator stopped"
	case trace.Loaded:
		return "the new coordinator had loaded it"
	case trace.Left:
		return leftWords(f, name)
	case trace.SessionExpired:
		return expiredSession(s) + LimitWords(f.Limit) + " expired for " + expiredWords(f, name)
	case trace.NewMemberExpired:
		return "the 5m join timeout of " + name + ", a new member, expired"
	case trace.NotRejoinedInTime:
		if n := len(s.Blocked); f.Alike == 0 && n > 0 && slices.Contains(s.Blocked[n-1].Pending, f.Member) {
			return timerWords(trace.TimerRebalance, s) + " ended the wait for an unused member ID"
		} else if f.Alike == 0 && f.Member != "" {
			return timerWords(trace.TimerRebalance, s) + " ended the join phase without the static member " + name
		}
		return timerWords(trace.TimerRebalance, s) + " removed " + textfmt.AndOthers(name, f.Alike)
	case trace.SyncExpired:
		return "the sync timeout removed " + textfmt.AndOthers(name, f.Alike)
	case trace.NewDynamic, trace.NewStatic, trace.PendingJoined, trace.MemberJoined:
		return textfmt.AndOthers(name, f.Alike) + " joined"
	}
	if s.State == wire.CompletingRebalance && strings.Contains(f.ClientReason, "DisconnectException") { // its SyncGroup failed
		return name + " gave up on its assignment and rejoined"
	}
	return RebalanceWords(&metrics.Rebalance{Reason: f.Reason, Who: f.Who, Member: f.Member, ClientReason: f.ClientReason})
}

func expiredWords(f *metrics.Freed, name string) string {
	switch {
	case f.Pending:
		return "the unused member ID"
	case f.Ghost:
		return "the previous " + name
	}
	return name
}

// LimitWords gives a time-out its value, when that is known.
func LimitWords(limit time.Duration) string {
	if limit == 0 {
		return ""
	}
	return " (" + metrics.Brief(limit) + ")"
}

func leftWords(f *metrics.Freed, name string) string {
	switch {
	case f.Pending:
		return "the unused member ID was released"
	case f.PollTimeout:
		return "max.poll.interval.ms" + LimitWords(f.Limit) + " expired for " + name
	}
	return textfmt.AndOthers(name, f.Alike) + " left"
}
