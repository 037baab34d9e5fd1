package runner

import (
	"cmp"
	"slices"

	"simulate/internal/picture"
	"simulate/internal/stable"
)

// Pictures returns the picture of each group that has something to draw, with the most downtime first. Those of a report
// that was built by hand have only what its lanes and its summary show.
func Pictures(r *Report) []picture.Picture {
	all := slices.Clone(r.Pictures)
	if all == nil {
		all = picture.NewFold(nil, nil).Pictures(r.Timeline, r.Summary, r.Curves, r.Faults)
	}
	all = slices.DeleteFunc(all, func(p picture.Picture) bool { return len(p.State.Segments) == 0 })
	stable.Sort(all, func(a, b picture.Picture) int { return cmp.Compare(b.Downtime, a.Downtime) })
	return all
}
