package runreport

import (
	"io"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/reports/internal/jsonfmt"
	"simulate/sim/metrics"
	"simulate/sim/wire"
)

// RunSchema is the id of the form that JSON writes; Schema("run") describes it.
const RunSchema = "simulate.run/1"

// JSON writes the report for programs, in the form of RunSchema, followed by a line break.
func JSON(w io.Writer, r runner.Report, a answer.Run) error {
	return jsonfmt.Encode(w, newRunJSON(&r, a))
}

type runJSON struct {
	Schema            string                 `json:"schema"`
	Scenario          string                 `json:"scenario"`
	Description       string                 `json:"description"`
	Seed              uint64                 `json:"seed"`
	ShuffleTies       *uint64                `json:"shuffle_ties"`
	SkipQuiet         bool                   `json:"skip_quiet,omitempty"`
	SkippedMs         jsonfmt.Millis         `json:"skipped_ms,omitempty"`
	NotSkipped        string                 `json:"not_skipped_reason,omitempty"`
	Replications      *replicationsJSON      `json:"replications"`
	Kafka             string                 `json:"kafka"`
	Recorded          bool                   `json:"recorded"`
	Differences       []string               `json:"differences"`
	ClientModel       string                 `json:"client_model,omitempty"`
	Outcome           string                 `json:"outcome"`
	DurationMs        jsonfmt.Millis         `json:"duration_ms"`
	PlannedDurationMs jsonfmt.Millis         `json:"planned_duration_ms"`
	StuckAfterMs      jsonfmt.Millis         `json:"stuck_after_ms"`
	Thresholds        jsonfmt.Object[string] `json:"anomaly_thresholds"`
	TraceDigest       string                 `json:"trace_digest"`
	Groups            []groupJSON            `json:"groups"`
	Expectations      []ExpectationJSON      `json:"expectations"`
	Warnings          []string               `json:"warnings"`
	NotModelled       []string               `json:"not_modelled"`
	Advice            *adviceJSON            `json:"advice"`
	Findings          []findingJSON          `json:"findings"`
}

type groupJSON struct {
	Group              string                         `json:"group"`
	State              string                         `json:"state"`
	Generation         int32                          `json:"generation"`
	Members            int                            `json:"members"`
	Leader             *string                        `json:"leader"`
	Rebalances         int                            `json:"rebalances"`
	Joined             int                            `json:"joined"`
	Completed          int                            `json:"completed"`
	RebalancesByReason jsonfmt.Object[int]            `json:"rebalances_by_reason"`
	TimeInStateMs      jsonfmt.Object[jsonfmt.Millis] `json:"time_in_state_ms"`
	LongestMs          jsonfmt.Object[jsonfmt.Millis] `json:"longest_ms"`
	Transitions        []transitionJSON               `json:"transitions"`
	RebalanceList      []rebalanceJSON                `json:"rebalance_list"`
	Evictions          []evictionJSON                 `json:"evictions"`
	PendingExpired     int                            `json:"pending_expired"`
	Leaves             int                            `json:"leaves"`
	LeavesPollTimeout  int                            `json:"leaves_poll_timeout"`
	Fenced             int                            `json:"fenced"`
	Failures           []failureJSON                  `json:"failures"`
	Thrown             []failureJSON                  `json:"thrown"`
	Lockouts           []failureJSON                  `json:"lockouts,omitempty"`
	Joins              jsonfmt.Object[int]            `json:"joins"`
	Stuck              []advisedJSON                  `json:"stuck"`
	Anomalies          []anomalyJSON                  `json:"anomalies"`
	UnassignedMs       *jsonfmt.Millis                `json:"unassigned_partition_ms"`
	StoppedMs          jsonfmt.Millis                 `json:"stopped_ms"`
	DowntimeMs         *jsonfmt.Millis                `json:"downtime_partition_ms"`
	HealthyEvictions   int                            `json:"healthy_evictions"`
	Records            *recordsJSON                   `json:"records,omitempty"`
	Routine            *routineJSON                   `json:"routine,omitempty"`
	SettledMs          *jsonfmt.Millis                `json:"settled_ms"`
	LastEvent          *happeningJSON                 `json:"last_event"`
	Consumer           *consumerJSON                  `json:"consumer_protocol,omitempty"`
}

