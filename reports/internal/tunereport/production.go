package tunereport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/phrase"
	round "simulate/internal/rounded"
	"simulate/internal/safety"
	"simulate/internal/textfmt"
	"simulate/reports/internal/jsonfmt"
	"simulate/sim/metrics"
	"simulate/tuning"
)

// besideVerdict returns what the verdict means, and what it rests on.
func besideVerdict(t *tuning.Tune, headline *answer.Finding) []labelled {
	a := t.Production
	if a == nil {
		return nil
	}
	var effect, assumed, guesses []string
	if (a.Current.Crash-a.Chosen.Crash).Abs() >= 2*time.Second && a.Current.Lost == 0 && !a.Current.Unformed {
		effect = append(effect, fmt.Sprintf("A crash stops partitions for %s instead of %s.", inSeconds(a.Chosen.Crash), inSeconds(a.Current.Crash)))
	} else if was, will := a.Current.ShortestSession, a.Chosen.ShortestSession; a.Current.MixedSessions && will > was {
		effect = append(effect, fmt.Sprintf("A crash in a changed fleet takes %s to detect instead of %s.", inSeconds(will), inSeconds(was)))
	}
	if o := a.TooSmall; o != nil && outcome(t) == tuning.KeepCurrent {
		effect = append(effect, fmt.Sprintf("%s would save about %s %s. To be worth its rollout, it has to save %s, so its safety was not tested.",
			optionName(o), round.Tenths(o.Gain.Truncate(100*time.Millisecond)), a.Daily.Unit(), metrics.Brief(o.Needs)))
	}
	for _, g := range a.Guesses {
		guesses = append(guesses, strings.TrimPrefix(g.What, "the ")+" ("+g.Value+")")
	}
	if guesses != nil {
		assumed = append(assumed, textfmt.Capital(strings.Join(guesses, ", "))+".")
	}
	switch d := a.Daily; {
	case d == nil || d.Unrated == 0:
	case d.Rated == 0:
		assumed = append(assumed, "One run counts as a day, because no event has a rate (per-day).")
	default:
		assumed = append(assumed, "Events without a rate (per-day) count once a day.")
	}
	if a.Daily != nil && a.Daily.Repeating != "" {
		assumed[len(assumed)-1] += " If the repeats go on all day, add --set " + a.Daily.Repeating + "."
	}
	if a.Backlogged {
		assumed = append(assumed, "The outages in the table are without the backlog.")
	}
	result := []string{headline.Gain}
	if a.Tight > 0 {
		result = append(result, "A session timeout of "+metrics.Brief(a.Tight)+" also ends the evictions, but leaves no margin in "+a.TightIn+".")
	}
	return labels(labelled{"Cause", []string{cause(a)}}, labelled{"Try", better(a)}, labelled{"Result", result},
		labelled{"Effect", effect}, labelled{"Remains", []string{headline.Unsafe}}, labelled{"Assumed", assumed}, labelled{"Measure", measurement(a)})
}

// cause names the scenario's most harmful fault, and what removes it.
func cause(a *safety.Assessment) string {
	f := a.Cause
	if f == nil {
		return ""
	}
	text := textfmt.Capital(phrase.BlameWords(f.Blame)) + "."
	if during := f.Blame.During; during != "" {
		text = textfmt.Capital(during.Name()) + ", ended by a " + phrase.BlameWords(f.Blame) + "."
	}
	if f.Blame.Shared {
		text += " They stalled together, so check what they share."
	}
	if a.OmitsHarm() {
		text += " In the scenario, " + f.Summary + "."
	}
	for _, fix := range f.Fixes {
		text += " " + answer.Sentences(fix)
	}
	if a.LacksProgress() {
		text += " The current downtime omits " + textfmt.PartitionMinutes(f.Blame.Futile) + " partition-minutes without progress."
	}
	if f.Besides != "" {
		text += " Also: " + f.Besides + "."
	}
	return strings.TrimSpace(text + " " + f.OtherFix)
}

// better states the option to try before any change of the settings.
func better(a *safety.Assessment) []string {
	o := a.Better
	if o == nil {
		return nil
	}
	result := fmt.Sprintf("%s: %s of downtime per partition instead of %s.", o.Name, round.Tenths(o.Downtime), round.Tenths(a.Daily.Current))
	return []string{strings.Join(append([]string{result}, o.Notes...), " ")}
}

