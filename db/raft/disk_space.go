package raft

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// diskSpace is what the free disk space allows.
type diskSpace uint8

const (
	spaceOK        diskSpace = iota
	spaceLow                 // writes are refused
	spaceExhausted           // the node stops: SQLite's next write may fail on this node only
)

// diskSpaceOf decides. After spaceLow, it takes 10% more than the minimum to be spaceOK again.
func diskSpaceOf(free, minimum uint64, tightBefore bool) diskSpace {
	switch {
	case free < minimum/8:
		return spaceExhausted
	case free < minimum, tightBefore && free < minimum+minimum/10:
		return spaceLow
	}
	return spaceOK
}

func freeBytes(dir string) (uint64, error) {
	var s unix.Statfs_t
	if err := unix.Statfs(dir, &s); err != nil {
		return 0, fmt.Errorf("read the free disk space of %s: %w", dir, err)
	}
	return s.Bavail * uint64(s.Bsize), nil
}

// diskGuard refuses writes while disk space is low, and stops the node when the disk fails.
type diskGuard struct {
	*replica
	low       atomic.Bool   // too little disk space is free to accept writes
	free      atomic.Uint64 // free bytes, as measured last
	broken    atomic.Bool   // the disk failed and Fatal was called
	fatalOnce sync.Once

	saving sync.Mutex
	saved  string // the members that saveMembers has written last
}

// checkDiskSpace updates low. An error means that the node must stop.
func (d *diskGuard) checkDiskSpace() error {
	free, err := d.cfg.freeBytes(d.cfg.Dir)
	if err != nil {
		return err
	}
	d.free.Store(free)
	was := d.low.Load()
	now := diskSpaceOf(free, d.cfg.MinFreeBytes, was)
	d.low.Store(now != spaceOK)
	switch {
	case now == spaceExhausted:
		return d.diskLow()
	case now == spaceLow && !was:
		d.cfg.Log.Error("disk space is low: writes to the state store are refused", "error", d.diskLow())
	case now == spaceOK && was:
		d.cfg.Log.Info("enough disk space again: writes to the state store are accepted", "free_bytes", free)
	}
	return nil
}

func (d *diskGuard) diskLow() error {
	return fmt.Errorf("%w: %s has %d MiB free and needs %d MiB; free up disk space, no restart is needed",
		ErrDiskLow, d.cfg.Dir, d.free.Load()>>20, d.cfg.MinFreeBytes>>20)
}

// watch checks the disk space and saves the list of members while the node runs. rqlite reports a
// full disk only on the leader; a follower would silently fall behind the log, hence the short
// interval when little space is free.
func (d *diskGuard) watch() {
	const membersEvery = time.Second
	timer := time.NewTimer(0)
	defer timer.Stop()
	var listed time.Time
	for {
		select {
		case <-d.ctx.Done():
			return
		case <-timer.C:
		}
		was := d.low.Load()
		if err := d.checkDiskSpace(); err != nil {
			d.fatal(err)
			return
		}
		timer.Reset(diskCheckInterval(d.free.Load(), d.cfg.MinFreeBytes))
		if !was && d.low.Load() && d.IsLeader() && d.otherVoters() > 0 {
			_ = d.st().Stepdown(false, "") // another voter may have free space
		}
		if time.Since(listed) >= membersEvery {
			listed = time.Now()
			d.saveMembers()
		}
	}
}

// saveMembers writes the list of members if it has changed, unless disk space is low.
func (d *diskGuard) saveMembers() {
	d.saving.Lock()
	defer d.saving.Unlock()
	members, err := d.Members()
	text := fmt.Sprint(members)
	if err != nil || len(members) == 0 || text == d.saved || d.low.Load() {
		return
	}
	if err := rememberMembers(d.cfg.Dir, members); err != nil {
		d.cfg.Log.Warn("could not save the list of members", "error", err)
		return
	}
	d.saved = text
}

// checkSpaceForCopy returns ErrDiskLow if a copy of the database would leave too little free space.
func (d *diskGuard) checkSpaceForCopy() error {
	size, err := sizeOf(d.st().Path(), "db.sqlite", "db.sqlite-wal")
	if err != nil {
		return err
	}
	free, err := d.cfg.freeBytes(d.cfg.Dir)
	if err != nil {
		return err
	}
	if needs := size + d.cfg.MinFreeBytes; free < needs {
		return fmt.Errorf("%w for a copy of it: %s has %d MiB free and needs %d MiB; free up disk space", ErrDiskLow, d.cfg.Dir, free>>20, needs>>20)
	}
	return nil
}

// fatal ends this process: an entry that it failed to write is in the log, so its copy differs from
// the others'. After a restart the copy is rebuilt from the log.
func (d *diskGuard) fatal(err error) {
	d.broken.Store(true)
	d.fatalOnce.Do(func() {
		d.cfg.Fatal(fmt.Errorf("the disk of %s is full or failing, so this node stops: %w. Free up space or replace the disk, then restart the node",
			d.cfg.Dir, err))
	})
}
