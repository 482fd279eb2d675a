//go:build processes

package growth

import (
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

var (
	earlierRuns  = flag.Int("earlier-runs", 280, "number of runs that fill the state before BenchmarkWrites measures")
	measuredRuns = flag.Int("runs", 120, "number of runs during which BenchmarkWrites measures")
)

const runEvery = 5 * time.Second

// trickle is a stream of one row a second.
const trickle = `env { job.name = "trickle-%d", job.mode = STREAMING, read_limit.rows_per_second = 1 }
source { FakeSource { row.num = 1000000, schema { fields { id = int, name = string } } } }
sink { Console { log.print.data = false } }`

const smallRun = `env { job.name = "small" }
source { FakeSource { row.num = 100, schema { fields { id = int, name = string } } } }
sink { Console { log.print.data = false } }`

// BenchmarkWrites measures the bytes that three nodes with backups write to their disks, for two idle streams, two that trickle,
// and a small run every five seconds. The backups go to a directory, and count as the master's. Run it with -benchtime 1x.
func BenchmarkWrites(b *testing.B) {
	o := asInstalled(b)
	o.Masters = 0
	o.Backups = testbed.LocalStorage(b.TempDir())
	c := testbed.StartCluster(b, masters, o)
	for done := 0; done < *earlierRuns; done += clients {
		runAtOnce(b, c, done+1, min(clients, *earlierRuns-done))
	}
	for i, text := range []string{jobText(idle, 1, ""), jobText(idle, 2, ""), fmt.Sprintf(trickle, 1), fmt.Sprintf(trickle, 2)} {
		id := *earlierRuns + *measuredRuns + i + 1
		check(b, submitOnce(c, id, text))
		c.WaitStatus(fmt.Sprint(id), "RUNNING")
	}
	time.Sleep(3 * defaultInterval) // idle jobs skip their checkpoints from then on

	written := map[*testbed.Node]float64{}
	for _, n := range c.Nodes {
		written[n] = writtenMiB(b, n.PID())
	}
	var byMaster, byFollower float64
	tick := time.NewTicker(runEvery)
	defer tick.Stop()
	for i := range *measuredRuns {
		runAtOnce(b, c, *earlierRuns+i+1, 1)
		<-tick.C
		master := c.WaitMaster() // it may change on a busy machine
		for _, n := range c.Nodes {
			more := writtenMiB(b, n.PID()) - written[n]
			written[n] += more
			if n == master {
				byMaster += more
			} else {
				byFollower += more / (masters - 1)
			}
		}
	}
	report(b, byMaster*1024/float64(*measuredRuns), "master-KiB/run")
	report(b, byFollower*1024/float64(*measuredRuns), "follower-KiB/run")
}

// runAtOnce submits small runs with consecutive IDs, and waits until they have finished.
func runAtOnce(b *testing.B, c *testbed.Cluster, first, runs int) {
	var submits errgroup.Group
	for id := first; id < first+runs; id++ {
		submits.Go(func() error { return submitOnce(c, id, smallRun) })
	}
	check(b, submits.Wait())
	for id := first; id < first+runs; id++ {
		c.WaitStatus(fmt.Sprint(id), "FINISHED")
	}
}

// submitOnce submits a job until the cluster has it.
func submitOnce(c *testbed.Cluster, id int, text string) error {
	return wait.Poll(func() error {
		err := c.Nodes[0].Submit(fmt.Sprint(id), text)
		if err == nil {
			return nil
		}
		if job, _ := c.Job(fmt.Sprint(id)); job.Status != "" {
			return nil
		}
		return err
	})
}

// writtenMiB returns how much of the page cache a process has made dirty, which is what iotop shows.
func writtenMiB(t testing.TB, pid int) float64 {
	counters, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	check(t, err)
	return float64(numberAfter(t, string(counters), "\nwrite_bytes:")) / (1 << 20)
}
