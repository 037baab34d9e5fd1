package core

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/records"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// load is how far a member has come with the records of what is assigned to it. Partitions are read in turn: a fetch
// takes all that one has before it goes on to the next.
type load struct {
	At    []progress       // of the partitions of client.assigned, in their order; nil without records
	Logs  []records.Cursor // in the same order
	Turn  int              // the partition from which the next fetch takes first
	Marks int              // the partition of which the next records are handled
}

// progress is how far a member has come in one partition, as offsets: noPosition until its OffsetFetch is answered.
type progress struct {
	Taken   int64 // behind the last record that the application got
	Handled int64 // behind the last one that it is done with: what a commit may say
	offered int64 // what the last commit said, or what was committed when the member began
	Paused  bool  // the application does not fetch from it
}

const noPosition = -1

// Loaded reports whether topics hold records. If not none of the functions here has anything to tell.
func (p *Client) Loaded() bool { return p.Env.Records != nil }

// keep returns the progress for another assignment: that of the partitions which were assigned before.
func (p *Client) keep(partitions []wire.TopicPartition) load {
	if !p.Loaded() {
		return load{}
	}
	before := make(map[wire.TopicPartition]progress, len(p.Assigned))
	for i, tp := range p.Assigned {
		before[tp] = p.Positions.Load.At[i]
	}
	at, logs := make([]progress, len(partitions)), make([]records.Cursor, len(partitions))
	for i, tp := range partitions {
		logs[i] = p.Env.Records.Cursor(tp)
		var held bool
		if at[i], held = before[tp]; !held {
			at[i] = progress{Taken: noPosition, Handled: noPosition, offered: noPosition}
		}
	}
	return load{At: at, Logs: logs}
}

// offsetFetchBody is the body of an OffsetFetch for the partitions without a position; none without records, where the
// answer says nothing.
func (p *Client) offsetFetchBody() any {
	if !p.Loaded() {
		return nil
	}
	return &wire.OffsetFetchRequest{RequireStable: true, Partitions: p.Positions.Missing}
}

// TakeOffsets takes the answer to it: a partition begins behind what is committed, or where auto.offset.reset says. It
// reports false when that says none: then the application gets an exception. What the application does not want to
// hold any more by now is left out. A ListOffsets takes no time here.
func (p *Client) TakeOffsets(r wire.Response) bool {
	p.Positions.Missing, p.Positions.commit = nil, nil
	if !p.Loaded() {
		return true
	}
	body, _ := r.Body.(*wire.OffsetFetchResponse)
	began := trace.Event{Kind: trace.PositionsSet, Member: p.MemberID}
	for i, tp := range p.Assigned {
		at := &p.Positions.Load.At[i]
		if at.Taken != noPosition {
			continue
		}
		offset, ok := p.beginning(tp, body)
		if !ok {
			p.Positions.Missing = append(p.Positions.Missing, tp)
			continue
		}
		at.Taken, at.Handled, at.offered = offset, offset, offset
		began.Partitions, began.Offsets = append(began.Partitions, tp), append(began.Offsets, offset)
	}
	if len(began.Partitions) > 0 {
		p.Record(began)
	}
	return len(p.Positions.Missing) == 0
}

// beginning returns the offset from which a partition is read.
func (p *Client) beginning(tp wire.TopicPartition, body *wire.OffsetFetchResponse) (int64, bool) {
	if body != nil {
		for _, o := range body.Offsets {
			if o.TopicPartition == tp && o.Offset >= 0 {
				return o.Offset, true
			}
		}
	}
	switch p.Plan.Config.AutoOffsetReset {
	case "earliest":
		return 0, true
	case "none":
		return 0, false
	}
	return p.Env.Records.End(tp, p.Now), true
}

// Fetchable returns how many records a fetch returns now: all that have arrived and were not taken, at most so many
// (0: no bound). It does not wait for fetch.min.bytes, and knows no bytes.
func (p *Client) Fetchable(most int) int {
	n := int64(0)
	for i := range p.Positions.Load.At {
		n += p.Left(i)
	}
	if most > 0 {
		n = min(n, int64(most))
	}
	return int(n)
}

// Left returns how many records of assigned partition i have arrived and were not taken.
func (p *Client) Left(i int) int64 {
	at := &p.Positions.Load.At[i]
	if at.Taken == noPosition || at.Paused || p.Now < p.CutUntil {
		return 0
	}
	end, _ := p.Positions.Load.Logs[i].At(p.Now)
	return max(0, end-at.Taken)
}

