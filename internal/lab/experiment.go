//go:build unix

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"simulate/internal/fidelity"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// adminLog is written by the process that creates the topics and describes the group.
const adminLog = "topics.log"

// experiment is one scenario on the shared broker.
type experiment struct {
	*scenario.Scenario
	id, text, protocol       string
	broker                   properties
	fleetConfig, eventConfig []properties
	steps                    []step

	settings []string    // from --set
	before   *experiment // the same scenario without them
	outcomes fidelity.Outcomes

	prefix  string // of its groups and topics
	dir     string
	cluster *cluster
	began   time.Time

	processes []*process
	mu        sync.Mutex
	actions   []object
}

// process is one member of a fleet across its restarts.
type process struct {
	name   string
	fleet  int
	change properties // from the last event with a config
	lives  []*jvm
}

func (x *experiment) run(ctx context.Context, c *cluster) error {
	x.cluster = c
	feeder, err := c.start("topics", x.topics(), filepath.Join(x.dir, adminLog))
	if err != nil {
		return err
	}
	defer feeder.kill()
	if err := feeder.await(ctx, "lab ready"); err != nil {
		return err
	}
	x.began = time.Now()
	running, cancel := context.WithTimeout(ctx, x.Duration)
	defer cancel()
	group, running := errgroup.WithContext(running)
	for i, f := range x.Fleets {
		for n, name := range f.Members() {
			p := &process{name: name, fleet: i}
			x.processes = append(x.processes, p)
			group.Go(func() error { return x.drive(running, p, f.StartAt+time.Duration(n)*f.StartEvery) })
		}
	}
	if err := group.Wait(); !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	if _, err := fmt.Fprintln(feeder.stdin, "describe 0"); err != nil {
		return err
	}
	return feeder.await(ctx, "lab described")
}

func (x *experiment) prefixed(topics []string) string {
	return x.prefix + strings.Join(topics, ","+x.prefix)
}

func (x *experiment) topics() properties {
	p := properties{"linger.ms": "0", "enable.idempotence": "false", "max.in.flight.requests.per.connection": "1"}
	var names []string
	for _, t := range x.Topics {
		name := x.prefix + t.Name
		p[name+".partitions"], p[name+".backlog"] = fmt.Sprint(t.Partitions), fmt.Sprint(t.Backlog)
		if names = append(names, t.Name); t.Rate.Records > 0 {
			p[name+".interval-ns"] = fmt.Sprint(int64(t.Rate.Per) / t.Rate.Records)
		}
	}
	p["lab.topics"] = x.prefixed(names)
	if x.UsesConsumerProtocol() {
		p["lab.group"] = x.prefix + x.Fleets[0].Plan.Group
		for _, config := range x.fleetConfig {
			for key, value := range config {
				if name, ok := strings.CutPrefix(key, "consumer."); ok {
					p["lab.group.consumer."+name] = value
				}
			}
		}
	}
	if plan := &x.Fleets[0].Plan; plan.Framework() == consumers.KafkaConnect {
		p["lab.connect"], p["lab.connectors"] = x.prefix+plan.Group, x.prefixed(plan.Topics)
	}
	return p
}

// lateness is how late an event may be applied. The replay uses the scripted times.
const lateness = time.Second

// drive applies the events of one process in order, and kills it at the end of the run.
func (x *experiment) drive(ctx context.Context, p *process, start time.Duration) error {
	defer func() {
		for _, j := range p.lives {
			j.kill()
		}
	}()
	steps := []step{{At: start, Do: scenario.Start}}
	for _, s := range x.steps {
		if s.who() == p.name {
			steps = append(steps, s)
		}
	}
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.At, b.At) })
	for _, s := range steps {
		if err := sleepUntil(ctx, x.began.Add(s.At)); err != nil {
			return err
		}
		runs := len(p.lives) > 0 && p.lives[len(p.lives)-1].running()
		if runs == (s.Do == scenario.Start) || time.Since(x.began) > s.At+lateness {
			return fmt.Errorf("cannot %s %s at %s: it has failed, or an earlier event is not over; see %s", s.Do, p.name, s.At, x.dir)
		}
		if s.Plan != nil {
			p.change = x.eventConfig[s.number-1]
		}
		if err := x.apply(ctx, p, &s.Event); err != nil {
			return err
		}
	}
	<-ctx.Done()
	return ctx.Err()
}

func (x *experiment) apply(ctx context.Context, p *process, e *scenario.Event) error {
	x.mu.Lock()
	x.actions = append(x.actions, object{"at_ms": time.Since(x.began).Milliseconds(), "do": e.Do, "who": p.name, "for_ms": e.For.A.Milliseconds()})
	x.mu.Unlock()
	if e.Do == scenario.Start {
		return x.launch(ctx, p)
	}
	j := p.lives[len(p.lives)-1]
	switch {
	case e.Do == scenario.Pause:
		j.signal(syscall.SIGSTOP)
		defer j.signal(syscall.SIGCONT)
		return sleepUntil(ctx, time.Now().Add(e.For.A))
	case e.Do == scenario.Kill || e.Do == scenario.Restart && !e.Graceful:
		j.kill()
	default:
		if _, err := fmt.Fprintln(j.stdin, e.Do, e.For.A.Milliseconds()); err != nil {
			return err
		}
	}
	if e.Do != scenario.Restart {
		return nil
	}
	select {
	case <-j.exited:
	case <-ctx.Done():
		return ctx.Err()
	}
	if err := sleepUntil(ctx, time.Now().Add(e.Down.A)); err != nil {
		return err
	}
	return x.apply(ctx, p, &scenario.Event{Do: scenario.Start})
}

func (x *experiment) launch(ctx context.Context, p *process) error {
	f := &x.Fleets[p.fleet]
	if err := sleepUntil(ctx, time.Now().Add(f.Plan.Boot.A)); err != nil {
		return err
	}
	life, state := fmt.Sprintf("%s_%d", p.name, len(p.lives)+1), p.name
	if !f.Plan.Config.Streams.PersistentState {
		state = life
	}
	config := clientConfig(x.fleetConfig[p.fleet], p.change)
	maps.Copy(config, properties{
		"group.id": x.prefix + f.Plan.Group, "client.id": p.name, "enable.metrics.push": "false",
		"state.dir":        filepath.Join(x.cluster.scratch, x.prefix+state),
		"lab.topics":       x.prefixed(f.Plan.Topics),
		"lab.poll-timeout": fmt.Sprint(f.Plan.PollTimeout.Milliseconds()),
		"lab.processing":   fmt.Sprint(f.Plan.Processing.A.Milliseconds()),
		"lab.per-record":   fmt.Sprint(f.Plan.PerRecord.A.Milliseconds()),
	})
	if f.Static {
		config["group.instance.id"] = p.name
	}
	j, err := x.cluster.start(f.Plan.Client, config, filepath.Join(x.dir, life+".log"))
	if err == nil {
		p.lives = append(p.lives, j)
	}
	return err
}

// clientConfig applies an event's settings to the fleet's. It drops those of the other protocol, which Java refuses.
func clientConfig(fleet, change properties) properties {
	config, refused := maps.Clone(fleet), []string{"group.remote.assignor"}
	maps.Copy(config, change)
	if strings.EqualFold(config["group.protocol"], "consumer") {
		refused = []string{"session.timeout.ms", "heartbeat.interval.ms", "partition.assignment.strategy"}
	}
	for _, key := range refused {
		delete(config, key)
	}
	return config
}
