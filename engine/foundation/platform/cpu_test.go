package platform

import (
	"testing"
	"testing/fstest"
)

func TestTheCPULimitIsTheLeastQuota(t *testing.T) {
	const groups = "sys/fs/cgroup/"
	for want, files := range map[float64]map[string]string{
		4:    {},
		1.5:  {"proc/self/cgroup": "0::/a/b\n", groups + "a/b/cpu.max": "max 100000\n", groups + "a/cpu.max": "150000 100000\n"},
		0.5:  {"proc/self/cgroup": "0::/of/the/host\n", groups + "cpu.max": "50000 100000\n"},
		0.25: {"proc/self/cgroup": "2:cpuset:/\n1:cpu,cpuacct:/a\n", groups + "cpu,cpuacct/a/cpu.cfs_quota_us": "25000\n", groups + "cpu,cpuacct/a/cpu.cfs_period_us": "100000\n", groups + "cpu,cpuacct/cpu.cfs_quota_us": "-1\n"},
	} {
		root := fstest.MapFS{}
		for name, text := range files {
			root[name] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := cpuLimit(root, 4); got != want {
			t.Errorf("%v: got %v, want %v", files, got, want)
		}
	}
}
