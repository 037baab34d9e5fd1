package reproreport

import (
	"io"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/picture"
	"simulate/internal/picture/logged"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/reports/internal/htmlfmt"
	"simulate/reproduce"
)

// maxMembers is how many member IDs of the logs a page draws.
const maxMembers = 500

// HTML writes a page that stacks the logged incident and a run of its scenario on one axis, above the text report.
func HTML(w io.Writer, r *reproduce.Result, a answer.Incident, run runner.Report, location *time.Location) error {
	var text strings.Builder
	if err := Text(&text, r.Report, a, true); err != nil {
		return err
	}
	p := htmlfmt.Comparison{Name: textfmt.Clean(r.Report.Group)}
	p.Label, p.Headline, _ = strings.Cut(headline(&r.Report, &a), ": ")
	_, p.Details, _ = strings.Cut(text.String(), "\n\n") // after the headline
	if verdict(&r.Report) == reproduce.NotReproduced {
		p.Level = "bad"
	}
	var stack []picture.Picture
	if r.Logged != nil && r.Origin != logs.NoTime {
		window := logged.Window{From: r.Origin, To: r.Origin.Add(run.At.SinceStart()), Location: location, MaxMembers: maxMembers}
		stack = append(stack, logged.Picture(r.Logged, window))
		stack[0].Title = "Logged"
	}
	if simulated := runner.Pictures(&run); len(simulated) > 0 {
		simulated[0].Title = "Simulated"
		stack = append(stack, simulated[0])
	}
	p.Stack(stack...)
	return p.Write(w)
}
