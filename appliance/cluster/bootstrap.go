package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"seikan/appliance/cluster/member"
	"seikan/appliance/config"
	"seikan/db"
	"seikan/db/backup"
	"seikan/db/durable"
	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/runtime/checkpoint"
	"seikan/storage"
)

// Bootstrap forms a new cluster. If there are backups, the cluster starts with the newest good one, else with
// an empty state. Only the node that forms the cluster restores it, only if it has no state of its own, and the
// cluster accepts requests only once the restore is complete. A restore therefore never overwrites live data.
type Bootstrap struct {
	*Env
	Keys      *Keyring
	Authority *Authority

	doubt backup.UnreadableSince // since when the newest backup has been unreadable
}

// InitialState describes the backup that a new cluster starts with.
type InitialState struct {
	From  string    `json:"from"` // name of the backup; empty: none
	Taken time.Time `json:"taken"`
	By    string    `json:"by"` // byCommand or byNode; empty: an earlier version did not record it
	// Revoked is what a newer backup no longer grants.
	Revoked state.Revocations `json:"revoked,omitzero"`

	file string
}

// Who prepared a backup for a new cluster. Only the command is an administrator's decision, which forms a
// cluster even if another one may exist.
const (
	byCommand = "seikan restore"
	byNode    = "node"
)

// Where a prepared backup is stored, relative to the state directory.
const (
	pastDir  = "restore"
	pastFile = "state.db"
	pastNote = "restore.json"
)

// found forms a new cluster that waits for the planned number of voters. forced is an administrator's decision.
func (b *Bootstrap) found(ctx context.Context, d member.Decision, planned int, forced bool) error {
	if err := b.Keys.lookForKey(); err != nil {
		return err
	}
	doing := "this node forms the cluster, and looks for a backup of its state"
	b.WaitingFor.Store(&doing)
	p, err := b.InitialState(ctx)
	if err != nil {
		return fmt.Errorf("look for a backup to restore: %w", err)
	}
	bySetup := b.Authority.Network.BuiltIn.Requested() // which has told the administrator about the backups
	if p.By == byNode && !bySetup && !forced {
		if err := checkUnlisted(ctx, p, 1+len(d.Others)); err != nil {
			return err
		}
	}
	if p.From == "" {
		if b.Backups != nil && b.Guard.Key() != nil && !bySetup {
			b.Log.Warn("no backups of this cluster: starting with an empty state", "storage", b.Backups.String())
		}
		if err := b.Keys.makeKey(); err != nil {
			return err
		}
	} else {
		doing := fmt.Sprintf("restoring the state from backup %s of %s", p.From, p.Taken.Format(time.RFC3339))
		b.WaitingFor.Store(&doing)
	}
	if err := b.Disk.begin(); err != nil {
		return err
	}
	id := RandomID(16)
	err = b.Raft.BootstrapFrom(ctx, p.file, func(ctx context.Context, store db.Store) error {
		jobs := state.New(store, time.Now, state.RandomID)
		if p.From == "" {
			err = jobs.BeginIncarnation(ctx, id)
		} else if err = checkpoint.Recover(ctx, jobs, b.Blobs, id, p.From, b.Log); err == nil {
			err = errors.Join(b.restoreAccess(ctx, jobs, p), b.keyOfInitialState(ctx, jobs))
		}
		if err == nil {
			err = b.Authority.establish(ctx, jobs)
		}
		if err != nil {
			return err
		}
		return b.Disk.become(membershipFile{ID: id, Planned: planned}) // from here on, other nodes learn about the cluster and join
	})
	if err != nil {
		return err
	}
	b.Log.Info("formed a new cluster", "cluster", b.Config.ClusterName, "id", id, "why", d.Reason)
	if p.From != "" {
		b.Log.Warn("restored the cluster from a backup: changes made after the backup are lost", "backup", p.From, "taken", p.Taken)
	}
	return os.RemoveAll(filepath.Join(b.Config.StateDir, pastDir))
}

// InitialState returns the backup to start with: the one that `seikan restore` prepared, else the newest good
// one, which is looked up on every attempt. It fails if it cannot tell whether there is a backup, or if the
// cluster that wrote the backups is still alive, since its jobs would run twice.
func (b *Bootstrap) InitialState(ctx context.Context) (p InitialState, err error) {
	if p, ordered, err := b.ordered(); ordered || err != nil {
		return p, err
	}
	if b.Backups == nil {
		return InitialState{}, nil
	}
	both, ctx := errgroup.WithContext(ctx) // waiting for heartbeats takes a few seconds
	both.Go(func() error {
		err := backup.EnsureAbandoned(ctx, b.Backups, b.OwnBackups())
		if errors.Is(err, backup.ErrAlive) {
			err = fmt.Errorf("%w; for this node to join it, put its nodes into the member list (hazelcast.yaml); to replace it, stop them first; "+
				"to run both clusters, change cluster-name and the clusterName of the map-store", err)
		}
		return err
	})
	both.Go(func() (err error) {
		p, err = b.newestBackup(ctx)
		return err
	})
	err = both.Wait()
	return p, err
}

