//go:build browser

package browser_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// servePlayground serves the site below a path, as GitHub Pages does. Any request but a plain GET of one of its files
// fails the test. A request to another origin would break the page's policy, which tab.quiet reports.
func servePlayground(t testing.TB) (address, dir string) {
	if dir = os.Getenv("PLAYGROUND_DIR"); dir == "" {
		t.Skip("PLAYGROUND_DIR is not set; run .ci/run playground")
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, below := strings.CutPrefix(r.RequestURI, "/site/")
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil || !below || r.Method != http.MethodGet {
			t.Errorf("unexpected request: %s %s", r.Method, r.RequestURI)
		}
		http.ServeFile(w, r, filepath.Join(dir, name))
	}))
	t.Cleanup(server.Close)
	return server.URL + "/site/", dir
}

type playground struct{ *tab }

func openPlayground(t testing.TB, fragment string, before ...step) playground {
	t.Helper()
	address, _ := servePlayground(t)
	p := playground{open(t, address+fragment, append([]step{chromedp.EmulateViewport(1400, 760)}, before...)...)}
	t.Cleanup(p.quiet)
	p.settle()
	return p
}

// js evaluates an expression and awaits it. $ finds an element.
func (p playground) js(format string, args ...any) string {
	p.Helper()
	const helpers = `const $ = (s) => document.querySelector(s);`
	code := fmt.Sprintf(format, args...)
	script := "(async () => {" + helpers + "return String(await (" + code + "))})()"
	return p.result(code, chromedp.Evaluate[string](script, chromedp.EvalAwaitPromise))
}

func (p playground) until(format string, args ...any) {
	p.Helper()
	for end := time.Now().Add(patience / 3); p.js("Boolean("+format+")", args...) != "true"; time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			p.Fatalf("timed out: %s\nstatus: %s", fmt.Sprintf(format, args...), p.js(`[...document.querySelectorAll(".status p")].map((e) => e.textContent)`))
		}
	}
}

func (p playground) settle() {
	p.Helper()
	p.until(`/ready|failed/.test($("#whatif").dataset.state)`)
}

func (p playground) shows(selector, text string) {
	p.Helper()
	p.until(`$(%q).textContent.includes(%q)`, selector, text)
}

func (p playground) is(expression, want string) {
	p.Helper()
	if got := p.js("%s", expression); got != want {
		p.Errorf("%s is %q, want %q", expression, got, want)
	}
}

func (p playground) set(selector, value string) {
	p.Helper()
	p.js(`$(%q).value = %q, ["input", "change"].map((e) => $(%[1]q).dispatchEvent(new Event(e, {bubbles: true})))`, selector, value)
	p.settle()
}

// example opens a built-in scenario by its link.
func (p playground) example(name string) {
	p.Helper()
	p.js(`new Promise((done) => { addEventListener("hashchange", done); location.hash = "example=%s&new"; })`, name)
	p.settle()
}

// press uses a control by keyboard.
func (p playground) press(selector, keys string) {
	p.Helper()
	p.js(`$(%q).focus()`, selector)
	p.do(chromedp.KeyEvent(keys))
	p.settle()
}

// screenshot saves the viewport if SCREENSHOT_DIR is set.
func (p playground) screenshot(name string) {
	if dir := os.Getenv("SCREENSHOT_DIR"); dir != "" {
		image := p.result("screenshot", chromedp.CaptureScreenshot())
		must(0, os.WriteFile(filepath.Join(dir, name+".png"), image, 0o644))
	}
}

func gzipped(data []byte) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	must(w.Write(data))
	must(0, w.Close())
	return b.Bytes()
}

func linkTo(text string) string {
	return "#scenario=" + base64.RawURLEncoding.EncodeToString(gzipped([]byte(text)))
}

const (
	shownDigest = `$("#whatif").dataset.digest`
	baseDigest  = `$("#whatif").dataset.baseline`
	shownTOML   = `$("#toml").value`
	smallFleet  = `duration = "10m"
topic = [{ name = "t", partitions = 6 }]
[[fleet]]
name = "f"
topics = ["t"]
count = 3
`
)

