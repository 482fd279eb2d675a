package raft

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Backup writes a consistent copy of this node's database to w: a standalone SQLite file. On the
// leader it contains everything that was Done before the call. It writes nothing to the disk, but
// returns ErrDiskLow unless the caller could store the copy there, since a full disk would stop the
// node. Snapshots wait for it, so w must not be slow.
func (n *Node) Backup(w io.Writer) error {
	if !n.HasReplica() {
		return fmt.Errorf("back up the state store: %w", n.explain(ErrNotLeader))
	}
	if err := n.disk.checkSpaceForCopy(); err != nil {
		return fmt.Errorf("back up the state store: %w", err)
	}
	if err := n.pages.copy(w, n.st(), DatabaseFile(n.cfg.Dir)); err != nil {
		return fmt.Errorf("back up the state store: %w", kindOf(err))
	}
	return nil
}

// sizeOf adds up the sizes of those files that exist.
func sizeOf(dir string, names ...string) (sum uint64, err error) {
	for _, name := range names {
		info, err := os.Stat(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return 0, err
		}
		sum += uint64(info.Size())
	}
	return sum, nil
}

// Stats are the numbers for status pages and metrics.
type Stats struct {
	ID, Addr, LeaderID, LeaderAddr string
	State                          string // Leader, Follower, Candidate or Shutdown
	Voter, Ready, DiskLow          bool
	Term, CommitIndex, Applied     uint64
	SnapshotIndex                  uint64
	DirBytes, LogBytes, FreeBytes  uint64
}

// Stats collects the numbers. It walks the state directory, so don't call it every second.
func (n *Node) Stats() (Stats, error) {
	all, err := n.st().Stats()
	if err != nil {
		return Stats{}, fmt.Errorf("read the statistics of the state store: %w", kindOf(err))
	}
	raft, _ := all["raft"].(map[string]any)
	number := func(key string) uint64 {
		v, _ := raft[key].(int64)
		return uint64(max(0, v))
	}
	s := Stats{ID: n.id, Addr: n.cfg.Advertise, DiskLow: n.disk.low.Load(), FreeBytes: n.disk.free.Load(),
		Term: number("term"), CommitIndex: number("commit_index"), Applied: number("applied_index"),
		SnapshotIndex: number("last_snapshot_index"), LogBytes: number("log_size")}
	s.LeaderID, s.LeaderAddr = n.Leader()
	s.State, _ = raft["state"].(string)
	s.Voter, _ = raft["voter"].(bool)
	s.Ready, _ = all["ready"].(bool)
	if size, ok := all["dir_size"].(int64); ok {
		s.DirBytes = uint64(size)
	}
	return s, nil
}