// newestBackup downloads the newest good backup, if there is one.
func (b *Bootstrap) newestBackup(ctx context.Context) (InitialState, error) {
	want := b.OwnBackups()
	want.Unreadable = &b.doubt
	i, err := backup.Newest(ctx, b.Backups, b.Keys.ForBackups(), want)
	switch {
	case errors.Is(err, backup.ErrNoBackup):
		return InitialState{}, nil
	case errors.Is(err, backup.ErrKey):
		return InitialState{}, fmt.Errorf("%w; copy it to %s on this node (seatunnel.seikan.cluster-key-file)", err, b.Config.ClusterKeyFile)
	case errors.Is(err, backup.ErrOtherCluster):
		return InitialState{}, fmt.Errorf("%w; change clusterName of the map-store in hazelcast.yaml, or cluster-name", err)
	case errors.Is(err, backup.ErrDamaged):
		return InitialState{}, fmt.Errorf("%w; move them away to start with an empty state", err)
	case err != nil:
		return InitialState{}, fmt.Errorf("%w; see map-store in hazelcast.yaml", err)
	}
	for _, passed := range i.Skipped {
		b.Log.Error("A BACKUP IS DAMAGED, or cannot be read: the one before it is restored", "error", passed)
	}
	return stage(ctx, b.Config, b.Backups, i, b.Keys.ForBackups(), InitialState{By: byNode})
}

// StoppedNode is a stopped node without a cluster. It cannot be started until Close.
type StoppedNode struct {
	cfg   *config.Config
	locks []*os.File
}

// LockStopped prevents the node of cfg from starting, and other restores from running at the same time.
func LockStopped(cfg *config.Config) (held *StoppedNode, err error) {
	if cfg.Role == config.Worker {
		return nil, errors.New("a worker does not form a cluster: restore on a node that may be master")
	}
	raftDir := filepath.Join(cfg.StateDir, "raft")
	if err := os.MkdirAll(raftDir, 0o700); err != nil {
		return nil, fmt.Errorf("create the state directory: %w", err)
	}
	v := &StoppedNode{cfg: cfg}
	defer func() {
		if err != nil {
			err = errors.Join(err, v.Close())
		}
	}()
	for _, l := range []struct{ path, taken string }{
		{filepath.Join(cfg.StateDir, "restore.lock"), "another `seikan restore` is running in " + cfg.StateDir + ": wait until it has ended"},
		{filepath.Join(raftDir, "lock"), "the node of " + cfg.StateDir + " is running: stop it first"},
	} {
		f, err := Lock(l.path, os.O_CREATE)
		if errors.Is(err, ErrLocked) {
			err = errors.New(l.taken)
		}
		if err != nil {
			return nil, err
		}
		v.locks = append(v.locks, f)
	}
	disk, err := ReadMembership(cfg.StateDir)
	switch {
	case err != nil:
		return nil, err
	case disk.ClusterID() != "":
		return nil, fmt.Errorf("the node of %s is in cluster %s, and a backup is never restored over live data: empty the directory if that cluster is no longer needed", cfg.StateDir, disk.ClusterID())
	}
	return v, nil
}

// BeginWith prepares a backup from which the node forms a cluster when it starts. The backup may come from a
// cluster with another name. revoked comes from CompareAccess.
func (v *StoppedNode) BeginWith(ctx context.Context, store storage.Store, i backup.Info, key []byte, revoked state.Revocations) error {
	if _, err := stage(ctx, v.cfg, store, i, key, InitialState{By: byCommand, Revoked: revoked}); err != nil {
		return fmt.Errorf("prepare the restore of backup %s: %w", i.Name, err)
	}
	return nil
}

// Close allows the node to start.
func (v *StoppedNode) Close() error {
	var all []error
	for _, f := range v.locks {
		all = append(all, f.Close())
	}
	return errors.Join(all...)
}

// ErrLocked means that a running node or another restore uses a directory.
var ErrLocked = errors.New("another process holds the lock")

