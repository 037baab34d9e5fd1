package core

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/wire"
)

// The values of Profile.Framework.
const (
	Spring       = "spring"
	Streams      = "streams"
	KafkaConnect = "connect"
)

// SpringConfig holds the settings of a listener container and its DefaultErrorHandler.
type SpringConfig struct {
	AckMode           string
	AckTime           time.Duration
	AckCount          int
	IdleBetweenPolls  time.Duration
	ImmediateStop     bool
	ShutdownTimeout   time.Duration // from the stop to the exit of the JVM
	BackOff           time.Duration // before the first retry of a record
	BackOffMultiplier int
	BackOffMax        time.Duration // limits a growing back-off only
	MaxRetries        int
}

// BackOffBefore returns the sleep before a retry, counted from 1.
func (c *SpringConfig) BackOffBefore(retry int) time.Duration {
	d := c.BackOff
	if c.BackOffMultiplier <= 1 {
		return d
	}
	for ; retry > 1 && d > 0 && d < c.BackOffMax; retry-- {
		d *= time.Duration(c.BackOffMultiplier)
	}
	return min(d, c.BackOffMax)
}

// StreamsConfig holds the settings of a Kafka Streams application.
type StreamsConfig struct {
	CommitInterval  time.Duration
	StandbyReplicas int
	WarmupReplicas  int
	AcceptableLag   int
	ProbingInterval time.Duration
	RestoreTime     time.Duration // of one task from an empty directory; 0: the application is stateless
	PersistentState bool          // the state directory survives a restart
	LeaveGroup      bool          // the application closes with LEAVE_GROUP
}

// Consumers returns the number of group members in one process.
func (p *Plan) Consumers() int { return max(1, p.Config.Concurrency) }

// Changelogs stands for the changelog topics of a Streams application. They stay empty until the initial instances
// have shared out the tasks, so that a run starts from a balanced group.
type Changelogs struct {
	Instances int // that start the run
	Filled    bool
}

// StateDir is the state directory that the threads of a Streams instance share.
type StateDir struct {
	ProcessID  int64 // the high half of the UUID, by which the assignor orders instances
	Changelogs *Changelogs
	Stores     map[wire.TopicPartition]*Store
}

// Store is the local copy of one task's state.
type Store struct {
	Missing time.Duration // restore time still needed
	Thread  string        // that keeps it up to date; "" once it is closed
	Closed  clock.Time
}

// Close closes the stores that are open when the process ends.
func (d *StateDir) Close(now clock.Time) {
	for _, s := range d.Stores {
		if s.Thread != "" {
			s.Thread, s.Closed = "", now
		}
	}
}

// ListenerContainer is what a Process offers in addition when it runs a Spring listener.
type ListenerContainer interface {
	// FailRecords makes the listener throw for every record until the given time.
	FailRecords(until clock.Time)
	// FlushCommits makes the next step send the commits that were coalesced. It reports whether there are any.
	FlushCommits() bool
}

// Framework returns the framework of the plan's client, "" for a plain library.
func (p *Plan) Framework() string { return ProfileOf(p.Client).Framework }