type recordsJSON struct {
	Lag         int64          `json:"lag"`
	MaxLag      int64          `json:"max_lag"`
	MaxLagAtMs  jsonfmt.Millis `json:"max_lag_at_ms"`
	Redelivered int            `json:"redelivered"`
	LagGrowing  bool           `json:"lag_growing"`

	Skipped      int64 `json:"skipped,omitempty"`
	MaybeSkipped int64 `json:"maybe_skipped,omitempty"`
}

type routineJSON struct {
	Heartbeats int64 `json:"heartbeats"`
	Commits    int64 `json:"commits"`
	Polls      int64 `json:"polls"`
}

type transitionJSON struct {
	AtMs       jsonfmt.Millis `json:"at_ms"`
	From       string         `json:"from"`
	To         string         `json:"to"`
	Generation int32          `json:"generation"`
	Reason     string         `json:"reason"`
}

type rebalanceJSON struct {
	AtMs       jsonfmt.Millis `json:"at_ms"`
	DurationMs jsonfmt.Millis `json:"duration_ms"`
	Reason     string         `json:"reason"`
	Member     *string        `json:"member"`
	MemberID   *string        `json:"member_id"`
	Generation int32          `json:"generation"`
	Ended      string         `json:"ended"`
	Stopped    []stopJSON     `json:"stopped"`
	Sentence   string         `json:"sentence"`
}

type stopJSON struct {
	Member string         `json:"member"`
	AtMs   jsonfmt.Millis `json:"at_ms"`
	ForMs  jsonfmt.Millis `json:"for_ms"`
	Open   bool           `json:"open"`
}

type evictionJSON struct {
	AtMs     jsonfmt.Millis `json:"at_ms"`
	Member   string         `json:"member"`
	MemberID string         `json:"member_id"`
	Cause    string         `json:"cause"`
	HeardMs  jsonfmt.Millis `json:"last_heard_ms"`

	Event *happeningJSON `json:"event"`
}

type happeningJSON struct {
	AtMs jsonfmt.Millis `json:"at_ms"`
	Do   string         `json:"do"`
}

type failureJSON struct {
	AtMs      jsonfmt.Millis `json:"at_ms"`
	Member    string         `json:"member"`
	Error     *string        `json:"error"`
	Exception *string        `json:"exception"`
}

type stuckJSON struct {
	State      string         `json:"state"`
	Generation int32          `json:"generation"`
	SinceMs    jsonfmt.Millis `json:"since_ms"`
	UntilMs    jsonfmt.Millis `json:"until_ms"`
	Open       bool           `json:"open"`
	WaitingFor []waitingJSON  `json:"waiting_for"`
	FreedBy    *string        `json:"freed_by"`
	Sentence   string         `json:"sentence"`
}

type waitingJSON struct {
	Member  string `json:"member"`
	On      string `json:"on"`
	Because string `json:"because"`

	Partitions []string        `json:"partitions,omitempty"`
	Waiters    []string        `json:"waiters,omitempty"`
	Timer      string          `json:"timer,omitempty"`
	ExpiresMs  *jsonfmt.Millis `json:"timer_expires_ms,omitempty"`
}

type anomalyJSON struct {
	Kind     string         `json:"kind"`
	Who      *string        `json:"who"`
	SinceMs  jsonfmt.Millis `json:"since_ms"`
	UntilMs  jsonfmt.Millis `json:"until_ms"`
	Sentence string         `json:"sentence"`
}

type ExpectationJSON struct {
	That    string  `json:"that"`
	Pass    bool    `json:"pass"`
	Got     *string `json:"got"`
	Problem *string `json:"problem"`
	Line    *int    `json:"line"`

	Replications int     `json:"replications"`
	FailedIn     int     `json:"failed_in"`
	FailedSeed   *uint64 `json:"failed_seed"`
}

type replicationsJSON struct {
	Planned   int     `json:"planned"`
	Ended     int     `json:"ended"`
	SpinsSeed *uint64 `json:"spins_with_seed"`
}

