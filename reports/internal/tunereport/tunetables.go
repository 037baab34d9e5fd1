package tunereport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/tuning"
)

// resultsTable compares the chosen settings with the current ones.
func resultsTable(t *tuning.Tune) textfmt.Table {
	cells := []*tuning.TuneCell{t.Best}
	table := textfmt.Table{Head: []string{"Per run of " + metrics.Duration(t.Duration), tuneBestTitle(t)}, Align: "l"}
	if t.Present != nil {
		cells, table.Head = []*tuning.TuneCell{t.Present, t.Best}, slices.Insert(table.Head, 1, "Current")
	}
	add := func(label string, text func(*tuning.TuneCell) string) {
		row := []string{label}
		for _, c := range cells {
			row = append(row, text(c))
		}
		table.Rows = append(table.Rows, cleaned(row))
	}
	for i, p := range t.Params {
		if t.Present == nil || t.Best.Values[i] != t.Present.Values[i] {
			add(settingName(p.Key), func(c *tuning.TuneCell) string { return settingValue(c.Values[i]) })
		}
	}
	objective := phrase.MetricName(t.Objective.Text)
	add(withUnit(objective, t.Objective.Type), func(c *tuning.TuneCell) string {
		if c.Objective.Runs < c.Runs {
			return "no value"
		}
		return ranged(t.Objective.Type, c.Objective.Value, c.Objective.Interval)
	})
	for _, m := range []struct {
		name string
		kind metrics.Type
		of   func(*tuning.TuneCell) *tuning.MeanEstimate
	}{
		{"downtime", metrics.PartitionSeconds, func(c *tuning.TuneCell) *tuning.MeanEstimate { return &c.Downtime }},
		{"healthy evictions", metrics.CountType, func(c *tuning.TuneCell) *tuning.MeanEstimate { return &c.HealthyEvictions }},
		{"rebalances", metrics.CountType, func(c *tuning.TuneCell) *tuning.MeanEstimate { return &c.Rebalances }},
	} {
		if m.name != objective && m.of(t.Best).Runs > 0 {
			add(withUnit(m.name, m.kind), func(c *tuning.TuneCell) string {
				if m.of(c).Runs == 0 {
					return "no value"
				}
				return amount(m.kind, m.of(c).Mean)
			})
		}
	}
	for i := range t.Limits {
		add(t.Limits[i].Text, func(c *tuning.TuneCell) string { return limitText(t, c, i) })
	}
	if !t.Met || cells[0].Runs != t.Best.Runs {
		add("runs", func(c *tuning.TuneCell) string { return strconv.Itoa(c.Runs) })
	}
	return table
}

func limitText(t *tuning.Tune, c *tuning.TuneCell, i int) string {
	l, kind, text := &c.Limits[i], t.Limits[i].Type, "no value"
	if l.Value != nil {
		text = amount(kind, *l.Value)
		if kind == metrics.DurationType { // rounding could put it on the other side of its bound
			text = metrics.Duration(time.Duration(*l.Value) * time.Millisecond)
		}
		if !t.Met && l.Interval != nil {
			text = ranged(kind, *l.Value, l.Interval)
		}
		if kind == metrics.PartitionSeconds {
			text += " partition-min"
		}
	}
	if !l.Holds {
		return strings.TrimSpace(text + " FAIL")
	}
	return cmp.Or(text, "pass")
}

// neighbours returns the steps beside the result that are not also reverts.
func neighbours(t *tuning.Tune) []tuning.TuneStep {
	return slices.DeleteFunc(slices.Clone(t.Beside), func(s tuning.TuneStep) bool {
		return s.Cell == nil || s.Cell.Values[s.Param] == t.Params[s.Param].Present
	})
}

func stepsTable(t *tuning.Tune, steps []tuning.TuneStep) textfmt.Table {
	table := textfmt.Table{Head: []string{"Setting", withUnit(phrase.MetricName(t.Objective.Text), t.Objective.Type), "Runs", ""}, Align: "lrrl"}
	for _, s := range steps {
		row := []string{setting(t.Params[s.Param].Key, s.Value), "", "0", cmp.Or(s.Why, "not run")}
		if c := s.Cell; c != nil {
			row[1], row[2], row[3] = change(t.Objective.Type, c.Objective.Difference), strconv.Itoa(c.Runs), rejection(c)
			if !c.Holds() {
				row[3] = "fails"
			}
		}
		table.Rows = append(table.Rows, cleaned(row))
	}
	return table
}