func TestPlaygroundLesson(t *testing.T) {
	p := openPlayground(t, "", chromedp.EmulateViewport(1400, 840))
	p.shows("#verdict", "STUCK REBALANCE")
	p.is(`$("#changed").hidden`, "true")
	p.shows("#states .active", "PreparingRebalance")
	p.shows("#owners .blocker", "invoice-writer-2")
	p.counts("#owners .unowned .partition", 8)
	p.shows("#timers", "max.poll.interval.ms: 2m00s left")
	p.screenshot("playground")

	p.press("#step-forward", kb.Enter)
	p.shows("#events .latest", "invoice-writer-2 has not polled within max.poll.interval.ms")
	p.shows("#timers", "expired")
	p.press("#step-back", kb.Enter)
	p.shows("#events .latest", "sends a join request")
	p.set("#cursor", "595")
	p.press("#play", kb.Enter)
	p.shows("#states .active", "Stable")
	p.press("#play", kb.Enter)
	p.shows("#play", "Play")

	p.press("#try", kb.Enter)
	p.shows("#changes", "→ cooperative-sticky")
	p.shows("#lesson", "the healthy consumers keep their partitions")
	p.counts("#figures div:first-child .ok", 1)
	p.set("#cursor", "480")
	p.counts("#owners .unowned", 0)
	p.screenshot("compared")
	p.set("#side", "before")
	p.counts("#owners .unowned .partition", 8)

	// An option gives the downtime of its row. The incident's expectations then fail, which is no alert.
	p.press("#restore", kb.Enter)
	p.until(`$("#advice").dataset.state == "ready"`)
	p.shows("#options .recommended", "cooperative-sticky")
	const option = "#options tbody tr:nth-child(2) "
	downtime := p.js(`$(%q).textContent`, option+"td:nth-child(2)")
	p.press(option+"button", kb.Enter)
	p.shows("#changes", "max.poll.interval.ms 5m → 1m")
	p.shows("#figures div:first-child", "→ "+downtime)
	p.shows("#expectations", "FAIL")
	p.counts("#alerts p", 0)

	p.press("#browse", kb.Enter)
	p.shows("#catalog-status", "scenarios")
	p.set("#search", "KEDA stall")
	p.press("#matches button", kb.Enter)
	p.shows("#about", "KEDA")
	p.example("kip-848/slow-poll")
	p.shows("#states .active", "Reconciling")
}

func TestPlaygroundWhatIf(t *testing.T) {
	downloads := t.TempDir()
	p := openPlayground(t, "", command(browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{
		Behavior: browser.SetDownloadBehaviorBehaviorAllow, DownloadPath: downloads,
	}))
	p.set("#example", "rolling-restart")
	first := p.js(shownDigest)
	last := first
	changed := func(text string) {
		t.Helper()
		now := p.js(shownDigest)
		if now == last || !strings.Contains(p.js(shownTOML), text) {
			t.Errorf("%s had no effect: %s", text, p.js(`$("#status p").textContent`))
		}
		p.is(baseDigest, first)
		last = now
	}
	for _, step := range [][3]string{
		{"#session", kb.ArrowLeft + kb.ArrowLeft, "= 25000"},
		{"#heartbeat", kb.ArrowRight, "heartbeat.interval.ms = 5000"},
		{"#members", kb.ArrowRight, "= 7\n"},
		{"#static", kb.ArrowDown, "static = true"},
		{"#add-pause", kb.Enter, `do = "pause"`},
		{"#add-crash", kb.Enter, "graceful = false"},
		{"#add-deployment", kb.Enter, `gap = "30s"`},
		{"#add-stall", kb.Enter, `do = "stall"`},
		{"#add-drop", kb.Enter, `do = "drop"`},
		{"#add-scale-up", kb.Enter, "to = 8"},
		{"#rate", kb.ArrowRight, `rate = "1/s"`},
		{"#per-record", kb.ArrowRight, `per-record = "1ms"`},
	} {
		p.press(step[0], step[1])
		changed(step[2])
	}
	p.set("#assignor", "cooperative-sticky")
	changed(`"cooperative-sticky"`)
	p.set("#protocol", "consumer")
	changed(`group.protocol = "consumer"`)
	p.shows("#status", "Removed for the consumer protocol: session.timeout.ms")
	p.screenshot("protocol")
	p.press("#undo", kb.Enter)
	p.set("#client", "sarama")
	changed(`client = "sarama"`)
	p.set("#protocol", "consumer")
	p.shows("#status", "Not applied: group.protocol consumer is not available for client sarama")
	p.is(`$("#protocol").value`, "classic")

	text := p.js(shownTOML)
	p.press("#restore", kb.Enter)
	p.is(shownDigest, first)
	p.press("#undo", kb.Enter)
	p.press("#download", kb.Enter)
	for ; ; time.Sleep(50 * time.Millisecond) {
		if got, err := os.ReadFile(filepath.Join(downloads, "scenario.toml")); string(got) == text {
			break
		} else if p.Err() != nil {
			t.Fatalf("downloaded %q, %v", got, err)
		}
	}

	p.press("#share", kb.Enter)
	p.shows("#status", "It contains the scenario")
	link := p.js("location.href")
	p.do(chromedp.Navigate("about:blank"), chromedp.Navigate(link))
	p.settle()
	p.is(shownTOML, text)
	p.is(shownDigest, last)
	p.is(baseDigest, first)
	p.press("#pin", kb.Enter)
	p.is(baseDigest, last)

	p.set("#toml", strings.Replace(smallFleet, "count", "cuont", 1))
	p.shows("#problems", "Line 6")
	p.shows("#gutter mark", "6")
	p.press("#problems button", kb.Enter)
	p.screenshot("error")
	p.do(chromedp.KeyEvent("count = 2"))
	p.shows("label[for=members] + b", "2")
	p.counts("#problems li", 0)

	p.press("#paste", kb.Enter)
	p.set("#config", "group.id=billing\nsession.timeout.ms=17000")
	p.screenshot("import")
	p.press("#import-run", kb.Enter)
	p.shows("#verdict", "billing")
	p.shows("label[for=session] + b", "17s")
}