func newRunJSON(r *runner.Report, a answer.Run) runJSON {
	s := &r.Scenario
	return runJSON{
		Schema: RunSchema, Scenario: s.Name, Description: s.Description, Seed: s.Seed,
		SkipQuiet: r.Scenario.SkipQuiet, SkippedMs: jsonfmt.Millis(r.Summary.Skipped), NotSkipped: r.NotSkipped,
		ShuffleTies: jsonfmt.Numbered(r.ShuffleTies), Replications: newReplicationsJSON(&r.Replicated),
		Kafka: s.Kafka, Recorded: s.Kafka == "4",
		Differences: jsonfmt.Each(s.Differences, jsonfmt.Itself),
		ClientModel: s.ClientModel,
		Outcome:     r.Outcome.String(), DurationMs: jsonfmt.At(r.Summary.To), PlannedDurationMs: jsonfmt.Millis(s.Duration),
		StuckAfterMs: jsonfmt.Millis(s.StuckAfter), TraceDigest: r.Digest,
		Thresholds:   jsonfmt.ThresholdsJSON(r.Thresholds),
		Groups:       jsonfmt.Each(r.Summary.Groups, func(g *metrics.Group) groupJSON { return newGroupJSON(g, r.Advice) }),
		Expectations: jsonfmt.Each(r.Expectations, NewExpectationJSON),
		Warnings:     jsonfmt.Each(phrase.AllWarnings(r), jsonfmt.Itself),
		NotModelled:  jsonfmt.Each(r.NotModelled, jsonfmt.Itself),
		Advice:       newAdviceJSON(r.Advice, a),
		Findings:     newFindingsJSON(a),
	}
}

func newGroupJSON(g *metrics.Group, a *runner.Advice) groupJSON {
	j := groupJSON{
		Group: g.Name, State: g.State.String(), Generation: int32(g.Generation),
		Members: g.Members, Leader: jsonfmt.Given(g.Leader.String()),
		Rebalances: len(g.Rebalances), Joined: g.Joined, Completed: g.Completed,
		Transitions: jsonfmt.Each(g.Transitions, newTransitionJSON), RebalanceList: jsonfmt.Each(g.Rebalances, newRebalanceJSON),
		Evictions: jsonfmt.Each(g.Evictions, newEvictionJSON), PendingExpired: g.PendingExpired,
		Leaves: len(g.Leaves), LeavesPollTimeout: g.LeftByPollTimeout(),
		Fenced: len(g.Fenced), Failures: jsonfmt.Each(g.Failures, newFailureJSON), Thrown: jsonfmt.Each(g.Thrown, newFailureJSON),
		Lockouts:  jsonfmt.Each(g.Lockouts, func(l *metrics.Lockout) failureJSON { return newFailureJSON(&l.Failure) }),
		Joins:     jsonfmt.Each(g.Joins, func(j *metrics.Joins) jsonfmt.Entry[int] { return jsonfmt.Entry[int]{Key: j.Who, Value: j.Count} }),
		Anomalies: jsonfmt.Each(g.Anomalies, newAnomalyJSON), StoppedMs: jsonfmt.Millis(g.Stopped),
		LastEvent: newHappeningJSON(g.LastEvent), Consumer: newConsumerJSON(g),
	}
	j.Stuck = []advisedJSON{}
	for i := range g.Stuck {
		j.Stuck = append(j.Stuck, newAdvisedJSON(newStuckJSON(g.Name, &g.Stuck[i]), a, a.Stay(g.Name, i)))
	}
	for _, reason := range reasonsOf(g) {
		j.RebalancesByReason = append(j.RebalancesByReason, jsonfmt.Entry[int]{Key: reason.String(), Value: g.RebalancesFor(reason.String())})
	}
	for _, s := range statesOf(g) {
		j.TimeInStateMs = append(j.TimeInStateMs, jsonfmt.Entry[jsonfmt.Millis]{Key: s.String(), Value: jsonfmt.Millis(g.In(s).Total)})
		j.LongestMs = append(j.LongestMs, jsonfmt.Entry[jsonfmt.Millis]{Key: s.String(), Value: jsonfmt.Millis(g.In(s).Longest)})
	}
	if g.Assigned {
		j.UnassignedMs = new(jsonfmt.Millis(g.Unassigned))
		j.DowntimeMs = new(jsonfmt.Millis(g.Downtime))
	}
	j.HealthyEvictions = g.HealthyEvictions()
	if r := g.Records; r != nil {
		j.Records = &recordsJSON{r.Lag, r.MaxLag, jsonfmt.At(r.MaxAt), r.Redelivered, r.Trend.Growth > 0,
			r.Skipped.NewPartitions + r.Skipped.LostOffsets, r.Skipped.BeforeCommit}
	}
	if r := g.Routine; r != nil {
		j.Routine = &routineJSON{r.Heartbeats, r.Commits, r.Polls}
	}
	if g.IsSettled {
		j.SettledMs = new(jsonfmt.Millis(g.Settled))
	}
	return j
}

