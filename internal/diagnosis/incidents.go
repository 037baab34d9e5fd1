package diagnosis

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/internal/rounded"
	"simulate/internal/stable"
	"simulate/sim/metrics"
)

// Ranked is a group with its worst incident.
type Ranked struct {
	Group *incident.Group
	Worst finding.Incident
}

// Rank returns the groups of an analysis, the one with the worst incident first.
func Rank(a *incident.Analysis, o incident.Options) []Ranked {
	all := make([]Ranked, len(a.Groups))
	for i := range a.Groups {
		all[i] = Ranked{&a.Groups[i], Incidents(&a.Groups[i], o)[0]}
	}
	stable.Sort(all, func(x, y Ranked) int { return finding.Compare(&x.Worst, &y.Worst) })
	return all
}

// Worst returns the group with the worst incident, and that incident. The group is nil if the logs have none.
func Worst(a *incident.Analysis, o incident.Options) (*incident.Group, finding.Incident) {
	if all := Rank(a, o); len(all) > 0 {
		return all[0].Group, all[0].Worst
	}
	return nil, finding.Incident{}
}

// Incidents returns the incidents of a group, the worst first and routine ones last. There is always at least one.
func Incidents(g *incident.Group, o incident.Options) []finding.Incident {
	if g.Episodes == nil {
		all := diagnose(g, o).incidents(true)
		noteScatteredRestarts(&all[0], g)
		return all
	}
	var all []finding.Incident
	isJob := runsOnSchedule(g)
	for i := range g.Episodes {
		e, last := &g.Episodes[i], i == len(g.Episodes)-1
		d := diagnose(&e.Group, o)
		for _, in := range d.incidents(last) {
			// An earlier start or stop that is logged only in part did no harm that the log would show.
			f := &in.Findings[0]
			partlyLogged := f.Verdict == finding.Inconclusive && f.Rank == 0 && d.shrunk == nil && !d.restartLoop
			in.Routine = in.Routine || !last && partlyLogged && slices.Contains(changes, f.Name)
			if isJob {
				noteScheduledExit(&in)
			}
			// A busy incident is too long for one episode.
			in.Continues = i > 0 && e.Count == 1 && e.From.Sub(g.Episodes[i-1].To) < time.Minute &&
				slices.ContainsFunc(all, func(o finding.Incident) bool {
					return o.Title == in.Title && o.Routine == in.Routine && o.To == g.Episodes[i-1].To
				})
			if e.Count > 1 {
				if in.Count, in.Starts = e.Count, e.Starts; len(in.Restarts) > 0 {
					in.Restarts = e.Starts
				}
			}
			all = append(all, in)
		}
	}
	byHarm := func(a, b finding.Incident) int { return finding.Compare(&a, &b) }
	stable.Sort(all, byHarm)
	all = foldRepeats(all)
	for i := range all {
		slices.Sort(all[i].Starts)
		all[i].Pattern, _ = pattern(all[i].Starts)
		noteScatteredRestarts(&all[i], g)
	}
	stable.Sort(all, byHarm)
	if first := &all[0]; first.Routine && first.Findings[0].Verdict == finding.NoProblem {
		first.Findings = slices.Clone(first.Findings)
		first.Findings[0].Summary = healthySummary(g)
		if len(all) > 1 && first.Findings[0].Candidates == nil { // the list of routine events says more than the cause of one
			first.Findings[0].Cause = ""
		}
	}
	return all
}

