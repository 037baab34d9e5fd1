// Simulate runs Kafka consumer groups on a virtual clock: "simulate run FILE" tells how often a group
// rebalanced, why, and who held it up; "simulate check PATH" tests scenarios against what they expect.
//
// It exits with 0 when all is well, 1 when an expectation failed, lint found an error or two runs differ, 2 for
// a bad scenario, flag or input, 3 when an invariant of its own broke or a run spins, and 130 when it was interrupted.
// Results go to standard output, everything else to standard error.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"simulate/check"
	"simulate/internal/textfmt"
	"simulate/scenarios"
)

func main() { os.Exit(run()) }

// run carries out the command line and returns the exit code.
func run() int {
	signal.Ignore(syscall.SIGPIPE) // writes to a closed pipe return an error instead
	t := newTerminal()
	root := newRoot(t)
	// Both steps change the whole process, so they stay out of newRoot. Cobra never frees a command with completions.
	addCompletion(root)
	if c, _, err := root.Find(os.Args[1:]); err == nil {
		reserveHeap(c.Name())
	}
	err := root.Execute()
	var ended *verdictError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &ended):
		return exitCodes[ended.verdict]
	}
	fmt.Fprintln(t.stderr, err)
	if strings.HasPrefix(err.Error(), "unknown command") && check.Open(os.Args[1], scenarios.Read).Err == nil {
		fmt.Fprintln(t.stderr, "To run a scenario, use: simulate run "+textfmt.ShellWord(os.Args[1]))
	}
	return 2
}
