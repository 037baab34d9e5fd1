package java

import (
	"time"

	"simulate/internal/kafka"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// spring is one consumer of a listener container with a record listener.
// Spring: KafkaMessageListenerContainer.ListenerConsumer.
type spring struct {
	*java
	config *core.SpringConfig

	left     time.Duration // listener time that the rest of the batch needs
	full     bool          // the batch had max.poll.records records
	acks     int           // records processed since the last commit
	ackedAt  clock.Time    // the last commit
	idled    bool          // idle-between-polls is over for this batch
	sleeping bool          // in a sleep that a stop ends

	failUntil clock.Time
	retries   int // of the record that fails

	coalescing
}

// slice is how much of a batch is processed in one step. A kill, a stall or a failure falls between two slices.
const slice = 100 * time.Millisecond

func startSpring(c core.Client) core.Process {
	s := &spring{java: newJava(c), config: &c.Plan.Config.Spring}
	s.loop, s.ackedAt = s, s.poll.wait.Until
	return s
}

// stopsContainer reports whether an exception from poll() stops the container. It logs all others and polls again.
func stopsContainer(err wire.Err, exception string) bool {
	return err == wire.FencedInstanceID || exception == noOffsetException
}

// Stop wakes the consumer. The JVM exits after the shutdown timeout even if the listener has not returned.
func (s *spring) Stop(o core.CloseOptions) {
	s.java.Stop(o)
	if s.sleeping {
		s.poll.wait.Until = s.Now
	}
}

// FailRecords makes the listener throw for every record until the given time.
func (s *spring) FailRecords(until clock.Time) { s.failUntil = max(s.failUntil, until) }

// PollWait shows a batch as one wait, whatever slices and commits it consists of.
func (s *spring) PollWait() core.Wait {
	w := s.java.PollWait()
	if w.Kind == core.WaitProcessing {
		w.Until = w.Until.Add(s.left)
	}
	return w
}

// Calm reports false for a container that sleeps between polls.
func (s *spring) Calm() (core.Calm, bool) {
	calm, ok := s.java.Calm()
	return calm, ok && s.config.IdleBetweenPolls == 0
}

func (s *spring) received(n int) {
	s.batch.records, s.full, s.idled = n, n == s.Plan.Config.MaxPollRecords, false
	s.left = s.Takes(n)
	if s.left > s.Plan.Config.HeartbeatInterval && s.Now >= s.failUntil {
		s.flush()
		s.RecordBatch(n, s.left)
	}
	if n == 0 && s.acks > 0 && s.countsAcks() {
		s.acks = s.config.AckCount // an empty poll commits the remainder
	}
}

func (s *spring) work() bool {
	s.sleeping = false
	s.commitReturned()
	for {
		if s.Asked.Stop && s.config.ImmediateStop && s.batch.records > 0 {
			s.dropBatch()
		}
		switch {
		case s.commitDue() && s.commit():
			return true
		case s.batch.records > 0 && s.Now < s.failUntil:
			s.fail()
			return true
		case s.batch.records == 0 && s.left == 0:
			return s.idle()
		case s.invokeListener():
			return true
		}
	}
}

func (s *spring) dropBatch() { s.batch.records, s.left = 0, 0 }

// invokeListener processes the next slice of the batch. It reports whether that takes time.
func (s *spring) invokeListener() bool {
	n, d := s.batch.records, s.left
	if n > 1 && (d > slice || s.acksEachRecord()) {
		each := d / time.Duration(n)
		if s.acksEachRecord() {
			n = 1
		} else {
			n = min(n, max(1, int(slice/max(each, 1))))
		}
		d = each * time.Duration(n)
	}
	if n > 0 {
		s.retries = 0
	}
	s.process(n)
	s.acks += n
	s.left -= d
	if d > 0 {
		s.wait(core.WaitProcessing, s.Now.Add(d))
	}
	return d > 0
}

func (s *spring) acksEachRecord() bool {
	return kafka.CommitsEachRecord(s.config.AckMode, s.Plan.Config.AutoCommit)
}

func (s *spring) countsAcks() bool {
	return s.config.AckMode == "count" || s.config.AckMode == "count_time"
}

func (s *spring) timesAcks() bool {
	return s.config.AckMode == "time" || s.config.AckMode == "count_time"
}

// commitDue applies the ack mode. Spring: ackCurrent, processCommits.
func (s *spring) commitDue() bool {
	switch {
	case s.acks == 0 || s.Plan.Config.AutoCommit:
		return false
	case s.acksEachRecord():
		return true
	case s.batch.records > 0 && s.Now >= s.failUntil:
		return false
	case s.countsAcks() || s.timesAcks():
		return s.countsAcks() && s.acks >= s.config.AckCount || s.timesAcks() && s.Now.Sub(s.ackedAt) > s.config.AckTime
	}
	return true
}

// commit commits the processed records. It reports whether the thread waits for that.
func (s *spring) commit() bool {
	if s.State == core.Preparing || s.State == core.Completing {
		return false // RebalanceInProgressException: the container commits after the rebalance
	}
	s.frequent = s.Now.Sub(s.ackedAt) < frequentCommits
	s.acks, s.ackedAt = 0, s.Now
	switch {
	case s.coalesce():
	case s.State == core.Unjoined: // CommitFailedException: the error handler abandons the batch
		s.dropBatch()
		return false
	case !s.Uncommitted():
		return false
	default:
		s.awaited = true
		s.commitSync()
	}
	return true
}

// fail lets the listener throw. The error handler sleeps on the consumer thread, seeks back and returns to poll(), so
// each back-off counts against max.poll.interval.ms separately. Spring: DefaultErrorHandler, FailedRecordTracker.
func (s *spring) fail() {
	d := s.left / time.Duration(s.batch.records)
	if s.retries++; s.retries > s.config.MaxRetries {
		s.process(1) // logged and skipped
		s.acks++
		s.retries = 0
	} else if !s.Asked.Stop {
		d += s.config.BackOffBefore(s.retries)
	}
	s.dropBatch()
	s.sleep(max(d, core.FetchCycle), trace.ErrorBackOff) // after a seek, the fetch in flight has to return first
}

// idle sleeps for idle-between-polls. Spring: idleBetweenPollIfNecessary.
func (s *spring) idle() bool {
	d := min(s.config.IdleBetweenPolls, s.Plan.Config.MaxPollInterval-s.Now.Sub(s.batch.polledAt)-kafka.SpringIdleMargin)
	if d <= 0 || s.idled || s.Asked.Stop || len(s.Assigned) == 0 {
		return false
	}
	s.idled = true
	s.sleep(d, trace.IdleBetweenPolls)
	return true
}

func (s *spring) sleep(d time.Duration, why string) {
	s.sleeping = true
	s.wait(core.WaitProcessing, s.Now.Add(d))
	if d > s.Plan.Config.HeartbeatInterval {
		s.Record(trace.Event{Kind: trace.ProcessingBegan, Member: s.MemberID, For: d, Until: s.poll.wait.Until, Text: why})
	}
}

func (s *spring) stepped() {
	if s.Asked.Stop && s.config.ShutdownTimeout > 0 {
		s.exitAt = min(s.exitAt, s.Now.Add(s.config.ShutdownTimeout))
	}
	if s.until != 0 && (s.Now >= s.until || !s.mayCoalesce()) {
		s.flush()
	}
}

func (s *spring) quietUntil() clock.Time {
	switch {
	case s.Now < s.failUntil || s.config.IdleBetweenPolls > s.Plan.Config.HeartbeatInterval:
		return 0
	case s.Plan.Config.AutoCommit:
		return s.poll.autoCommitAt
	case s.until == 0 && s.config.AckMode == "time":
		return s.ackedAt.Add(s.config.AckTime)
	}
	return s.until
}

func (s *spring) skipped(d time.Duration) {
	if s.until != 0 {
		s.ackedAt = s.ackedAt.Add(d)
		s.noteOffsets()
	}
}
