//go:build faults

package faults

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

// Benchmarks of a cluster whose nodes all run on this machine: `make bench`. Each iteration runs once;
// -benchtime 5x returns the mean of five.

// product returns the options for a cluster with the default lease.
func product() testbed.Options {
	o := shared()
	o.Lease = 8 * time.Second
	return o
}

// since reports the mean duration in milliseconds.
func since(b *testing.B, name string, total time.Duration) {
	b.ReportMetric(float64(total.Microseconds())/1000/float64(b.N), name+"-ms")
}

// BenchmarkStart measures the time from the start of a node with an empty disk until REST responds, until the
// node accepts jobs, and until the first row of the first job is written.
func BenchmarkStart(b *testing.B) {
	for name, nodes := range map[string]int{"alone": 1, "joining": 3} {
		b.Run(name, func(b *testing.B) {
			c := testbed.StartCluster(b, nodes, product())
			master := c.WaitMaster()
			n := append(c.Others(master), master)[0]
			var rest, ready, row time.Duration
			for b.Loop() {
				began := time.Now()
				n.Wipe()
				n.Start()
				spin(b, "REST responds", func() bool { return n.REST(http.MethodGet, "/overview", "", nil) == nil })
				rest += time.Since(began)
				spin(b, "the node is ready", func() bool {
					a, _ := n.About()
					return a.Ready
				})
				ready += time.Since(began)
				said := printed(c.Nodes...)
				c.Submit(n, spreadText(2, 1000, 1))
				spin(b, "a row is written", func() bool { return printed(c.Nodes...) > said })
				row += time.Since(began)
			}
			since(b, "rest", rest)
			since(b, "ready", ready)
			since(b, "first-row", row)
		})
	}
}

// BenchmarkIdle measures the resource usage of an idle node for 30 seconds.
func BenchmarkIdle(b *testing.B) {
	c := testbed.StartCluster(b, 3, product())
	const long = 30
	usage := func(n *testbed.Node) (cpu, memory float64) {
		v, err := n.Metrics("process_cpu_seconds_total", "process_resident_memory_bytes")
		if err != nil {
			b.Fatal(err)
		}
		return v["process_cpu_seconds_total"], v["process_resident_memory_bytes"]
	}
	for b.Loop() {
		var before [3]float64
		for i, n := range c.Nodes {
			before[i], _ = usage(n)
		}
		time.Sleep(long * time.Second)
		master := c.WaitMaster()
		for i, n := range c.Nodes {
			role := "follower"
			if n == master {
				role = "master"
			}
			cpu, memory := usage(n)
			b.ReportMetric((cpu-before[i])*100/long, role+"-%core")
			b.ReportMetric(memory/(1<<20), role+"-MiB")
		}
	}
}

// BenchmarkOneRow measures the time from the submission of a job with one row until it is FINISHED.
func BenchmarkOneRow(b *testing.B) {
	for _, nodes := range []int{1, 3} {
		b.Run(fmt.Sprintf("nodes=%d", nodes), func(b *testing.B) {
			c := testbed.StartCluster(b, nodes, product())
			var took time.Duration
			once := func() {
				began := time.Now()
				id := c.Submit(c.Nodes[0], oneRow)
				for j := (testbed.Job{}); j.Status != "FINISHED"; time.Sleep(2 * time.Millisecond) {
					var err error
					if j, err = c.Nodes[0].Job(id); err != nil || j.Status == "FAILED" {
						b.Fatal(err, j)
					}
				}
				took += time.Since(began)
			}
			for range 5 {
				once()
			}
			took = 0
			for b.Loop() {
				for range 20 {
					once()
				}
			}
			since(b, "job", took/20)
		})
	}
}

const longRows = 60_000

// BenchmarkMasterGone measures, after the loss of the master, the longest time without a row of a job without
// tasks on it, and the time until there is a new master.
func BenchmarkMasterGone(b *testing.B) {
	for name, fault := range map[string]func(*testbed.Cluster, *testbed.Node){
		"killed":      func(_ *testbed.Cluster, n *testbed.Node) { n.Kill() },
		"paused":      func(_ *testbed.Cluster, n *testbed.Node) { n.Pause() },
		"cut off":     func(c *testbed.Cluster, n *testbed.Node) { c.Partition(n) },
		"transferred": func(c *testbed.Cluster, n *testbed.Node) { c.Lead(c.Others(n)[0]) },
	} {
		b.Run(name, func(b *testing.B) {
			var gap, usual, next time.Duration
			for b.Loop() {
				c := testbed.StartCluster(b, 3, product())
				free, reader := roles(c, c.WaitTasks(c.Submit(c.Nodes[0], spreadText(longRows, 2000, 1)), 2))
				c.Lead(free)
				enough := watch(b, reader)
				waitPrinted(b, reader, min(printed(reader)+4000, longRows))
				usual += enough()
				enough = watch(b, reader)
				began := time.Now()
				fault(c, free)
				if name != "transferred" {
					c.WaitMaster(c.Others(free)...)
				}
				next += time.Since(began)
				waitPrinted(b, reader, min(printed(reader)+4000, longRows))
				gap += enough()
				c.Close()
			}
			since(b, "usual-gap", usual)
			since(b, "gap", gap)
			since(b, "new-master", next)
		})
	}
}

