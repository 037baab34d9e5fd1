// Package measure turns a cluster snapshot, broker logs and GC logs into the inputs of a scenario. Each value says whether
// it was measured, and over what period.
package measure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"simulate/clientconfig"
	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/gclog"
	"simulate/internal/snapshot"
	"simulate/sim/scenario"
)

// Value is a measurement, or a guess that a measurement bounds.
type Value[T any] struct {
	Is      T
	Basis   string // such as "3 in 7d"
	Assumed bool
}

// Comment returns the value's comment in a scenario.
func (v *Value[T]) Comment() string {
	if v.Assumed {
		return "assumed: " + v.Basis
	}
	return "measured: " + v.Basis
}

// Workload is the load and the faults of a group. What is nil was not measured.
type Workload struct {
	Rates map[string]*Value[float64] // records per second, by topic

	DeploysPerDay, CrashesPerDay, PausesPerDay *Value[float64]
	LongestPause                               *Value[time.Duration]
	CrashAbsence                               *Value[time.Duration] // from a crash until the replacement joins
	Rolling                                    *Rolling
}

// Rolling is a deployment that stops members before their replacements join.
type Rolling struct {
	Absence Value[time.Duration] // from a member's stop until its replacement joins
	Step    time.Duration        // between the stops of two batches
	Batch   int                  // members
}

// Sources are the measurements of a group.
type Sources struct {
	Snapshot *snapshot.Snapshot
	Logs     []string  // paths of broker logs
	Stdin    io.Reader // for the path "-"
	Pauses   gclog.Pauses
}

// HeadSize is how much of a file the detection of its kind needs.
const HeadSize = 256 << 10

var brokerLine = regexp.MustCompile(`\[GroupCoordinator (id=)?\d|\((org\.apache\.)?kafka\.(server|log|coordinator|storage|raft)\.[\w.$]+\)`)

// IsBrokerLog reports whether a file that begins with head is a broker's log.
func IsBrokerLog(head []byte) bool { return brokerLine.Match(head) }

// Request selects a group, and gives what the user already knows of it.
type Request struct {
	Group  string               // "" takes that of Config, or the only one
	Client string               // "" takes that of Config, or guesses
	Config *clientconfig.Config // from files; may be nil
}

// Measure returns the configuration with the cluster's effective values, and the workload. The configuration is nil if
// there is none and the sources have only GC logs.
func (s *Sources) Measure(ctx context.Context, r Request) (*clientconfig.Config, *Workload, error) {
	w, config := &Workload{}, r.Config
	if s.Snapshot != nil || s.Logs != nil {
		if r.Group == "" && config != nil && config.Group != nil {
			r.Group, _ = config.Group.Value.(string)
		}
		var err error
		if config, err = s.measureGroup(ctx, r, w); err != nil {
			return nil, nil, err
		}
	}
	w.addPauses(s.Pauses, processesOf(config))
	return config, w, nil
}

func (s *Sources) measureGroup(ctx context.Context, r Request, w *Workload) (config *clientconfig.Config, err error) {
	var group *snapshot.Group
	if s.Snapshot != nil {
		if r.Group, err = choose(r.Group, s.Snapshot.Name, s.Snapshot.GroupNames()); err != nil {
			return nil, err
		}
		group = s.Snapshot.Group(r.Group)
		if config, err = Settings(s.Snapshot, group, r); err != nil {
			return nil, err
		}
		w.addRates(s.Snapshot)
		config.Notes = append(config.Notes, s.Snapshot.NotesOf(r.Group)...)
	}
	h, err := s.history(ctx, r.Group, group)
	if err != nil {
		return nil, err
	}
	if config == nil {
		config = loggedSettings(h.Group, s.Logs[0], r)
	}
	if h.Group != nil || h.period > 0 {
		members := membersOf(config)
		if group == nil && h.Group != nil { // the log's count is a lower bound
			members = max(members, h.Members)
		}
		w.addFaults(h, members, concurrencyOf(config))
	}
	return config, nil
}

// history is what happened to a group in a period. The group is nil if nothing did.
type history struct {
	*incident.Group
	period time.Duration
}

