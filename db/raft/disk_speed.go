package raft

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"
)

// syncTime measures an fsync of a few KiB in dir: the best of three, since a disk that is busy for
// a moment is not slow.
func syncTime(dir string) (best time.Duration, err error) {
	const tries, fast = 3, 10 * time.Millisecond // a faster disk does not change any timeout
	f, err := os.OpenFile(filepath.Join(dir, "sync-probe"), os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	var page [4096]byte
	best = math.MaxInt64
	for range tries {
		began := time.Now()
		if _, err := f.WriteAt(page[:], 0); err != nil {
			return 0, err
		}
		if err := f.Sync(); err != nil {
			return 0, err
		}
		best = min(best, time.Since(began))
		if best < fast {
			break
		}
	}
	return best, nil
}

// diskSpeed is the speed of this node's disk, which the election timeout depends on.
type diskSpeed struct {
	*replica
	sync           atomic.Int64  // nanoseconds of an fsync, as measured last
	warnedElection time.Duration // the election timeout of the last warning
}

// DiskSync is the time of an fsync on this node's disk, as measured when it started or last had no
// leader; 0 before.
func (d *diskSpeed) DiskSync() time.Duration { return time.Duration(d.sync.Load()) }

// measureDisk updates sync.
func (d *diskSpeed) measureDisk() error {
	took, err := d.cfg.measureSync(d.cfg.Dir)
	if err != nil {
		return fmt.Errorf("measure the disk speed of %s: %w", d.cfg.Dir, err)
	}
	d.sync.Store(int64(took.Round(time.Microsecond)))
	return nil
}

// electionTimeout is the election timeout for the slowest disk. It logs a warning if the workers'
// lease is too short for it, and again when it gets much worse.
func (d *diskSpeed) electionTimeout(sync time.Duration) time.Duration {
	election := d.cfg.electionTimeout(sync)
	lease := d.cfg.minWorkerLease(election)
	if lease == 0 || election == d.cfg.Election || election <= d.warnedElection*3/2 {
		return election
	}
	d.warnedElection = election
	d.cfg.Log.Warn("slow disks: electing a new master may take longer than the workers' lease, and tasks would stop meanwhile",
		"disk_sync", sync, "election_up_to", d.cfg.maxElectionTime(election), "lease", d.cfg.WorkerLease,
		"hint", fmt.Sprintf("put the state directory of every node (seatunnel.seikan.state-dir) on a faster disk, or set seatunnel.seikan.lease-ms to %d or more on all", lease.Milliseconds()))
	return election
}
