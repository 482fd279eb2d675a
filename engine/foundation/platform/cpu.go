package platform

import (
	"io/fs"
	"os"
	"path"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// CPUTime returns the processor time that this process has used, or 0 if that is unknown.
func CPUTime() time.Duration {
	var usage unix.Rusage
	if unix.Getrusage(unix.RUSAGE_SELF, &usage) != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// CPULimit returns how many processors this process may use. Unlike GOMAXPROCS, it is not rounded up, and can be less than one.
func CPULimit() float64 { return cpuLimit(os.DirFS("/"), float64(runtime.GOMAXPROCS(0))) }

// cpuLimit returns the least of a limit and the quotas of the process's control group and its ancestors.
func cpuLimit(root fs.FS, limit float64) float64 {
	for line := range strings.Lines(readText(root, "proc/self/cgroup")) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(rest, ":")
		isVersion2 := controllers == ""
		if !isVersion2 && !slices.Contains(strings.Split(controllers, ","), "cpu") {
			continue
		}
		for group = path.Clean("/" + group); ; group = path.Dir(group) {
			if quota, limited := quotaOf(root, path.Join("sys/fs/cgroup", controllers, group), isVersion2); limited {
				limit = min(limit, quota)
			}
			if group == "/" {
				break
			}
		}
	}
	return limit
}

func quotaOf(root fs.FS, dir string, isVersion2 bool) (processors float64, limited bool) {
	var quota, period string
	if isVersion2 {
		quota, period, _ = strings.Cut(readText(root, dir+"/cpu.max"), " ")
	} else {
		quota = readText(root, dir+"/cpu.cfs_quota_us")
		period = readText(root, dir+"/cpu.cfs_period_us")
	}
	q, _ := strconv.ParseFloat(quota, 64) // "max", -1 and a missing file all mean no limit
	p, _ := strconv.ParseFloat(period, 64)
	return q / p, q > 0 && p > 0
}

// readText returns "" for a file that cannot be read.
func readText(root fs.FS, name string) string {
	text, _ := fs.ReadFile(root, name)
	return strings.TrimSpace(string(text))
}
