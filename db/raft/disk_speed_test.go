package raft

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
)

// disk takes a configurable time for an fsync.
type disk struct{ sync atomic.Int64 }

func (d *disk) take(sync time.Duration) *disk {
	d.sync.Store(int64(sync))
	return d
}

func (d *disk) of(c *Config) {
	c.measureSync = func(string) (time.Duration, error) { return time.Duration(d.sync.Load()), nil }
}

func (n *testNode) election() time.Duration { return n.inner().ReloadableConfig().ElectionTimeout }

func TestElectionTimeoutFollowsDiskSpeedAtStart(t *testing.T) {
	t.Parallel()
	log := &lockedBuffer{}
	slow := new(disk).take(100 * time.Millisecond)
	n := single(t, slow.of, func(c *Config) {
		c.WorkerLease = 2 * time.Second
		c.Log = slog.New(slog.NewTextHandler(log, nil))
	})
	if got := n.election(); got != 1500*time.Millisecond {
		t.Errorf("with a disk of 100 ms the election timeout is %v", got)
	}
	for _, want := range []string{"slow disks", "disk_sync=100ms", "seatunnel.seikan.lease-ms to 6000"} {
		if got := strings.Count(log.String(), want); got != 1 {
			t.Errorf("%q is said %d times, not once:\n%s", want, got, log)
		}
	}
}

// Disks may become slow after the start, and those of other nodes may be slower.
func TestDisksAreMeasuredAgainWithoutLeader(t *testing.T) {
	t.Parallel()
	disks := []*disk{new(disk), new(disk), new(disk)}
	var nodes []*testNode
	for _, d := range disks {
		nodes = append(nodes, mustOpen(t, t.TempDir(), "127.0.0.1:0", d.of))
	}
	if err := nodes[0].Bootstrap(); err != nil {
		t.Fatal(err)
	}
	nodes[0].ready(t)
	for _, n := range nodes[1:] {
		if err := n.Join(soon(t), []string{nodes[0].Addr()}, true); err != nil {
			t.Fatal(err)
		}
		n.ready(t)
	}
	if got := nodes[1].election(); got != nodes[1].cfg.Election {
		t.Fatalf("with a fast disk the election timeout is %v", got)
	}
	nodes[0].kill()
	disks[1].take(200 * time.Millisecond)
	nodes[1].rejoiner.outage.adaptElectionTimeout()
	nodes[2].rejoiner.outage.adaptElectionTimeout()
	for i, n := range nodes[1:] {
		if got := n.election(); got != 3*time.Second {
			t.Errorf("node %d: the slowest disk takes 200 ms and the election timeout is %v", i+1, got)
		}
	}
	disks[1].take(0)
	nodes[1].rejoiner.outage.adaptElectionTimeout()
	if got := nodes[1].election(); got != nodes[1].cfg.Election {
		t.Errorf("the disk is fast again and the election timeout is %v", got)
	}
	// Alone it finds no leader, and measures by itself.
	nodes[2].kill()
	disks[1].take(100 * time.Millisecond)
	wait.For(t, "the disk is measured", func() bool { return nodes[1].election() == 1500*time.Millisecond })
}

func TestDiskMeasurementLeavesNoFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for range 2 {
		if took, err := syncTime(dir); err != nil || took <= 0 {
			t.Errorf("%v, %v", took, err)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "*")); len(left) != 0 {
		t.Errorf("it leaves %v", left)
	}
	if _, err := syncTime(filepath.Join(dir, "none")); !os.IsNotExist(err) {
		t.Errorf("without a directory: %v", err)
	}
}
