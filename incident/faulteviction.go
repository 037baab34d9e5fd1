package incident

import (
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/clientlib"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
	"simulate/sim/wire"
)

// evictedBy says which timeout removed the member.
func (f *Fault) evictedBy() string {
	if f.Symptom == SymptomNotRejoined {
		return f.subject() + " was evicted by the rebalance timeout."
	}
	return f.subject() + " was evicted when its session expired."
}

func (c *classifier) evicted(f *Fault, i int) {
	f.Evidence = f.evictedBy()
	own, said := c.witness(f)
	timeout, closed := firstClue(said, clue.pollTimeout), firstClue(said, clue.closing)
	started := slices.IndexFunc(said, ofKind(logs.ClientStarted))
	if started >= 0 && slices.ContainsFunc(said[started:], func(e clue) bool { return e.member == f.Member }) {
		started = -1 // the member logs on, so another process that shares its file has started
	}
	alive := slices.IndexFunc(said, func(e clue) bool { return e.rejected() || e.unreachable() || e.pollTimeout() })
	next := c.logOf[f.Successor]
	// The move does not explain a member that had been replaced before it.
	afterLoad := c.justLoaded(f) && (f.Successor == "" || f.Until >= c.clues[c.loaded].at)
	switch {
	case timeout != nil && timeout.precedes(f):
		f.Lines, f.Decisive = append(f.Lines, timeout.place), timeout.place
		f.conclude("Its log shows that max.poll.interval.ms had expired.", FaultSlow)
	case closed != nil && closed.at < f.At && c.static(f.Member):
		f.Since, f.Decisive = closed.at, closed.place
		f.conclude("It had shut down gracefully, but static members send no LeaveGroup.", FaultDeployment)
	case closed != nil && closed.at < f.At && f.Successor == "" && f.behaviour().StaysOnClose:
		f.Since, f.Decisive, f.Detail = closed.at, closed.place, DetailStays
		f.conclude("It had shut down gracefully, but Streams sends no LeaveGroup by default.", FaultDeployment)
	case started >= 0 && (alive < 0 || started < alive || next != own), alive < 0 && own != nil && next != nil && next != own:
		if started >= 0 {
			f.Decisive = said[started].place
		}
		f.conclude("It sent no LeaveGroup, and the client logs show a new process in its place.", FaultRestart)
		if c.static(f.Member) && (own == nil || firstClue(own.between(logs.NoTime, f.At), clue.joined) == nil) {
			f.conclude("As a static member, it may also have shut down gracefully.", FaultRestart, FaultDeployment)
		}
	case afterLoad && slices.ContainsFunc(c.clues[c.loaded:i], func(e clue) bool { return e.lostIDOf(f.Member) }):
		c.fencedAfterLoad(f, i)
	case afterLoad && f.Successor != "" && f.Until > f.At && own == nil && !c.together(i):
		f.Also = []FaultKind{FaultRestart}
		f.conclude("A broker had just loaded the group, and only this member did not reach it in time. It returned later.",
			FaultPause, FaultNetwork, FaultCoordinator)
		f.Handler = c.mayStopInHandler(f)
	case afterLoad && f.Successor != "" && elapsed(f.At, f.Until) <= restartWithin:
		c.replacedAfterLoad(f, i, own != nil)
	case (afterLoad || own == nil && c.outlivedLoad(f, i)) && c.leftBeforeLoad():
		f.Also = []FaultKind{FaultDeployment}
		f.conclude("Other members left just before the coordinator moved, so it may have shut down when no broker could take its "+
			"LeaveGroup.", FaultCrash, FaultNetwork)
	case afterLoad:
		f.conclude("It never reached the broker that had just loaded the group.", FaultCrash, FaultNetwork)
	case f.Symptom == SymptomNotRejoined && (f.heartbeating(said) || f.stillRevoking(said)):
	case alive >= 0 && (f.Successor != "" || own.end >= f.At):
		if f.survived(said); slices.Equal(f.Kinds, []FaultKind{FaultPause, FaultNetwork}) && c.together(i) {
			f.conclude("Other members expired at the same time.", FaultNetwork, FaultPause)
		}
	case own != nil && f.Successor == "" && own.end < f.At && slices.ContainsFunc(c.clients, func(l *clientLog) bool { return l.end >= f.At }):
		c.logEnded(f)
	default:
		c.unwitnessed(f, i)
	}
}

