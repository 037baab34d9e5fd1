//go:build browser

// Package browser_test looks at pages in a headless Chromium, as a reader would.
package browser_test

import (
	"bytes"
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"simulate/check"
	"simulate/reports"
	"simulate/scenarios"
	"simulate/sim/clock"
	"simulate/sim/scenario"
)

// patience is how long one test waits for a browser on a slow machine.
const patience = 3 * time.Minute

// The picture alone names the culprit and the timer, on the first screen of a desktop and of a phone.
func TestPictureExplains(t *testing.T) {
	p := open(t, "about:blank")
	for name, want := range map[string][3]string{ // the culprit, its fault and the timer
		"slow-poll":         {"invoice-writer-2", "stalled", "max.poll.interval.ms (5m) expired"},
		"gc-pause-long":     {"order-processor-3", "paused", "session.timeout.ms (45s) expired"},
		"crash-loop":        {"mailer-4 (stale)", "blocks", "session.timeout.ms (45s) expired"},
		"vicious-circle":    {"payments-1", "stalled", "max.poll.interval.ms (1m) expired"},
		"kip-848/slow-poll": {"orders-2", "blocks", "max.poll.interval.ms (5m) expired"},
	} {
		address := page(t, run(t, name))
		for _, size := range [][2]int64{{1366, 768}, {390, 844}} {
			p.do(chromedp.EmulateViewport(size[0], size[1]), chromedp.Navigate(address))
			p.says(".member:has(.timer.expired)", want[:]...)
			if p.evaluate(`document.querySelector(".timer-label").getBoundingClientRect().bottom < innerHeight`) != "true" {
				t.Errorf("%s at %v: the timer is below the first screen", name, size)
			}
			if p.evaluate(`document.documentElement.scrollWidth > innerWidth`) == "true" {
				t.Errorf("%s at %v: the page is too wide", name, size)
			}
			if clash := p.evaluate(overlappingTexts); clash != "" {
				t.Errorf("%s at %v: %s", name, size, clash)
			}
		}
	}
	p.quiet()
}

// overlappingTexts names two labels of the picture that overlap, or one that is cut off.
const overlappingTexts = `(() => {
	const frame = document.querySelector(".plot-area").getBoundingClientRect();
	const all = [...document.querySelectorAll(".plot-area text")].map((e) => [e.textContent, e.getBoundingClientRect()]);
	for (const [i, [text, a]] of all.entries()) {
		if (a.left < frame.left - 1 || a.right > frame.right + 1 || text.startsWith("…")) return text + " is cut off";
		const other = all.slice(0, i).find(([, b]) => a.left < b.right && b.left < a.right && a.top < b.bottom - 3 && b.top < a.bottom - 3);
		if (other) return text + " overlaps " + other[0];
	}
	return "";
})()`

func TestNavigation(t *testing.T) {
	p := open(t, page(t, run(t, "clients/stall-join")), chromedp.EmulateViewport(1400, 800))
	p.says(".lead .verdict.bad", "STUCK REBALANCE")
	p.counts(".panel .story", 0)
	opening := p.evaluate(`document.querySelector(".window").textContent`)

	p.do(chromedp.KeyEvent("0")) // keys work before anything has the focus
	p.says(".window", "0s to 15m")
	p.click(`[data-do="in"]`)
	p.says(".window", "3m45s to 11m15s")
	p.click(`[data-do="focus"]`)
	p.says(".window", opening)

	p.click(".rebalance.stuck text")
	p.says(".panel", "Rebalance 2 at 1m17.01s: orders-4 joined", "blocked by orders-2", "event 2: scale of orders")
	p.do(chromedp.KeyEvent("p"))
	p.says(".panel", "Rebalance 1 at 10ms: orders-1 joined")
	p.says(".group", "Preparing") // it has zoomed to that rebalance
	p.counts(".rebalance.stuck", 0)
	p.do(chromedp.KeyEvent(kb.Escape))
	p.counts(".panel .story", 0)
	p.quiet()
}

func TestWithoutScript(t *testing.T) {
	p := open(t, page(t, run(t, "clients/stall-join")), emulation.SetScriptExecutionDisabled(true))
	p.does("the drawing", chromedp.WaitVisible(".picture svg", chromedp.ByQuery))
	p.says(".picture svg", "orders-2", "stalled")
	p.says("main", "waited for JoinGroup from orders-2", "event 2: scale of orders", "2 passed")
	p.quiet()
}

// Nothing in a name is obeyed, and the end of a long one stays visible.
func TestHostile(t *testing.T) {
	hostile := "</script></title></noscript><script>alert(1)</script>\"'><img src=x onerror=alert(1)>\n\u202e\u05e9\u05dc\u05d5\u05dd \U0001f525"
	r := run(t, "clients/stall-join")
	r.Scenario.Name, r.Scenario.Description = hostile, hostile
	r.Warnings = []string{hostile}
	r.Expectations[0].That, r.Expectations[0].Got = hostile, hostile
	r.Summary.Groups[0].Name, r.Timeline.Groups[0].Name, r.Pictures = hostile, hostile, nil
	for i := range r.Timeline.Groups[0].Members {
		r.Timeline.Groups[0].Members[i].Who = hostile + "<b>-" + fmt.Sprint(i+7)
	}
	p := open(t, page(t, r))
	p.counts("img", 0)
	p.counts("script", 2)
	p.says(".member .name", "…", "<b>-7")
	p.quiet()
}

