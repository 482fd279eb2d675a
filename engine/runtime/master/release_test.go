package master

import (
	"testing"

	"seikan/engine/runtime/rpc"
)

func TestARunStaysOffNodesThatLackItsDefaults(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		run, node string
		excluded  bool
	}{
		{"", "", false},
		{"0.2.0", "", false},
		{"0.2.0", "0.3.0", false},
		{"0.3.0", "", true},
		{"0.3.0", "0.3.0", false},
		{"0.4.0", "0.3.0", true},
	} {
		r := nodeCapacity{node: &NodeSnapshot{Info: rpc.NodeInfo{Release: c.node}}}
		if why := r.excludes(JobSnapshot{Summary: &PlanSummary{OldestRelease: c.run}}); (why != rejection{}) != c.excluded {
			t.Errorf("%+v: %q", c, why)
		}
	}
}