func TestPlaygroundDigests(t *testing.T) {
	servePlayground(t) // skips before the build
	program := filepath.Join(t.TempDir(), "simulate")
	if out, err := exec.Command("go", "build", "-pgo=off", "-o", program, "simulate/cmd/simulate").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	p := openPlayground(t, "")
	for _, name := range []string{
		"slow-poll", "rolling-restart", "rolling-restart-cooperative", "gc-pause-long", "network-drop",
		"broker-restart", "crash-loop", "rollout-deployment", "autoscaler-lag", "streams-bounce",
	} {
		p.example(name)
		report := must(exec.Command(program, "run", name, "--no-verify", "--format", "json").Output())
		if digest := p.js(shownDigest); len(digest) != 16 || !bytes.Contains(report, []byte(strconv.Quote(digest))) {
			t.Errorf("%s: the command does not report the browser's digest %s", name, digest)
		}
	}
}

func TestPlaygroundDiagnose(t *testing.T) {
	p := openPlayground(t, "")
	p.js(`(async () => {
		const dataTransfer = new DataTransfer();
		dataTransfer.items.add(new File([await (await fetch("checkout-broker.log")).blob()], "private.log"));
		document.body.dispatchEvent(new DragEvent("drop", {dataTransfer, bubbles: true}));
	})()`)
	p.shows("#analysis", "private.log:4")
	p.set("#logs", string(must(os.ReadFile("../../docs/examples/checkout-consumer.log"))))
	p.shows("#analysis", "pasted.log")
	p.shows("#analysis", "Process pause")
	p.until(`!$("#reproduce-row").hidden`)
	p.screenshot("diagnose")
	p.press("#reproduce", kb.Enter)
	p.shows("#verdict", "checkout")
	p.press("#session", kb.ArrowRight+kb.ArrowRight)
	p.shows("#figures", "Healthy evictions1 → 0")
	p.screenshot("reproduced")
	p.is(`new Promise((done) => setTimeout(() => done(location.hash), 800))`, "")

	p.press("#share", kb.Enter)
	p.until("location.hash")
	shared := p.js(`import("./link.js").then((link) => Promise.all([...new URLSearchParams(location.hash.slice(1)).values()].map(link.decode)))`)
	if !strings.Contains(shared, "[[fleet]]") || strings.Contains(shared, ".log") || strings.Contains(shared, "has failed") {
		t.Errorf("the link contains:\n%s", shared)
	}
}

func TestPlaygroundTimeZones(t *testing.T) {
	p := openPlayground(t, "")
	local := string(must(os.ReadFile("../../docs/examples/checkout-broker.log")))
	p.click("#show-diagnose")
	p.set("#logs", regexp.MustCompile(`\[(\S+) (\S+),(\d+)\]`).ReplaceAllString(local, "[${1}T$2.${3}Z]"))
	for zone, evicted := range map[string]string{"UTC": "09:10:46", "Asia/Kathmandu": "14:55:46", "America/St_Johns": "05:40:46"} {
		p.set("#zone", zone)
		p.shows("#analysis", "checkout lost 1 member ("+evicted+")")
	}
	p.set("#zone", "Mars/Olympus")
	p.shows("body", "unknown time zone")
}

func TestPlaygroundMarkup(t *testing.T) {
	const markup = `<img/src=x>"></textarea></script><img/src=x>`
	p := openPlayground(t, linkTo(fmt.Sprintf("name = %q\ndescription = %[1]q\n%sgroup = %[1]q", markup, smallFleet)))
	staysText := func(selectors ...string) {
		t.Helper()
		for _, s := range selectors {
			p.shows(s, "<img")
		}
		p.is(`document.images.length`, "0")
	}
	staysText("#about", "#verdict", "#shown-group")
	p.js(`location.hash = "example=<img src=x>"`)
	staysText("#problems", "#status")

	path := filepath.Join(t.TempDir(), "<img src=x>.log")
	log := bytes.ReplaceAll(must(os.ReadFile("../../docs/examples/checkout-broker.log")), []byte("checkout"), []byte("<img/src=x>"))
	must(0, os.WriteFile(path, log, 0o644))
	p.press("#show-diagnose", kb.Enter)
	p.do(chromedp.SetUploadFiles(chromedp.CSS("#files"), []string{path}))
	staysText("#file-list", "#analysis", "#group", "#findings")
	p.press("#reproduce", kb.Enter)
	staysText("#origin")
}

