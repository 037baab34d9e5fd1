package metrics

import (
	"slices"
	"time"

	"simulate/sim/clock"
	"simulate/sim/wire"
)

// Lockout is an error after which a process kept running but never joined its group again.
type Lockout struct {
	Failure
	Until   clock.Time // when the process exited; clock.Never if it did not
	Retried bool       // the client tried to join again; otherwise only a restart helps
}

// FatalErrors lists the errors that cost the group a consumer: its Failures, then its Lockouts.
func (g *Group) FatalErrors() []Failure {
	all := slices.Clone(g.Failures)
	for _, l := range g.Lockouts {
		all = append(all, l.Failure)
	}
	return all
}

// Survived lists the errors of Thrown that are no part of a lockout.
func (g *Group) Survived() []Failure { return slices.DeleteFunc(slices.Clone(g.Thrown), g.InLockout) }

// InLockout reports whether an error of Thrown began a lockout or occurred during one.
func (g *Group) InLockout(f Failure) bool {
	return slices.ContainsFunc(g.Lockouts, func(l Lockout) bool { return l.Who == f.Who && l.At <= f.At && f.At <= l.Until })
}

// rejoinGrace is how long a process must run after an error before it counts as locked out. It covers a retry back-off.
const rejoinGrace = 10 * time.Second

// refusal follows a process from the first error that it got outside its group. What has not happened is clock.Never.
type refusal struct {
	Failure
	retried, exited clock.Time
	resolved        clock.Time // it joined, or failed and counts as that
}

func (p *process) threw(f Failure) {
	p.group.thrown = append(p.group.thrown, f)
	switch f.Err {
	case wire.None, wire.UnknownMemberID, wire.IllegalGeneration, wire.RebalanceInProgress: // every client rejoins
		return
	}
	if p.refusal == nil && !p.seated() {
		p.refusal = &refusal{f, clock.Never, clock.Never, clock.Never}
		p.group.refusals = append(p.group.refusals, p.refusal)
	}
}

func (p *process) resolveRefusal(at clock.Time) {
	if p.refusal != nil {
		p.refusal.resolved, p.refusal = at, nil
	}
}

func (h *history) lockouts(p period) (list []Lockout) {
	for _, r := range h.refusals {
		if p.has(r.At) && r.resolved >= p.before && p.clip(r.At, r.exited) >= rejoinGrace {
			list = append(list, Lockout{r.Failure, r.exited, r.retried < p.before})
		}
	}
	return list
}