// foldRepeats merges the incidents with one cause into the first of them.
func foldRepeats(all []finding.Incident) []finding.Incident {
	var folded []finding.Incident
	for _, in := range all {
		i := slices.IndexFunc(folded, func(o finding.Incident) bool { return o.Title == in.Title && o.Routine == in.Routine })
		if i < 0 {
			empty := finding.Incident{
				Group: in.Group, From: in.From, To: in.To, Findings: in.Findings, Title: in.Title, Routine: in.Routine,
				Ongoing: in.Ongoing, Members: in.Members,
			}
			i, folded = len(folded), append(folded, empty)
		}
		sum := &folded[i]
		if !in.Continues {
			sum.Count, sum.Starts = sum.Count+in.Count, append(sum.Starts, in.Starts...)
		}
		sum.OnePartition = sum.OnePartition || in.OnePartition
		sum.DefaultTimeouts, sum.MaybeBusy = sum.DefaultTimeouts || in.DefaultTimeouts, sum.MaybeBusy || in.MaybeBusy
		sum.AllStopped, sum.KeptPolling = sum.AllStopped || in.AllStopped, sum.KeptPolling || in.KeptPolling
		sum.Restarts = append(sum.Restarts, in.Restarts...)
		sum.Harm += time.Duration(in.Count) * in.Harm
		sum.Downtime += time.Duration(in.Count) * in.Downtime
		sum.HealthyEvictions += in.Count * in.HealthyEvictions
		sum.MaybeHealthy += in.Count * in.MaybeHealthy
		sum.Rebalances += in.Count * in.Rebalances
	}
	return folded
}

// pattern returns the interval of times that follow a schedule, or "". A few may be skipped, such as weekends.
// exact says that the times are regular enough for a scheduler.
func pattern(starts []logs.Instant) (text string, exact bool) {
	if len(starts) < 3 {
		return "", false
	}
	var gaps []time.Duration
	for i := 1; i < len(starts); i++ {
		gaps = append(gaps, starts[i].Sub(starts[i-1]))
	}
	slices.Sort(gaps)
	usual := gaps[(len(gaps)-1)/2]
	tolerance := min(usual/10, 30*time.Minute)
	regular := slices.DeleteFunc(slices.Clone(gaps), func(d time.Duration) bool { return (d - usual).Abs() > tolerance })
	switch every := "every " + rounded.Duration(usual.Round(time.Minute)); {
	case 3*len(regular) < 2*len(gaps):
		return "", false
	case (usual - 24*time.Hour).Abs() <= tolerance:
		return finding.Daily, true
	case regular[len(regular)-1]-regular[0] > max(time.Minute, usual/50):
		return "about " + every, false
	default:
		return every, true
	}
}

// incidents splits the findings of one episode by their cause. last says that the log ends with the episode.
func (d *diagnoser) incidents(last bool) []finding.Incident {
	var all []finding.Incident
	var faults [][]incident.Fault // of each incident
	for _, f := range d.findings {
		title := d.title(&f)
		i := slices.IndexFunc(all, func(in finding.Incident) bool { return in.Title == title })
		if i < 0 && len(all) > 0 && !d.ownCause(&f) {
			i = 0
		}
		if i < 0 {
			i, all, faults = len(all), append(all, d.newIncident(title, d.timeOf(&f))), append(faults, nil)
		}
		all[i].Findings = append(all[i].Findings, f)
		if f.Rank > 0 && !slices.ContainsFunc(faults[i], func(o incident.Fault) bool { return d.rank(&o) == f.Rank }) {
			faults[i] = append(faults[i], d.faults[f.Rank-1]...)
		}
	}
	d.addLikeRemovals(faults)
	first, stops := &all[0], d.stops
	if d.planned != nil && len(stops) > 0 && first.Title == d.planned.Title {
		first.Starts[0] = stops[0].At
		if first.Title == partialRestart {
			first.Restarts = d.partialRestarts()
		}
	} else if d.moved != nil && first.Title == d.moved.Title {
		first.Starts[0] = d.fault(incident.SymptomCoordinator).At
	}
	verdict := first.Findings[0].Verdict
	first.Routine = verdict == finding.NoProblem || verdict == finding.Inconclusive && !d.eventful()
	first.Ongoing = first.Findings[0].Root || verdict == finding.Fenced || verdict == finding.CannotJoin ||
		last && verdict == finding.Stuck && d.stillStuck()
	if verdict.Problem() && len(stops) > 0 && d.planned == nil && !d.restartLoop && !isFrequent(first.Findings[0]) && first.Title != noMembers {
		in := d.newIncident(incident.FaultDeployment.Title(), stops[0].At)
		in.Routine, in.Findings = true, []finding.Finding{{
			Verdict: finding.NoProblem, Summary: "had " + metrics.Plural(len(stops), "graceful stop"), At: stops[0].At,
			Explanation: finding.Explanation{Name: incident.FaultDeployment.String(), Lines: stops[0].Lines},
		}}
		all, faults = append(all, in), append(faults, stops)
	}
	d.measure(all, faults)
	if d.moved != nil && all[0].Title != d.moved.Title {
		in := d.newIncident(d.moved.Title, d.fault(incident.SymptomCoordinator).At)
		in.Routine, in.Findings = true, foundAt(in.Starts[0], finding.NoProblem, "got a new coordinator", *d.moved)
		all = append(all, in)
	}
	return all
}