// replacedAfterLoad explains an expiry after a coordinator move, if the same client ID joined as a new member. A node that is
// drained or lost can take a broker and a consumer with it.
func (c *classifier) replacedAfterLoad(f *Fault, i int, witnessed bool) {
	const replaced = "Its client ID had joined the new coordinator as a new member. "
	// Only Java and franz-go give a join reason.
	switch reason := c.reasons[f.Successor]; {
	case !witnessed && reason != "" && !survivedBy(reason):
		f.conclude(replaced+"This library keeps its member ID during a move, so it probably restarted.", FaultRestart, FaultCoordinator)
	case !witnessed && c.leftBeforeLoad() && !c.together(i):
		f.conclude(replaced+"Other members left just before the move, so it probably restarted too.", FaultRestart, FaultCoordinator)
	case !witnessed && !c.together(i):
		f.conclude(replaced+"It had either restarted or lost its member ID during the move.", FaultCoordinator, FaultRestart)
	default:
		f.conclude("It had lost its member ID while the coordinator was unavailable.", FaultCoordinator)
	}
}

// fencedAfterLoad explains the expiry of a static member that reached the new coordinator without its member ID.
func (c *classifier) fencedAfterLoad(f *Fault, i int) {
	f.conclude("It had reached the new coordinator without its member ID, and was fenced. That can stop a consumer.", FaultCoordinator)
	if !c.together(i) { // one member also gives up its ID at a poll timeout
		f.Kinds = append(f.Kinds, FaultSlow)
	} else if session := elapsed(c.clues[c.loaded].at, f.At); session < kafka.DefaultSession-time.Second {
		f.Detail = faultdetail.ShortSession
	}
}

// outlivedLoad reports whether a member from before the latest load expired for good in the first generation after it.
// A member that sends JoinGroup and then exits counts as joined, so its session starts again with that generation.
func (c *classifier) outlivedLoad(f *Fault, i int) bool {
	if c.loaded < 0 || c.added[f.Member] > c.loaded || f.Successor != "" || elapsed(c.clues[c.loaded].at, f.At) > 2*soonAfterLoad {
		return false
	}
	return c.completed == c.loaded+slices.IndexFunc(c.clues[c.loaded:i], ofKind(logs.Completing))
}

// leftBeforeLoad reports whether a member sent LeaveGroup within a minute before the latest load, as in a deployment.
func (c *classifier) leftBeforeLoad() bool {
	return slices.ContainsFunc(c.clues[:c.loaded], func(e clue) bool {
		return e.kind == logs.MemberLeft && !e.slowPoll && elapsed(e.at, c.clues[c.loaded].at) < time.Minute
	})
}

// logEnded explains the eviction of a member whose log ends before it. Only a long silence rules out a pause.
func (c *classifier) logEnded(f *Fault) {
	f.conclude("Its log ends before that, while other clients keep logging.", FaultCrash)
	if !slices.ContainsFunc(c.clients, func(l *clientLog) bool { return elapsed(f.At, l.end) > rolloutStep }) {
		f.Also = []FaultKind{FaultPause}
	}
}

func (c *classifier) static(id wire.MemberID) bool {
	return slices.ContainsFunc(c.clues, func(e clue) bool { return e.name != "" && e.name == ClientOf(id) })
}

