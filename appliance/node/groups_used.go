package node

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
)

// noteGroupsEvery is how often a node compares its note with the state.
const noteGroupsEvery = 3 * time.Second

// groupsNote returns the path of a file that has the ID of the cluster while that uses groups. After a restart, the node's copy of
// the state may lack the groups until there is a master.
func (s *Server) groupsNote() string { return filepath.Join(s.Config.StateDir, "uses-groups") }

// recallGroups reads the note. It must be called before the node's port opens.
func (s *Server) recallGroups() error {
	cluster, err := os.ReadFile(s.groupsNote())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	s.hadGroups.Store(len(cluster) > 0 && string(cluster) == s.Disk.ClusterID())
	return err
}

// watchGroups keeps the note up to date until ctx ends.
func (s *Server) watchGroups(ctx context.Context) {
	for pause := noteGroupsEvery; clock.Sleep(ctx, pause) == nil; pause = s.PollInterval(noteGroupsEvery) {
		if err := s.noteGroups(ctx); err != nil {
			s.Log.Debug("cannot note whether the cluster has groups", "error", err)
		}
	}
}

func (s *Server) noteGroups(ctx context.Context) error {
	had := s.hadGroups.Load()
	used, err := s.jobs.UsesGroups(db.Stale(ctx))
	if err == nil && had && !used { // only the master knows that they are gone
		used, err = s.jobs.UsesGroups(ctx)
	}
	if err != nil || used == had {
		return err
	}
	var cluster string
	if used {
		cluster = s.Disk.ClusterID()
	}
	if err := os.WriteFile(s.groupsNote(), []byte(cluster), 0o600); err != nil {
		return err
	}
	s.hadGroups.Store(used)
	return nil
}

// isRestricted is state.Jobs.IsRestricted by this node's note and its copy of the state.
func (s *Server) isRestricted(ctx context.Context) (bool, error) {
	if s.hadGroups.Load() {
		return !state.CallerOf(ctx).Admin, nil
	}
	return s.jobs.IsRestricted(db.Stale(ctx))
}

// usesGroups reports whether a node without the cluster key must be kept out: it would be given the key, and with it the rights of
// an admin.
func (s *Server) usesGroups() bool {
	if s.hostedGrants().UsesGroups() {
		return true
	}
	if !s.Raft.HasReplica() {
		// The query may need a connection, whose handshake calls this function again if one side lacks the key.
		if s.asksGroups.Swap(true) {
			return s.hadGroups.Load()
		}
		defer s.asksGroups.Store(false)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	used, _ := s.isRestricted(state.WithCaller(ctx, state.Caller{})) // a cluster that is forming has no state yet, and hands out its key
	return used
}