// NextRecord returns when a fetch returns something: now if something is there, else when the next record arrives;
// clock.Never when none ever does.
func (p *Client) NextRecord() clock.Time {
	l, next := &p.Positions.Load, clock.Never
	for i := range l.At {
		at := &l.At[i]
		if at.Taken == noPosition || at.Paused {
			continue
		}
		end, arrives := l.Logs[i].At(p.Now)
		if end > at.Taken && p.Now >= p.CutUntil {
			return p.Now
		}
		next = min(next, arrives)
	}
	return max(next, p.CutUntil)
}

// redelivers reports whether records are to come that an application of the group has had.
func (p *Client) redelivers() bool {
	l := &p.Positions.Load
	for i := range l.At {
		if l.Logs[i].Handed() > l.At[i].Taken {
			return true
		}
	}
	return false
}

// Take hands n records to the application, which are no more than fetchable says.
func (p *Client) Take(n int) { p.TakeSpread(n, n) }

// TakeSpread is Take with a limit on the records of one partition.
func (p *Client) TakeSpread(n, perPartition int) {
	l, again := &p.Positions.Load, int64(0)
	l.Turn = p.inTurn(l.Turn, n, func(i int, n int64) int64 {
		at := &l.At[i]
		n = min(n, p.Left(i), int64(perPartition))
		again += l.Logs[i].Hand(at.Taken, at.Taken+n)
		at.Taken += n
		return n
	})
	if again > 0 {
		p.Record(trace.Event{Kind: trace.RecordsRedelivered, Member: p.MemberID, Members: int32(again)})
	}
}

// Handle notes that the application is done with the next n of the records that it took: a commit may say so. A library
// that commits what it has handed out, done or not, calls it at once.
func (p *Client) Handle(n int) {
	l := &p.Positions.Load
	l.Marks = p.inTurn(l.Marks, n, func(i int, n int64) int64 {
		at := &l.At[i]
		n = min(n, at.Taken-at.Handled)
		at.Handled += n
		return n
	})
}

// HandleAll is handle for everything that was taken.
func (p *Client) HandleAll() {
	l := &p.Positions.Load
	for i := range l.At {
		l.At[i].Handled = l.At[i].Taken
	}
	l.Marks = l.Turn
}

// inTurn asks the assigned partitions, from one on and at most all of them, to take a part of n. It returns the
// one that is next.
func (p *Client) inTurn(from, n int, part func(i int, n int64) int64) int {
	rest, count := int64(n), len(p.Assigned)
	for k := range count {
		i := from + k
		if i >= count {
			i %= count
		}
		if rest -= part(i, rest); rest == 0 {
			return i
		}
	}
	return from
}

// Takes returns how long the application is about n records that it got together: processing once, and per-record for
// each. Without records it is processing alone.
func (p *Client) Takes(n int) time.Duration {
	return p.sampling.take(0, p.Env.Work.Draw(p.Plan.Processing)) + p.RecordsTake(n)
}

// RecordsTake samples the per-record time of n records.
func (p *Client) RecordsTake(n int) (d time.Duration) {
	if n == 0 {
		return d
	}
	if each := &p.Plan.PerRecord; each.IsConstant() {
		return time.Duration(n) * p.Env.Work.Draw(*each)
	}
	for range n {
		d += p.sampling.take(1, p.Env.Work.Draw(p.Plan.PerRecord))
	}
	return d
}

// Uncommitted reports whether anything is handled that the last commit did not say.
func (p *Client) Uncommitted() bool {
	for i := range p.Positions.Load.At {
		if at := &p.Positions.Load.At[i]; at.Handled != at.offered {
			return true
		}
	}
	return false
}

// CommitsManually reports whether the application commits after each batch, because auto-commit is off. Such commits
// are requests, so the batches need steps of their own.
func (p *Client) CommitsManually() bool { return !p.Plan.Config.AutoCommit && p.Loaded() }

// HandledBody lists what is handled, for a commit; with moved only what the last commit did not say.
func (p *Client) HandledBody(moved bool) *wire.OffsetCommitRequest {
	body := &wire.OffsetCommitRequest{RetentionTimeMs: -1}
	for i, tp := range p.Assigned {
		at := &p.Positions.Load.At[i]
		if at.Taken == noPosition || moved && at.Handled == at.offered {
			continue
		}
		at.offered = at.Handled
		if body.Offsets == nil {
			body.Offsets = make([]wire.OffsetToCommit, 0, len(p.Assigned)-i)
		}
		body.Offsets = append(body.Offsets, wire.OffsetToCommit{TopicPartition: tp, Offset: at.Handled, LeaderEpoch: -1})
	}
	return body
}

// CommitLost forgets what the last commits said, because one failed: the next one says everything again.
func (p *Client) CommitLost() {
	for i := range p.Positions.Load.At {
		p.Positions.Load.At[i].offered = noPosition
	}
}
