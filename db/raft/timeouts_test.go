package raft

import (
	"math"
	"testing"
	"time"
)

// A worker stops its tasks after seven eighths of its lease.
func TestElectionFitsIntoWorkerLease(t *testing.T) {
	t.Parallel()
	for _, lease := range []time.Duration{time.Second, 2 * time.Second, 8 * time.Second, time.Minute} {
		c := Config{WorkerLease: lease}
		c.deriveTimeouts()
		if worst := 2*c.Heartbeat + 2*c.Election; worst > lease*7/8 {
			t.Errorf("with a lease of %v an election may take %v", lease, worst)
		}
		if c.Heartbeat > time.Second || c.LeaderLease > c.Heartbeat {
			t.Errorf("with a lease of %v: heartbeat %v, leader's lease %v", lease, c.Heartbeat, c.LeaderLease)
		}
	}
	c := Config{WorkerLease: time.Second, Heartbeat: 700 * time.Millisecond}
	c.deriveTimeouts()
	if c.Heartbeat != 700*time.Millisecond {
		t.Errorf("a heartbeat that is given becomes %v", c.Heartbeat)
	}
}

// If rounds end before the disks can store the votes, there is never a leader.
func TestElectionTimeoutAllowsForSlowDisks(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for _, c := range []struct{ lease, sync, election, longer time.Duration }{
		{8 * time.Second, 0, time.Second, 0},
		{8 * time.Second, 20 * ms, time.Second, 0},
		{8 * time.Second, 80 * ms, 1200 * ms, 0},
		{8 * time.Second, 200 * ms, 3 * time.Second, 10 * time.Second},
		{10 * time.Second, 200 * ms, 3 * time.Second, 0},
		{8 * time.Second, time.Minute, 10 * time.Second, 26 * time.Second},
		{8 * time.Second, math.MaxInt64, 10 * time.Second, 26 * time.Second},
		{time.Second, 10 * ms, time.Second / 6, 0},
		{time.Second, 20 * ms, 300 * ms, 3 * time.Second},
		{time.Second, 200 * ms, 3 * time.Second, 10 * time.Second},
	} {
		conf := Config{WorkerLease: c.lease}
		conf.deriveTimeouts()
		election := conf.electionTimeout(c.sync)
		if election.Truncate(ms) != c.election.Truncate(ms) {
			t.Errorf("with a lease of %v and disks of %v the election timeout is %v, not %v", c.lease, c.sync, election, c.election)
		}
		longer := conf.minWorkerLease(election)
		if longer != c.longer {
			t.Errorf("with a lease of %v and disks of %v a lease of %v is recommended, not %v", c.lease, c.sync, longer, c.longer)
		}
		if longer == 0 {
			continue
		}
		conf = Config{WorkerLease: longer}
		conf.deriveTimeouts()
		if again := conf.minWorkerLease(conf.electionTimeout(c.sync)); again != 0 {
			t.Errorf("disks of %v: the recommended lease of %v does not do, %v does", c.sync, longer, again)
		}
	}
}

// The fields of the libraries are what setCommitTimeout expects.
func TestIdleLeaderSendsLess(t *testing.T) {
	t.Parallel()
	n := single(t)
	if err := setCommitTimeout(n.inner(), time.Second); err != nil {
		t.Error(err)
	}
	write(t, n.LeaderStore(), op("a"))
}

func TestFullerDisksAreCheckedMoreOften(t *testing.T) {
	t.Parallel()
	const gib = 1 << 30
	for _, c := range []struct {
		free, enough uint64
		want         time.Duration
	}{{0, gib, 100 * time.Millisecond}, {gib, gib, 100 * time.Millisecond}, {gib + 4<<20, gib, 100 * time.Millisecond}, {2 * gib, gib, 500 * time.Millisecond},
		{100 * gib, gib, time.Second}} {
		if got := diskCheckInterval(c.free, c.enough); got != c.want {
			t.Errorf("with %d free of %d needed: %v, want %v", c.free, c.enough, got, c.want)
		}
	}
}

func TestReadPoolOfRqliteIsFound(t *testing.T) {
	t.Parallel()
	if !keepReaders(single(t).st()) {
		t.Error("this version of rqlite has other fields")
	}
}