// measurement names the guess that matters most and how to measure it. A second text says where the result goes.
func measurement(a *safety.Assessment) []string {
	var g *safety.Guess
	var decides string
	switch o := a.Undecided; {
	case a.Doubt != nil && a.Doubt.OnlyOverruns:
		g, decides = a.Doubt.Guess, "whether batches are processed again"
	case a.Doubt != nil:
		g, decides = a.Doubt.Guess, "whether healthy members are evicted"
	case o != nil:
		g, decides = o.Guess, fmt.Sprintf("on %s, which would save about %s %s", optionName(o), round.Tenths(o.Gain), a.Daily.Unit())
	default:
		return nil
	}
	set := "pass " + g.Set + ", or edit the scenario"
	if !strings.HasPrefix(g.Set, "--") {
		set = "set " + g.Set + " in the scenario"
	}
	return []string{
		fmt.Sprintf("%s (%s) decides %s. %s.", textfmt.Capital(g.What), g.Set, decides, textfmt.Capital(g.How)),
		"Then " + set + ` and its "assumed" list.`,
	}
}

// simpler offers the recommendation without the change that needs a full stop.
func simpler(t *tuning.Tune) []string {
	if t.Production == nil || t.Production.Separable == nil {
		return nil
	}
	o := t.Production.Separable
	return []string{fmt.Sprintf("To avoid the full stop, leave out %s. The rest saves %s %s.",
		optionName(o), round.Tenths(o.Gain), t.Production.Daily.Unit())}
}

// costs lists what the catalogue says against the recommended changes.
func costs(t *tuning.Tune) (texts []string) {
	for _, fix := range cmp.Or(t.Production, &safety.Assessment{}).Fixes {
		if fix.Cost != "" && fix.ID != answer.Cooperative { // the rollout says that for this group
			texts = append(texts, fix.Cost+".")
		}
	}
	return texts
}

func optionName(o *safety.Option) string { return settingName(o.Change) }

// probedLimit words the limit of a liveness probe if there is one, and otherwise Kafka's.
func probedLimit(kafka, probe time.Duration) string {
	if probe > 0 {
		return limit(probe) + " (probe)"
	}
	return limit(kafka)
}

func inSeconds(d time.Duration) string { return textfmt.Duration(d.Round(time.Second)) }

// survivalTable compares what the current and the recommended settings survive. A brief one has only the two timeouts
// that evict, with their safe ranges.
func survivalTable(t *tuning.Tune, brief bool) *textfmt.Table {
	a, changed := t.Production, t.Present != nil
	table := &textfmt.Table{Head: []string{"", "Current"}, Align: "l"}
	if changed {
		table.Head = append(table.Head, "Recommended")
	}
	add := func(label, current, chosen string) {
		table.Rows = append(table.Rows, cleaned([]string{label, current, chosen})[:len(table.Head)])
	}
	of := func(label string, text func(*safety.Limits) string) {
		cell := func(l *safety.Limits) string {
			if l.Unformed {
				return "no group"
			} else if l.Partial {
				return "unknown"
			}
			return text(l)
		}
		add(label, cell(&a.Current), cell(&a.Chosen))
	}
	for i, p := range t.Params {
		const timers = 2 // a third timeout only follows the second
		shown := safety.IsTimeout(p.Key) && len(table.Rows) < timers || !brief && (strings.HasSuffix(p.Key, "interval.ms") || p.Present != t.Best.Values[i])
		if t.Production.IsDaily() && shown {
			add(settingName(p.Key), settingValue(p.Present), settingValue(t.Best.Values[i]))
		}
	}
	withRanges := brief && len(table.Rows) == len(a.Ranges) && len(a.Ranges) > 0
	for i, p := range t.Params { // without it, the table would show no change
		isNumber := strings.HasSuffix(p.Key, "max.poll.records") || strings.HasSuffix(p.Key, "heartbeat.interval.ms")
		if brief && a.IsDaily() && isNumber && p.Present != t.Best.Values[i] {
			add(settingName(p.Key), settingValue(p.Present), settingValue(t.Best.Values[i]))
		}
	}
	pause, batch := "Longest pause survived", "Longest batch survived"
	if a.Current.Awaited {
		pause, batch = "Longest pause or blocking call", "Longest batch, if it awaits"
	}
	of(pause, func(l *safety.Limits) string { return probedLimit(l.Pause, l.ProbedPause) })
	of("Longest network drop survived", func(l *safety.Limits) string { return limit(l.Drop) })
	of(batch, func(l *safety.Limits) string { return probedLimit(l.Batch, l.ProbedBatch) })
	if a.Current.Batches+a.Chosen.Batches > 0 {
		of("Longest batch, three in a row", func(l *safety.Limits) string { return probedLimit(l.Consecutive()) })
	}
	if !brief || a.Current.Restart+a.Chosen.Restart != 0 {
		of("Longest graceful restart", func(l *safety.Limits) string {
			if l.Restart == 0 && !l.Static { // every restart of a dynamic member rebalances
				return "n/a"
			}
			return limit(l.Restart)
		})
	}
	of("Outage in a crash", func(l *safety.Limits) string { return inSeconds(l.Crash) })
	if a.Current.Lost+a.Chosen.Lost > 0 {
		of("Outage in a crash, no restart", func(l *safety.Limits) string { return inSeconds(l.Lost) })
	}
	deployment := "Outage in a deployment"
	if !a.Current.OwnDeployment {
		deployment += " (assumed)"
	}
	of(deployment, func(l *safety.Limits) string { return inSeconds(l.Deployment) })
	if !a.UnderstatesFailover() {
		of("Outage in a coordinator failover", func(l *safety.Limits) string { return inSeconds(l.Failover) })
	}
	if d := a.Daily; d != nil {
		chosen := round.Tenths(d.Chosen)
		if a.RetriesHideWait() {
			chosen = "unknown"
		}
		add("Downtime "+d.Unit(), round.Tenths(d.Current), chosen)
	}
	of(floorLabel(slices.Concat(a.Current.FailsFloor, a.Chosen.FailsFloor)), func(l *safety.Limits) string {
		if len(l.FailsFloor) > 0 {
			return "FAILS"
		}
		return "passes"
	})
	if withRanges {
		table.Head = append(table.Head, "Safe range")
		for i, r := range a.Ranges {
			table.Rows[i] = append(table.Rows[i], rangeText(r))
		}
	}
	return table
}