// Lock takes the lock on a file until the file is closed. A running node holds the lock of its raft directory.
func Lock(path string, flags int) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|flags, 0o600)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return nil, errors.Join(fmt.Errorf("%w %s", ErrLocked, path), f.Close())
	}
	return f, nil
}

// stage downloads a backup to where the node looks for it when it forms a cluster, and completes p.
func stage(ctx context.Context, cfg *config.Config, store storage.Store, i backup.Info, key []byte, p InitialState) (InitialState, error) {
	dir := filepath.Join(cfg.StateDir, pastDir)
	p.From, p.Taken = i.Name, i.Taken
	p.file = filepath.Join(dir, pastFile)
	if err := os.RemoveAll(dir); err != nil {
		return InitialState{}, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return InitialState{}, err
	}
	if err := backup.RestoreFile(ctx, store, i, key, p.file); err != nil {
		return InitialState{}, err
	}
	text, err := json.Marshal(p)
	if err != nil {
		return InitialState{}, err
	}
	return p, durable.Write(filepath.Join(dir, pastNote), text)
}

// ordered returns the backup that `seikan restore` prepared, and false if there is none. A note without By is
// from an earlier version and may be an administrator's decision.
func (b *Bootstrap) ordered() (InitialState, bool, error) {
	dir := filepath.Join(b.Config.StateDir, pastDir)
	text, err := os.ReadFile(filepath.Join(dir, pastNote))
	if errors.Is(err, fs.ErrNotExist) {
		return InitialState{}, false, nil
	}
	p := InitialState{file: filepath.Join(dir, pastFile)}
	if err == nil {
		err = json.Unmarshal(text, &p)
	}
	if err != nil {
		return InitialState{}, false, fmt.Errorf("read what `seikan restore` has prepared: %w", err)
	}
	return p, p.By != byNode, nil
}

// Staged reports whether `seikan restore` has prepared this node to form a cluster. It returns true if the note
// cannot be read, to be safe.
func (b *Bootstrap) Staged() bool {
	_, ordered, err := b.ordered()
	return (ordered || err != nil) && b.Disk.ClusterID() == ""
}

// discardInitialState deletes the backup that this node has downloaded by itself, because it joins an existing
// cluster. It fails if `seikan restore` prepared the backup: then an administrator must decide.
func (b *Bootstrap) discardInitialState() error {
	dir := filepath.Join(b.Config.StateDir, pastDir)
	_, ordered, err := b.ordered()
	switch {
	case err != nil:
		return err
	case ordered:
		return errors.New("`seikan restore` has prepared this node to form a cluster: it joins no other one before this is removed: " + dir)
	}
	return os.RemoveAll(dir)
}

// OwnBackups selects the backups that this cluster may start with.
func (b *Bootstrap) OwnBackups() backup.Selector {
	return backup.Selector{Folder: b.Config.MapStore.ClusterName, Cluster: b.Config.ClusterName}
}

// keyOfInitialState creates a cluster key for a restored state that has no sealed values. If it has some, their
// jobs must wait for the old key, so no new one is created.
func (b *Bootstrap) keyOfInitialState(ctx context.Context, jobs *state.Jobs) error {
	if b.Guard.Key() != nil {
		return nil
	}
	sealed, err := jobs.LiveJobsContaining(ctx, job.Sealed)
	if err != nil || len(sealed) > 0 {
		return err
	}
	return b.Keys.makeKey()
}

// begin records that this node is about to form a cluster. Until become is called no other node knows about the
// cluster, so that DropUnfinished can delete it after a crash.
func (m *Membership) begin() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := durable.Write(m.Path, []byte(`{"cluster_id":"","forming":true}`)); err != nil {
		return fmt.Errorf("record that a cluster is being formed: %w", err)
	}
	return nil
}

// DropUnfinished removes what a crash left while this node formed a cluster: the state store or, if the cluster
// was complete, the copy of the backup.
func DropUnfinished(m *Membership, raftDir string) error {
	if m.ClusterID() != "" {
		return os.RemoveAll(filepath.Join(filepath.Dir(m.Path), pastDir))
	}
	if !m.Forming {
		return nil
	}
	held, err := Lock(filepath.Join(raftDir, "lock"), 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer held.Close()
	entries, err := os.ReadDir(raftDir)
	if err != nil {
		return err
	}
	kept := []string{"lock", "node-id"}
	for _, e := range entries {
		if slices.Contains(kept, e.Name()) {
			continue
		}
		if err := os.RemoveAll(filepath.Join(raftDir, e.Name())); err != nil {
			return err
		}
	}
	return nil
}
