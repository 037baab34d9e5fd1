package check

import (
	"fmt"
	"strings"
)

const busy = `
duration = "5m"
[[topic]]
name       = "jobs"
partitions = 6
[[fleet]]
name   = "jobs"
topics = ["jobs"]
count  = 3
[[event]]
at  = "1m"
do  = "pause"
who = "jobs-2"
for = "2m"
`

// expecting adds expectations to a scenario: "state(jobs) == Stable | at 1m".
func expecting(text, lines string) string {
	var b strings.Builder
	b.WriteString(text)
	for line := range strings.Lines(lines) {
		that, when, _ := strings.Cut(strings.TrimSpace(line), "|")
		fmt.Fprintf(&b, "[[expect]]\nthat = %q\n", that)
		words := strings.Fields(when)
		for i := 0; i+1 < len(words); i += 2 {
			fmt.Fprintf(&b, "%s = %q\n", words[i], words[i+1])
		}
	}
	return b.String()
}
