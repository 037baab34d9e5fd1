package starter

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// ProductionShape combines load, deployments, crashes and pauses, so that tune sees both sides of each timeout.
const ProductionShape = "production"

// Production describes a fleet's load and faults. What is zero or nil is assumed.
type Production struct {
	Rate         string // of each topic, such as "200/s"
	PerRecord    time.Duration
	LongestPause *time.Duration
	LongestBatch *time.Duration

	DeploysPerDay, CrashesPerDay *float64 // of the whole fleet
}

const (
	assumedRate      = "1/s"
	assumedPerRecord = 10 * time.Millisecond
	assumedPause     = 10 * time.Second
	assumedBatch     = 20 * time.Second
)

// assume records a guess, and returns its comment.
func (d *draft) assume(flag, value string) string {
	d.guesses = append(d.guesses, flag+" "+strings.Trim(value, `"`))
	return "assumed; see " + flag
}

func (d *draft) loaded() bool {
	return !d.worker() && (d.shape.name == ProductionShape || d.Rate != "" || d.PerRecord > 0)
}

// worker reports whether the members are Connect workers, which share tasks and read no records.
func (d *draft) worker() bool { return d.profile.Name == "connect" }

// loadRows returns the rate and the time per record. A guess keeps the fleet at no more than 30% of its capacity.
func (d *draft) loadRows() (rate, perRecord row) {
	rate, perRecord = row{"rate", scenario.Literal(d.Rate), "--rate"}, row{"per-record", scenario.Span(d.PerRecord), "--per-record"}
	capacity := 0.3 * float64(min(d.Members, d.Partitions)) / float64(len(d.Topics))
	text := cmp.Or(d.Rate, d.measuredRate(), assumedRate)
	if d.Rate == "" && d.measuredRate() != "" {
		rate.value, rate.comment = scenario.Literal(text), "assumed: the mean of the other topics"
	} else if d.Rate == "" {
		if d.PerRecord.Seconds() > capacity {
			text = fmt.Sprintf("%.0f/h", max(1, capacity/d.PerRecord.Hours()))
		}
		rate.value, rate.comment = scenario.Literal(text), d.assume("--rate", text)
	}
	if d.PerRecord == 0 {
		count, unit, _ := strings.Cut(text, "/")
		n, _ := strconv.ParseFloat(count, 64)
		per, _ := scenario.ParseDuration("1" + unit)
		each := assumedPerRecord
		for each > time.Microsecond && n*float64(each) > capacity*float64(per) {
			each /= 10
		}
		perRecord.value = scenario.Span(each)
		perRecord.comment = d.assume("--per-record", perRecord.value)
	}
	return rate, perRecord
}

// estimate is a value of an event, and whether it is a guess.
type estimate struct {
	row
	assumed bool
}

func (d *draft) perDay(flag string, given *float64) estimate {
	if given == nil {
		return estimate{row{"per-day", "1", d.assume(flag, "1")}, true}
	}
	return estimate{row{"per-day", strconv.FormatFloat(*given, 'f', -1, 64), flag}, false}
}

func (d *draft) length(flag string, given *time.Duration, guess time.Duration) (time.Duration, estimate) {
	if given == nil {
		return guess, estimate{row{"for", scenario.Span(guess), d.assume(flag, scenario.Span(guess))}, true}
	}
	return *given, estimate{row{"for", scenario.Span(*given), flag}, false}
}

// assumedRow lists the guesses of a table as data. It is empty if there are none.
func assumedRow(keys []string) row {
	if len(keys) == 0 {
		return row{}
	}
	return row{"assumed", list(keys), ""}
}

// planned is an event of the production shape.
type planned struct {
	about string
	rows  []row
}

