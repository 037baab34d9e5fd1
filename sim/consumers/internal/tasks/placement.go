package tasks

import (
	"cmp"
	"sort"
	"time"
)

// placement puts Streams tasks on instances. It computes a balanced target that ignores the current owners, then
// leaves each task where its state is until the target instance has caught up.
// Kafka: HighAvailabilityTaskAssignor, TaskMovement.
type placement struct {
	instances []*instance
	restore   time.Duration // the lag of an instance without the store
	warmups   int           // still allowed
}

func (in *instance) has(t task) bool { return in.active[t] || in.standby[t] }

// compareLoad compares tasks per thread after n tasks have moved from a to b.
func compareLoad(a, b *instance, n int) int {
	return cmp.Compare((len(a.active)+len(a.standby)-n)*len(b.threads), (len(b.active)+len(b.standby)+n)*len(a.threads))
}

func (p *placement) lag(in *instance, t task) time.Duration {
	if lag, ok := in.lags[t]; ok {
		return lag
	}
	return p.restore
}

// leastLoaded returns nil if no instance is eligible.
func (p *placement) leastLoaded(eligible func(*instance) bool) (best *instance) {
	for _, in := range p.instances {
		if eligible(in) && (best == nil || compareLoad(in, best, 0) < 0) {
			best = in
		}
	}
	return best
}

func (p *placement) placeStateless(all []task) {
	for _, t := range all {
		p.leastLoaded(func(*instance) bool { return true }).active[t] = true
	}
}

// placeStateful reports whether a probing rebalance is needed.
func (p *placement) placeStateful(all []task, standbys int) bool {
	active, standby := func(in *instance) set { return in.active }, func(in *instance) set { return in.standby }
	for i, t := range all {
		p.instances[i%len(p.instances)].active[t] = true
	}
	p.balance(active)
	for _, t := range all {
		for range min(standbys, len(p.instances)-1) {
			p.leastLoaded(func(in *instance) bool { return !in.has(t) }).standby[t] = true
		}
	}
	p.balance(standby)

	delayed := p.movements(active)
	warming := map[task]*instance{}
	for _, m := range delayed {
		from := p.leastLoaded(func(in *instance) bool { return in.standby[m.task] && p.lag(in, m.task) <= 0 })
		if from == nil {
			from = p.source(m, func(*instance) bool { return true })
		}
		delete(m.to.active, m.task)
		from.active[m.task] = true
		if from.standby[m.task] {
			delete(from.standby, m.task)
			m.to.standby[m.task] = true
		} else if p.warmups--; p.warmups >= 0 {
			m.to.standby[m.task], warming[m.task] = true, m.to
		}
	}
	probe := len(delayed) > 0
	for _, m := range p.movements(standby) {
		from := p.source(m, func(in *instance) bool { return !in.has(m.task) })
		if from == nil || warming[m.task] == m.to {
			continue
		}
		from.standby[m.task], probe = true, true
		if p.warmups--; p.warmups < 0 {
			delete(m.to.standby, m.task)
		}
	}
	return probe
}

// balance evens out tasks per thread.
func (p *placement) balance(of func(*instance) set) {
	for moved := true; moved; {
		moved = false
		for _, from := range p.instances {
			for _, to := range p.instances {
				if compareLoad(from, to, 1) < 0 {
					continue
				}
				for _, t := range of(from).sorted() {
					if compareLoad(from, to, 1) >= 0 && !to.has(t) {
						delete(of(from), t)
						of(to)[t], moved = true, true
					}
				}
			}
		}
	}
}

// movement is a task whose target instance is behind another instance.
type movement struct {
	task     task
	to       *instance
	caughtUp int // instances
}

func (p *placement) movements(of func(*instance) set) []movement {
	var all []movement
	for _, to := range p.instances {
		for _, t := range of(to).sorted() {
			m, lag, behind := movement{task: t, to: to}, p.lag(to, t), false
			if lag <= 0 {
				continue
			}
			for _, in := range p.instances {
				other := p.lag(in, t)
				if behind = behind || other < lag; other <= 0 {
					m.caughtUp++
				}
			}
			if behind {
				all = append(all, m)
			}
		}
	}
	sort.SliceStable(all, func(i, j int) bool {
		return cmp.Or(all[i].caughtUp-all[j].caughtUp, Compare(all[i].task, all[j].task)) < 0
	})
	return all
}

// source returns the instance that keeps the task meanwhile: a caught-up one, else the furthest ahead, else nil.
func (p *placement) source(m movement, eligible func(*instance) bool) *instance {
	if in := p.leastLoaded(func(in *instance) bool { return eligible(in) && p.lag(in, m.task) <= 0 }); in != nil {
		return in
	}
	best := m.to
	for _, in := range p.instances {
		if eligible(in) && cmp.Or(cmp.Compare(p.lag(in, m.task), p.lag(best, m.task)), cmp.Compare(in.id, best.id)) < 0 {
			best = in
		}
	}
	if best == m.to {
		return nil
	}
	return best
}
