//go:build !windows && (!unix || aix || solaris)

package filelock

func try(uintptr) bool { return true }