// addLikeRemovals gives each incident the removals that have no finding because they have the same candidates as its own.
func (d *diagnoser) addLikeRemovals(faults [][]incident.Fault) {
	for n, same := range d.faults {
		if !removal(&same[0]) || slices.ContainsFunc(d.findings, func(f finding.Finding) bool { return f.Rank == n+1 }) {
			continue
		}
		alike := func(f incident.Fault) bool { return removal(&f) && slices.Equal(f.Kinds, same[0].Kinds) }
		if i := slices.IndexFunc(faults, func(own []incident.Fault) bool { return slices.ContainsFunc(own, alike) }); i >= 0 {
			faults[i] = append(faults[i], same...)
		}
	}
}

// timeOf returns when a finding's problem appeared. An episode can begin with a startup long before it.
func (d *diagnoser) timeOf(f *finding.Finding) logs.Instant {
	switch move := d.fault(incident.SymptomCoordinator); {
	case f.At == logs.NoTime && f.Rank > 0:
		return slices.MinFunc(d.faults[f.Rank-1], func(a, b incident.Fault) int { return cmp.Compare(a.At, b.At) }).At
	case f.At != logs.NoTime || !f.Verdict.Problem() && f.Name != incident.NewMembers.String():
		return f.At
	case f.Verdict == finding.CoordinatorLost && move != nil:
		return move.At
	case len(d.Rebalances) > 1 && d.Rebalances[0].IsStartup():
		return d.Rebalances[1].At
	case !f.Verdict.Problem() && hasFirstEpoch(d.Group):
		return d.firstLateJoin()
	}
	return logs.NoTime
}

// hasFirstEpoch reports whether the log shows the creation of a group of the consumer protocol. Its first epoch is 1 or 2.
func hasFirstEpoch(g *incident.Group) bool {
	return g.Consumer && len(g.Epochs) > 0 && g.Epochs[0].Epoch <= 2
}

func (d *diagnoser) newIncident(title string, at logs.Instant) finding.Incident {
	if at == logs.NoTime {
		at = d.From
	}
	return finding.Incident{Group: d.Group, From: d.From, To: d.To, Title: title, Count: 1, Starts: []logs.Instant{at}}
}

// ownCause reports whether a finding is an incident of its own, and no symptom of the worst one.
func (d *diagnoser) ownCause(f *finding.Finding) bool {
	if f.Rank > 0 && d.faults[f.Rank-1][0].Detail == incident.DetailWrites && d.findings[0].Verdict == finding.BrokerError {
		return false
	}
	leftForGap := d.findings[0].Title == noMembers && f.Rank > 0 && mayBeGraceful(&d.faults[f.Rank-1][0])
	if leftForGap || d.precedesSelfFencing(f) {
		return false
	}
	return f.Root || f.Rank > 0 && f.Rank != d.findings[0].Rank && f.Verdict != finding.Frequent
}

