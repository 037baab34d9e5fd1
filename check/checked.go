package check

import (
	"fmt"

	"simulate/internal/runner"
)

// Checked is what checking many scenarios came to.
type Checked struct {
	Files []CheckedFile // in the order in which they were named

	Passed, Failed, Interrupted int // files; Failed counts all that are neither of the others
}

// CheckedFile is what checking one scenario came to.
type CheckedFile struct {
	Name      string // a path, or the name of a shipped scenario
	IsPath    bool   // editors and CI systems find it
	Verdict   FileVerdict
	Problem   string // why there is no Report, each line with its place; "" when there is one
	Report    runner.Report
	Jitter    string // as in Source
	SkipQuiet string // as in Source
}

// FileVerdict says how checking one scenario ended.
type FileVerdict string

// The verdicts.
const (
	FilePassed      FileVerdict = "passed"
	FileFailed      FileVerdict = "failed"
	FileInterrupted FileVerdict = "interrupted"
	FileWrong       FileVerdict = "wrong"  // it cannot be read, or the scenario is wrong
	FileBroken      FileVerdict = "broken" // the simulator is wrong, or the run spins
)

// Tally writes "10 passed, 1 failed", and before it what was interrupted.
func (c *Checked) Tally() string {
	text := fmt.Sprintf("%d passed, %d failed", c.Passed, c.Failed)
	if c.Interrupted > 0 {
		text = fmt.Sprintf("%d interrupted, %s", c.Interrupted, text)
	}
	return text
}
