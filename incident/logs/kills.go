package logs

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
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
		if k := &kills[i]; s.killsNoted&(1<<i) == 0 && bytes.Contains(line, k.word) && k.line.Match(line) {
			s.killsNoted |= 1 << i
			s.addWarning(fmt.Sprintf("line %d shows %s", number, k.shows))
		}
	}
}

// lastState collects the OOM kill of a pod's main container from the output of "kubectl describe pod".
type lastState struct {
	pod       string
	section   string // such as "Containers" or "Init Containers"
	seen      int    // containers of that section so far
	container string

	reason   Place // zero unless the container that is being described had one
	finished time.Time
	restarts int32
	complete bool
}

func (k *lastState) note(line []byte, place Place) {
	if k.pod == "" && !bytes.HasPrefix(line, []byte("Name:")) || k.complete {
		return
	}
	key, value, _ := strings.Cut(string(line), ":")
	name, value := strings.TrimSpace(key), strings.TrimSpace(value)
	switch indent := len(key) - len(strings.TrimLeft(key, " ")); {
	case key == "Name":
		*k = lastState{pod: value}
	case indent == 0:
		k.section, k.seen = name, 0
	case k.section != "Containers":
	case indent == 2:
		k.container, k.seen, k.reason, k.finished = name, k.seen+1, Place{}, time.Time{}
	case name == "Reason" && value == "OOMKilled" && k.reason.Line == 0:
		k.reason = place
	case name == "Finished" && k.reason.Line > 0 && k.finished.IsZero():
		k.finished, _ = time.Parse(time.RFC1123Z, value)
	case name == "Restart Count" && !k.finished.IsZero():
		n, _ := strconv.ParseInt(value, 10, 32)
		isMain := k.seen == 1 && !strings.HasSuffix(k.container, "-proxy") || strings.Contains(k.pod, k.container)
		k.restarts, k.complete = int32(n), isMain
	}
}

// containerKill returns the kill as a fatal error, once it is complete. Count is the number of restarts, and Details has the pod.
func (f *feed) containerKill(e *Event) bool {
	k := f.killed
	if !k.complete {
		return false
	}
	messages.OOMKill(e)
	e.Place, e.Count, e.Details = k.reason, k.restarts, &MemberDetails{ClientHost: k.pod}
	e.At, e.Zoned = f.calendar.Zone(Instant(k.finished.UnixNano()), 0, true)
	f.killed.complete, f.killed.finished = false, time.Time{}
	f.source.Warning = strings.Replace(f.source.Warning, "an OOM kill.", "an OOM kill at "+k.finished.UTC().Format(time.DateTime)+" UTC.", 1)
	return true
}

// mayHaveRunIn reports whether a pod is named after the group or the client of a loss.
func (l *loss) mayHaveRunIn(pod string) bool {
	words := func(name string) []string {
		return strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return r == '-' || r == '_' || r == '.' })
	}
	known := words(l.group + "-" + string(l.member))
	return slices.ContainsFunc(words(pod), func(word string) bool {
		general := len(word) < 3 || slices.Contains([]string{"consumer", "kafka", "service", "prod"}, word)
		return !general && slices.Contains(known, word)
	})
}
