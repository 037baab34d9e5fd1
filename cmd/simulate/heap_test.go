package main

import (
	"bytes"
	"runtime"
	"sync"
	"testing"
	"weak"
)

// reserveHeapOnce gives the commands that run inside the test process one ballast.
var reserveHeapOnce = sync.OnceFunc(func() { reserveHeap("tune") })

// The tests run thousands of commands in one process. If each stayed in memory, the garbage collector would slow them all.
func TestAFinishedCommandIsFreed(t *testing.T) {
	for _, args := range [][]string{{"run", "first-start"}, {"lint", "first-start"}, {"analyze", "testdata/broker.log"}} {
		output := new(bytes.Buffer)
		kept := weak.Make(output)
		root := newRoot(&terminal{stdout: output, stderr: output})
		root.SetArgs(args)
		if err := root.Execute(); err != nil {
			t.Fatal(err)
		}
		runtime.GC()
		runtime.GC() // a sync.Pool keeps its items for one cycle
		if kept.Value() != nil {
			t.Errorf("the output of %s is still reachable", args[0])
		}
	}
}
