package runreport

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"simulate/internal/runner"
	"simulate/reports/internal/htmlfmt"
	"simulate/reports/internal/reporttest"
	"simulate/sim/clock"
	"simulate/timeline"
)

// TestHTML compares the pages but for what they have from files of their own: the style and the script.
func TestHTML(t *testing.T) {
	reporttest.Golden(t, "html", func(w io.Writer, r runner.Report) error {
		_, err := io.WriteString(w, pageOf(t, r))
		return err
	})
}

func pageOf(t *testing.T, r runner.Report) string {
	t.Helper()
	var b bytes.Buffer
	if err := answeredHTML(&b, r); err != nil {
		t.Fatal(err)
	}
	return reporttest.WithoutShared(t, b.String())
}

// TestHTMLNeedsNothing holds that a page loads nothing, and is the same each time.
func TestHTMLNeedsNothing(t *testing.T) {
	for _, run := range reporttest.HandMadeRuns() {
		page := pageOf(t, run.Report())
		if page != pageOf(t, run.Report()) {
			t.Errorf("%s: another page the second time", run.Name)
		}
		for _, url := range regexp.MustCompile(`(?:src|href)="([^"#][^"]*)"`).FindAllStringSubmatch(page, -1) {
			if url[1] != "data:," {
				t.Errorf("%s: the page loads %s", run.Name, url[1])
			}
		}
	}
	if loads := regexp.MustCompile(`https?://|url\([^#]|@import`).FindAllString(htmlfmt.File("page.css")+htmlfmt.File("picture.css")+htmlfmt.File("timeline.js"), -1); len(loads) != 1 {
		t.Errorf("style and script load %v", loads) // one is the name of SVG
	}
}

// storied returns a report whose first group has so many rebalances, each told.
func storied(rebalances int) runner.Report {
	r := reporttest.StuckClosed().Report()
	g, of := &r.Summary.Groups[0], &r.Chains[0]
	for n := len(g.Rebalances); n < rebalances; n++ {
		again := of.Chains[n%2]
		again.Number = n + 1
		g.Rebalances, of.Chains = append(g.Rebalances, g.Rebalances[n%2]), append(of.Chains, again)
	}
	return r
}

// TestPageOfADay holds that a day of 1,000 members and 500 rebalances, in which every member is in several states, takes
// at most 5 MB.
func TestPageOfADay(t *testing.T) {
	r := storied(500)
	r.Pictures = nil // they follow from the lanes below
	r.Timeline.End = clock.At(24 * time.Hour)
	g := &r.Timeline.Groups[0]
	g.Members = nil
	random := rand.New(rand.NewPCG(1, 2))
	for n := range 1000 {
		lane := timeline.Lane{Who: fmt.Sprintf("orders-%d", n+1)}
		for at := clock.Time(0); at < r.Timeline.End; {
			for k, s := range []timeline.State{timeline.Consuming, timeline.Idle, timeline.Parked} {
				until := min(at.Add([]time.Duration{160 * time.Second, 0, 0}[k]+time.Duration(random.Int64N(5e9))), r.Timeline.End)
				lane.Segments = append(lane.Segments, timeline.Segment{Since: at, Until: until, State: s, Count: 1 + k})
				if at = until; at == r.Timeline.End {
					break
				}
			}
		}
		g.Members = append(g.Members, lane)
	}
	var b bytes.Buffer
	if err := answeredHTML(&b, r); err != nil {
		t.Fatal(err)
	}
	if b.Len() < 1e6 || b.Len() > 5e6 {
		t.Errorf("the page takes %d bytes", b.Len())
	}
}

// TestUntold holds that a page tells of the first thousand rebalances, and says of how many it does not.
func TestUntold(t *testing.T) {
	page := pageOf(t, storied(htmlfmt.MostChains+3))
	if n := strings.Count(page, "</span> Rebalance "); n != 1000 {
		t.Errorf("%d rebalances are told", n)
	}
	if !strings.Contains(page, "<p>3 more appear only in the timeline.") {
		t.Error("what is not told is not said")
	}
}