// Of a large group, the members with trouble keep their lanes and the others are stacked.
func TestCrowd(t *testing.T) {
	r := run(t, "clients/stall-join")
	drawn := &r.Pictures[0]
	for len(drawn.Lanes) < 300 {
		lane := drawn.Lanes[0]
		lane.Name = fmt.Sprintf("orders-%d", len(drawn.Lanes)+1)
		drawn.Lanes = append(drawn.Lanes, lane)
	}
	p := open(t, page(t, r))
	p.counts(".member", 1)
	p.says(".member", "orders-2")
	p.says(".stack", "299 other members")
	p.click(".more")
	p.counts(".member", 300)
	p.click(".more")
	p.counts(".member", 1)
	p.quiet()
}

func run(t *testing.T, name string) reports.Report {
	t.Helper()
	text, _ := scenarios.Read(name)
	s, _, err := scenario.Load(name, text)
	if err != nil {
		t.Fatal(err)
	}
	l := check.Loaded{Name: name, Scenario: s}
	course := check.NewCourse(l, check.Lanes|check.Stories)
	r, err := check.Run(t.Context(), l, course)
	if err != nil {
		t.Fatal(err)
	}
	course.Tell(&r)
	if r.At != clock.At(s.Duration) {
		t.Fatalf("the run ended at %v", r.At.SinceStart())
	}
	return r
}

// page writes the report and returns its address.
func page(t *testing.T, r reports.Report) string {
	t.Helper()
	var b bytes.Buffer
	if err := reports.HTML(&b, r); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "page.html")
	if err := os.WriteFile(path, b.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
	return (&url.URL{Scheme: "file", Path: path}).String()
}

// tab is a page in a browser.
type tab struct {
	testing.TB
	context.Context

	mutex    sync.Mutex
	messages []string // of the console, and what else went wrong
}

// open opens an address in a browser of its own.
func open(t testing.TB, address string, before ...chromedp.Action) *tab {
	t.Helper()
	if !installed() {
		t.Skip("there is no Chromium here to look at pages with; nothing else is left out")
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.WSURLReadTimeout(patience))
	if os.Getuid() == 0 {
		options = append(options, chromedp.NoSandbox)
	}
	ctx, cancel = chromedp.NewExecAllocator(ctx, options...)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	p := &tab{TB: t, Context: ctx}
	chromedp.ListenTarget(ctx, p.listen)
	p.do(append(append([]chromedp.Action{log.Enable()}, before...), chromedp.Navigate(address))...)
	return p
}

// installed reports whether there is a browser under a name that chromedp looks for.
func installed() bool {
	for _, name := range []string{"headless_shell", "headless-shell", "chromium", "chromium-browser", "google-chrome", "google-chrome-stable"} {
		if _, err := exec.LookPath(name); err == nil {
			return true
		}
	}
	return false
}

func (p *tab) listen(event any) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	switch e := event.(type) {
	case *runtime.EventConsoleAPICalled:
		p.messages = append(p.messages, fmt.Sprintf("console.%s", e.Type))
	case *runtime.EventExceptionThrown:
		p.messages = append(p.messages, e.ExceptionDetails.Error())
	case *log.EventEntryAdded:
		p.messages = append(p.messages, e.Entry.Text)
	}
}

// quiet holds that the page had nothing to complain of.
func (p *tab) quiet() {
	p.Helper()
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if len(p.messages) > 0 {
		p.Errorf("the browser says: %s", strings.Join(p.messages, "\n"))
	}
}

func (p *tab) do(actions ...chromedp.Action) {
	p.Helper()
	p.does("the page", actions...)
}

func (p *tab) does(what string, actions ...chromedp.Action) {
	p.Helper()
	if err := chromedp.Run(p.Context, actions...); err != nil {
		p.Fatalf("%s: %v", what, err)
	}
}

func (p *tab) click(selector string) {
	p.Helper()
	p.does(selector, chromedp.Click(selector, chromedp.ByQuery))
}

func (p *tab) evaluate(expression string) string {
	p.Helper()
	var got any
	p.do(chromedp.Evaluate(expression, &got))
	return fmt.Sprint(got)
}

// counts holds how many elements there are.
func (p *tab) counts(selector string, want int) {
	p.Helper()
	if got := p.evaluate(fmt.Sprintf("document.querySelectorAll(%q).length", selector)); got != fmt.Sprint(want) {
		p.Errorf("there are %s of %s, want %d", got, selector, want)
	}
}

// says holds that the text of an element has these parts.
func (p *tab) says(selector string, parts ...string) {
	p.Helper()
	text := p.evaluate(fmt.Sprintf("document.querySelector(%q).textContent", selector))
	for _, part := range parts {
		if !strings.Contains(text, part) {
			p.Errorf("%s does not say %q but %q", selector, part, text)
		}
	}
}