func rangeText(r safety.Range) string {
	text := metrics.Brief(r.Lowest) + " to " + metrics.Brief(r.Highest)
	switch {
	case r.Lowest == 0:
		return "unknown"
	case r.Highest == 0:
		text = metrics.Brief(r.Lowest) + " or more"
	case r.Highest == r.Lowest:
		text = metrics.Brief(r.Lowest)
	}
	if r.Assumed {
		text += " (assumed)"
	}
	return text
}

func limit(d time.Duration) string {
	switch d {
	case 0:
		return "none"
	case safety.Unlimited:
		return "any"
	}
	return textfmt.Duration(d)
}

func safeRanges(t *tuning.Tune) (texts []string) {
	if t.Production == nil {
		return nil
	}
	for _, r := range t.Production.Ranges {
		var why string
		if r.Mixed {
			why = ", because the fleets have different values"
		} else if r.Lowest == 0 {
			why = ", because the scenario has no batches"
		}
		texts = append(texts, r.Key+": "+rangeText(r)+why+".")
		if r.Below != "" {
			texts[len(texts)-1] += " " + r.Below + "."
		}
		if r.Request > 0 {
			texts[len(texts)-1] += " At " + metrics.Brief(r.Lowest) + ", request.timeout.ms has to be " + metrics.Brief(r.Request) + "."
		}
	}
	return texts
}

// rangeLimits says why the ranges do not start lower, and what their lowest values need.
func rangeLimits(t *tuning.Tune) (texts []string) {
	for _, r := range t.Production.Ranges {
		if r.Request > 0 {
			texts = append(texts, r.Key+"="+metrics.Brief(r.Lowest)+" also needs request.timeout.ms="+metrics.Brief(r.Request)+".")
		}
		if r.Below != "" {
			texts = append(texts, "It starts at "+metrics.Brief(r.Lowest)+", because "+r.Key+"="+r.Below+".")
		}
	}
	return texts
}

// tableLegend explains the survival table.
const tableLegend = "Survived means without an eviction. A restart lasts until the first poll; a dynamic member survives none. An outage is the time in which " +
	"some partition is not consumed. The safety floor is a network drop, and a restart and a crash of the coordinator's broker."

type productionJSON struct {
	Current   limitsJSON     `json:"current"`
	Best      limitsJSON     `json:"best"`
	Fixes     []answer.FixID `json:"fixes"`
	Ranges    []rangeJSON    `json:"safe_ranges"`
	Cause     answer.Fault   `json:"cause,omitempty"`
	Cured     []string       `json:"cured"`
	Incurable []string       `json:"incurable"`
	Assumed   []guessJSON    `json:"assumed"`
	Measure   *guessJSON     `json:"measure"`
	ShortRuns int            `json:"short_runs"`
	Better    *betterJSON    `json:"try_first,omitempty"`
}

