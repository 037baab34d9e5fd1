package incident

import (
	"cmp"
	"slices"
	"strings"

	"simulate/incident/logs"
	"simulate/sim/wire"
)

// stored is what the records of __consumer_offsets add to a group. They have no reasons, so the kind of each removal is
// inferred, and a fault must say so.
type stored struct {
	latest   bool // the group's latest event came from records
	recorded bool // some event did
	logged   bool // a broker's log told of the group too
	removals kept[inferredRemoval]
	joins    kept[recordedJoin]
}

// recordedJoin is a join of a consumer group. Unlike the broker's log, its record has the client ID.
type recordedJoin struct {
	removalKey
	client string
	place  logs.Place
}

type inferredRemoval struct {
	logs.Inference
	removalKey
	recorded bool // no log has it
	client   string
}

type removalKey struct {
	member wire.MemberID
	at     logs.Instant
}

// alternates reports whether an event changes between records and a log. That is not a move of the coordinator.
func (s *stored) alternates(e *logs.Event) bool { return e.Recorded || s.latest }

func (s *stored) note(e *logs.Event, r *room) {
	s.latest, s.recorded, s.logged = e.Recorded, s.recorded || e.Recorded, s.logged || !e.Recorded
	if e.Kind == logs.ConsumerJoined && e.Details != nil && e.Instance == "" {
		s.joins.add(recordedJoin{removalKey{e.Member, e.At}, e.Details.ClientID, e.Place}, r)
	}
	if e.Inference == nil {
		return
	}
	one := inferredRemoval{Inference: *e.Inference, removalKey: removalKey{cmp.Or(e.Other, e.Member), e.At}, recorded: e.Recorded}
	if e.Details != nil {
		one.client = e.Details.ClientID
	}
	s.removals.add(one, r)
}

// revise limits the faults that rest on records to what these show, and adds their evidence to logged faults.
func (s *stored) revise(all []Fault, c *classifier) []Fault {
	removals := map[removalKey]inferredRemoval{}
	for _, r := range s.removals.list() {
		removals[r.removalKey] = r
	}
	newcomers := s.newcomers()
	for i := range all {
		f := &all[i]
		if r, ok := removals[removalKey{f.Member, f.At}]; ok {
			if r.recorded && f.Successor != f.Member && c.logOf[f.Member] == nil {
				newcomers[r.client] = r.succeed(f, newcomers[r.client])
			}
			r.revise(f, c.logOf[f.Member] != nil)
		} else if s.recorded && !s.logged && f.Symptom == SymptomLateJoin && !f.UsesConsumerProtocol() {
			f.Evidence += " The wait is estimated from a gap in the members' commits."
			f.Inferred = true
		}
	}
	return all
}

// newcomers returns the first join of each member ID, by client ID.
func (s *stored) newcomers() map[string][]recordedJoin {
	byClient, seen := map[string][]recordedJoin{}, map[wire.MemberID]bool{}
	for _, join := range s.joins.list() {
		if !seen[join.member] {
			byClient[join.client], seen[join.member] = append(byClient[join.client], join), true
		}
	}
	return byClient
}

// succeed takes the first new member with the same client ID for the replacement of a removed one, and returns the later joins.
func (r *inferredRemoval) succeed(f *Fault, joins []recordedJoin) []recordedJoin {
	for len(joins) > 0 && (joins[0].at < f.At.Add(-r.Silent) || joins[0].member == f.Member) {
		joins = joins[1:]
	}
	if len(joins) == 0 || elapsed(f.At, joins[0].at) > rolloutStep {
		return joins
	}
	f.Successor, f.Until, f.Lines = joins[0].member, joins[0].at, append(f.Lines[:1:1], joins[0].place)
	if f.Symptom == SymptomExpired && f.Library != logs.FranzGo { // franz-go also takes a new member ID if the process survives
		f.Evidence, f.Also = f.subject()+" was evicted when its session expired.", []FaultKind{FaultPause, FaultNetwork}
		f.conclude("Its client ID returned with a new member ID, as a new process does.", FaultRestart, FaultCrash)
	}
	return joins[1:]
}

var ofRecords = strings.NewReplacer("This log does", "The records do", "this log", "the records", "The broker logs", "The records show")

