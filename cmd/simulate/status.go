package main

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"simulate/internal/progress"
)

// statusAfter is how long a command may be silent before it shows its progress.
const statusAfter = time.Second

// status is a line of progress that is rewritten in place. Any other output erases it first.
type status struct {
	progress.Meter
	screen io.Writer

	mu     sync.Mutex
	width  int       // of the line on the screen
	silent time.Time // since when the command has printed nothing
	stage  int
	began  time.Time // of that stage
}

// working is interruptible for a command that starts with so many runs, and shows their progress on a terminal.
func (t *terminal) working(runs int) (context.Context, context.CancelFunc) {
	ctx, stop := interruptible(context.Background())
	if !t.live || t.quiet {
		return ctx, stop
	}
	stdout, stderr := t.stdout, t.stderr
	s := &status{screen: stderr, silent: time.Now()}
	s.Begin("simulating", int64(runs))
	t.stdout, t.stderr = erasing{stdout, s}, erasing{stderr, s}
	var ticking sync.WaitGroup
	ticking.Go(func() {
		for ticks := time.Tick(statusAfter / 10); ; {
			select {
			case now := <-ticks:
				s.refresh(now)
			case <-ctx.Done():
				return
			}
		}
	})
	return progress.With(ctx, &s.Meter), func() {
		stop()
		ticking.Wait()
		s.show("")
		t.stdout, t.stderr = stdout, stderr
	}
}

func (s *status) refresh(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	state := s.Read()
	if state.Stage != s.stage {
		s.stage, s.began = state.Stage, now
	}
	if now.Sub(s.silent) >= statusAfter {
		s.show(statusLine(state, now.Sub(s.began)))
	}
}

func (s *status) show(line string) {
	if line != "" || s.width > 0 {
		_, _ = fmt.Fprintf(s.screen, "\r%-*s\r", s.width, line) // progress is not worth an error
	}
	s.width = len(line)
}

func statusLine(s progress.State, spent time.Duration) string {
	switch {
	case s.Label == "":
		return ""
	case s.Done <= 0 || s.Done >= s.Total:
		return fmt.Sprintf("%s: %v so far", s.Label, spent.Round(time.Second))
	}
	const longest = 1000 * time.Hour
	left, about := time.Duration(min(float64(spent)*(s.Total-s.Done)/s.Done, float64(longest))), "about"
	if s.AtMost {
		about = "up to"
	}
	return fmt.Sprintf("%s: %d%%, %s %v left", s.Label, int(100*s.Done/s.Total), about, max(time.Second, left.Round(time.Second)))
}

// erasing removes the status line before each write.
type erasing struct {
	io.Writer
	status *status
}

func (e erasing) Write(b []byte) (int, error) {
	e.status.mu.Lock()
	defer e.status.mu.Unlock()
	e.status.show("")
	n, err := e.Writer.Write(b)
	e.status.silent = time.Now()
	return n, err
}
