package main

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"simulate/tuning"
)

// runsExtension ends the names of files of runs.
const runsExtension = ".runs.jsonl"

// part returns the shard that is wanted: that of --shard, or of the scheduler that runs this.
func (f *sweepFlags) part() (tuning.Shard, error) {
	switch f.shard {
	case "none":
		return tuning.Shard{}, nil
	case "":
		s, _, err := tuning.FromEnvironment(os.Getenv)
		return s, err
	}
	s, err := tuning.ParseShard(f.shard)
	if err != nil {
		return s, fmt.Errorf("--shard %s: %w", f.shard, err)
	}
	return s, nil
}

// open opens the file that keeps the runs, if there is to be one, and tells what part of them this is.
func (f *sweepFlags) open(t *terminal, s *tuning.Sweep) (*tuning.Store, error) {
	if f.state == "" && s.Shard.Of > 0 {
		f.state = fmt.Sprintf("%s-%d-of-%d%s", fileName(s.Plan.Scenario), s.Shard.Number, s.Shard.Of, runsExtension)
	}
	if f.state == "" {
		return nil, nil
	}
	if err := noScenario("--state", f.state); err != nil {
		return nil, err
	}
	store, err := s.Open(f.state)
	if err != nil {
		o := output{flag: "--state", path: f.state}
		return nil, o.wrong(err)
	}
	done, planned := s.Progress()
	if s.Shard.Of > 0 && !t.quiet {
		from := ""
		if _, variable, _ := tuning.FromEnvironment(os.Getenv); f.shard == "" {
			from = " (" + variable + ")"
		}
		fmt.Fprintf(t.stderr, "shard %v%s: %d runs, saved to %s\n", s.Shard, from, planned, f.state)
	}
	if done > 0 && !t.quiet {
		fmt.Fprintf(t.stderr, "%s has %d completed runs; resuming\n", f.state, done)
	}
	return store, nil
}

// fileName makes a name for a file of a text that anybody wrote.
func fileName(text string) string {
	plain := func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '_' {
			return r
		}
		return ' '
	}
	return cmp.Or(strings.Join(strings.Fields(strings.Map(plain, text)), "-"), "sweep")
}
