package reproduce

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/sim/assignors"
	"simulate/sim/scenario"
	"simulate/starter"
)

// search looks for the draft that repeats a story best.
type search struct {
	ctx    context.Context
	story  *story
	budget int // of runs that are left
	runs   int
	best   *trial
	tried  map[string]bool // first drafts, by their text
	err    error           // of the last draft that could not be run, which is refusedDraft

	refusedDraft *draft
}

// attempt runs a draft; nil when it cannot be run, or no run is left.
func (s *search) attempt(d *draft) *trial {
	if s.budget <= 0 || s.ctx.Err() != nil {
		return nil
	}
	s.budget--
	s.runs++
	most := math.MaxInt
	if s.best != nil { // some clients retry a failed write without a pause, which makes a run slow and useless
		most = 2*max(s.best.rebalances.Logged, s.best.rebalances.Simulated) + 500
	}
	t, err := d.try(s.ctx, most)
	switch {
	case s.ctx.Err() != nil, errors.Is(err, errRunaway): // the run ended early
		return nil
	case err != nil:
		s.err, s.refusedDraft = err, d
		return nil
	}
	return t
}

// mostShifts is how often what happens is moved: mostly the second time nothing is left to move.
const mostShifts = 3

// exact is how far an instant may be off without being moved.
const exact = 3 * time.Millisecond

// heldUp is from when on a member that leaves too late is taken for one whose JoinGroup the coordinator has not answered: it
// reads nothing else of that member meanwhile.
const heldUp = 20 * time.Millisecond

// shifted returns the draft with every act moved by as much as what it aims at came too early or too late.
func (t *trial) shifted() *draft {
	d := t.draft.clone()
	late := t.late()
	for i := range d.acts {
		a := &d.acts[i]
		if by, ok := late[a.aims]; ok && by.Abs() > exact {
			if a.do == scenario.Stop && d.story.events[a.aims].Kind != logs.MemberFailed && by > heldUp {
				a.at = d.story.at(a.aims) - justTime
				continue
			}
			if a.earliest > 0 {
				by = min(by, a.at-a.earliest)
			}
			a.at -= by
			if a.ends >= 0 && a.lasts > 0 {
				a.lasts += by
			}
		}
		if by, ok := late[a.ends]; ok && a.lasts > 0 && by.Abs() > exact {
			a.lasts = max(a.lasts-by, time.Millisecond)
		}
	}
	return d
}

// late returns by how much each event of the story came too late in the run; those that did not come are missing.
func (t *trial) late() map[int]time.Duration {
	late := map[int]time.Duration{}
	for _, p := range t.lines {
		if p.Left >= 0 && p.Right >= 0 {
			late[t.observed[p.Left].event] = t.simulated[p.Right].at - t.observed[p.Left].at
		}
	}
	return late
}

// otherPartitions are tried since cooperative members rejoin by what they have to give away. A count that leaves
// members idle, or is below what the logs show, could fit by chance and would understate the downtime.
func (s *story) otherPartitions() []int {
	logged, members := s.loggedSize()
	return slices.DeleteFunc([]int{6, 3, 24, 8, 10}, func(n int) bool { return n < max(logged, members, s.partitions) })
}

// settle runs a draft, and moves its events for as long as that brings the run closer to the log.
func (s *search) settle(d *draft) {
	t := s.attempt(d)
	for n := 0; t != nil && n < mostShifts && t.score != (score{}); n++ {
		next := s.attempt(t.shifted())
		if next == nil || !next.score.less(t.score) {
			break
		}
		t = next
	}
	if t != nil && (s.best == nil || t.score.rough().less(s.best.score.rough())) {
		s.best = t
	}
}

// run fits one hypothesis.
func (s *search) run(c choices) {
	libraries := c.preferConfigurable(s.story.candidates())
	s.fit(c, libraries)
	// A library can win by its count of rebalances although its waits differ from the log. Later steps mend only the count.
	if was := s.best; was != nil && was.score.waits > 0 && len(libraries) > 1 && !s.story.sketch {
		s.best, s.tried = nil, map[string]bool{}
		s.fit(c, slices.DeleteFunc(slices.Clone(libraries), func(name string) bool { return name == was.draft.choices.silent }))
		if s.best.verdict() != Reproduced {
			s.best = was
		}
	}
}

