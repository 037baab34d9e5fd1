package reproreport

import (
	"fmt"
	"io"
	"strings"
	"time"

	"simulate/reports/internal/textfmt"
	"simulate/reproduce"
	"simulate/sim/metrics"
)

// mostRemaining is how many differences a text lists.
const mostRemaining = 12

// ReproductionText writes it for people, at 80 columns.
func ReproductionText(w io.Writer, r reproduce.Reproduction) error {
	p := &textfmt.Page{}
	p.Para("", "  ", fmt.Sprintf("%s, from %s to %s: %s", textfmt.Short(r.Group), r.From, r.To, reproductionVerdict(&r)))
	if r.ClientView {
		p.Para("", "  ", "No broker's log is among these: this is what the clients saw. Reasons of rebalances, evictions and the "+
			"members of others are not in it.")
	}
	p.Blank()
	p.Para("  Rebalances  ", textfmt.Indent(14), repeatedWords(r.Rebalances, "with the same reason and generation"))
	p.Para("  Stays       ", textfmt.Indent(14), reproductionStays(&r))
	p.Para("  Members     ", textfmt.Indent(14), processes(r.Members))
	p.Para("  Runs        ", textfmt.Indent(14), fmt.Sprintf("%d, %s", r.Runs, searchEnds[r.Ended]))
	reproductionSettings(&r, p)
	reproductionRemaining(&r, p)
	if len(r.Doubts) > 0 {
		p.Blank()
		p.Line("What the log does not say")
		for _, d := range r.Doubts {
			p.Para("  - ", "    ", textfmt.Clean(d))
		}
	}
	_, err := w.Write(p.Bytes())
	return err
}

var searchEnds = map[reproduce.SearchEnd]string{
	reproduce.SearchRight:       "until nothing was left to improve",
	reproduce.SearchSettled:     "until nothing improved it any more",
	reproduce.SearchSpent:       "until the budget was spent; --budget allows more",
	reproduce.SearchInterrupted: "until it was interrupted; this is the best so far",
}

func reproductionVerdict(r *reproduce.Reproduction) string {
	switch {
	case r.Complete():
		return "the run repeats it"
	case r.Rebalances.Complete():
		return "the run has the same rebalances, not all of them as long"
	case r.Rebalances.Matched == 0:
		return "the run does not repeat it"
	}
	return "the run repeats a part of it"
}

func repeatedWords(r reproduce.Repeated, how string) string {
	text := fmt.Sprintf("%d of %d %s", r.Matched, r.Logged, how)
	if r.Logged == 0 {
		text = "the log has none"
	}
	if extra := r.Simulated - r.Matched; extra > 0 {
		text += fmt.Sprintf("; the run has %d more", extra)
	}
	return text
}

// reproductionStays says how many stays are as long as in the log.
func reproductionStays(r *reproduce.Reproduction) string {
	how := "within " + metrics.Duration(r.Within)
	if r.Furthest > 0 {
		how += "; the furthest is " + metrics.Duration(r.Furthest) + " off"
	}
	return repeatedWords(r.Stays, how)
}

func reproductionSettings(r *reproduce.Reproduction, p *textfmt.Page) {
	p.Blank()
	p.Line("Settings")
	for _, s := range r.Settings {
		where := "broker"
		if s.Fleet != "" {
			where = textfmt.Short(s.Fleet)
		}
		p.Para("  ", "      ", fmt.Sprintf("%s: %s = %s", where, s.Key, textfmt.Shorten(s.Value, textfmt.LongestReason)))
		p.Para("      ", "      ", s.Origin+": "+textfmt.Clean(s.Why))
	}
}

func reproductionRemaining(r *reproduce.Reproduction, p *textfmt.Page) {
	if len(r.Remaining) == 0 {
		return
	}
	p.Blank()
	p.Line("What the run does otherwise, by the time since the log begins")
	for i, d := range r.Remaining {
		if i == mostRemaining {
			p.Para("  ", "  ", fmt.Sprintf("and %d more; --format json has all", len(r.Remaining)-i))
			return
		}
		p.Para("  ", "      ", remainingWords(&d))
	}
}

func remainingWords(d *reproduce.Remaining) string {
	at := metrics.Duration(d.At.Truncate(time.Millisecond))
	switch {
	case d.Simulated == "":
		return fmt.Sprintf("%s: the log has %s, the run has not", at, textfmt.Clean(d.Logged))
	case d.Logged == "":
		return fmt.Sprintf("%s: the run has %s, the log has not", at, textfmt.Clean(d.Simulated))
	}
	return strings.TrimSpace(fmt.Sprintf("%s: the log has %s, the run %s", at, textfmt.Clean(d.Logged), textfmt.Clean(d.Simulated)))
}

func processes(n int) string {
	if n == 1 {
		return "1 process"
	}
	return fmt.Sprintf("%d processes", n)
}