// unwitnessed explains an eviction from the broker log alone.
func (c *classifier) unwitnessed(f *Fault, i int) {
	reason, peers := c.reasons[f.Successor], c.loggedBehaviour()
	back := "The same client ID rejoined " + roughly(elapsed(f.At, f.Until)) + " later."
	if f.At == logs.NoTime {
		back = "The same client ID rejoined later."
	}
	if clientlib.IsSharedID(f.Client) && !survivedBy(reason) {
		back = strings.TrimSuffix(back, ".") + ", but processes can share that ID."
	}
	switch {
	case f.Successor != "" && c.added[f.Successor] < i:
		f.conclude("It sent no LeaveGroup. A new member with the same client ID had already joined and waited for that eviction.", FaultRestart)
		if f.behaviour().Library == logs.Librdkafka || c.unknownLibrary(f) && (peers.Name == "" || peers.Library == logs.Librdkafka) {
			f.conclude("librdkafka also rejoins this way after network loss.", FaultRestart, FaultNetwork)
		}
		if c.unknownLibrary(f) { // several processes may share the client ID
			f.Also = []FaultKind{FaultPause}
		}
	case reason == leftByItself:
		f.Decisive = c.clues[c.added[f.Successor]].place
		f.conclude("Its join reason shows that max.poll.interval.ms had expired.", FaultSlow)
		if elapsed(f.At, f.Until) > kafka.DefaultPollInterval-kafka.DefaultSession { // a frozen process does not poll either
			f.Also = []FaultKind{FaultPause}
		}
	case startedBy(reason):
		f.conclude(back+" Its join reason is that of a new process.", FaultRestart)
	case f.Symptom == SymptomNotRejoined && c.returnedUnseen(f, i):
		f.Also = []FaultKind{FaultRestart, FaultCrash}
		f.conclude(cameBack, FaultSlow, FaultPause, FaultNetwork)
	case c.returnedUnseen(f, i):
		f.Also = []FaultKind{FaultCrash} // another process may have taken its place
		f.conclude(cameBack, FaultPause, FaultNetwork, FaultRestart)
	case f.Symptom == SymptomNotRejoined && f.Successor == "":
		f.Also = []FaultKind{FaultRestart} // a shutdown without close()
		f.conclude("It did not return in this log.", FaultSlow, FaultCrash, FaultPause)
	case f.Symptom == SymptomNotRejoined && elapsed(f.At, f.Until) < prompt && c.followsTopicChange(i):
		f.Detail, f.Also = DetailTopicChange, []FaultKind{FaultPause, FaultNetwork}
		f.conclude("It rejoined at once. If a subscribed topic was deleted, a Java consumer may have been retrying its offset commit.", FaultSlow)
	case f.Symptom == SymptomNotRejoined:
		if !survivedBy(reason) { // like a pause, that needs a session timeout above the rebalance timeout
			f.Also = []FaultKind{FaultRestart}
		}
		f.conclude(back, FaultSlow, FaultPause, FaultNetwork)
	case f.Successor == "" && f.behaviour().StaysOnClose:
		f.Detail, f.Also = DetailStays, []FaultKind{FaultPause}
		f.conclude("It did not return in this log. It is a Streams thread, which sends no LeaveGroup when it closes.",
			FaultDeployment, FaultCrash, FaultNetwork)
	case f.Successor == "":
		f.Also = []FaultKind{FaultRestart} // a shutdown without close()
		f.conclude("This log does not show it returning.", FaultCrash, FaultPause, FaultNetwork)
	case survivedBy(reason):
		if f.conclude(back+" Its join reason shows that the process survived.", FaultPause, FaultNetwork); c.together(i) {
			f.conclude("Other members expired at the same time.", FaultNetwork, FaultPause)
		}
	case f.behaviour().StaysOnClose:
		f.conclude(back+" It is a Streams thread, which sends no LeaveGroup when it closes.", FaultRestart, FaultPause, FaultNetwork)
	case f.behaviour().HandlerHeartbeats, c.unknownLibrary(f) && peers.HandlerHeartbeats && !c.together(i):
		f.Also = []FaultKind{FaultPause}
		f.conclude(back+" A slow handler stops this library's heartbeats.", FaultSlow, FaultNetwork, FaultRestart)
	case c.together(i):
		f.conclude("Other members expired at the same time. "+back, FaultNetwork, FaultPause, FaultRestart)
	default:
		f.conclude(back, FaultPause, FaultNetwork, FaultRestart)
	}
	if f.Successor != "" && reason == "" && c.static(f.Member) && !slices.Contains(f.Kinds, FaultSlow) && f.Until > f.At {
		f.Also = []FaultKind{FaultSlow} // a static member stops its heartbeats at a poll timeout
	}
	f.Handler = slices.Contains(f.Kinds, FaultPause) && !slices.Contains(f.Kinds, FaultSlow) && c.mayStopInHandler(f)
}

