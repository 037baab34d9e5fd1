package tunereport

import (
	"io"
	"strings"

	"simulate/internal/answer"
	"simulate/reports/internal/htmlfmt"
	"simulate/reports/internal/plotfmt"
	"simulate/tuning"
)

// TuneHTML writes the content of TuneText and the plots as one self-contained page.
func TuneHTML(w io.Writer, t tuning.Tune, headline answer.Finding) (err error) {
	v := newTuneView(&t, headline)
	if c := v.Protocols; c != nil && len(c.Command) > 0 { // a paragraph keeps no line breaks
		c.Steps = append(c.Steps, labelled{"Command", []string{strings.ReplaceAll(strings.Join(c.Command, "\n"), "\\\n  ", "")}})
	}
	if v.Profiles, err = plotsInline(profilePlots(&t)); err != nil {
		return err
	}
	if v.Curve != nil {
		if v.Picture, err = plotsInline([]plotfmt.Plot{tuneTradeOff(&t)}); err != nil {
			return err
		}
	}
	return htmlfmt.WritePage(w, "tune.gohtml", v)
}
