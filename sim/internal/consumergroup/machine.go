// Package consumergroup is the coordinator's state machine for consumer groups (KIP-848), as of Kafka 4.4.0.
//
// An operation reads a Group and produces records. Only records change a Group, so loading a log, serving a request
// and rolling back a failed append share one code path. The shard in package coordinator is the Host: it owns the
// groups, the append pipeline and the classic side of a migration.
//
// Not modelled: authorization, replica racks, custom assignors and the time that an assignor takes. The metadata hash
// is not Kafka's, so a group loaded from a real broker's records bumps its epoch once.
package consumergroup

import (
	"fmt"
	"math"
	"strings"
	"time"

	"simulate/sim/clock"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Config holds the broker's group.consumer.* settings.
type Config struct {
	SessionTimeout       time.Duration // group.consumer.session.timeout.ms
	HeartbeatInterval    time.Duration // group.consumer.heartbeat.interval.ms
	AssignmentInterval   time.Duration // group.consumer.assignment.interval.ms
	RegexRefreshInterval time.Duration // group.consumer.regex.refresh.interval.ms
	MaxSize              int           // group.consumer.max.size
	Assignors            string        // group.consumer.assignors, separated by commas; the first is the default
	MigrationPolicy      string        // group.consumer.migration.policy: bidirectional, upgrade, downgrade or disabled
}

// Defaults returns Kafka's defaults.
func Defaults() Config {
	return Config{
		SessionTimeout: 45 * time.Second, HeartbeatInterval: 5 * time.Second, AssignmentInterval: time.Second,
		RegexRefreshInterval: 10 * time.Minute, MaxSize: math.MaxInt32,
		Assignors: "uniform,range", MigrationPolicy: "bidirectional",
	}
}

func (c *Config) defaultAssignor() string {
	first, _, _ := strings.Cut(c.Assignors, ",")
	return first
}

func (c *Config) allows(direction string) bool {
	return c.MigrationPolicy == "bidirectional" || c.MigrationPolicy == direction
}

// Host is the shard around the machine.
type Host interface {
	trace.Sink
	Now() clock.Time
	Config(group string) *Config
	ClassicMaxSize() int
	Topics() *Topics
	NewMemberID(r *wire.Request) wire.MemberID
	SetTimer(t Timer, at clock.Time)
	StopTimer(t Timer)

	// Batch returns the number of the batch that the current operation writes.
	Batch() uint64
	// Install stores a new group, replacing a classic group of the same name.
	Install(g *Group)
	// Write appends records that were applied to g. The cause explains a change of the group's state.
	Write(g *Group, records []*Record, cause Cause)
	// Downgrade appends records and replaces the consumer group with a classic one.
	Downgrade(d *Downgrade, records []*Record)
	// Background runs the result of a regex resolution as an operation of its own, after the current one.
	Background(group string, task func(*Group))
}

// Cause says why a group changed.
type Cause struct {
	Reason   trace.Reason
	Member   wire.MemberID
	Instance wire.InstanceID
}

// Refusal is a Kafka error code with its message. An operation that returns one has written nothing.
type Refusal struct {
	Code    wire.Err
	Message string
}

// Refuse returns a Refusal with a formatted message.
func Refuse(code wire.Err, format string, args ...any) *Refusal {
	return &Refusal{code, fmt.Sprintf(format, args...)}
}

// Machine runs the operations of all consumer groups of one shard. Its state lasts until the shard resigns.
type Machine struct {
	host      Host
	deadlines map[Timer]deadline // the armed timers, except sessions
	newTopics int64              // the version of the last metadata that may have added a topic
	keepalive *wire.ConsumerGroupHeartbeatResponse
	scratch   subscriptions

	// The output of the current operation.
	records []*Record
	events  []trace.Event
	cause   Cause
}

// NewMachine returns a machine without timers.
func NewMachine(host Host) *Machine { return &Machine{host: host, deadlines: map[Timer]deadline{}} }

func (x *Machine) write(g *Group, kind RecordType, key string, value Value) {
	x.records = append(x.records, &Record{kind, g.ID, key, value})
}

func (x *Machine) emit(g *Group, e trace.Event) {
	e.At, e.Group, e.ConsumerGroup = x.host.Now(), g.ID, true
	x.events = append(x.events, e)
}

func (x *Machine) flush() {
	for i := range x.events {
		x.host.Record(x.events[i])
	}
	x.events = x.events[:0]
}

// commit applies and writes the operation's records. It returns the stored group, which for a draft is a new one.
func (x *Machine) commit(g *Group) *Group {
	if g.draft {
		g = NewGroup(g.ID)
		x.host.Install(g)
	}
	x.flush()
	if len(x.records) > 0 {
		for _, r := range x.records {
			g.applyPending(r, x.host.Batch(), x.host.Now())
		}
		x.host.Write(g, x.records, x.cause)
	}
	x.records, x.cause = x.records[:0], Cause{}
	return g
}

// abort drops the operation's records. What Kafka has logged by then stays in the trace, marked with the error.
func (x *Machine) abort(refusal *Refusal) *Refusal {
	for _, e := range x.events {
		if e.Kind != trace.MemberAdded && e.Kind != trace.MemberRemoved && e.Kind != trace.MemberAdvanced {
			e.Err = refusal.Code
			x.host.Record(e)
		}
	}
	x.records, x.events, x.cause = x.records[:0], x.events[:0], Cause{}
	return refusal
}

func millis(ms int32) time.Duration { return time.Duration(ms) * time.Millisecond }
