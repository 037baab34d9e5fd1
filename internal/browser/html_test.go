//go:build browser

// Package browser_test looks at pages in a headless Chromium, as a reader would.
package browser_test

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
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
	noScript := command(emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	p := open(t, page(t, run(t, "clients/stall-join")), noScript)
	p.does("the drawing", chromedp.WaitVisible(chromedp.CSS(".picture svg")))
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

// Without this, tab.quiet could pass on a page with errors.
func TestTabRecordsErrors(t *testing.T) {
	p := open(t, `data:text/html,<img src="file:///none"><script>console.log("logged"); throw Error("thrown")</script>`)
	for _, want := range []string{"file:///none", "logged", "thrown"} {
		for !strings.Contains(p.console(), want) {
			if p.Err() != nil {
				t.Fatalf("the console lacks %q:\n%s", want, p.console())
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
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

// step is an action without a result.
type step = chromedp.Action[chromedp.Void]

// command returns a step that sends a DevTools command.
func command[P, R any](method cdp.Command[P, R], params P) step {
	return chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, method, params)
		return err
	})
}

// tab is a page in a browser.
type tab struct {
	testing.TB
	context.Context

	mutex    sync.Mutex
	messages []string // of the console, and what else went wrong
}

// open opens an address in a browser of its own.
func open(t testing.TB, address string, before ...step) *tab {
	t.Helper()
	if !installed() {
		t.Skip("there is no Chromium here to look at pages with; nothing else is left out")
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	options := chromedp.DefaultExecAllocatorOptions[:]
	if os.Getuid() == 0 {
		options = append(options, chromedp.NoSandbox)
	}
	ctx, cancel = chromedp.NewExecAllocator(ctx, options...)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	p := &tab{TB: t, Context: ctx}
	go p.listen(chromedp.Console(ctx))
	p.do(before...)
	p.do(chromedp.Navigate(address))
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

func (p *tab) listen(console iter.Seq2[chromedp.ConsoleMessage, error]) {
	for message, err := range console {
		if err != nil {
			return // the tab is closed
		}
		p.mutex.Lock()
		p.messages = append(p.messages, message.String())
		p.mutex.Unlock()
	}
}

// quiet holds that the page had nothing to complain of.
func (p *tab) quiet() {
	p.Helper()
	if messages := p.console(); messages != "" {
		p.Errorf("the browser says: %s", messages)
	}
}

func (p *tab) console() string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return strings.Join(p.messages, "\n")
}

func (p *tab) do(actions ...step) {
	p.Helper()
	p.does("the page", actions...)
}

func (p *tab) does(what string, actions ...step) {
	p.Helper()
	if err := chromedp.Do(p.Context, actions...); err != nil {
		p.Fatalf("%s: %v", what, err)
	}
}

// result runs an action and returns its value.
func (p *tab) result[T any](what string, action chromedp.Action[T]) T {
	p.Helper()
	value, err := chromedp.Run(p.Context, action)
	if err != nil {
		p.Fatalf("%s: %v", what, err)
	}
	return value
}

func (p *tab) click(selector string) {
	p.Helper()
	p.does(selector, chromedp.Click(chromedp.CSS(selector)))
}

func (p *tab) evaluate(expression string) string {
	p.Helper()
	return fmt.Sprint(p.result(expression, chromedp.Evaluate[any](expression)))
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
