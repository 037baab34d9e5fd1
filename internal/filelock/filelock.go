// Package filelock locks an open file against other processes. The lock is on
// the file itself, so it covers every path to it and leaves nothing to clean up
// after a crash.
package filelock

import "os"

// Try locks file until it is closed. It returns false if the lock is held
// elsewhere. It returns true where locks are not supported, as on some cluster
// file systems, so that work can go on there.
func Try(file *os.File) bool { return try(file.Fd()) }
