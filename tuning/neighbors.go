package tuning

import (
	"cmp"
	"slices"

	"simulate/sim/scenario"
)

// others lists what lies around the winner, and the points of the trade-off curve.
func (s *Search) others(best *candidate) []*candidate {
	var all []*candidate
	for _, step := range slices.Concat(s.back(best), s.beside(best)) {
		if step.to != nil {
			all = append(all, step.to)
		}
	}
	s.curved = s.front(best)
	seen := map[*candidate]bool{}
	return slices.DeleteFunc(append(all, s.curved...), func(c *candidate) bool {
		twice := seen[c]
		seen[c] = true
		return twice
	})
}

// defaults returns the candidate with what clients and coordinator have of themselves, nil when that cannot run.
func (s *Search) defaults() *candidate {
	var unset []scenario.Override
	for _, p := range s.Study.Params {
		for _, path := range p.Paths {
			unset = append(unset, scenario.OverrideDefault(path))
		}
	}
	loaded, err := s.Study.Load(unset...)
	if err != nil {
		return nil
	}
	return s.candidate(s.Study.cell(nil, loaded))
}

// step is another value of one setting of a candidate.
type step struct {
	param int
	value string
	to    *candidate // nil when it is refused
	why   string
}

// back lists the steps that put one setting back to what it is at present.
func (s *Search) back(from *candidate) []step {
	var all []step
	for i, value := range s.present.settings {
		if from.settings[i] != value {
			step := s.step(from, i, "")
			if step.value = value; step.to != from { // otherwise another change needs this one
				all = append(all, step)
			}
		}
	}
	return all
}

// beside lists the steps to the value before and behind of each setting.
func (s *Search) beside(from *candidate) []step {
	var all []step
	for i, p := range s.Study.Params {
		at := slices.Index(p.Values, cmp.Or(from.cell.Point[i], from.settings[i]))
		for _, beside := range []int{at - 1, at + 1} {
			if at >= 0 && beside >= 0 && beside < len(p.Values) {
				all = append(all, s.step(from, i, p.Values[beside]))
			}
		}
	}
	return all
}

func (s *Search) step(from *candidate, param int, value string) step {
	p := slices.Clone(from.cell.Point)
	p[param] = value
	to, err := s.at(p)
	if err != nil {
		return step{param, value, nil, firstOf(err)}
	}
	if to.obstacle != "" {
		return step{param, value, nil, to.obstacle}
	}
	return step{param, value, to, ""}
}

// mostPointsOfCurve bounds the rows of the trade-off.
const mostPointsOfCurve = 8

// front returns the candidates that nobody beats in both parts of the trade-off, by the first, evenly thinned, and the
// winner.
func (s *Search) front(best *candidate) []*candidate {
	reference, first := s.reference(), s.column(detection)
	of := func(c *candidate, i int) float64 { return c.estimate(first+i, reference) }
	all := slices.DeleteFunc(slices.Clone(s.race.candidates), func(c *candidate) bool { return len(c.runs) < fewest })
	slices.SortStableFunc(all, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(of(a, 0), of(b, 0)), cmp.Compare(of(a, 1), of(b, 1)))
	})
	var front []*candidate
	for _, c := range all {
		if n := len(front); n == 0 || of(c, 1) < of(front[n-1], 1) {
			front = append(front, c)
		}
	}
	thinned := []*candidate{best}
	for i := range min(len(front), mostPointsOfCurve) {
		if c := front[i*len(front)/min(len(front), mostPointsOfCurve)]; c != best {
			thinned = append(thinned, c)
		}
	}
	return thinned
}