// eventful reports whether an episode shows more than a start, a stop or the loading of an idle group.
func (d *diagnoser) eventful() bool {
	return d.Count+d.UnseenCount+d.EpochCount+len(d.Errors) > 0 || d.Samples != nil ||
		slices.ContainsFunc(d.Faults, func(f incident.Fault) bool {
			return f.Symptom < incident.SymptomCoordinator || f.Symptom == incident.SymptomReplaced && !graceful(&f)
		})
}

func (d *diagnoser) stillStuck() bool {
	return slices.ContainsFunc(d.Stuck, func(s incident.Stuck) bool { return s.Open })
}

// changes are the causes that are routine unless they repeat.
var changes = []string{
	incident.Startup.String(), incident.Restarts.String(), incident.Departures.String(), incident.NewMembers.String(),
}

// shortTitles keeps a list of candidates from having an "or" within an "or".
var shortTitles = strings.NewReplacer(
	"pause or slow handler", incident.FaultPause.Title(), incident.FaultDeployment.Title(), "shutdown", hungTitle, "hang",
)

// title names the cause of a finding. Findings with one title are one incident.
func (d *diagnoser) title(f *finding.Finding) string {
	var titles []string
	for _, c := range f.Candidates {
		titles = append(titles, shortTitles.Replace(c.Cause))
	}
	switch n := len(titles); {
	case f.Verdict == finding.Frequent && f.Rank == 0 && slices.Contains(changes, f.Name):
		return "repeated starts and stops"
	case f.Title != "":
		return f.Title
	case f.Name == "" && !d.eventful() && d.fault(incident.SymptomCoordinator) != nil:
		return incident.FaultCoordinator.Title()
	case f.Name == "" && (!d.eventful() || d.Samples != nil && d.Samples.Rebalances+d.Count == 0):
		return "no rebalance"
	case f.Name == "" && f.Verdict == finding.NoProblem:
		return "rebalance without delay"
	case f.Name == "":
		return "cause not logged"
	case n > 1:
		return strings.Join(titles[:n-1], ", ") + " or " + titles[n-1]
	}
	return strings.ReplaceAll(f.Name, "-", " ")
}

