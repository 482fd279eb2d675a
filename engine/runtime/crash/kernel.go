package crash

import (
	"math"
	"os"
	"runtime/metrics"
	"strconv"
	"strings"
	"sync"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// oomKills is how many processes the kernel has killed for lack of memory since it has booted. Such a kill leaves no
// other trace that an unprivileged process can read: its control group is gone when it starts again.
type oomKills struct {
	Boot  string `json:"boot"`
	Count int64  `json:"count"`
}

// readOOMKills returns nil on systems other than Linux.
func readOOMKills() *oomKills {
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	count, known := procValue("/proc/vmstat", "oom_kill")
	if err != nil || !known {
		return nil
	}
	return &oomKills{Boot: strings.TrimSpace(string(boot)), Count: count}
}

// roseSince reports whether the kernel has killed a process since an earlier reading in the same boot.
func (k *oomKills) roseSince(before *oomKills) bool {
	return k != nil && before != nil && k.Boot == before.Boot && k.Count > before.Count
}

// procValue returns the number after a name in a file that has one name on each line.
func procValue(path, name string) (int64, bool) {
	text, _ := os.ReadFile(path) // then the name is not found
	_, rest, _ := strings.Cut(string(text), "\n"+name+" ")
	number, _, _ := strings.Cut(strings.TrimSpace(rest), "\n")
	value, err := strconv.ParseInt(strings.TrimSuffix(number, " kB"), 10, 64)
	return value, err == nil
}

// groupLimit returns the memory limit of the process's control group, in bytes.
var groupLimit = sync.OnceValue(func() int64 {
	limit, err := memlimit.FromCgroup()
	if err != nil {
		return math.MaxInt64
	}
	return int64(min(limit, math.MaxInt64))
})

// mayBeKilled reports whether a process with this much memory uses at least half of what its control group or the
// machine can give it.
func mayBeKilled(memory int64) bool {
	availableKB, known := procValue("/proc/meminfo", "MemAvailable:")
	nearGroupLimit := memory >= groupLimit()/2
	nearMachineLimit := known && memory >= availableKB<<10
	return nearGroupLimit || nearMachineLimit
}

// processMemory returns how many bytes the Go runtime has taken from the system.
func processMemory() int64 {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(samples)
	return int64(samples[0].Value.Uint64() - samples[1].Value.Uint64())
}
