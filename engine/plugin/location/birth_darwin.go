package location

import (
	"fmt"
	"syscall"
)

// Birth identifies a file across renames and reboots, and differs for a later file with its inode. It is "" if that is not known.
func Birth(path string) string {
	var stat syscall.Stat_t
	if err := syscall.Stat(path, &stat); err != nil || stat.Birthtimespec.Nsec == 0 { // images give all files one round time
		return ""
	}
	return fmt.Sprint(stat.Ino, stat.Birthtimespec.Sec, stat.Birthtimespec.Nsec)
}