// measure estimates the impact of an episode's incidents. A rebalance counts for the incident with the nearest fault.
func (d *diagnoser) measure(all []finding.Incident, faults [][]incident.Fault) {
	stopped, headline := make([]time.Duration, len(all)), all[0].Findings[0]
	countsAll := isFrequent(headline) && headline.Rank == 0
	for i := range d.Rebalances {
		r := &d.Rebalances[i]
		nearest, gap := nearestFault(faults, r.At)
		if waited := headline.Verdict == finding.Stuck || headline.Verdict == finding.Slow; countsAll || waited && headline.At == r.At {
			nearest, gap = 0, 0 // the headline is about this rebalance
		}
		if gap > r.For()+aftermath && !slices.ContainsFunc(all[nearest].Findings, isFrequent) {
			continue
		}
		all[nearest].Rebalances++
		if !r.IsStartup() && !r.Lost && !r.Headless && r.At != logs.NoTime {
			stopped[nearest] += r.For() * time.Duration(max(1, r.Members))
		}
	}
	for i := range d.Epochs {
		if nearest, gap := nearestFault(faults, d.Epochs[i].At); gap <= aftermath {
			all[nearest].Rebalances++
		}
	}
	all[0].Rebalances += max(0, d.Count-len(d.Rebalances)) + d.EpochCount - len(d.Epochs)
	if countsAll {
		all[0].Rebalances += d.UnseenCount
	}
	partitions := cmp.Or(d.PartitionsPerMember, d.partitionsPerMember())
	pollIntervalLogged := slices.ContainsFunc(d.Clients, func(c incident.Client) bool { return c.PollInterval != "" })
	for i := len(all) - 1; i >= 0; i-- {
		in := &all[i]
		in.Harm = stopped[i]
		seconds := incident.Harm(faults[i])
		if !math.IsInf(seconds, 1) {
			in.Harm = max(in.Harm, time.Duration(min(seconds, longestHarm.Seconds())*float64(time.Second)))
		}
		for _, gap := range d.emptiedBy(faults[i]) {
			in.Harm += gap.harm()
		}
		if in.Title == noMembers && d.gap != nil {
			in.Harm += d.gap.harm()
		}
		if in.Title == unassignedTasks {
			in.Harm = max(in.Harm, tasksDelay) // of one member: logs do not show how many tasks it ran
		}
		handover := in.Findings[0].Name == lateHandover // a broker does not log how many partitions moved
		if handover {
			_, wait := d.lateSecondRound()
			in.Harm = max(in.Harm, wait)
		}
		// A broker logs neither when it was killed, nor how long members waited for its failing writes.
		verdict := in.Findings[0].Verdict
		failed := verdict == finding.ClientError && len(faults[i]) == 0 || math.IsInf(seconds, 1) // the consumer may be down still
		unmeasured := verdict == finding.CoordinatorLost && !d.ClientView || verdict == finding.BrokerError || failed ||
			in.Title == unassignedTasks || handover || len(faults[i]) > 0 && d.mayStayDown(&in.Findings[0], &faults[i][0]) ||
			(verdict == finding.Inconclusive || verdict == finding.Frequent) && len(faults[i]) > 0 && mayBePollTimeout(&faults[i][0])
		if d.From != logs.NoTime && !unmeasured && (in.Routine || !d.hidesOutage(faults[i])) {
			in.Downtime, in.OnePartition = time.Duration(float64(in.Harm)*cmp.Or(partitions, 1)), partitions == 0
		}
		in.AllStopped = in.Harm == stopped[i] && (verdict == finding.Stuck || verdict == finding.Frequent && in.Downtime > 0)
		for j := range faults[i] {
			f := &faults[i][j]
			if f.Symptom <= incident.SymptomRemoved && f.Client != "" &&
				!slices.ContainsFunc(in.Members, func(m finding.Member) bool { return m.Client == f.Client }) {
				in.Members = append(in.Members, finding.Member{Client: f.Client, At: f.At})
			}
			countEviction(in, f, d.lostMembers() > 0)
			needsTimeout := removal(f) || f.Symptom == incident.SymptomPollTimeout && !pollIntervalLogged
			in.DefaultTimeouts = in.DefaultTimeouts || needsTimeout && f.For == 0 && f.Timeout == 0
			mayHaveHung := f.UsesConsumerProtocol() && f.Symptom == incident.SymptomExpired && slices.Index(f.Kinds, incident.FaultSlow) > 0
			in.KeptPolling = in.KeptPolling || mayHaveHung
			inBatch := f.Kinds[0] == incident.FaultSlow && !f.Callback && f.Detail != incident.DetailWrites
			in.MaybeBusy = in.MaybeBusy || in.Harm > stopped[i] && inBatch
		}
		if i+1 < len(all) && !all[i+1].Routine {
			in.Harm = max(in.Harm, all[i+1].Harm) // the episode's own order stays
		}
	}
	if first := &all[0]; len(all) == 1 && first.Findings[0].Verdict == finding.PollTimeout {
		first.HealthyEvictions = max(first.HealthyEvictions, d.pollTimeouts.count) // without logged joins, they are one fault
	} else if len(faults[0]) == 0 && len(all) == 1 {
		first.HealthyEvictions, first.MaybeHealthy = d.pollTimeouts.count, d.evictions.count
		if isFrequent(headline) || first.Title == noMembers { // each leave without a reason may be a poll timeout
			first.MaybeHealthy += len(d.leaves) - len(d.stops)
		}
	} else if isFrequent(headline) && len(all) == 1 && first.MaybeHealthy > 0 { // the first leaves of a loop are a fault of their own
		first.MaybeHealthy = max(first.MaybeHealthy, len(d.faultsThat(mayBePollTimeout)))
	} else if headline.Verdict == finding.Stuck {
		first.HealthyEvictions += d.joinTimeouts()
	}
}