func TestPlaygroundLimits(t *testing.T) {
	p := openPlayground(t, linkTo(smallFleet)[:40])
	p.shows("#status", "damaged")
	p.js("location.hash = %q", linkTo(strings.Repeat("#", 20<<20)))
	p.shows("#status", "in this link is too large")
	p.js("location.hash = %q", linkTo(strings.Replace(smallFleet, "= 3", "= 50000", 1)))
	p.shows("#status", "more than 1000 members")

	// Random processing times rule out fast-forward, so this would run for hours.
	endless := strings.NewReplacer("10m", "8000h", "= 3", "= 50").Replace(smallFleet) + `processing = { mean = "10ms" }`
	p.js("location.hash = %q", linkTo(endless))
	p.until(`$("#status.busy progress")?.value > 0`)
	p.screenshot("busy")
	p.press("#status .cancel", kb.Enter)
	p.shows("#status", "Cancelled")

	// A newer scenario replaces a long run without a click on Cancel.
	p.click("#retry")
	p.until(`$("#status.busy progress")?.value > 0`)
	p.set("#example", "slow-poll")
	p.shows("#verdict", "STUCK REBALANCE")
}

func TestPlaygroundOnADarkPhone(t *testing.T) {
	dark := command(emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: "dark"}},
	})
	p := openPlayground(t, "", chromedp.EmulateViewport(360, 780, chromedp.EmulateMobile), dark)
	fits := func(name string) {
		t.Helper()
		p.screenshot(name)
		p.is(`document.documentElement.scrollWidth <= 360`, "true")
	}
	p.until(`$("#advice").dataset.state == "ready"`)
	fits("phone")
	p.is(`getComputedStyle(document.body).backgroundColor`, "rgb(20, 24, 30)")
	p.is(`$("#picture").getBoundingClientRect().top + 200 < $("#controls").getBoundingClientRect().top`, "true")
	// The figures and the changed run stay between the top of the screen and the open drawer.
	p.click("#drawer")
	p.press("#poll", kb.ArrowLeft)
	p.is(`Math.round($("#outcome").getBoundingClientRect().top)`, "0")
	p.is(`Math.abs($("#controls").getBoundingClientRect().top - $("#picture .plot-area").getBoundingClientRect().bottom) < 30`, "true")
	fits("phone-drawer")
	p.click("#show-diagnose")
	p.click("#sample")
	p.shows("#findings", "EVICTION")
	fits("phone-diagnose")
}

// The budget is 6 MB, 3,000 ms to the first result and 200 ms per change. Only the size is the same on every machine.
func BenchmarkPlayground(b *testing.B) {
	_, dir := servePlayground(b)
	size := 0
	for _, file := range must(os.ReadDir(dir)) {
		size += len(gzipped(must(os.ReadFile(filepath.Join(dir, file.Name())))))
	}
	if size > 6e6 {
		b.Errorf("the site has %d bytes gzipped, more than 6 MB", size)
	}
	p := openPlayground(b, "")
	first := must(strconv.ParseFloat(p.js("performance.now()"), 64))
	p.example("rolling-restart") // it takes longer than the opening scenario
	var times []float64
	for b.Loop() {
		before := p.js(shownDigest)
		times = append(times, must(strconv.ParseFloat(p.js(`new Promise((done) => {
			const start = performance.now();
			$("#session").value = %d;
			$("#session").dispatchEvent(new Event("input", {bubbles: true}));
			new MutationObserver((_, observer) => {
				observer.disconnect();
				requestAnimationFrame(() => setTimeout(() => done(performance.now() - start))); // after the paint
			}).observe($("#whatif"), {attributeFilter: ["data-state"]});
		})`, len(times)%10), 64)))
		if p.js(shownDigest) == before {
			b.Fatal("the slider did not change the run")
		}
	}
	slices.Sort(times)
	b.ReportMetric(float64(size)/1e6, "MB-gzip")
	b.ReportMetric(first, "ms-first-result")
	b.ReportMetric(times[len(times)/2], "ms-median-change")
	b.ReportMetric(times[len(times)-1], "ms-max-change")
}
