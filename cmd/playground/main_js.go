package main

import (
	"runtime/debug"
	"syscall/js"
)

func main() {
	// WebAssembly collects garbage on its only thread, so small runs are faster with fewer collections.
	debug.SetGCPercent(400)
	debug.SetMemoryLimit(512 << 20)
	js.Global().Set("simulate", js.FuncOf(func(_ js.Value, args []js.Value) any {
		message, files, progress, done := args[0].String(), args[1], args[2], args[3]
		contents := make([][]byte, files.Length())
		for i := range contents {
			contents[i] = make([]byte, files.Index(i).Length())
			js.CopyBytesToGo(contents[i], files.Index(i))
		}
		// A callback from JavaScript must not block.
		go func() { done.Invoke(handle(message, contents, func(share float64) { progress.Invoke(share) })) }()
		return nil
	}))
	select {}
}
