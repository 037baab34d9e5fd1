package main

import (
	"os"
	"runtime/debug"
	"sync/atomic"
)

// ballast gives the heap a minimum size, for which Go has no setting. Its pages are never touched. A small simulation
// keeps little and allocates much, so it would otherwise spend a third of its time in the garbage collector.
var ballast atomic.Value

// reserveHeap sizes the ballast for a command.
func reserveHeap(command string) {
	switch command {
	case "sweep", "tune":
		ballast.Store(make([]byte, 64<<20))
	case "run", "check", "explain", "diff", "reproduce":
		ballast.Store(make([]byte, 12<<20))
	case "analyze": // it keeps much and allocates little
		if os.Getenv("GOGC") == "" {
			debug.SetGCPercent(50)
		}
	}
}
