//go:build processes

package endtoend

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"syscall"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/storage/open"
)

// monkey injects random faults that a cluster must survive while it forms, joins nodes, restores, and runs
// jobs. It deletes disks only where the product promises to survive that: one of three while the others are
// intact, or all if there is a backup.
type monkey struct {
	*cluster
	random    *rand.Rand
	client    *api.Client
	jobs      []numberedJob
	rows      []int // row counts of the jobs at the last check
	clusterID string
	began     time.Time // start of the round
	did       []string  // faults of the round
	spared    bool      // no more disks may be deleted
	ending    []bool    // has received SIGTERM
	paused    []bool
	folder    string // directory of the storages
}

// TestClusterSurvivesRandomFaults kills, starts, pauses, stops, and removes nodes and deletes disks while
// jobs run. After each round all nodes run again and must vote in one cluster, the same as before unless all
// disks were lost, and the jobs must continue. At the end no row may be missing or duplicated. (P1, P2)
func TestClusterSurvivesRandomFaults(t *testing.T) {
	t.Parallel()
	seeds.Each(t, 1, 10, monkeyRounds)
}

func monkeyRounds(t *testing.T, seed uint64) {
	rounds := seeds.Count(4, 12) // there are four kinds
	keys, folder := storageKeys(t, open.Local)
	o := withBackups(keys, folder, "monkey")
	o.Lease, o.Seikan = 2*time.Second, []string{"drain-seconds: 5"}
	c := startCluster(t, 3, o)
	m := &monkey{cluster: c, random: rand.New(rand.NewPCG(seed, 3)), client: c.Client(), ending: make([]bool, 3), paused: make([]bool, 3), folder: folder}
	m.jobs = c.numbered(m.client, 3, "job.retry.interval.seconds = 0") // otherwise the delay grows with each lost node
	m.rows = make([]int, len(m.jobs))
	m.settle()
	var kinds []func()
	for round := range rounds {
		if len(kinds) == 0 {
			kinds = []func(){m.kills, m.losesDisk, m.removes, m.losesAll}
			m.random.Shuffle(len(kinds), func(i, k int) { kinds[i], kinds[k] = kinds[k], kinds[i] })
		}
		m.began = time.Now()
		m.did = nil
		m.spared = false
		kinds[0]()
		kinds = kinds[1:]
		m.settle()
		t.Logf("round %d, %v: %s", round, time.Since(m.began).Round(100*time.Millisecond), strings.Join(m.did, ", "))
	}
	c.finish(m.client, m.jobs)
}

// The kinds of rounds.

func (m *monkey) kills() {
	m.spared = true
	m.strikes(3 + m.random.IntN(6))
}

// losesDisk deletes the disk of one node at a random moment.
func (m *monkey) losesDisk() {
	m.strikes(m.random.IntN(4))
	m.takeDisk(m.random.IntN(3))
	m.strikes(1 + m.random.IntN(4))
}

// removes removes a dead node from the cluster. The node comes back with or without its disk.
func (m *monkey) removes() {
	gone := m.random.IntN(3)
	m.end(gone)
	m.pause()
	m.spared = true // even if the command fails
	m.order(gone, "remove")
	if m.random.IntN(2) == 0 {
		m.note("wipe %d", gone)
		m.Nodes[gone].Wipe()
	}
	m.strikes(1 + m.random.IntN(4))
}

// losesAll deletes all disks after a backup, and perhaps again while the cluster is being restored.
func (m *monkey) losesAll() {
	m.spared = true
	m.note("take all disks")
	m.disaster(m.client, m.jobs)
	longDead(m.t, m.folder)
	m.clusterID = ""
	for range 1 + m.random.IntN(2) {
		for range 1 + m.random.IntN(3) {
			for i := range m.Nodes {
				m.begin(i)
			}
			m.pause()
			m.strikes(m.random.IntN(3))
		}
		if m.random.IntN(3) == 0 {
			m.endAll()
			m.note("take all disks again")
			for i := range m.Nodes {
				m.Nodes[i].Wipe()
			}
			longDead(m.t, m.folder)
		}
	}
}

// strikes injects n faults, each after a pause.
func (m *monkey) strikes(n int) {
	for range n {
		m.pause()
		i := m.random.IntN(len(m.Nodes))
		switch k := m.random.IntN(16); {
		case k < 4:
			m.end(i)
		case k < 8:
			m.begin(i)
		case k < 9:
			m.endAll()
		case k < 10:
			for i := range m.Nodes {
				m.begin(i)
			}
		case k < 12:
			m.signal(i, syscall.SIGSTOP)
		case k < 14:
			m.signal(i, syscall.SIGCONT)
		case k < 15:
			m.signal(i, syscall.SIGTERM)
		default:
			m.order(i, "transfer")
		}
	}
}

