package node

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/db"
	"seikan/db/backup"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/runtime/master"
)

// stateBackups copies the state of the cluster to the map-store while this node is master.
type stateBackups struct {
	*core
	bootstrap *cluster.Bootstrap
	network   *cluster.Network
	peers     *cluster.Peers
	gate      *upgradeGate

	uploader uploading
}

// uploading is the uploader of the master.
type uploading = atomic.Pointer[backup.Uploader]

// backUp backs up the state continuously while this node is master.
func (s *stateBackups) backUp(ctx context.Context) {
	if s.Backups == nil {
		return
	}
	if s.Guard.Key() == nil {
		s.Log.Error("THE STATE IS NOT BACKED UP: backups are encrypted with the cluster key, which is missing", "file", s.Config.ClusterKeyFile)
	}
	for s.Guard.Key() == nil { // a restore would not accept an unencrypted backup as this cluster's
		if clock.Sleep(ctx, cluster.KeyEvery) != nil {
			return
		}
	}
	u := &backup.Uploader{Store: s.Backups, Folder: s.Config.MapStore.ClusterName, Cluster: s.Config.ClusterName, ClusterID: s.Disk.ClusterID(),
		ActiveKey: s.Guard.Key, Source: s.Raft.Backup, Version: s.Master.Jobs.Changes, Migrated: s.migrated, Restored: s.restored,
		Mixed: s.gate.isMixed, Dir: s.Config.StateDir, Log: s.Log}
	s.uploader.Store(u)
	defer s.uploader.Store(nil)
	besides(ctx, s.Log, "backing up the state", func(ctx context.Context) { _ = u.Run(ctx) }) // ends with ctx
}

// migrated is backup.Uploader.Migrated.
func (s *stateBackups) migrated(ctx context.Context) (int, error) {
	schema, err := db.SchemaOf(db.Weak(ctx), s.Raft.LeaderStore())
	return schema.Version, err
}

// restored reports whether this cluster was restored from a backup.
func (s *stateBackups) restored(ctx context.Context) (bool, error) {
	i, err := s.Master.Jobs.Incarnation(ctx)
	if errors.Is(err, state.ErrNotFound) { // formed by a version that did not record it
		return false, nil
	}
	return i.RestoredFrom != "", err
}

// sendHeartbeats writes to the backup storage that this cluster is alive, which keeps other clusters from
// restoring its backups.
func (s *stateBackups) sendHeartbeats(ctx context.Context) {
	if s.Backups == nil {
		return
	}
	a := backup.Heartbeat{Cluster: s.Config.ClusterName, ID: s.Disk.ClusterID(), Node: s.network.Advertised()}
	besides(ctx, s.Log, "the heartbeat of this cluster", func(ctx context.Context) { a.Run(ctx, s.Backups, s.bootstrap.OwnBackups(), s.Log) })
}

// status returns the state of the backups. It returns false on nodes that make none: only the master of a
// cluster with a map-store does.
func (s *stateBackups) status() (api.BackupStatus, bool) {
	u := s.uploader.Load()
	if u == nil {
		return api.BackupStatus{}, false
	}
	st := u.Status()
	out := api.BackupStatus{Storage: s.Backups.String(), Behind: u.Lag(), Newest: st.Newest.Name, Number: st.Newest.Seq, Taken: st.Newest.Taken, Bytes: st.Newest.Size, Failures: st.Failures,
		Took: st.CopyTime + st.UploadTime, Late: u.LagWarning()}
	if st.Err != nil {
		out.Error = st.Err.Error()
	}
	return out, true
}

// backupsHere returns the state of the backups on the master, or nil without a map-store.
func (s *stateBackups) backupsHere(context.Context, api.Empty) (*api.BackupStatus, error) {
	b, makes := s.status()
	switch {
	case makes:
		return &b, nil
	case s.Backups == nil:
		return nil, nil
	case s.Guard.Key() == nil && s.Raft.IsLeader():
		return &api.BackupStatus{Storage: s.Backups.String(), Behind: api.BackupsBehind + time.Since(s.started), Error: "the cluster key, which encrypts backups, is missing: put it into " + s.Config.ClusterKeyFile}, nil
	}
	return nil, master.ErrNotMaster
}

// backUpHere makes a backup now, even if nothing has changed since the last one.
func (s *stateBackups) backUpHere(ctx context.Context, _ api.Empty) (api.BackupStatus, error) {
	u := s.uploader.Load()
	switch {
	case s.Backups == nil:
		return api.BackupStatus{}, api.ErrNoBackups
	case u == nil:
		return api.BackupStatus{}, master.ErrNotMaster
	}
	if _, err := u.Now(ctx); err != nil {
		return api.BackupStatus{}, err
	}
	b, _ := s.status()
	return b, nil
}

// backUpFully makes a backup that depends on no earlier one, and returns its number. That is 0 in a cluster without backups.
func (s *stateBackups) backUpFully(ctx context.Context) (int64, error) {
	u := s.uploader.Load()
	switch {
	case s.Backups == nil:
		return 0, nil
	case u == nil:
		return 0, master.ErrNotMaster
	}
	return u.Rebase(ctx)
}

// folder returns the name under which the backups of this cluster are stored.
func (s *stateBackups) folder() string {
	return cmp.Or(s.Config.MapStore.ClusterName, s.Config.ClusterName)
}

// backUpNow asks the master for a backup.
func (s *stateBackups) backUpNow(ctx context.Context, _ api.Empty) (out api.BackupStatus, err error) {
	err = methodBackup.Call(ctx, s.peers.ToMaster(), api.Empty{}, &out)
	return out, err
}
