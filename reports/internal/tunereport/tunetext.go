package tunereport

import (
	"io"

	"simulate/internal/answer"
	"simulate/internal/textfmt"
	"simulate/tuning"
)

// TuneText writes the result of a search at 80 columns: the verdict, the configuration to paste, then the evidence.
// With a next command, it writes a summary of one screen instead.
func TuneText(w io.Writer, t tuning.Tune, headline answer.Finding, o textfmt.TextOptions) error {
	if o.Next != "" && !o.All {
		_, err := w.Write(tuneSummary(&t, headline, o))
		return err
	}
	p, v := &textfmt.Page{Color: o.Color, All: o.All}, newTuneView(&t, headline)
	writeOpening(p, v)
	detailed := o.All || !v.Brief
	if v.Results != nil && !v.Brief {
		p.Blank()
		p.Table(*v.Results)
	}
	if v.Survival != nil {
		p.Blank()
		p.Table(*v.Survival)
	}
	writeLabelled(p, v.Advice)
	if len(v.Command) > 0 {
		p.Command("Apply    ", v.Command...)
	}
	if v.Protocols != nil {
		writeProtocols(p, v.Protocols, o.All)
	}
	if !detailed {
		v.Details = nil
	} else if v.Brief {
		v.Details = append([]titledTable{{"The scenario as written", *v.Results}}, v.Details...)
	}
	if o.All && v.Curve != nil {
		v.Details = append(v.Details, *v.Curve)
	}
	for _, d := range v.Details {
		p.Blank()
		p.Line(d.Title)
		d.Table.Indent = 2
		p.Table(d.Table)
	}
	writeLabelled(p, v.Method)
	_, err := w.Write(p.Bytes())
	return err
}

// writeOpening writes the verdict, what it rests on, and the lines to paste.
func writeOpening(p *textfmt.Page, v *tuneView) {
	if v.Overload != "" {
		writeVerdict(p, verdict{"bad", "OVERLOADED", v.Overload})
	}
	writeVerdict(p, v.Verdict)
	writeLabelled(p, v.Beside)
	for i, s := range v.Config {
		if i == 0 {
			p.Blank()
		}
		p.Para("", "", "Set in "+s.Where+":")
		for _, line := range s.Lines {
			p.Line("  " + p.Strong(line))
		}
	}
}

// writeProtocols writes the answer. The steps follow if it is yes, and the table on request.
func writeProtocols(p *textfmt.Page, v *protocolsView, all bool) {
	writeLabelled(p, v.Answer)
	if all {
		p.Blank()
		p.Line(v.Title)
		p.Table(v.Table)
		writeLabelled(p, v.Notes)
	} else if !v.Migrate {
		return
	}
	writeLabelled(p, v.Steps)
	if len(v.Command) > 0 {
		p.Blank()
	}
	for _, line := range v.Command {
		p.Line("  " + line)
	}
}

func writeVerdict(p *textfmt.Page, v verdict) {
	switch v.Level {
	case "good":
		v.Word = p.Good(v.Word)
	case "warn":
		v.Word = p.Warn(v.Word)
	case "bad":
		v.Word = p.Bad(v.Word)
	}
	p.Para("", "  ", v.Word+": "+v.Text)
}

func writeLabelled(p *textfmt.Page, all []labelled) {
	if len(all) > 0 {
		p.Blank()
	}
	for _, l := range all {
		if l.Label == "Warning" || l.Label == "Remains" {
			l.Label = p.Warn(l.Label)
		}
		p.Labelled(l.Label, l.Texts...)
	}
}
