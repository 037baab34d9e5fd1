package clock

import "math/bits"

// order is the sort key of an event.
type order struct {
	at  Time
	seq uint64 // position among the events of one instant
}

func (a order) before(b order) bool { return a.borrow(b) != 0 }

// borrow is 1 if a is before b, else 0. It has no branch, because the CPU cannot predict the comparisons in a heap.
func (a order) borrow(b order) int {
	_, borrow := bits.Sub64(a.seq, b.seq, 0)
	_, borrow = bits.Sub64(uint64(a.at), uint64(b.at), borrow)
	return int(borrow)
}

// link is an event's place in the queue.
type link struct {
	order
	prev, next int32  // neighbours in its run; 0 for none
	index      int32  // of the run in its heap, for a first event; -1 when the slot is free
	uses       uint32 // how often the slot was taken, so that an old handle is recognised
	lane       uint16
}

// run is a sorted list of events, represented by its first one.
type run struct {
	order
	slot int32
}

// runHeap is a 4-ary heap. A removed root stays vacant until the next push, which usually follows at once.
type runHeap struct {
	runs   []run
	vacant bool
}

func (h *runHeap) push(links []link, r run) {
	if h.vacant {
		h.vacant = false
		h.down(links, 0, r)
		return
	}
	h.runs = append(h.runs, r)
	h.up(links, len(h.runs)-1, r)
}

// remove requires a root that is not vacant.
func (h *runHeap) remove(links []link, i int) {
	if i == 0 {
		h.vacant = true
		return
	}
	switch last := h.shorten(); {
	case i == len(h.runs):
	case last.before(h.runs[(i-1)/4].order):
		h.up(links, i, last)
	default:
		h.down(links, i, last)
	}
}

// settle fills a vacant root.
func (h *runHeap) settle(links []link) {
	if h.vacant {
		h.refill(links)
	}
}

func (h *runHeap) refill(links []link) {
	h.vacant = false
	if last := h.shorten(); len(h.runs) > 0 {
		h.down(links, 0, last)
	}
}

func (h *runHeap) shorten() run {
	n := len(h.runs) - 1
	last := h.runs[n]
	h.runs = h.runs[:n]
	return last
}

func (h *runHeap) up(links []link, i int, r run) {
	runs := h.runs
	for i > 0 {
		parent := (i - 1) / 4
		if !r.before(runs[parent].order) {
			break
		}
		runs[i] = runs[parent]
		links[runs[i].slot].index = int32(i)
		i = parent
	}
	runs[i], links[r.slot].index = r, int32(i)
}

func (h *runHeap) down(links []link, i int, r run) {
	runs := h.runs
	for child := 4*i + 1; child < len(runs); child = 4*i + 1 {
		least := child
		if c := runs[child:]; len(c) >= 4 {
			a, b := c[1].borrow(c[0].order), 2+c[3].borrow(c[2].order)
			least += a + (b-a)*c[b].borrow(c[a].order)
		} else {
			for c := child + 1; c < len(runs); c++ {
				least += (c - least) * runs[c].borrow(runs[least].order)
			}
		}
		if !runs[least].before(r.order) {
			break
		}
		runs[i] = runs[least]
		links[runs[i].slot].index = int32(i)
		i = least
	}
	runs[i], links[r.slot].index = r, int32(i)
}
