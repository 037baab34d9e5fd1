package filelock

import "golang.org/x/sys/windows"

func try(fd uintptr) bool {
	// Windows blocks reads of a locked range, so lock a byte far past the end.
	at := &windows.Overlapped{OffsetHigh: 1 << 30}
	const flags = windows.LOCKFILE_EXCLUSIVE_LOCK | windows.LOCKFILE_FAIL_IMMEDIATELY
	return windows.LockFileEx(windows.Handle(fd), flags, 0, 1, 0, at) != windows.ERROR_LOCK_VIOLATION
}