// pause sleeps for a random time; short and long pauses are equally likely.
func (m *monkey) pause() {
	longest := 10 << m.random.IntN(9) // up to 2.5 s
	<-time.After(time.Duration(m.random.IntN(longest)) * time.Millisecond)
}

func (m *monkey) note(format string, args ...any) {
	m.did = append(m.did, fmt.Sprintf("%.1f ", time.Since(m.began).Seconds())+fmt.Sprintf(format, args...))
}

func (m *monkey) end(i int) {
	m.noneFailed()
	if m.Nodes[i].Running() {
		m.note("kill %d", i)
	}
	m.Nodes[i].Kill()
	m.ending[i], m.paused[i] = false, false
}

func (m *monkey) endAll() {
	for i := range m.Nodes {
		m.end(i)
	}
}

// begin starts a node if it is not running.
func (m *monkey) begin(i int) {
	m.noneFailed()
	if m.ending[i] && !m.Nodes[i].Running() {
		m.end(i)
	}
	if !m.Nodes[i].Running() {
		m.note("start %d", i)
		m.Nodes[i].Start()
	}
}

func (m *monkey) signal(i int, s syscall.Signal) {
	if !m.Nodes[i].Running() || (s == syscall.SIGTERM && m.ending[i]) { // a second SIGTERM would end it immediately, like SIGKILL
		return
	}
	m.note("%v %d", s, i)
	m.Nodes[i].Signal(s)
	switch s {
	case syscall.SIGTERM:
		m.ending[i] = true
	case syscall.SIGSTOP, syscall.SIGCONT:
		m.paused[i] = s == syscall.SIGSTOP
	}
}

func (m *monkey) takeDisk(i int) {
	if m.spared {
		return
	}
	m.end(i)
	m.note("wipe %d", i)
	m.Nodes[i].Wipe()
	m.spared = true
}

// order runs an administrator's command about a node through another node. The command may fail in the current
// state of the cluster; the round must succeed anyway.
func (m *monkey) order(about int, command string) {
	m.note("%s %d", command, about)
	cmd := m.Nodes[(about+1)%len(m.Nodes)].Home.Command("seikan", "cluster", command, m.Nodes[about].Addr)
	m.check(cmd.Start())
	defer time.AfterFunc(5*time.Second, func() { _ = cmd.Process.Kill() }).Stop() // the node may be dead or paused
	_ = cmd.Wait()
}

// noneFailed fails the test if a process has ended by itself.
func (m *monkey) noneFailed() {
	m.t.Helper()
	for i, n := range m.Nodes {
		switch exit := n.Exit(); {
		case exit == nil:
		case m.ending[i] && (exit.Success() || !exit.Exited()): // the signal may arrive before the handler is installed
		default:
			m.fail("node %d has ended by itself: %v", i, exit)
		}
	}
}

func (m *monkey) fail(format string, args ...any) {
	m.t.Helper()
	m.t.Logf("in this round: %s", strings.Join(m.did, ", "))
	m.t.Fatalf(format, args...)
}

// settle starts all nodes and waits until the cluster is healthy.
func (m *monkey) settle() {
	m.t.Helper()
	defer func() {
		if m.t.Failed() {
			m.t.Logf("in this round: %s", strings.Join(m.did, ", "))
		}
	}()
	for i := range m.Nodes {
		if m.paused[i] {
			m.signal(i, syscall.SIGCONT)
		}
	}
	for i := range m.Nodes {
		if m.ending[i] {
			m.Nodes[i].WaitExit()
		}
		m.begin(i)
	}
	wait.NoError(m.t, "all nodes vote in one cluster", m.healthy)
	m.waitMoving(m.client, m.jobs)
	for i, j := range m.jobs {
		wait.For(m.t, "job "+j.id+" writes more rows", func() bool {
			m.noneFailed()
			n := j.rows(m.t)
			more := n > m.rows[i]
			m.rows[i] = max(n, m.rows[i])
			return more
		})
	}
}

// healthy returns nil if the cluster is healthy. It fails the test if there are two clusters, or a different one than before.
func (m *monkey) healthy() error {
	m.noneFailed()
	for _, n := range m.Nodes {
		a, err := n.About()
		switch {
		case err != nil || !a.Ready:
			return fmt.Errorf("node %d is not ready: %v", n.Index, err)
		case m.clusterID != "" && a.ClusterID != m.clusterID:
			m.fail("node %d is in the cluster %s, not %s", n.Index, a.ClusterID, m.clusterID)
		}
		m.clusterID = a.ClusterID
	}
	return m.Healthy()
}
