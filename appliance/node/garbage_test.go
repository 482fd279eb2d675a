package node

import (
	"math"
	"testing"
	"time"
)

func TestOnlyBusyNodesWithSmallHeapsCollectLater(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name        string
		live, limit uint64
		elapsed     time.Duration
		want        int
	}{
		{"busy", 16 << 20, math.MaxInt64, time.Second, 400},
		{"no time has passed", 16 << 20, math.MaxInt64, 0, 400},
		{"idle", 16 << 20, math.MaxInt64, time.Minute, 100},
		{"large heap", 64 << 20, math.MaxInt64, time.Second, 100},
		{"low limit", 16 << 20, 256 << 20, time.Second, 100},
	} {
		if got := gcPercent(c.live, c.live, c.elapsed, c.limit); got != c.want {
			t.Errorf("%s: GOGC is %d, want %d", c.name, got, c.want)
		}
	}
}
