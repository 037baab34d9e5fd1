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
	logged   bool // a broker's log told of the group too
	removals kept[inferredRemoval]
}

type inferredRemoval struct {
	logs.Inference
	removalKey
	client string
}

type removalKey struct {
	member wire.MemberID
	at     logs.Instant
}

// alternates reports whether an event changes between records and a log. That is not a move of the coordinator.
func (s *stored) alternates(e *logs.Event) bool { return e.Recorded || s.latest }

func (s *stored) note(e *logs.Event, r *room) {
	if s.latest, s.logged = e.Recorded, s.logged || !e.Recorded; e.Inference == nil {
		return
	}
	one := inferredRemoval{Inference: *e.Inference, removalKey: removalKey{e.Member, e.At}}
	if e.Details != nil {
		one.client = e.Details.ClientID
	}
	s.removals.add(one, r)
}

// revise limits the faults that rest on an inferred removal to what the records show.
func (s *stored) revise(all []Fault, _ *classifier) []Fault {
	removals := map[removalKey]inferredRemoval{}
	for _, r := range s.removals.list() {
		removals[r.removalKey] = r
	}
	for i := range all {
		if r, ok := removals[removalKey{all[i].Member, all[i].At}]; ok {
			r.revise(&all[i])
		}
	}
	return all
}

func (r *inferredRemoval) revise(f *Fault) {
	if f.Client == string(f.Member) && r.client != "" { // member IDs of the consumer protocol hold no client ID
		f.Evidence, f.Client = strings.Replace(f.Evidence, f.Client, r.client, 1), r.client
	}
	f.Evidence = strings.NewReplacer("This log does", "The records do", "this log", "the records").Replace(f.Evidence)
	survived := f.Successor == f.Member
	witnessed := len(f.Kinds) == 1 && (strings.Contains(f.Evidence, "log") || strings.Contains(f.Evidence, "shut down"))
	switch {
	case witnessed: // a client's log decided
	case r.Undecided:
		f.Evidence, f.Also = f.subject()+" left the group or was evicted; Kafka stores the same records for both.", nil
		f.Symptom, f.Kinds = SymptomLeft, []FaultKind{FaultDeployment, FaultCrash, FaultPause}
		if survived {
			f.Symptom, f.Kinds = SymptomRemoved, []FaultKind{FaultPause, FaultNetwork, FaultSlow}
			f.Evidence += " It rejoined with the same member ID, so the process survived."
		} else if f.Successor != "" {
			f.Kinds[1] = FaultRestart
		}
	case f.Symptom == SymptomLeft && !survived: // it had just committed, so it had not stopped polling
		f.Evidence, f.Kinds, f.Also = f.subject()+" left the group.", []FaultKind{FaultDeployment}, nil
	case f.Symptom == SymptomPollTimeout && !survived:
		f.Evidence = f.subject() + " stopped committing and left the group."
	case f.Symptom == SymptomExpired:
		f.For = cmp.Or(f.For, r.Silent)
		f.Since = max(f.Since, f.At.Add(-r.Silent))
		sameGeneration := f.Successor != "" && !survived && elapsed(f.At, f.Until) < LateJoin
		if sameGeneration && f.Protocol == wire.ClassicProtocol && len(f.Kinds) > 1 && f.Kinds[0] == FaultPause {
			f.Kinds = []FaultKind{FaultRestart, FaultPause, FaultNetwork}
		}
	}
	f.Evidence += " " + r.Evidence
}

// finish replaces the logs to collect for a group that only records tell of.
func (s *stored) finish(g *Group) {
	if !s.latest || s.logged {
		return
	}
	list := []string{"the coordinator's server.log, for the start and reason of each rebalance, which __consumer_offsets does not store"}
	if len(g.Clients) == 0 && slices.ContainsFunc(g.Faults, func(f Fault) bool { return len(f.Kinds) > 1 }) {
		list = slices.Insert(list, 0, "the removed consumers' logs, to tell a crash from a pause or network loss")
	}
	g.Missing = list
}