// movable is a job that may run on any node and takes a checkpoint every two seconds.
const movable = `
env { job.name = "movable", parallelism = 1, checkpoint.interval = 2000, read_limit.rows_per_second = 1000, job.retry.times = 1000, job.retry.interval.seconds = 0 }
source { FakeSource { row.num = 1000000, split.num = 1000, split.read-interval = 0, schema { fields { id = bigint, name = string } } } }
sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 1 } ] } } }
`

// one runs a query for a number on an SQLite file.
func one(path, query string) (n int, err error) {
	db, err := sql.Open("sqlite", "file:"+path+"?mode=ro&_pragma=busy_timeout(5000)")
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	return n, db.QueryRow(query).Scan(&n)
}

// BenchmarkNodeGone measures the time from the loss of the node with the tasks until a checkpoint elsewhere
// commits new rows, and the number of writes to the state store.
func BenchmarkNodeGone(b *testing.B) {
	for name, fault := range nodeFaults {
		b.Run(name, func(b *testing.B) {
			var took time.Duration
			var writes, checkpoints int
			for b.Loop() {
				c := testbed.StartCluster(b, 3, product())
				id := c.Submit(c.Nodes[0], movable)
				free, reader := roles(c, c.WaitTasks(id, 2))
				c.Lead(free)
				stored := func(query string) int {
					n, err := one(storePath(b, free), query)
					if err != nil {
						b.Fatal(err)
					}
					return n
				}
				begun := func() int { return stored("SELECT last_checkpoint FROM pipeline WHERE id = 1 AND job_id = " + id) }
				reach := func(n int) {
					wait.NoError(b, fmt.Sprintf("checkpoint %d", n), func() error {
						if k := begun(); k < n {
							return fmt.Errorf("it is %d", k)
						}
						return nil
					})
				}
				reach(1)
				const steady = 4
				before := stored("SELECT max(seq) FROM op")
				reach(1 + steady)
				writes = writes + stored("SELECT max(seq) FROM op") - before
				checkpoints = checkpoints + steady
				began := time.Now()
				fault(c, reader)
				wait.NoError(b, "a checkpoint of another attempt", func() error {
					if stored("SELECT count(*) FROM checkpoint WHERE status = 'COMPLETED' AND attempt > 1 AND job_id = "+id) == 0 {
						return errors.New("there is none")
					}
					return nil
				})
				took += time.Since(began)
				c.Close()
			}
			since(b, "new-rows", took)
			b.ReportMetric(float64(writes)/float64(checkpoints), "writes/checkpoint")
		})
	}
}

// storePath returns the path of a node's replica of the state store.
func storePath(b *testing.B, n *testbed.Node) (path string) {
	b.Helper()
	err := filepath.WalkDir(n.Path("state"), func(p string, e os.DirEntry, err error) error {
		if err == nil && e.Name() == "db.sqlite" {
			path = p
		}
		return err
	})
	if err != nil {
		b.Fatal(err)
	}
	return path
}

// spin polls much more often than the package wait, so that the pauses do not distort a measurement.
func spin(b *testing.B, what string, condition func() bool) {
	b.Helper()
	for began := time.Now(); !condition(); time.Sleep(time.Millisecond) {
		if time.Since(began) > wait.Timeout {
			b.Fatal(wait.TimedOut, what)
		}
	}
}

// watch observes the rows that a node prints until the returned function is called, which returns the longest time without a new one.
func watch(b *testing.B, n *testbed.Node) (stop func() time.Duration) {
	ctx, cancel := context.WithCancel(b.Context())
	longest := make(chan time.Duration, 1)
	go func() {
		var most time.Duration
		for last, at := printed(n), time.Now(); ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
			if rows := printed(n); rows != last {
				last, at = rows, time.Now()
			}
			most = max(most, time.Since(at))
		}
		longest <- most
	}()
	return func() time.Duration {
		cancel()
		return <-longest
	}
}