// planProduction schedules the faults one after another, and sets the duration.
func (d *draft) planProduction() {
	session := d.time("session.timeout.ms", d.profile.Config.SessionTimeout)
	poll := d.time(d.profile.RebalanceTimeoutKey(), cmp.Or(d.profile.Config.MaxPollInterval, d.profile.Config.RebalanceTimeout))
	recovery := min(max(session, 45*time.Second), 30*time.Minute) + 45*time.Second
	d.firstEvent = time.Minute
	at, one := d.firstEvent, scenario.Literal("any("+d.fleet+")")
	add := func(about, verb, who string, length time.Duration, fixed []row, estimates ...estimate) {
		rows := append([]row{{"at", scenario.Span(at), ""}, {"do", scenario.Literal(verb), ""}, {"who", who, ""}}, fixed...)
		var guesses []string
		for _, e := range estimates {
			if e.value == "0" || e.value == scenario.Span(0) { // it never happens
				return
			}
			if rows = append(rows, e.row); e.assumed {
				guesses = append(guesses, e.key)
			}
		}
		d.events = append(d.events, planned{about, append(rows, assumedRow(guesses))})
		at += (length + 29*time.Second).Truncate(30 * time.Second)
	}
	daily := estimate{row{"per-day", "1", "assumed"}, true}

	pause, keys := d.pause(daily)
	add("The longest process pause, such as a full GC. The session timeout has to outlast it.", "pause", one, pause+45*time.Second, nil, keys...)

	batch := min(assumedBatch, poll/2)
	if d.profile.HandlerSilent {
		batch = min(batch, session/2)
	}
	batch, value := d.length("--longest-batch", d.LongestBatch, batch)
	about := "The slowest batch, such as one that waits for a database."
	if d.profile.HandlerSilent && d.profile.Handler {
		about += " If the handler calls heartbeat(), give the longest time between two calls."
	}
	if d.isFullBatch(poll) {
		d.caveats = append(d.caveats, "WARNING: --longest-batch is a full batch, and exceeds max.poll.interval.ms. "+
			"The scenario has no backlog, so run and check do not show that eviction.\nFix: simulate tune finds a safe max.poll.records.")
	} else if !d.worker() {
		add(about, "stall", one, batch+40*time.Second, nil, value, daily)
	} else if d.LongestBatch != nil {
		d.caveats = append(d.caveats, "WARNING: --longest-batch is not used, because a task's batch does not delay its worker.\n"+
			"Fix: tune the connector's consumers; select them with --consumer.")
	}

	deploys := d.measuredPerDay("--deploys-per-day", d.DeploysPerDay, d.Measured.DeploysPerDay)
	crashes := d.measuredPerDay("--crashes-per-day", d.CrashesPerDay, d.Measured.CrashesPerDay)
	down, value := d.down(d.Measured.CrashAbsence)
	if d.worker() {
		recovery += 5 * time.Minute // scheduled.rebalance.max.delay.ms
	}
	add("A crash. The session timeout has to detect it.", "restart", one, down+recovery, []row{{"graceful", "false", ""}}, value, crashes)
	verb, rollout, length := d.deployment()
	if needsHandler := d.profile.Framework == "" && d.Config.CodeRead; needsHandler && !d.static() && d.Measured.Rolling == nil {
		d.caveats = append(d.caveats, "Assumed: your code closes the consumer on SIGTERM, which needs a signal handler.\n"+
			"Without one, each pod of a deployment costs as much as a crash.")
	}
	add("A deployment.", verb, scenario.Literal(d.fleet), length+recovery, rollout, deploys)
	d.duration = at
}

// isFullBatch reports whether the given longest batch exceeds the poll interval only because of its number of records. tune
// tests a full batch anyway, and a stall would not get shorter with fewer records.
func (d *draft) isFullBatch(poll time.Duration) bool {
	limitsRecords := d.profile.Has("max.poll.records") && d.profile.Has("max.poll.interval.ms") && d.profile.Framework != consumers.Streams
	if d.LongestBatch == nil || *d.LongestBatch < poll || !limitsRecords || d.worker() {
		return false
	}
	records, err := strconv.Atoi(fmt.Sprint(d.values["config.max.poll.records"].Value))
	if err != nil {
		records = d.profile.Config.MaxPollRecords
	}
	full := time.Duration(records) * d.PerRecord
	return records > 1 && full >= *d.LongestBatch && full <= *d.LongestBatch*5/4
}

// rollout returns the keys of a rollout event, and a generous estimate of its length.
func (d *draft) rollout() ([]row, time.Duration) {
	rows, kind := d.givenRows("rollout."), d.values["rollout.kind"].Value
	if kind == nil {
		if kind = "deployment"; d.static() {
			kind = "statefulset"
		}
		rows = append(rows, row{"kind", literal(kind), "assumed"})
	}
	portion := func(key string, up bool) int {
		text, percent := strings.CutSuffix(fmt.Sprint(cmp.Or(d.values[key].Value, any("25%"))), "%")
		n, _ := strconv.Atoi(text)
		return scenario.Portion{N: n, Percent: percent}.Of(d.processes, up)
	}
	atOnce := max(1, portion("rollout.max-surge", true)+portion("rollout.max-unavailable", false))
	if kind == "statefulset" {
		atOnce = 1
	}
	step := 15*time.Second + d.span("pod.readiness", 10*time.Second) + d.span("rollout.min-ready", 0)
	return rows, min(24*time.Hour, step*time.Duration((d.processes+atOnce-1)/atOnce))
}

func (d *draft) span(key string, absent time.Duration) time.Duration {
	if text, ok := d.values[key].Value.(string); ok {
		absent, _ = scenario.ParseDuration(text)
	}
	return absent
}

// pods writes the pod and the autoscaler.
func (d *draft) pods() {
	if !d.has("pod") && d.shape.name != ProductionShape {
		return
	}
	d.rows("[fleet.pod]", append(d.givenRows("pod."), row{"scheduling", `"pod"`, "assumed: the image is on the node"})...)
	if d.has("pod.liveness") && d.Link == nil {
		d.rows("[fleet.pod.liveness]", d.givenRows("pod.liveness.")...)
	}
	if d.has("autoscaler.max") && d.Link == nil {
		rows := d.givenRows("autoscaler.")
		if !d.has("autoscaler.lag") {
			rows = append(rows, row{"demand", fmt.Sprintf(`[{ at = "0s", members = %d }]`, d.processes), "assumed: steady load"})
		}
		d.rows("[fleet.autoscaler]", rows...)
	}
}