// longestHarm keeps sums of absurd timestamps from overflowing.
const longestHarm = 30 * 24 * time.Hour

// aftermath is how long after a fault, or the member's return, a rebalance still counts as its result.
const aftermath = 30 * time.Second

func isFrequent(f finding.Finding) bool { return f.Verdict == finding.Frequent }

// nearestFault returns the incident with the fault nearest to a time, and the distance. A first incident without a
// fault takes all that is near no other.
func nearestFault(faults [][]incident.Fault, at logs.Instant) (int, time.Duration) {
	nearest, least := 0, time.Duration(math.MaxInt64)
	for i := range faults {
		for j := range faults[i] {
			f := &faults[i][j]
			gap := min(at.Sub(f.At).Abs(), at.Sub(max(f.At, f.Until)).Abs())
			if AbsentAt(f, at) {
				gap = 0
			}
			if gap < least {
				nearest, least = i, gap
			}
		}
	}
	if len(faults[0]) == 0 && least > aftermath {
		return 0, 0
	}
	return nearest, least
}

// countEviction counts a fault that removed a member. A client whose own timer fires may not have been removed, so logged
// says whether the logs show any removal.
func countEviction(in *finding.Incident, f *incident.Fault, logged bool) {
	stopped := func(k incident.FaultKind) bool { return exited(k) || k == incident.FaultDeployment }
	switch {
	case mayBePollTimeout(f), f.Detail == faultdetail.Filtered:
		in.MaybeHealthy++
	case f.Symptom < incident.SymptomPollTimeout || f.Symptom > incident.SymptomRemoved:
	case !slices.ContainsFunc(f.Kinds, stopped) && !slices.Contains(f.Also, incident.FaultRestart) && logged:
		in.HealthyEvictions++
	case slices.ContainsFunc(f.Kinds, func(k incident.FaultKind) bool { return !stopped(k) }):
		in.MaybeHealthy++
	}
}

// mayBePollTimeout reports whether a member left without a reason, so that it may have been stalled for minutes before.
func mayBePollTimeout(f *incident.Fault) bool {
	slow := f.Kinds[0] == incident.FaultSlow || slices.Contains(f.Kinds, incident.FaultSlow) && f.Successor != ""
	return f.Symptom == incident.SymptomLeft && slow && f.Detail == incident.NoDetail
}

// partitionsPerMember returns the mean size of the clients' largest assignments, or 0 if the logs show none.
func (d *diagnoser) partitionsPerMember() float64 {
	sum, clients := 0, 0
	for i := range d.Clients {
		most := 0
		for _, m := range d.Clients[i].Moves {
			most = max(most, m.Count)
		}
		if most > 0 {
			sum, clients = sum+most, clients+1
		}
	}
	return float64(sum) / float64(max(1, clients))
}

func healthySummary(g *incident.Group) string {
	text := "rebalanced " + metrics.Times(max(g.Count, len(g.Rebalances))+g.EpochCount)
	if g.Count+len(g.Rebalances) == 0 { // one rebalance can span several epochs
		text = "bumped its epoch " + metrics.Times(g.EpochCount)
	}
	switch none := g.Count+len(g.Rebalances)+g.EpochCount == 0; {
	case recordedQuiet(g):
		return "had no rebalance in " + rounded.Duration(g.To.Sub(g.From)) + " and is Stable"
	case none && g.ClientView:
		return "has consumers that applied each assignment without delay"
	case none && g.TimeIn[incident.Elsewhere] > 0 && !endsEmpty(g):
		return "had no rebalance"
	case none:
		return "had no members"
	}
	if g.State == incident.Unknown || g.State == incident.Elsewhere {
		return text + " without delay"
	}
	return fmt.Sprintf("%s and is %s", text, g.State)
}
