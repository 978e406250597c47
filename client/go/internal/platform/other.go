//go:build !linux

package platform

import (
	"io/fs"
	"time"
)

// IsLinux says whether a real daemon can run here.
const IsLinux = false

// Now reads the time of day, which a fake node and a program in another process have in common.
func Now() time.Duration { return time.Duration(time.Now().UnixNano()) }

// IsOurs is false, because no daemon is looked for here.
func IsOurs(fs.FileInfo) bool { return false }