const cameBack = "Other lines suggest that it came back, but this log omits the joins."

// returnedUnseen reports whether a log without joins still points to the return of a removed member: the group regains its
// size, or the member's own client ID expires with other member IDs too.
func (c *classifier) returnedUnseen(f *Fault, i int) bool {
	if len(c.added) > 0 || c.hasStarts {
		return false
	}
	var size int32
	for _, e := range c.clues[:i] {
		if e.kind == logs.Completing || e.kind == logs.GroupLoaded {
			size = e.members
		}
	}
	regainsSize := func(e clue) bool { return e.kind == logs.Completing && size > 0 && e.members >= size }
	// Members that share a client ID and fail together expire within a heartbeat interval.
	expiresAgain := func(e clue) bool {
		sameClient := e.member != f.Member && ClientOf(e.member) == f.Client && !clientlib.IsSharedID(f.Client)
		return e.kind == logs.MemberFailed && sameClient && elapsed(e.at, f.At).Abs() >= LateJoin
	}
	return slices.ContainsFunc(c.clues[i:], regainsSize) || slices.ContainsFunc(c.clues, expiresAgain)
}

// mayStopInHandler reports whether a member's library may send no heartbeats during a slow handler.
func (c *classifier) mayStopInHandler(f *Fault) bool {
	return (c.unknownLibrary(f) || f.behaviour().HandlerHeartbeats) && !c.static(f.Member)
}

// followsTopicChange reports whether several members missed a rebalance that a Java consumer began because its topics changed.
func (c *classifier) followsTopicChange(i int) bool {
	if c.preparing < 0 || !mentions(c.clues[c.preparing].text, "cached metadata has changed") {
		return false
	}
	return slices.ContainsFunc(c.clues[max(0, i-1):min(i+2, len(c.clues))], func(e clue) bool {
		return e.kind == logs.NotRejoined && e.member != c.clues[i].member
	})
}

// startedBy reports whether a join reason is that of a new process. Only franz-go has one.
func startedBy(reason string) bool { return strings.HasPrefix(reason, "beginning to manage") }

// survivedBy reports whether a join reason is that of a process that was a member before.
func survivedBy(reason string) bool {
	return strings.HasPrefix(reason, "encountered ") || strings.HasPrefix(reason, "rejoining after")
}

func (f *Fault) behaviour() clientlib.Behaviour { return clientlib.Of(f.Library, f.Client) }

// unknownLibrary reports whether no client log, default client ID or join reason narrows down a member's library.
func (c *classifier) unknownLibrary(f *Fault) bool {
	return !c.reasoned && f.behaviour().Name == ""
}

// loggedBehaviour returns the behaviour of the library that all client logs show. It is zero if there is no such library.
func (c *classifier) loggedBehaviour() clientlib.Behaviour {
	if len(c.clients) == 0 || slices.ContainsFunc(c.clients, func(l *clientLog) bool { return l.of.Library != c.clients[0].of.Library }) {
		return clientlib.Behaviour{}
	}
	return clientlib.Of(c.clients[0].of.Library, "")
}

// together reports whether another session expired within a heartbeat interval.
func (c *classifier) together(i int) bool {
	const near = 4 // lines
	return slices.ContainsFunc(c.clues[max(0, i-near):min(i+near, len(c.clues))], func(e clue) bool {
		return e.kind == logs.MemberFailed && e.member != c.clues[i].member && elapsed(e.at, c.clues[i].at).Abs() < LateJoin
	})
}