// rejection words why a configuration is not recommended.
func rejection(c *tuning.TuneCell) string {
	if c.Rejected == answer.NoMargin.Label() {
		return "evicts with longer faults"
	}
	return c.Rejected
}

func rejectedTable(t *tuning.Tune) textfmt.Table {
	const shown = 4 // the last ones are closest to the result
	table := textfmt.Table{Head: []string{"Changes", "Constraints", "Runs", ""}, Align: "lrrl"}
	for _, c := range t.Rejected[max(0, len(t.Rejected)-shown):] {
		var changes, limits []string
		for i, p := range t.Params {
			if c.Values[i] != p.Present {
				changes = append(changes, setting(p.Key, c.Values[i]))
			}
		}
		for i, l := range c.Limits {
			if l.Value != nil {
				limits = append(limits, ranged(t.Limits[i].Type, *l.Value, l.Interval))
			}
		}
		table.Rows = append(table.Rows, cleaned([]string{strings.Join(changes, " "), strings.Join(limits, ", "), strconv.Itoa(c.Runs), rejection(&c)}))
	}
	return table
}

func curveTable(t *tuning.Tune) textfmt.Table {
	table := textfmt.Table{Head: []string{"Settings", "Detection", "False evictions", ""}, Align: "lrrl"}
	for i := range t.Curve {
		p := &t.Curve[i]
		row := []string{strings.Join(tuneTelling(t, p), " "), amount(metrics.DurationType, p.Detection), amount(metrics.CountType, p.FalseEvictions*t.Days), ""}
		if p.Best {
			row[3] = strings.ToLower(tuneBestTitle(t))
		}
		table.Rows = append(table.Rows, cleaned(row))
	}
	return table
}

func setting(key, value string) string { return settingName(key) + "=" + settingValue(value) }

// settingName shortens the keys that would crowd a table.
func settingName(key string) string {
	return strings.NewReplacer("partition.assignment.strategy", "assignor", ".config.", ".").Replace(strings.TrimPrefix(key, "fleet."))
}

// settingValue writes a TOML list of names as Kafka does.
func settingValue(value string) string {
	if strings.HasPrefix(value, `["`) {
		return strings.NewReplacer(`["`, "", `", "`, ",", `"]`, "").Replace(value)
	}
	return cmp.Or(value, "not set")
}

func withUnit(name string, kind metrics.Type) string {
	if kind == metrics.PartitionSeconds {
		return name + ", partition-min"
	}
	return name
}

// amount rounds a value for a summary. Partition-time is in minutes, without the unit.
func amount(kind metrics.Type, x float64) string {
	switch kind {
	case metrics.DurationType:
		return textfmt.Duration(time.Duration(x * float64(time.Millisecond)))
	case metrics.ShareType:
		return amount(metrics.NumberType, 100*x) + "%"
	case metrics.StateType:
		return ""
	case metrics.PartitionSeconds:
		x /= 60e3
	}
	scale := 1000.0
	for _, from := range []float64{0.1, 10, 100} {
		if math.Abs(x) >= from {
			scale /= 10
		}
	}
	return metrics.Number(math.Round(x*scale)/scale + 0) // adding 0 turns -0 into 0
}

func ranged(kind metrics.Type, x float64, i *tuning.Interval) string {
	if i == nil || amount(kind, i.Low) == amount(kind, i.High) {
		return amount(kind, x)
	}
	return fmt.Sprintf("%s (%s to %s)", amount(kind, x), amount(kind, i.Low), amount(kind, i.High))
}

// change writes a paired difference with its sign.
func change(kind metrics.Type, d *tuning.Difference) string {
	if d == nil {
		return "no value"
	}
	text := amount(kind, d.Value)
	if text == amount(kind, 0) { // too small to show, whatever its sign
		return "~ " + text
	}
	if d.Value > 0 {
		text = "+" + text
	}
	if d.Interval == nil || d.Interval.Low <= 0 && d.Interval.High >= 0 {
		return "~ " + text
	}
	return text
}