func (r *inferredRemoval) revise(f *Fault, witnessed bool) {
	if f.Client == string(f.Member) && r.client != "" { // member IDs of the consumer protocol hold no client ID
		f.Evidence, f.Client = strings.Replace(f.Evidence, f.Client, r.client, 1), r.client
	}
	if (f.Symptom == SymptomExpired || f.Symptom == SymptomReplaced) && r.Silent > 0 {
		f.For, f.Since = cmp.Or(f.For, r.Silent), max(f.Since, f.At.Add(-r.Silent))
	}
	decided := witnessed && len(f.Kinds) == 1 // by the client's log
	if r.recorded && !decided {
		f.Evidence = ofRecords.Replace(f.Evidence)
		r.hedge(f)
		f.Inferred = r.Evidence != ""
	}
	if !r.recorded && f.Symptom == SymptomLeft && len(f.Kinds) == 1 {
		return // the log says it all
	}
	f.Evidence = strings.TrimSpace(f.Evidence + " " + strings.TrimSpace(r.Evidence))
}

// hedge rewords a fault whose symptom is inferred, and restores the candidates that only a broker's log rules out.
func (r *inferredRemoval) hedge(f *Fault) {
	survived, returned := f.Successor == f.Member, f.Successor != ""
	switch {
	case r.Evidence == "": // a static member's temporary leave is recorded as such
	case r.Undecided:
		f.Evidence, f.Detail = f.subject()+" left the group or was evicted; __consumer_offsets does not say which.", NoDetail
		f.Symptom, f.Kinds, f.Also = SymptomLeft, []FaultKind{FaultDeployment, FaultCrash, FaultSlow}, []FaultKind{FaultPause, FaultNetwork}
		if survived {
			f.Kinds, f.Also = []FaultKind{FaultPause, FaultSlow, FaultNetwork}, nil
			f.Evidence += " It rejoined with the same member ID, so the process survived."
		} else if returned {
			f.Kinds[1] = FaultRestart
		}
	case f.Symptom == SymptomLeft && !survived: // a consumer that commits within a batch can still exceed max.poll.interval.ms
		f.Evidence, f.Kinds, f.Also = f.subject()+" left the group.", []FaultKind{FaultDeployment}, []FaultKind{FaultSlow}
	case f.Symptom == SymptomPollTimeout && !survived:
		f.Evidence = f.subject() + " was removed, probably because max.poll.interval.ms expired."
	case f.Symptom == SymptomExpired:
		f.Evidence = strings.Replace(f.Evidence, "was evicted when", "was removed, probably because", 1)
		if f.Kinds[0] == FaultRestart && f.Until <= f.At && !f.UsesConsumerProtocol() { // the time of the join is an estimate
			f.Evidence = f.subject() + " was removed, probably because its session expired. The same client ID joined in that rebalance."
			f.Kinds = []FaultKind{FaultRestart, FaultPause, FaultNetwork}
		}
		if !survived && slices.Contains(f.Kinds, FaultRestart) && !slices.Contains(slices.Concat(f.Kinds, f.Also), FaultCrash) {
			f.Also = append(f.Also, FaultCrash) // a killed process returns with a new member ID too
		}
	}
}

// finish marks the causes that rest on inferred removals, and replaces the logs to collect for a group that has none.
func (s *stored) finish(g *Group) {
	if !s.recorded {
		return
	}
	undecided := slices.ContainsFunc(s.removals.list(), func(r inferredRemoval) bool { return r.Undecided })
	for i := range g.Causes {
		switch c := &g.Causes[i]; c.Kind {
		case Restarts, Departures:
			c.Possible = c.Possible || undecided
		case SessionTimeouts, PollTimeouts, SlowRejoin:
			c.Possible = c.Possible || !s.logged && len(g.Clients) == 0
		default:
		}
	}
	if s.logged {
		return
	}
	g.Missing = []string{"the coordinator's server.log: without it, the start and reason of each rebalance are estimated from commit times, " +
		"and one that never completed is not seen"}
	if g.Consumer {
		g.Missing = []string{"the coordinator's server.log: without it, why a member was removed is inferred from commit times"}
	}
	if len(g.Clients) == 0 && slices.ContainsFunc(g.Faults, func(f Fault) bool { return len(f.Kinds) > 1 }) {
		g.Missing = append(g.Missing, "the removed consumers' logs, to tell a crash from a pause or network loss")
	}
}

// sharePartitions sets PartitionsPerMember of a group and its episodes from the first source that knows its topics.
func (g *Group) sharePartitions(sources []*logs.Source) {
	for _, s := range sources {
		if partitions, members := s.Subscription(g.Name); partitions > 0 {
			g.share(partitions, members)
			for i := range g.Episodes {
				g.Episodes[i].share(partitions, members)
			}
			return
		}
	}
}

// share divides by the size that the group had then, if a generation shows it.
func (g *Group) share(partitions, lastMembers int) {
	members := 0
	for i := range g.Rebalances {
		members = max(members, int(g.Rebalances[i].Members))
	}
	g.PartitionsPerMember = float64(partitions) / float64(cmp.Or(members, lastMembers))
}
