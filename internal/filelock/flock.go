//go:build unix && !aix && !solaris

package filelock

import "syscall"

func try(fd uintptr) bool {
	return syscall.Flock(int(fd), syscall.LOCK_EX|syscall.LOCK_NB) != syscall.EWOULDBLOCK
}