// fit varies one open setting at a time, until the run has the log's rebalances and evictions.
func (s *search) fit(c choices, libraries []string) {
	c.silent = libraries[0]
	s.settle(begin(s.story, c))
	// Another library brings other timeouts, so the downtime of the hypotheses would differ by a guess. Try lost packets first.
	if c.kind == incident.FaultNetwork && len(libraries) > 1 {
		was := s.best
		if vary(s, c, []bool{true}, func(c *choices, v bool) { c.lossy = v }); !s.fits() {
			s.best = was
		}
	}
	vary(s, c, libraries[1:], func(c *choices, v string) { c.silent = v })
	if s.best == nil {
		c.plain = true
		s.settle(begin(s.story, c))
	}
	if s.best == nil {
		return
	}
	if n := len(s.story.processes); s.story.consumer && (s.story.partitions == 0 || s.best.draft.warmUp > 0) { // with these, a join takes partitions from every member
		vary(s, c, []int{n * (n - 1), n * (n + 1)}, func(c *choices, v int) { c.partitions = min(v, starter.MostPartitions) })
	}
	if !s.story.sketch {
		if s.story.followsUps() || assignors.Cooperative(s.best.draft.fleets[0].profile().Config.Assignors) { // cooperative was a guess
			vary(s, c, []string{eager}, func(c *choices, v string) { c.assignors = v })
		}
		vary(s, c, []bool{true}, func(c *choices, v bool) { c.lossy = v })
		vary(s, c, []bool{true}, func(c *choices, v bool) { c.stateful = v })
		vary(s, c, []bool{true}, func(c *choices, v bool) { c.slowJoin = v })
		vary(s, c, []bool{true}, func(c *choices, v bool) { c.deadLeader = v })
		vary(s, c, []time.Duration{time.Second / 2}, func(c *choices, v time.Duration) { c.fetchWait = v })
		for _, o := range []outage{gracefulOutage, longOutage, shortOutage} {
			vary(s, c, libraries, func(c *choices, v string) { c.silent, c.outage = v, o })
		}
		vary(s, c, s.story.otherPartitions(), func(c *choices, v int) { c.partitions = v })
		vary(s, c, usualHeartbeats[:3], func(c *choices, v time.Duration) { c.heartbeat = v })
		vary(s, c, usualSessions[:3], func(c *choices, v time.Duration) { c.session = v })
		vary(s, c, []int{2, 3, 4, 5}, func(c *choices, v int) { c.seed = v })
		s.addRejoins()
		s.tryLibrdkafka()
	}
	s.tryBatches()
	s.simplify()
}

func (s *search) fits() bool { return s.best != nil && s.best.score.rough() == score{} }

// vary tries values for one choice, starting from the best choices so far.
func vary[T any](s *search, c choices, values []T, choose func(*choices, T)) {
	if s.best != nil {
		c = s.best.draft.choices
	}
	for _, v := range values {
		if s.fits() {
			return
		}
		choose(&c, v)
		d := begin(s.story, c)
		if text := string(d.text()); !s.tried[text] {
			s.tried[text] = true
			s.settle(d)
		}
	}
}

// addRejoins scripts the rejoins that the log has and the simulated clients did not make by themselves.
func (s *search) addRejoins() {
	for was := (*trial)(nil); s.best != was && s.best.rebalances.Simulated < s.best.rebalances.Logged; {
		was = s.best
		for _, p := range was.lines {
			if m := was.moment(p); p.Right < 0 && m.kind == logs.Preparing {
				if d := was.draft.clone(); d.insist(m.event) {
					s.settle(d)
				}
				break
			}
		}
	}
}

// candidates are the libraries that those members may use that do not say which.
func (s *story) candidates() []string {
	for _, p := range s.processes {
		if len(s.clients) == 0 && s.library(p).value == "" && s.silent(p) {
			return silentLibraries
		}
	}
	return []string{""}
}

// tryLibrdkafka replaces the Java client of static members if only librdkafka reproduces the log. Neither gives a reason
// for a static member's first join, so the log does not tell them apart.
func (s *search) tryLibrdkafka() {
	unknown := func(p *process) bool { return p.static && s.story.library(p).value == "" }
	was := s.best
	if was.verdict() == Reproduced || len(s.story.clients) > 0 || !slices.ContainsFunc(s.story.processes, unknown) {
		return
	}
	vary(s, was.draft.choices, []time.Duration{0, time.Second}, func(c *choices, heartbeat time.Duration) {
		c.silent, c.heartbeat, c.partitions, c.seed, c.deadLeader = "librdkafka", heartbeat, 0, 0, true
	})
	if s.best.verdict() != Reproduced {
		s.best = was
	}
}
