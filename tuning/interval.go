package tuning

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"simulate/sim/metrics"
)

// meanInterval returns the 95% confidence interval of a metric's mean, or nil if the sample cannot bound it.
//
// Student's t alone is too narrow for rare events and skewed values, and it has no width when all runs agree. The interval
// is therefore widened to allow for one more run beyond each end of the sample. For counts that are all zero, this
// gives the exact bound of Clopper and Pearson.
func meanInterval(kind metrics.Type, x []float64) *Interval {
	i := studentInterval(x)
	if i == nil {
		return nil
	}
	low, high := slices.Min(x), slices.Max(x)
	step := high - average(x)
	if kind == metrics.CountType {
		step = 1
	} else if low == 0 && high == 0 {
		return nil // nothing says how long the event would last
	}
	i.High = max(i.High, resampled(x, high+step, 1-tail))
	if low < 0 {
		return i
	}
	if kind == metrics.CountType {
		low = max(0, low-1)
	}
	i.Low = max(0, min(i.Low, resampled(x, low, tail)))
	if kind == metrics.ShareType {
		i.High = min(1, i.High)
	}
	return i
}

// differenceInterval is meanInterval for paired differences, which can have either sign.
func differenceInterval(kind metrics.Type, x []float64) *Interval {
	i := studentInterval(x)
	if i != nil && kind == metrics.CountType {
		i.Low = min(i.Low, resampled(x, slices.Min(x)-1, tail))
		i.High = max(i.High, resampled(x, slices.Max(x)+1, 1-tail))
	}
	return i
}

// shareInterval is the Clopper-Pearson interval of the share of ones in a sample of zeros and ones.
func shareInterval(x []float64) *Interval {
	return &Interval{Low: resampled(x, 0, tail), High: resampled(x, 1, 1-tail)}
}

func studentInterval(x []float64) *Interval {
	m, n := average(x), float64(len(x))
	if n < 2 {
		return nil
	}
	half := distuv.StudentsT{Sigma: 1, Nu: n - 1}.Quantile(1-tail) * stat.StdErr(stat.StdDev(x, nil), n)
	return &Interval{Low: m - half, High: m + half}
}

// resampled returns a quantile of the mean of x and one extra value under uniform Dirichlet weights (the Bayesian
// bootstrap). It uses the beta distribution with the same range, mean and variance, which is exact for two distinct values.
func resampled(x []float64, extra, p float64) float64 {
	x = append(slices.Clone(x), extra)
	low, high, m := slices.Min(x), slices.Max(x), average(x)
	width := high - low
	if width <= 1e-9*math.Abs(m) {
		return m
	}
	center := (m - low) / width
	variance := stat.PopVariance(x, nil) / float64(len(x)+1) / (width * width)
	size := center*(1-center)/variance - 1
	if !(size > 0 && center > 0 && center < 1) { // overflow, from values in a damaged file
		return extra
	}
	return low + width*distuv.Beta{Alpha: center * size, Beta: (1 - center) * size}.Quantile(p)
}

// kindOf treats a sample of whole numbers as counts.
func kindOf(sample []float64) metrics.Type {
	if slices.ContainsFunc(valued(sample), func(x float64) bool { return x != math.Trunc(x) }) {
		return metrics.NumberType
	}
	return metrics.CountType
}
