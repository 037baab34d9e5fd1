package clock

import (
	"iter"
	"math/bits"
	"slices"
)

// Queue holds the future events of a run, ordered by (instant, sequence).
//
// Every Schedule and Reschedule takes a fresh sequence number, so events of one instant come out in the
// order in which they were last scheduled. That is a promise, and there is no other priority, unless
// ShuffleTies asks for another order.
//
// Events with about the same delay share a lane. Most of them arrive in order, as all session timers do, and form a
// sorted list called a run. Adding to a run and leaving it take constant time. Two heaps merge the runs, so that the few
// messages in flight are not sorted among the many timers. The zero Queue is empty and at instant 0.
type Queue[E any] struct {
	near, far runHeap
	links     []link // by slot, from 1 on
	events    []E    // by slot
	free      []int32
	seq       uint64
	now       Time

	owner func(E) uint32 // nil: ties are not shuffled
	seed  uint64

	tails [64 << laneBits]int32 // the last slot of each lane's newest run; 0 for none
}

const (
	laneBits = 3              // eight lanes for each doubling of the delay
	farLane  = 25 << laneBits // from about 130 ms
)

// laneOf returns the logarithm of a delay, in fixed point.
func laneOf(delay uint64) uint16 {
	shift := max(0, bits.Len64(delay)-laneBits-1)
	return uint16(shift<<laneBits) + uint16(delay>>shift)
}

// Handle names a scheduled event. The zero Handle names none; a handle is spent when its event was
// taken or cancelled.
type Handle struct {
	slot int32
	uses uint32
}

// ShuffleTies makes events of one instant that belong to different owners come out in an order that the seed
// decides, another one in each instant. Those of one owner keep theirs, and what an event schedules still comes
// after it. It is for a queue into which nothing was scheduled yet.
func (q *Queue[E]) ShuffleTies(seed uint64, owner func(E) uint32) { q.seed, q.owner = seed, owner }

// Now returns the instant of the event that was taken last.
func (q *Queue[E]) Now() Time { return q.now }

// Len returns the number of scheduled events.
func (q *Queue[E]) Len() int { return max(len(q.links)-1, 0) - len(q.free) }

// Schedule adds e at the given instant. An instant before Now is a mistake of the caller and panics.
func (q *Queue[E]) Schedule(at Time, e E) Handle {
	q.check(at)
	s := q.takeSlot()
	q.events[s] = e
	q.add(s, at)
	return Handle{slot: s, uses: q.links[s].uses}
}

// Reschedule moves the event to another instant, behind everything already scheduled for that instant.
// It reports false, and does nothing, when the handle is spent.
func (q *Queue[E]) Reschedule(h Handle, at Time) bool {
	if !q.Pending(h) {
		return false
	}
	q.check(at)
	q.detach(h.slot)
	q.add(h.slot, at)
	return true
}

// Cancel removes the event. It reports false when the handle is spent.
func (q *Queue[E]) Cancel(h Handle) bool {
	if !q.Pending(h) {
		return false
	}
	q.remove(h.slot)
	return true
}

// Pending reports whether the handle names an event that is still scheduled.
func (q *Queue[E]) Pending(h Handle) bool {
	return h.uses != 0 && int(h.slot) < len(q.links) && q.links[h.slot].uses == h.uses && q.links[h.slot].index >= 0
}

// All yields every scheduled event with its instant, in the order in which Next takes them. The queue must not change
// meanwhile.
func (q *Queue[E]) All() iter.Seq2[Time, E] {
	slots := q.ordered()
	return func(yield func(Time, E) bool) {
		for _, s := range slots {
			if !yield(q.links[s].at, q.events[s]) {
				return
			}
		}
	}
}

// Retime moves each event to the time that f returns for it. Events that move together keep their order.
func (q *Queue[E]) Retime(f func(Time, E) Time) {
	for _, s := range q.ordered() {
		if at := f(q.links[s].at, q.events[s]); at != q.links[s].at {
			q.Reschedule(Handle{s, q.links[s].uses}, at)
		}
	}
}

// ordered returns the slots of all events, in the order in which Next takes them.
func (q *Queue[E]) ordered() []int32 {
	slots := make([]int32, 0, q.Len())
	for s := 1; s < len(q.links); s++ {
		if q.links[s].index >= 0 {
			slots = append(slots, int32(s))
		}
	}
	slices.SortFunc(slots, func(a, b int32) int {
		if q.links[a].before(q.links[b].order) {
			return -1
		}
		return 1
	})
	return slots
}