type betterJSON struct {
	Fix      answer.FixID   `json:"fix"`
	Set      []string       `json:"set"`
	Downtime jsonfmt.Millis `json:"downtime_per_partition_day_ms"`
}

type limitsJSON struct {
	Pause       *jsonfmt.Millis `json:"survives_pause_ms"`
	Drop        *jsonfmt.Millis `json:"survives_network_drop_ms"`
	Batch       *jsonfmt.Millis `json:"survives_batch_ms"`
	Restart     *jsonfmt.Millis `json:"survives_restart_ms"`
	ProbedPause jsonfmt.Millis  `json:"liveness_pause_ms,omitempty"`
	ProbedBatch jsonfmt.Millis  `json:"liveness_batch_ms,omitempty"`
	Crash       jsonfmt.Millis  `json:"crash_outage_ms"`
	Deployment  jsonfmt.Millis  `json:"deployment_outage_ms"`
	Failover    jsonfmt.Millis  `json:"failover_outage_ms"`
	Daily       *jsonfmt.Millis `json:"downtime_per_partition_day_ms,omitempty"`
	FailsFloor  []string        `json:"fails_floor"`
}

type rangeJSON struct {
	Key     string         `json:"key"`
	Lowest  jsonfmt.Millis `json:"lowest_ms,omitempty"`
	Highest jsonfmt.Millis `json:"highest_ms,omitempty"`
	Assumed bool           `json:"assumed,omitempty"`
}

type guessJSON struct {
	What  string `json:"what"`
	Value string `json:"value"`
	How   string `json:"how_to_measure"`
}

func newProductionJSON(a *safety.Assessment) *productionJSON {
	if a == nil {
		return nil
	}
	finite := func(d time.Duration) *jsonfmt.Millis {
		if d == safety.Unlimited {
			return nil
		}
		return new(jsonfmt.Millis(d))
	}
	mean := func(d time.Duration) jsonfmt.Millis { return jsonfmt.Millis(d.Round(time.Millisecond)) }
	limits := func(l *safety.Limits) limitsJSON {
		return limitsJSON{
			Pause: finite(l.Pause), Drop: finite(l.Drop), Batch: finite(l.Batch), Restart: finite(l.Restart),
			ProbedPause: mean(l.ProbedPause), ProbedBatch: mean(l.ProbedBatch),
			Crash: mean(l.Crash), Deployment: mean(l.Deployment), Failover: mean(l.Failover), FailsFloor: notNull(l.FailsFloor),
		}
	}
	guess := func(g *safety.Guess) guessJSON { return guessJSON{g.What, g.Value, g.How} }
	j := &productionJSON{
		Current: limits(&a.Current), Best: limits(&a.Chosen), Cured: notNull(a.Cured), Incurable: notNull(a.Incurable),
		Assumed: jsonfmt.Each(a.Guesses, guess), ShortRuns: a.ShortRuns,
		Fixes: jsonfmt.Each(a.Fixes, func(f *answer.Fix) answer.FixID { return f.ID }),
		Ranges: jsonfmt.Each(a.Ranges, func(r *safety.Range) rangeJSON {
			return rangeJSON{r.Key, jsonfmt.Millis(r.Lowest), jsonfmt.Millis(r.Highest), r.Assumed}
		}),
	}
	if d := a.Daily; d != nil {
		j.Current.Daily, j.Best.Daily = finite(d.Current), finite(d.Chosen)
	}
	if a.Cause != nil {
		j.Cause = a.Cause.Blame.Fault
	}
	if o := a.Better; o != nil {
		j.Better = &betterJSON{o.ID, o.Changes, jsonfmt.Millis(o.Downtime)}
	}
	if a.Doubt != nil {
		j.Measure = new(guess(a.Doubt.Guess))
	} else if a.Undecided != nil {
		j.Measure = new(guess(a.Undecided.Guess))
	}
	return j
}

// floorLabel names the kinds of the floor's faults in which a group fails.
func floorLabel(failed []string) string {
	switch {
	case len(failed) == 0:
		return "Safety floor"
	case safety.OfBrokers(failed):
		return "Safety floor (coordinator failover)"
	case slices.ContainsFunc(failed, func(name string) bool { return safety.OfBrokers([]string{name}) }):
		return "Safety floor (network drop, failover)"
	}
	return "Safety floor (network drop)"
}
