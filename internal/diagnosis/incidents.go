package diagnosis

import (
	"cmp"
	"fmt"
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
	"simulate/sim/trace"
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
		noteOnset(&all[0], g)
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
			in.Unfinished = in.Unfinished && last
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
	sharePartitions(all)
	all = foldRepeats(all)
	for i := range all {
		slices.Sort(all[i].Starts)
		all[i].Pattern, _ = pattern(all[i].Starts)
		noteScatteredRestarts(&all[i], g)
	}
	stable.Sort(all, byHarm)
	noteOnset(&all[0], g)
	if all[0].Routine && !isJob {
		all = append(newDiagnoser(g, o).incidentsAcrossEpisodes(), all...)
	}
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
				Ongoing: in.Ongoing, Members: in.Members, Further: in.Further, Partitions: in.Partitions,
			}
			i, folded = len(folded), append(folded, empty)
		}
		sum := &folded[i]
		if !in.Continues {
			sum.Count, sum.Starts = sum.Count+in.Count, append(sum.Starts, in.Starts...)
		}
		sum.Unfinished, sum.DelaysTasks = sum.Unfinished || in.Unfinished, sum.DelaysTasks || in.DelaysTasks
		sum.DefaultTimeouts, sum.MaybeBusy = sum.DefaultTimeouts || in.DefaultTimeouts, sum.MaybeBusy || in.MaybeBusy
		sum.Session, sum.SessionFromWait = cmp.Or(sum.Session, in.Session), sum.SessionFromWait || in.SessionFromWait
		sum.SessionIsBound = sum.SessionIsBound || in.SessionIsBound
		sum.AllStopped, sum.KeptPolling = sum.AllStopped || in.AllStopped, sum.KeptPolling || in.KeptPolling
		sum.OthersConsumed = sum.OthersConsumed || in.OthersConsumed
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
	exact = len(regular) > 0 && regular[len(regular)-1]-regular[0] <= max(time.Minute, usual/50)
	switch every := "every " + rounded.Duration(usual.Round(time.Minute)); {
	case 3*len(regular) < 2*len(gaps):
		return "", false
	case (usual - 24*time.Hour).Abs() <= tolerance:
		return finding.Daily, true
	case len(regular) < min(3, len(gaps)): // two pairs of events, or a job that skipped a run
		return "", exact
	case !exact:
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
		if len(all) > 0 && (d.ofFailedWrites(f.Rank) || i < 0 && !d.ownCause(&f)) {
			i = 0
		}
		if i < 0 {
			i, all, faults = len(all), append(all, d.newIncident(title, d.timeOf(&f))), append(faults, nil)
		}
		all[i].Findings = append(all[i].Findings, f)
		if d.isLesserSwings(&f) {
			faults[i] = append(faults[i], d.scalings()...)
		}
		countedElsewhere := f.Verdict == finding.Frequent &&
			slices.ContainsFunc(d.findings, func(o finding.Finding) bool { return o.Rank == f.Rank && d.ownCause(&o) })
		if f.Rank > 0 && !countedElsewhere && !slices.ContainsFunc(faults[i], func(o incident.Fault) bool { return d.rank(&o) == f.Rank }) {
			faults[i] = append(faults[i], d.faults[f.Rank-1]...)
		}
	}
	d.addLikeRemovals(all, faults)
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
	stopsExplained := d.restartLoop || isFrequent(first.Findings[0]) || first.Title == noMembers || d.swings != ""
	if verdict.Problem() && len(stops) > 0 && d.planned == nil && !stopsExplained {
		in := d.newIncident(incident.FaultDeployment.Title(), stops[0].At)
		in.Routine, in.Findings = true, []finding.Finding{{
			Verdict: finding.NoProblem, Summary: "had " + metrics.Plural(len(stops), "graceful stop"), At: stops[0].At,
			Name: incident.FaultDeployment.String(), Lines: stops[0].Lines,
		}}
		all, faults = append(all, in), append(faults, stops)
	}
	if restarts := d.restartedAgain(); restarts != nil && verdict.Problem() && !d.explainsLeaves(faults) {
		in := d.newIncident(restarts[0].Title, d.leaves[0].At)
		in.Findings = restarts
		all, faults = append(all, in), append(faults, d.leaves)
	}
	if lost := d.unexplainedLosses(); lost != nil && verdict.Problem() && !d.explainsLeaves(faults) {
		e := d.fromFault(&lost[0], false)
		f := foundAt(lost[0].At, finding.Inconclusive, "lost a member that was not replaced, and the log does not say why", e)
		in := d.newIncident(d.title(&f[0]), lost[0].At)
		in.Findings = f
		all, faults = append(all, in), append(faults, lost)
	}
	d.measure(all, faults)
	if d.moved != nil && all[0].Title != d.moved.Title {
		in := d.newIncident(d.moved.Title, d.fault(incident.SymptomCoordinator).At)
		for _, load := range d.loads() {
			if load.At > in.Starts[0] && !d.ClientView { // each client logs the same move
				in.Count, in.Starts = in.Count+1, append(in.Starts, load.At)
			}
		}
		in.Routine, in.Findings = true, foundAt(in.Starts[0], finding.NoProblem, "got a new coordinator", *d.moved)
		all = append(all, in)
	}
	return append(all, d.topicChangeBeside(all)...)
}

