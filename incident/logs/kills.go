package logs

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
)

// kill is a report of Kubernetes or Compose that it killed a container. It names no group and often no time, so it decides
// no verdict. The reader passes it on as a warning.
type kill struct {
	word  []byte // a cheap test before the pattern
	line  *regexp.Regexp
	shows string
}

var kills = []kill{
	{
		[]byte("OOMKilled"),
		regexp.MustCompile(`^\s*"?[Rr]eason"?:\s+"?OOMKilled|^(\S+\s+){1,2}\d+/\d+\s+OOMKilled\s|^\s*"OOMKilled": true`),
		"an OOM kill. If it hit this consumer at that time, fix its memory first: no timeout helps",
	},
	{
		[]byte(" probe, will be restarted"),
		regexp.MustCompile(`Container \S+ failed (liveness|startup) probe`),
		"a restart for a failed probe. If it hit this consumer at that time, find out why the probe fails",
	},
	{
		[]byte("The node was low on resource"),
		regexp.MustCompile(`(\bEvicted\s.*|^\s*"?[Mm]essage"?:\s+"?)The node was low`),
		"a pod that its node evicted. If that is this consumer, check its resource requests",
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