func (s *Sources) history(ctx context.Context, name string, stored *snapshot.Group) (h history, err error) {
	o := logs.Options{Cluster: s.Snapshot}
	if stored != nil {
		o.Cluster = s.Snapshot.Only(name)
	}
	reader, err := logs.Open(s.Logs, s.Stdin, o)
	if err != nil {
		return h, err
	}
	a, err := incident.Analyze(ctx, reader, incident.Options{})
	if err != nil {
		return h, err
	}
	var names []string
	for i := range a.Groups {
		if !a.Groups[i].ClientView {
			names = append(names, a.Groups[i].Name)
		}
	}
	if stored == nil {
		if name, err = choose(name, strings.Join(s.Logs, ", "), names); err != nil {
			return h, err
		}
	}
	if i := slices.IndexFunc(a.Groups, func(g incident.Group) bool { return g.Name == name && !g.ClientView }); i >= 0 {
		h.Group = &a.Groups[i]
	}
	var covered []period
	if stored != nil && stored.HistoryFromMs > 0 {
		covered = append(covered, period{instant(stored.HistoryFromMs), instant(s.Snapshot.TakenMs)})
	}
	for _, source := range reader.Sources[:len(reader.Sources)-count(s.Snapshot != nil)] { // the cluster is the last source
		if source.First != logs.NoTime {
			covered = append(covered, period{source.First, max(source.Last, source.Until)})
		}
	}
	if h.period = length(covered); h.period == 0 {
		h.Group = nil
	}
	return h, nil
}

func count(is bool) int {
	if is {
		return 1
	}
	return 0
}

func instant(ms int64) logs.Instant { return logs.Instant(time.Duration(ms) * time.Millisecond) }

type period struct{ from, to logs.Instant }

// length returns the time from the first period to the end of the last. A log without group events between two others
// cannot be told from a missing one, so gaps count as covered.
func length(all []period) time.Duration {
	if len(all) == 0 {
		return 0
	}
	whole := all[0]
	for _, p := range all {
		whole = period{min(whole.from, p.from), max(whole.to, p.to)}
	}
	return max(0, whole.to.Sub(whole.from))
}

// choose returns the wanted group, or the only one.
func choose(wanted, source string, names []string) (string, error) {
	const mostListed = 10
	var quoted []string
	for _, name := range names[:min(len(names), mostListed)] {
		quoted = append(quoted, scenario.Brief(name))
	}
	listed := strings.Join(quoted, ", ")
	if len(names) > mostListed {
		listed += fmt.Sprintf(" and %d more", len(names)-mostListed)
	}
	switch {
	case len(names) == 0:
		return "", errors.New(source + ": no consumer groups found")
	case slices.Contains(names, wanted):
		return wanted, nil
	case wanted != "":
		hint := cmp.Or(scenario.DidYouMean(wanted, names), "; it has "+listed)
		return "", fmt.Errorf("%s has no group %s%s", source, scenario.Quote(wanted), hint)
	case len(names) > 1:
		return "", fmt.Errorf("%s has %d groups; select one with --group: %s", source, len(names), listed)
	}
	return names[0], nil
}

func (w *Workload) addRates(s *snapshot.Snapshot) {
	w.Rates = map[string]*Value[float64]{}
	for _, t := range s.Topics {
		if t.PeriodMs <= 0 || t.Records < 0 {
			continue
		}
		period, what := time.Duration(t.PeriodMs)*time.Millisecond, "records"
		if t.FromCommits {
			what = "records consumed"
		}
		basis := fmt.Sprintf("%d %s in %s", t.Records, what, span(period))
		w.Rates[t.Name] = &Value[float64]{Is: float64(t.Records) / period.Seconds(), Basis: basis}
	}
}

const day = 24 * time.Hour

// span rounds a period for a comment.
func span(d time.Duration) string {
	switch {
	case d >= 2*day:
		return fmt.Sprintf("%.0f days", float64(d)/float64(day))
	case d >= 2*time.Hour:
		return fmt.Sprintf("%.0fh", d.Hours())
	case d >= 2*time.Minute:
		return fmt.Sprintf("%.0fm", d.Minutes())
	}
	return fmt.Sprintf("%.0fs", d.Seconds())
}
