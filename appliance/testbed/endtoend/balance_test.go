//go:build cdc

package endtoend

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// TestEveryNodeDoesItsShare adds, restarts, drains and kills nodes while their jobs copy changes. (P14)
func TestEveryNodeDoesItsShare(t *testing.T) {
	seeds.Variation(t)
	env := parts.Env(t, "postgres", "POSTGRES_ADDR", "POSTGRES_DB", "POSTGRES_USER", "POSTGRES_PASSWORD")
	m := newMirrors(t, env, 3, testbed.Options{Lease: 20 * time.Second}) // outlasts a change of master on a busy machine
	m.Gate("hurry-rebalancing").Release()
	m.start(8)
	if m.spread() != 1 {
		t.Fatalf("the jobs are placed on %v", m.homes())
	}

	moves := m.interruptions(func() {
		m.join()
		wait.For(t, "the new node has its share", func() bool { return m.spread() == 0 })
	})
	interruptedOnce(t, moves, m.jobsOn(m.spare), "moved to balance the cluster")
	list := m.Nodes[0].Run("seikan", "node", "list")
	if balanced := regexp.MustCompile(` 2 +2\.0 +32/\d+ MiB\n`); len(balanced.FindAllString(list, -1)) != len(m.Nodes) {
		t.Errorf("not all nodes show two subtasks of 16 MiB:\n%s", list)
	}

	homes := m.homes()
	interruptedOnce(t, m.interruptions(m.restartAll), m.jobs, "is restarting")
	if after := m.homes(); !maps.Equal(after, homes) {
		t.Errorf("the jobs ran on %v, and after the restarts on %v", homes, after)
	}
	if m.Logged("WARN", "a node's process has ended") > 0 {
		t.Error("the master warns about an announced restart")
	}

	drained := m.spare
	own := m.jobsOn(drained)
	interruptedOnce(t, m.interruptions(func() {
		drained.Run("seikan", "node", "drain", drained.Addr)
		drained.Restart()
		m.WaitHealthy()
	}), own, "is draining")
	if err := drained.REST("GET", "/-/ready", "", nil); err == nil {
		t.Error("load balancers see the drained node as ready")
	}
	wait.NoError(t, "the drained node passes the probe of Kubernetes", func() error { return drained.REST("GET", "/-/ready?drained=ok", "", nil) })

	killed := m.Others(drained, m.WaitMaster())[0]
	own = m.jobsOn(killed)
	interruptedOnce(t, m.interruptions(killed.Kill), own, "was lost")
	if jobs := m.jobsOn(drained); len(jobs) > 0 {
		t.Errorf("the drained node runs %v", jobs)
	}
	drained.Run("seikan", "node", "drain", drained.Addr, "--off")
	wait.For(t, "the node gets jobs after its drain", func() bool { return len(m.jobsOn(drained)) > 0 })
	m.compare()
}

// interruptedOnce checks that each of the jobs, and no other, has one interruption, whose message contains reason.
func interruptedOnce(t *testing.T, got map[string][]string, jobs []string, reason string) {
	t.Helper()
	if len(got) != len(jobs) {
		t.Fatalf("the interruptions are %q, want %q for %v", got, reason, jobs)
	}
	for _, id := range jobs {
		if len(got[id]) != 1 || !strings.Contains(got[id][0], reason) {
			t.Fatalf("job %s is interrupted by %q, want once by %q", id, got[id], reason)
		}
	}
}

// BenchmarkBalance measures how a cluster with the default timing shares 24 CDC jobs. It needs -benchtime 1x.
func BenchmarkBalance(b *testing.B) {
	const jobs = 24
	server := parts.Own(b, "postgres")
	run := func(name string, nodes int, measure func(*testing.B, *mirrors)) {
		b.Run(name, func(b *testing.B) {
			m := newMirrors(b, server.Env, nodes, testbed.Options{})
			m.start(jobs)
			measure(b, m)
			m.compare()
		})
	}
	for nodes := 2; nodes <= 5; nodes++ {
		run(fmt.Sprint("workers=", nodes), nodes, func(b *testing.B, m *mirrors) { b.ReportMetric(float64(m.spread()), "spread") })
	}
	run("join", 3, func(b *testing.B, m *mirrors) {
		began := time.Now()
		moves := m.interruptions(func() {
			m.join()
			wait.For(b, "the new node has its share", func() bool { return m.spread() <= 1 })
			b.ReportMetric(time.Since(began).Seconds(), "balanced-s")
			time.Sleep(2*time.Minute - time.Since(began))
		})
		b.ReportMetric(float64(m.spread()), "spread")
		b.ReportMetric(float64(len(moves)), "moved-jobs")
		b.ReportMetric(m.longestGap(began), "longest-gap-s")
	})
	run("kill", 3, func(b *testing.B, m *mirrors) {
		b.ReportMetric(float64(len(m.interruptions(m.Nodes[1].Kill)))/jobs, "restarted/job")
	})
	run("restart", 3, func(b *testing.B, m *mirrors) {
		began := time.Now()
		most := 0
		for _, messages := range m.interruptions(m.restartAll) {
			most = max(most, len(messages))
		}
		b.ReportMetric(float64(most), "most-interruptions")
		b.ReportMetric(m.longestGap(began), "longest-gap-s")
	})
	b.Run("capacity", func(b *testing.B) {
		one, three := jobsHeld(b, 1), jobsHeld(b, 3)
		b.ReportMetric(float64(one), "jobs-on-1")
		b.ReportMetric(float64(three), "jobs-on-3")
	})
}

// longestGap returns the most seconds for which a target has got no new row since a time.
func (m *mirrors) longestGap(since time.Time) float64 {
	m.t.Helper()
	gaps := m.overMirrors("SELECT arrived, arrived - lag(arrived) OVER (ORDER BY arrived) AS gap FROM %s WHERE value = 'kept'")
	text := m.psql(fmt.Sprintf("SELECT extract(epoch FROM max(gap)) FROM %s WHERE arrived > '%s'", gaps, since.Format(time.RFC3339Nano)))
	seconds, err := strconv.ParseFloat(text, 64)
	m.check(err)
	return seconds
}

// jobsHeld returns how many jobs of 64 MiB start on nodes of 256 MiB before one is rejected.
func jobsHeld(b *testing.B, nodes int) int {
	c := startCluster(b, nodes, testbed.Options{Seikan: []string{"memory-bytes: 256m"}})
	defer c.Close()
	text := strings.Replace(endless, "checkpoint.interval = 200", fmt.Sprint("memory.bytes = ", 64<<20), 1)
	for held := 0; ; held++ {
		id := c.Submit(c.Nodes[0], text)
		wait.For(b, "the job starts or fails", func() bool { return slices.Contains([]string{"RUNNING", "FAILED"}, c.status(id)) })
		if c.status(id) == "FAILED" {
			return held
		}
		c.WaitTasks(id, 2)
	}
}
