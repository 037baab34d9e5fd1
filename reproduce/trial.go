package reproduce

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/brokerlog"
	"simulate/internal/faultdetail"
	"simulate/sim"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// trial is a draft that was run.
type trial struct {
	draft *draft
	*comparison
	text          []byte
	events        []logs.Event
	clientModel   string
	revocation    time.Duration // the slowest of the run, if it is compared
	missingEpochs int           // in the log, and so in the run
	otherWait     bool          // that differs clearly from the log
	fleets        []scenario.Fleet
}

// coordinatorEvents keeps the events that a broker can log. It stops a run that has more rebalances than a limit.
type coordinatorEvents struct {
	events []trace.Event
	left   int // rebalances
	stop   context.CancelFunc
}

func (c *coordinatorEvents) IgnoresRoutine() bool { return true }

func (c *coordinatorEvents) Record(e trace.Event) {
	if e.Kind.Routine() || !e.Kind.OfCoordinator() {
		return
	}
	if c.events = append(c.events, e); trace.BeginsRebalance(e) {
		if c.left--; c.left < 0 {
			c.stop()
		}
	}
}

// errRunaway marks a run that was stopped because it cannot fit the log.
var errRunaway = errors.New("the run has far more rebalances than the log")

// try runs a draft and compares what the broker would have logged with the story.
func (d *draft) try(ctx context.Context, mostRebalances int) (*trial, error) {
	t := &trial{draft: d, text: d.text(), missingEpochs: d.story.missingEpochs()}
	s, _, err := scenario.Load("reproduced.toml", t.text)
	if err != nil {
		return nil, err
	}
	t.clientModel = s.ClientEvidence()
	t.fleets = s.Fleets
	running, stop := context.WithCancel(ctx)
	defer stop()
	all := coordinatorEvents{left: mostRebalances, stop: stop}
	if _, err := sim.RunWith(running, s, &all, sim.Options{}); err != nil {
		return nil, err
	}
	if all.left < 0 {
		return nil, errRunaway
	}
	var log bytes.Buffer
	write, revokes := brokerlog.Write, d.story.longestRevocation() >= incident.SlowRevocation
	if revokes {
		write = brokerlog.WriteDebug
	}
	if err := write(&log, all.events, 0); err != nil {
		return nil, err
	}
	reader, err := logs.Open([]string{logs.Stdin}, &log, logs.Options{Groups: []string{d.group()}})
	if err != nil {
		return nil, err
	}
	if err := t.read(ctx, reader, revokes); err != nil {
		return nil, err
	}
	if d.story.sketch {
		t.comparison = d.compareSketch(t.events, t.revocation)
		return t, nil
	}
	from := logs.Instant(brokerlog.Epoch.UnixNano()).Add(d.warmUp)
	t.comparison = compare(d.story.logged(), d.story.moments(t.events, from), d.story.length)
	if d.story.slowest.For() >= incident.SlowRevocation {
		t.compareRevocations()
	}
	return t, nil
}

// read takes the events from the broker log of the run, and if asked its slowest revocation.
func (t *trial) read(ctx context.Context, source incident.Source, revokes bool) (err error) {
	if !revokes {
		t.events, err = eventsOf(ctx, source, t.draft.group())
		return err
	}
	log, err := Read(ctx, source)
	if g := log.OnlyGroup(); g != nil {
		t.events, t.revocation = log.events[g.Name], g.Reconciliation.Slowest.For()
	}
	return err
}

// kinds are those that are compared. Brokers that print reasons print also whose session ended: where they name nobody, nobody's
// did.
func (s *story) kinds() []logs.Kind {
	all := slices.Clone(changes)
	if s.vague {
		return all
	}
	expiry := slices.ContainsFunc(s.events, func(e logs.Event) bool { return e.Reason == trace.SessionExpired })
	filtered := slices.ContainsFunc(s.faults, func(f incident.Fault) bool { return f.Detail == faultdetail.Filtered })
	provesNoExpiry := s.reasons && !expiry && !filtered
	for _, k := range details {
		if k == logs.MemberFailed && provesNoExpiry || slices.ContainsFunc(s.events, func(e logs.Event) bool { return e.Kind == k }) {
			all = append(all, k)
		}
	}
	return all
}

// longBackOff reports whether one sleep of Spring's error handler can outlast the poll interval.
func (t *trial) longBackOff() bool {
	return slices.ContainsFunc(t.fleets, func(f scenario.Fleet) bool {
		c := &f.Plan.Config
		return c.Spring.MaxRetries > 0 && c.Spring.BackOffBefore(c.Spring.MaxRetries) >= c.MaxPollInterval
	})
}