func newTransitionJSON(t *metrics.Transition) transitionJSON {
	reason := t.Reason.String()
	if t.From == wire.NoGroup || t.From == wire.Dead {
		reason = "created"
	}
	return transitionJSON{jsonfmt.At(t.At), t.From.String(), t.To.String(), int32(t.Generation), reason}
}

func newRebalanceJSON(r *metrics.Rebalance) rebalanceJSON {
	return rebalanceJSON{
		AtMs: jsonfmt.At(r.At), DurationMs: jsonfmt.Millis(r.For()), Reason: r.Reason.String(),
		Member: jsonfmt.Given(r.Who), MemberID: jsonfmt.Given(string(r.Member)),
		Generation: int32(r.Generation), Ended: r.Ended.String(),
		Stopped: jsonfmt.Each(r.Stopped, func(s *metrics.Stop) stopJSON {
			return stopJSON{s.Who, jsonfmt.At(s.At), jsonfmt.Millis(s.For), s.Open}
		}),
		Sentence: phrase.RebalanceSentence(r),
	}
}

func newEvictionJSON(e *metrics.Eviction) evictionJSON {
	return evictionJSON{
		AtMs: jsonfmt.At(e.At), Member: MemberOf(e.Who, e.Member), MemberID: string(e.Member), Cause: e.Cause.String(),
		HeardMs: jsonfmt.At(e.Heard), Event: newHappeningJSON(e.Event),
	}
}

// newHappeningJSON returns nil when nothing happened.
func newHappeningJSON(h metrics.Happening) *happeningJSON {
	if h.Verb == "" {
		return nil
	}
	return &happeningJSON{jsonfmt.At(h.At), h.Verb}
}

func newFailureJSON(f *metrics.Failure) failureJSON {
	j := failureJSON{AtMs: jsonfmt.At(f.At), Member: f.Who, Exception: jsonfmt.Given(f.Exception)}
	if f.Err != wire.None {
		j.Error = jsonfmt.Given(f.Err.String())
	}
	return j
}

func newStuckJSON(group string, s *metrics.Stuck) stuckJSON {
	j := stuckJSON{
		State: s.State.String(), Generation: int32(s.Generation), SinceMs: jsonfmt.At(s.Since), UntilMs: jsonfmt.At(s.Until), Open: s.Open,
		WaitingFor: []waitingJSON{}, Sentence: strings.Join(phrase.StuckLines(group, s), "; "),
	}
	for i := range s.Blocked {
		for _, l := range s.Blocked[i].Chain {
			j.WaitingFor = append(j.WaitingFor, newWaitingJSON(s, &l))
		}
	}
	if !s.Open {
		j.FreedBy = jsonfmt.Given(phrase.FreedWords(s))
	}
	return j
}

func newAnomalyJSON(a *metrics.Anomaly) anomalyJSON {
	return anomalyJSON{a.Kind.String(), jsonfmt.Given(MemberOf(a.Who, a.Member)), jsonfmt.At(a.Since), jsonfmt.At(a.Until), phrase.AnomalyWords(a)}
}

func newReplicationsJSON(r *runner.Replicated) *replicationsJSON {
	if r.Planned == 0 {
		return nil
	}
	j := &replicationsJSON{Planned: r.Planned, Ended: r.Ended}
	if r.Spins != nil {
		j.SpinsSeed = &r.Spins.Seed
	}
	return j
}

func NewExpectationJSON(e *runner.Expectation) ExpectationJSON {
	j := ExpectationJSON{That: e.That, Pass: e.Pass, Problem: jsonfmt.Given(e.Problem), Replications: e.Replications, FailedIn: e.FailedIn}
	if e.FailedIn > 0 {
		j.FailedSeed = &e.Seed
	}
	if e.Problem == "" {
		j.Got = &e.Got
	}
	if e.Line > 0 {
		j.Line = &e.Line
	}
	return j
}

// MemberOf names a member by its process, or else by its id, in full.
func MemberOf(who string, member wire.MemberID) string {
	if who != "" {
		return who
	}
	return string(member)
}