// addLikeRemovals gives each incident the removals that have no finding because they have the same candidates as its own.
func (d *diagnoser) addLikeRemovals(all []finding.Incident, faults [][]incident.Fault) {
	onlyPollTimeouts := d.pollTimeoutsExplainEvictions()
	for n, same := range d.faults {
		if !removal(&same[0]) || slices.ContainsFunc(d.findings, func(f finding.Finding) bool { return f.Rank == n+1 }) {
			continue
		}
		alike := func(f incident.Fault) bool {
			lost := removal(&f) || f.Symptom == incident.SymptomPollTimeout && onlyPollTimeouts
			return lost && slices.Equal(f.Kinds, same[0].Kinds)
		}
		i := slices.IndexFunc(faults, func(own []incident.Fault) bool { return slices.ContainsFunc(own, alike) })
		if i >= 0 && d.ofFailedWrites(n+1) {
			i = 0
		}
		if i >= 0 {
			if faults[i] = append(faults[i], same...); all[i].Findings[0].Verdict == finding.PollTimeout && same[0].At != logs.NoTime {
				all[i].Starts[0] = min(all[i].Starts[0], same[0].At)
				stable.Sort(faults[i], func(a, b incident.Fault) int { return cmp.Compare(a.At, b.At) })
			}
		}
	}
}

// timeOf returns when a finding's problem appeared. An episode can begin with a startup long before it.
func (d *diagnoser) timeOf(f *finding.Finding) logs.Instant {
	addsMember := first(d.Rebalances, func(r *incident.Rebalance) bool { return r.Reason == trace.MemberJoined && !r.IsStartup() })
	switch move := d.fault(incident.SymptomCoordinator); {
	case d.isLesserSwings(f) && len(d.leaves) > 0:
		return d.leaves[0].At
	case (f.At == logs.NoTime || f.CountsLost) && f.Rank > 0:
		return slices.MinFunc(d.faults[f.Rank-1], func(a, b incident.Fault) int { return cmp.Compare(a.At, b.At) }).At
	case f.At != logs.NoTime || !f.Verdict.Problem() && f.Name != incident.NewMembers.String():
		return f.At
	case f.Verdict == finding.CoordinatorLost && move != nil:
		return move.At
	case !f.Verdict.Problem() && addsMember != nil: // members can rejoin earlier, after a coordinator move
		return addsMember.At
	case len(d.Rebalances) > 1 && d.Rebalances[0].IsStartup():
		return d.Rebalances[1].At
	case !f.Verdict.Problem() && hasFirstEpoch(d.Group):
		return d.firstLateJoin()
	case !f.Verdict.Problem() && len(d.Rebalances) > 0: // the episode can begin with an earlier coordinator move
		return d.Rebalances[0].At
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

// ofFailedWrites reports whether the faults of a rank are part of the brokers' incident, even if another one has the same candidates.
func (d *diagnoser) ofFailedWrites(rank int) bool {
	return rank > 0 && d.faults[rank-1][0].Detail == incident.DetailWrites && d.findings[0].Verdict == finding.BrokerError
}

// ownCause reports whether a finding is an incident of its own, and no symptom of the worst one.
func (d *diagnoser) ownCause(f *finding.Finding) bool {
	leftForGap := d.findings[0].Title == noMembers && f.Rank > 0 && mayBeGraceful(&d.faults[f.Rank-1][0])
	lead := &d.findings[0]
	toldByLead := f.Rank > 0 && d.faults[f.Rank-1][0].Detail == faultdetail.AfterAssignment && isFrequent(*lead) && lead.Rank == 0
	if leftForGap || toldByLead || d.precedesSelfFencing(f) {
		return false
	}
	return f.Root || d.isLesserSwings(f) || d.isUnrelatedMove(f) || f.Rank > 0 && f.Rank != d.findings[0].Rank && f.Verdict != finding.Frequent
}

// eventful reports whether an episode shows more than a start, a stop or the loading of an idle group.
func (d *diagnoser) eventful() bool {
	return d.Count+d.UnseenCount+d.EpochCount+len(d.Errors) > 0 || d.Samples != nil || brokerLogMisses(d.Group) != "" ||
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

const shutdownTitle = "shutdown"

// shortTitles keeps a list of candidates from having an "or" within an "or".
var shortTitles = strings.NewReplacer(
	pauseOrHandler, incident.FaultPause.Title(), incident.FaultDeployment.Title(), shutdownTitle, hungTitle, "hang",
)

// title names the cause of a finding. Findings with one title are one incident.
func (d *diagnoser) title(f *finding.Finding) string {
	var titles []string
	for _, c := range f.Candidates {
		titles = append(titles, shortTitles.Replace(c.Cause))
	}
	switch n := len(titles); {
	case f.Verdict == finding.Frequent && f.Rank == 0 && slices.Contains(changes, f.Name) && !d.isLesserSwings(f):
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