// At returns the instant of a scheduled event, Never when the handle is spent.
func (q *Queue[E]) At(h Handle) Time {
	if !q.Pending(h) {
		return Never
	}
	return q.links[h.slot].at
}

// NextAt returns the instant of the first event, Never when there is none.
func (q *Queue[E]) NextAt() Time {
	if first := q.first(); first != nil {
		return first.at
	}
	return Never
}

// Next takes the first event whose instant is at most limit, and moves Now to it. When there is none it
// reports false and leaves Now alone: bounds are arguments, inclusive, never events.
func (q *Queue[E]) Next(limit Time) (Time, E, bool) {
	first := q.first()
	if first == nil || first.at > limit {
		var none E
		return 0, none, false
	}
	e := q.events[first.slot]
	q.now = first.at
	q.remove(first.slot)
	return q.now, e, true
}

// takeSlot returns a free slot.
func (q *Queue[E]) takeSlot() int32 {
	var s int32
	if n := len(q.free); n > 0 {
		s = q.free[n-1]
		q.free = q.free[:n-1]
	} else {
		s = int32(max(len(q.links), 1))
		q.links = append(q.links, make([]link, int(s)+1-len(q.links))...)
		q.events = append(q.events, make([]E, int(s)+1-len(q.events))...)
	}
	q.links[s].uses++
	return s
}

// add puts the event in a slot behind all that are scheduled for an instant.
func (q *Queue[E]) add(s int32, at Time) {
	q.seq++
	links, key, lane := q.links, order{at, q.seq}, laneOf(uint64(at-q.now))
	if q.owner != nil {
		key.seq = q.shuffled(at, s)
	}
	l, tail := &links[s], q.tails[lane]
	l.order, l.lane, l.prev, l.next, l.index = key, lane, 0, 0, 0
	q.tails[lane] = s
	if tail != 0 && links[tail].before(key) {
		links[tail].next, l.prev = s, tail
	} else {
		q.heapOf(lane).push(links, run{key, s})
	}
}

// shuffled returns a sequence number whose upper bits are drawn for the event's owner and instant. Two owners that draw
// the same bits keep their order.
func (q *Queue[E]) shuffled(at Time, s int32) uint64 {
	return mixed(q.seed, uint64(at), uint64(q.owner(q.events[s])))<<placeBits | q.seq
}

// placeBits are enough for more events than any run has.
const placeBits = 40

// mixed spreads its arguments over 64 bits, with the finalizer of SplitMix64.
func mixed(all ...uint64) uint64 {
	var z uint64
	for _, x := range all {
		z += x + 0x9e3779b97f4a7c15
		z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
		z = (z ^ z>>27) * 0x94d049bb133111eb
		z ^= z >> 31
	}
	return z
}

func (q *Queue[E]) check(at Time) {
	if at < q.now {
		panic("clock: " + at.String() + " is before now (" + q.now.String() + ")")
	}
}

// remove takes an event out and frees its slot.
func (q *Queue[E]) remove(s int32) {
	q.detach(s)
	var none E
	q.events[s] = none
	q.links[s].index = -1
	q.free = append(q.free, s)
}

// detach takes an event out of its run.
func (q *Queue[E]) detach(s int32) {
	links := q.links
	l := &links[s]
	if q.tails[l.lane] == s {
		q.tails[l.lane] = l.prev
	}
	links[l.next].prev = l.prev // slot 0 absorbs the write at the end of a run
	if l.prev != 0 {
		links[l.prev].next = l.next
		return
	}
	h := q.heapOf(l.lane)
	if h.settle(links); l.next == 0 {
		h.remove(links, int(l.index))
	} else {
		h.down(links, int(l.index), run{links[l.next].order, l.next})
	}
}

func (q *Queue[E]) heapOf(lane uint16) *runHeap {
	if lane < farLane {
		return &q.near
	}
	return &q.far
}

// first returns the run with the first event, or nil if the queue is empty.
func (q *Queue[E]) first() *run {
	q.near.settle(q.links)
	q.far.settle(q.links)
	switch near, far := q.near.runs, q.far.runs; {
	case len(near) > 0 && (len(far) == 0 || near[0].before(far[0].order)):
		return &near[0]
	case len(far) > 0:
		return &far[0]
	}
	return nil
}
