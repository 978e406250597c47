//go:build linux

package platform

import (
	"io/fs"
	"syscall"
	"time"
	"unsafe"
)

// IsLinux says whether a real daemon can run here.
const IsLinux = true

// Now reads CLOCK_BOOTTIME, the clock of deadlines. Unlike that of package time, it goes on while the host sleeps.
func Now() time.Duration {
	const clockBoottime = 7
	var now syscall.Timespec
	_, _, errno := syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockBoottime, uintptr(unsafe.Pointer(&now)), 0)
	if errno != 0 {
		panic("bellwether: cannot read CLOCK_BOOTTIME: " + errno.Error())
	}
	return time.Duration(now.Nano())
}

// IsOurs reports whether the file belongs to the user of this process.
func IsOurs(file fs.FileInfo) bool { return int(file.Sys().(*syscall.Stat_t).Uid) == syscall.Geteuid() }
