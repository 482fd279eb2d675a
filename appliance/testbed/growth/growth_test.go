//go:build processes

package growth

import (
	"flag"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
	"seikan/engine/runtime/rpc"
)

var (
	workerCount = flag.Int("workers", 100, "number of hollow workers")
	jobCount    = flag.Int("jobs", 20000, "number of jobs on the hollow workers")
	storingJobs = flag.Int("storing", 2000, "how many of those jobs store a checkpoint at each barrier; the others are idle")
	window      = flag.Duration("window", time.Minute, "how long rates are measured; a minute covers the periodic work evenly")
	profilePath = flag.String("master-profile", "", "absolute path for a CPU profile of the master, which takes 30 s more")
)

// defaultInterval is the checkpoint interval in the seatunnel.yaml of the packages.
const defaultInterval = 10 * time.Second

// asInstalled prepares a benchmark, and returns options for nodes that run the released program with its defaults.
func asInstalled(b *testing.B) testbed.Options {
	b.ReportMetric(0, "ns/op") // leaves it out
	b.Setenv("GOGC", "")       // a value for the compiler must not reach the nodes
	return testbed.Options{Programs: []string{testbed.Seikan(b)}, Masters: masters, Interval: defaultInterval}
}

// report also logs a figure, because a benchmark that fails prints no metrics.
func report[N int | int64 | float64](b *testing.B, value N, unit string) {
	b.Helper()
	b.ReportMetric(float64(value), unit)
	if testing.Verbose() {
		b.Logf("%10.2f %s", float64(value), unit)
	}
}

// BenchmarkHollowWorkers measures the master of a large cluster, and fails if its death restarts a task. Run it with -benchtime 1x.
func BenchmarkHollowWorkers(b *testing.B) {
	idleJobs := *jobCount - *storingJobs
	if *workerCount < 1 || *storingJobs < 0 || idleJobs < 0 {
		b.Fatal("-workers must be at least 1, and -storing between 0 and -jobs")
	}
	c := startHollow(b, *workerCount, asInstalled(b))
	began := time.Now()
	c.startJobs(idle, idleJobs)
	c.startJobs(changing, *storingJobs)
	report(b, time.Since(began).Seconds(), "start-s")
	reportSpread(b, c)
	if err := wait.Poll(func() error { return c.resting(idleJobs) }); err != nil {
		b.Errorf("the figures below are those of an overloaded cluster: %v", err)
	}

	master := c.WaitMaster()
	reportRates(b, c, master)
	if *profilePath != "" {
		profile(b, master)
	}
	reportFailover(b, c)
}

func reportSpread(b *testing.B, c *hollowCluster) {
	subtasks := make([]int, len(c.workers))
	for i, w := range c.workers {
		for _, task := range w.Tasks() {
			if task.Role == rpc.Subtask && task.State == rpc.Running {
				subtasks[i]++
			}
		}
	}
	report(b, slices.Min(subtasks), "fewest-subtasks")
	report(b, slices.Max(subtasks), "most-subtasks")
}

func reportRates(b *testing.B, c *hollowCluster, master *testbed.Node) {
	began := time.Now()
	before, barriers := c.cost(), c.barriers.Load()
	connections := trafficOf(b, master.PID())
	cpu := cpuShares(b, *window, master.PID(), c.Others(master)[0].PID(), os.Getpid())
	seconds := time.Since(began).Seconds()
	after := c.cost()
	report(b, float64(c.barriers.Load()-barriers)/seconds, "barriers/s")
	report(b, float64(after.checkpoints-before.checkpoints)/seconds, "checkpoints/s")
	report(b, float64(after.raftEntries-before.raftEntries)/seconds, "raft-entries/s")
	report(b, float64(after.taskEntries-before.taskEntries)/seconds, "tasks-in-sessions/s")
	report(b, float64(trafficOf(b, master.PID()).since(connections))/1000/seconds, "master-kB/s")
	report(b, cpu[0], "master-%core")
	report(b, cpu[1], "follower-%core")
	report(b, cpu[2], "hollow-%core")
	report(b, residentMiB(b, master.PID()), "master-MiB")
	report(b, residentMiB(b, os.Getpid()), "hollow-MiB")
	if c.WaitMaster() != master {
		b.Error("the master has changed during the measurement")
	}
}

func profile(b *testing.B, n *testbed.Node) {
	const written = "wrote a CPU profile"
	before := n.Logged(written)
	n.Signal(syscall.SIGUSR2)
	time.Sleep(30 * time.Second) // searching the log would compete with the node
	wait.For(b, "the profile is written", func() bool { return n.Logged(written) > before })
	data, err := os.ReadFile(n.Path("state/cpu.pprof"))
	check(b, err)
	check(b, os.WriteFile(*profilePath, data, 0o644))
}

// reportFailover kills the master. All times count from then.
func reportFailover(b *testing.B, c *hollowCluster) {
	started, ended := c.started.Load(), c.ended.Load()
	expired := c.expiries()
	report(b, ended, "tasks-ended-before-kill")
	report(b, expired, "leases-expired-before-kill")

	old := c.WaitMaster()
	epoch, killed := c.killMaster(old)
	c.workers[0].waitOtherMaster(b, old.Addr)
	report(b, time.Since(killed).Seconds(), "election-s")
	c.waitAdopted(epoch)
	var renewed, known, leaseAges []float64
	for _, w := range c.workers {
		seen := w.tap.observation()
		renewed = append(renewed, seen.renewed.at.Sub(killed).Seconds())
		known = append(known, seen.known.at.Sub(killed).Seconds())
		leaseAges = append(leaseAges, seen.leaseAge.Seconds())
	}
	report(b, slices.Min(renewed), "first-renewal-s")
	report(b, slices.Max(renewed), "all-renewed-s")
	report(b, slices.Max(leaseAges), "oldest-lease-s")
	report(b, slices.Max(known), "all-tasks-known-s")

	time.Sleep(c.config.Lease + 2*defaultInterval) // the master may yet declare a worker lost, and a checkpoint may fail
	started, ended = c.started.Load()-started, c.ended.Load()-ended
	report(b, c.expiries()-expired, "leases-expired")
	report(b, ended, "tasks-ended")
	report(b, started, "tasks-restarted")
	if started+ended > 0 {
		b.Fatalf("after the master's death, %d tasks have ended and %d have started", ended, started)
	}
	c.startJobs(idle, 1) // a master that decides nothing would restart nothing either
}

// waitOtherMaster returns as soon as the worker has heard of an election. Polling would be less exact.
func (w *hollowWorker) waitOtherMaster(b *testing.B, old string) {
	changes, cancel := w.Raft.LeaderChanges()
	defer cancel()
	timeout := time.After(wait.Timeout)
	for addr := w.MasterAddr(); addr == "" || addr == old; addr = w.MasterAddr() {
		select {
		case <-changes:
		case <-timeout:
			b.Fatal(wait.TimedOut, "another master")
		}
	}
}
