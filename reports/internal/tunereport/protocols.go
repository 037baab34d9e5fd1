package tunereport

import (
	"fmt"

	"simulate/internal/textfmt"
	"simulate/reports/internal/jsonfmt"
	"simulate/sim/metrics"
	"simulate/tuning"
)

// protocolsView answers whether the group should migrate to the consumer protocol.
type protocolsView struct {
	Answer  []labelled
	Migrate bool
	Title   string
	Table   textfmt.Table
	Notes   []labelled // about the table
	Steps   []labelled
	Command []string // lines to paste after the steps
}

func newProtocolsView(t *tuning.Tune) *protocolsView {
	c, settings, runs := t.Protocols, "current", 0
	if outcome(t) == tuning.Recommended {
		settings = "recommended"
	}
	v := &protocolsView{Table: textfmt.Table{
		Head: []string{"Protocol", "Session,\nheartbeat", "Downtime,\npartition-min", "Failure\ndetection", "Healthy\nevictions"}, Align: "l", Indent: 2,
	}}
	var missing []string
	for _, r := range c.Rows {
		if r.Unavailable != "" {
			missing = append(missing, "The "+r.Protocol+" protocol: "+r.Unavailable+".")
			continue
		}
		runs = r.Downtime.Runs
		detection := "-"
		if r.Detection.Mean > 0 {
			detection = amount(metrics.DurationType, r.Detection.Mean)
			if r.Detection.Runs < runs {
				detection += " in " + metrics.Plural(r.Detection.Runs, "run")
			}
		}
		v.Table.Rows = append(v.Table.Rows, []string{
			r.Protocol, metrics.Brief(r.Session) + ", " + metrics.Brief(r.Heartbeat), ranged(metrics.PartitionSeconds, r.Downtime.Mean, r.Downtime.Interval),
			detection, amount(metrics.CountType, r.HealthyEvictions.Mean),
		})
	}
	period, why := "startup included", ""
	if c.From > 0 {
		period = "first " + textfmt.Duration(c.From) + " excluded"
		why = `The table leaves out the time in which members start. "simulate run" also counts members that join after the first assignment.`
	}
	v.Title = fmt.Sprintf("Protocols with the %s settings (%d paired runs, %s)", settings, runs, period)
	migrate := []string{migrationCost(c.Migration)}
	if c.Migration != nil {
		migrate = append(migrate, c.Migration.Fix)
	}
	if c.Rows[len(c.Rows)-1].Dynamic {
		migrate = append(migrate, "Keep dynamic membership: under the consumer protocol, a crashed static member cannot return until its session expires.")
	}
	v.Answer, v.Migrate = labels(labelled{"KIP-848", []string{c.Answer}}), c.Migrate
	v.Notes = labels(labelled{"Startup", []string{why}}, labelled{"Skipped", missing})
	v.Steps, v.Command = labels(labelled{"Migrate", append(migrate, c.Notes...)}), cleaned(c.Command)
	return v
}

func migrationCost(m *tuning.MigrationCost) string {
	switch {
	case m == nil:
		return ""
	case m.Problem != "":
		return "A rolling migration is not confirmed: " + m.Problem + "."
	}
	ordinary := "does not settle"
	if m.Ordinary.Runs > 0 {
		ordinary = "costs " + amount(metrics.PartitionSeconds, m.Ordinary.Mean)
	}
	text := "One rolling restart from the current settings to the consumer protocol costs " + amount(metrics.PartitionSeconds, m.Migrating.Mean) +
		" partition-min; an ordinary one " + ordinary
	if m.Assumed != "" {
		text += " (assumed: " + m.Assumed + ")"
	}
	return text + "."
}

type protocolsJSON struct {
	Skipped   string         `json:"skipped,omitempty"`
	Migrate   bool           `json:"migrate"`
	Sentence  string         `json:"sentence,omitempty"`
	Baseline  string         `json:"baseline,omitempty"`
	Rows      []protocolJSON `json:"rows"`
	Migration *migrationJSON `json:"migration,omitempty"`
	Notes     []string       `json:"notes"`
	Command   []string       `json:"group_command,omitempty"`
	FromMs    jsonfmt.Millis `json:"from_ms,omitempty"`
}

type protocolJSON struct {
	Protocol         string         `json:"protocol"`
	Unavailable      string         `json:"unavailable,omitempty"`
	Dynamic          bool           `json:"keeps_dynamic_membership,omitempty"`
	SessionMs        jsonfmt.Millis `json:"session_timeout_ms,omitempty"`
	HeartbeatMs      jsonfmt.Millis `json:"heartbeat_interval_ms,omitempty"`
	Downtime         *estimateJSON  `json:"downtime,omitempty"`
	Detection        *estimateJSON  `json:"detection,omitempty"`
	HealthyEvictions *estimateJSON  `json:"healthy_evictions,omitempty"`
	Failures         *estimateJSON  `json:"failures,omitempty"`
}

type migrationJSON struct {
	Problem   string        `json:"problem,omitempty"`
	Fix       string        `json:"fix,omitempty"`
	Assumed   string        `json:"assumed_restart,omitempty"`
	Migrating *estimateJSON `json:"downtime,omitempty"`
	Ordinary  *estimateJSON `json:"ordinary_restart_downtime,omitempty"`
}

func newProtocolsJSON(c *tuning.ProtocolComparison) *protocolsJSON {
	if c == nil {
		return nil
	}
	of := func(metric string, e tuning.MeanEstimate) *estimateJSON {
		if e.Runs == 0 {
			return nil
		}
		return new(newEstimateJSON(metric, &e))
	}
	j := &protocolsJSON{Skipped: c.Skipped, Migrate: c.Migrate, Sentence: c.Answer, Notes: notNull(c.Notes), Rows: jsonfmt.Each(c.Rows, func(r *tuning.ProtocolResult) protocolJSON {
		return protocolJSON{
			r.Protocol, r.Unavailable, r.Dynamic, jsonfmt.Millis(r.Session), jsonfmt.Millis(r.Heartbeat), of("downtime", r.Downtime), of("detection", r.Detection),
			of("healthy_evictions", r.HealthyEvictions), of("failures", r.Failures),
		}
	})}
	if c.Skipped == "" {
		j.Command, j.FromMs = c.Command, jsonfmt.Millis(c.From)
		j.Baseline = c.Rows[c.Baseline].Protocol
	}
	if m := c.Migration; m != nil {
		j.Migration = &migrationJSON{m.Problem, m.Fix, m.Assumed, of("downtime", m.Migrating), of("downtime", m.Ordinary)}
	}
	return j
}
