package bench

import (
	"flag"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

var (
	baseline = flag.String("baseline", "", "the released simulate `BINARY`, for TestWorkloads")
	current  = flag.String("current", "", "the `BINARY` to compare with it")
)

// workload is a file of the workloads directory, with changes.
type workload struct {
	file, variant string
	sets          []string
}

// run returns a function that runs the workload and reports its CPU time. It adds the elapsed time to a total.
func (w workload) run(t *testing.T, elapsed *time.Duration, command string, flags ...string) func() time.Duration {
	file, err := os.ReadFile("workloads/" + w.file + ".toml")
	if err != nil {
		t.Fatal(err)
	}
	text, args := string(file), append([]string{"run", "-"}, flags...)
	if w.variant == "g1" {
		text = strings.Replace(text, "pauses = [", `pauses = ["g1", `, 1)
	}
	for _, set := range w.sets {
		args = append(args, "--set", set)
	}
	return func() time.Duration {
		run := exec.Command(command, args...)
		run.Stdin = strings.NewReader(text)
		began := time.Now()
		if out, err := run.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		*elapsed += time.Since(began)
		return run.ProcessState.UserTime() + run.ProcessState.SystemTime()
	}
}

// TestWorkloads compares two builds on production-like scenarios. make bench-workloads builds both.
func TestWorkloads(t *testing.T) {
	if *baseline == "" || *current == "" {
		t.Skip("needs -baseline and -current")
	}
	compare := func(title string, rounds int, all []workload, flags ...string) {
		part := table{title: title, head: []string{"workload", "release", "this build", "speedup", "elapsed speedup"}}
		for _, w := range all {
			name := strings.TrimSpace(w.file + " " + w.variant)
			t.Run(title+" "+name, func(t *testing.T) {
				// The release runs between the two halves, so that a drift in the machine's speed cancels out.
				var released, built time.Duration
				run := w.run(t, &built, *current, flags...)
				first, before := turns(rounds, run)[0], w.run(t, &released, *baseline, "--no-verify")()
				after := (first + turns(rounds, run)[0]) / 2
				part.rows = append(part.rows, []string{name, span(before), span(after), times(before, after),
					times(released, built/time.Duration(2*rounds))})
			})
		}
		part.show()
	}
	var plain, long []workload
	for _, file := range []string{"spring-day", "idle-week", "librdkafka-day", "franz-day"} {
		plain = append(plain, workload{file: file})
		long = append(long, workload{file: file}, workload{file: file, variant: "g1"})
	}
	for _, w := range [][2]string{
		{"librdkafka-day", "sarama"}, {"librdkafka-day", "kafka-python"}, {"librdkafka-day", "franz-go"},
		{"franz-day", "aiokafka"}, {"franz-day", "kafka-go"}, {"franz-day", "kafkajs"},
	} {
		long = append(long, workload{w[0], w[1], []string{"fleet.orders.client=" + w[1]}})
	}
	compare("skip-quiet", 3, long, "--skip-quiet", "--no-verify")
	compare("skip-quiet, also comparing options", 1, plain, "--skip-quiet")
	members := func(n string, sets ...string) []string {
		return append(sets, "fleet.parcels.count="+n, "topic.scans.partitions="+n)
	}
	compare("exact", 1, []workload{
		{"rate", "1,000/s", []string{"topic.scans.rate=1000/s"}},
		{"rate", "10,000/s", nil},
		{"large-hour", "", nil},
		{"roll-300", "1,000 members, 200m", members("1000", "duration=200m")},
		{"roll-300", "1,000 members, 140s", members("1000", "duration=140s")},
		{"roll-300", "10,000 members, 140s", members("10000", "duration=140s")},
	}, "--no-verify")
}
