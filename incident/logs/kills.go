package logs

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"simulate/incident/logs/internal/messages"
)

// kill is a report of Kubernetes or Compose that it killed a container. It names no group and often no time, so the
// reader passes it on as a warning.
type kill struct {
	word  []byte // a cheap test before the pattern
	line  *regexp.Regexp
	shows string
}

var kills = []kill{
	{
		[]byte("OOMKilled"),
		regexp.MustCompile(`^\s*"?[Rr]eason"?:\s+"?OOMKilled|^(\S+\s+){1,2}\d+/\d+\s+OOMKilled\s|^\s*"OOMKilled": true`),
		"an OOM kill. If it hit this consumer in this incident, fix its memory first: no timeout helps",
	},
	{
		[]byte(" probe, will be restarted"),
		regexp.MustCompile(`Container \S+ failed (liveness|startup) probe`),
		"a restart for a failed probe. If it hit this consumer in this incident, find out why the probe fails",
	},
	{
		[]byte("The node was low on resource"),
		regexp.MustCompile(`(\bEvicted\s.*|^\s*"?[Mm]essage"?:\s+"?)The node was low`),
		"a pod that its node evicted. If that is this consumer, check its resource requests",
	},
	{
		[]byte("NodeNotReady"),
		regexp.MustCompile(`\b(Normal|Warning)\s+NodeNotReady\s`),
		"a node that was lost. If this consumer ran there, it had no chance to close",
	},
	{
		[]byte(" exited with code 137"),
		regexp.MustCompile(`^\S+ exited with code 137`),
		"a container that was killed (exit code 137). If that is this consumer, check its memory limit and its shutdown time",
	},
}

// noteKill warns about the first kill of each kind in a source.
func (s *Source) noteKill(line []byte, number int64) {
	for i := range kills {
		if k := &kills[i]; bytes.Contains(line, k.word) && k.line.Match(line) && !strings.Contains(s.Warning, k.shows) {
			s.addWarning(fmt.Sprintf("line %d shows %s", number, k.shows))
		}
	}
}

// lastState collects the OOM kill of a container from the output of "kubectl describe pod".
type lastState struct {
	reason   Place // zero unless the container that is being described had one
	finished time.Time
	restarts int32
	complete bool
	taken    bool // one was handed out
}

func (k *lastState) note(line []byte, place Place) {
	if k.reason.Line == 0 && !bytes.HasSuffix(line, []byte(" OOMKilled")) || k.complete {
		return
	}
	key, value, _ := strings.Cut(string(line), ":")
	switch value = strings.TrimSpace(value); strings.TrimSpace(key) {
	case "Reason":
		if k.finished.IsZero() && value == "OOMKilled" {
			k.reason = place
		}
	case "Finished":
		if k.finished.IsZero() { // a current state comes before the last one
			k.finished, _ = time.Parse(time.RFC1123Z, value)
		}
	case "Restart Count":
		n, _ := strconv.ParseInt(value, 10, 32)
		if k.restarts, k.complete = int32(n), true; k.finished.IsZero() {
			*k = lastState{taken: k.taken}
		}
	}
}

// containerKill returns the kill as a fatal error, once it is complete. Count is the number of restarts.
func (f *feed) containerKill(e *Event) bool {
	k := f.killed
	if !k.complete {
		return false
	}
	messages.OOMKill(e)
	e.Place, e.Count = k.reason, k.restarts
	e.At, e.Zoned = f.calendar.Zone(Instant(k.finished.UnixNano()), 0, true)
	f.killed = lastState{taken: true}
	f.source.Warning = strings.Replace(f.source.Warning, "an OOM kill.", "an OOM kill at "+k.finished.UTC().Format(time.DateTime)+" UTC.", 1)
	return true
}
