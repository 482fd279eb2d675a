package endtoend

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"
)

// pauseCopies pauses nodes for shorter and longer than their lease of 2 seconds, and kills some, while a cluster runs copies at the
// same time. A node that wakes up must not write what another one has written since. (P1, P2, P3)
func pauseCopies(t *testing.T, pairs []pair) {
	t.Parallel()
	if !seeds.ReleaseCheck() {
		pairs = pairs[:1]
	}
	seeds.Each(t, 1, 100, func(t *testing.T, seed uint64) {
		random := rand.New(rand.NewPCG(seed, 4))
		c := startCluster(t, 3, quick())
		gate, running := c.Gate("copy"), map[string]copying{} // by job
		gate.HoldAt(lastCopyKey / 4)
		for _, p := range pairs {
			one := newCopying(t, p, uniqueName("pause"), 2000)
			defer one.drop()
			parallelism := fmt.Sprintf("%d, job.retry.times = 100, job.retry.interval.seconds = 0", 1+random.IntN(3))
			running[c.Submit(c.Nodes[0], strings.Replace(one.text, "${parallelism}", parallelism, 1))] = one
		}
		// The first pause is longer than the lease, so that every seed has a node that wakes up after it was replaced.
		for fault, long := range []int{3000 + random.IntN(2500), 500 + random.IntN(5000), 500 + random.IntN(5000)} {
			n := c.WaitNode("a node with tasks", hasTasks)
			gate.HoldAt(lastCopyKey * (fault + 2) / 4)
			time.Sleep(time.Duration(random.IntN(1000)) * time.Millisecond)
			if fault > 0 && random.IntN(3) == 0 {
				t.Logf("kill node %d", n.Index)
				n.Kill()
				n.Start()
				continue
			}
			t.Logf("pause node %d for %d ms", n.Index, long)
			n.Pause()
			time.Sleep(time.Duration(long) * time.Millisecond)
			n.Continue()
		}
		gate.Release()
		for id, one := range running {
			c.WaitStatus(id, "FINISHED")
			one.check(t, "job "+id)
		}
	})
}
