package main

import (
	"bytes"
	"math"
	"strings"
	"testing"
	"time"

	"simulate/internal/progress"
	"simulate/internal/runner"
)

func TestStatusAppearsAfterASecondAndYieldsToOutput(t *testing.T) {
	var screen bytes.Buffer
	start := time.Now()
	s := &status{screen: &screen, silent: start}
	s.Begin("simulating", 4)
	s.refresh(start)
	s.Add(1)
	s.refresh(start.Add(statusAfter / 2))
	s.refresh(start.Add(30 * time.Second))
	if _, err := (erasing{&screen, s}).Write([]byte("report\n")); err != nil {
		t.Fatal(err)
	}
	const line = "simulating: 25%, about 1m30s left"
	if want := "\r" + line + "\r\r" + strings.Repeat(" ", len(line)) + "\rreport\n"; screen.String() != want {
		t.Errorf("got %q, want %q", &screen, want)
	}
}

func TestStatusCountsRunsOnlyOnATerminal(t *testing.T) {
	for _, c := range []struct {
		live, quiet bool
		runs        float64
	}{{true, false, 1}, {true, true, 0}, {false, false, 0}} {
		term := &terminal{stderr: &bytes.Buffer{}, live: c.live, quiet: c.quiet}
		loaded, err := new(input).load(term, "slow-poll")
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := term.working(1)
		_, err = runner.Run(ctx, loaded)
		stop()
		if done := progress.From(ctx).Read().Done; err != nil || math.Abs(done-c.runs) > 1e-9 {
			t.Errorf("%+v: counted %v runs, error %v", c, done, err)
		}
	}
}
