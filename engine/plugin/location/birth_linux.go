package location

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// Birth identifies a file across renames and reboots, and differs for a later file with its inode. It is "" if that is not known.
func Birth(path string) string {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_INO|unix.STATX_BTIME, &stat)
	if err != nil || stat.Mask&unix.STATX_BTIME == 0 || stat.Btime.Nsec == 0 { // images give all files one round time
		return ""
	}
	return fmt.Sprint(stat.Ino, stat.Btime.Sec, stat.Btime.Nsec)
}
