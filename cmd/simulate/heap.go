package main

import "sync"

// ballast gives the heap a minimum size, for which Go has no setting. Its pages are never touched. A small simulation
// keeps little and allocates much, so it would otherwise spend a third of its time in the garbage collector.
var ballast = sync.OnceValue(func() []byte { return make([]byte, 12<<20) })
