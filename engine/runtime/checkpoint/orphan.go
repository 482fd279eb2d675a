package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"seikan/db/state"
	"seikan/storage"
)

// stateBlobSweep deletes state blobs that neither the state nor any remaining manifest needs.
type stateBlobSweep struct {
	readJobState func(ctx context.Context, jobID string) (jobState, error)
	load         func(ctx context.Context, key state.Key) (*Manifest, error) // from a row
	own          incarnations                                                // as of the newest readJobState
	blobs        storage.Store
	log          *slog.Logger
	out          *Sweep // counts what was deleted
}

func newStateBlobSweep(jobs *state.Jobs, blobs storage.Store, log *slog.Logger, out *Sweep) *stateBlobSweep {
	s := &stateBlobSweep{blobs: blobs, log: log, out: out}
	s.readJobState = func(ctx context.Context, jobID string) (f jobState, err error) {
		if s.own, err = incarnationsOf(ctx, jobs); err != nil {
			return f, err
		}
		f, err = readJobState(ctx, jobs, jobID)
		f.restored = s.own.restored()
		return f, err
	}
	s.load = func(ctx context.Context, key state.Key) (*Manifest, error) {
		return loadManifest(ctx, jobs, blobs, key)
	}
	return s
}

// run checks a job's objects under prefix. For checkpoints in dropped, the caller has deleted the manifests,
// and the rows of those that could have been restored. With tell, remaining objects are counted and unknown
// ones reported.
func (s *stateBlobSweep) run(ctx context.Context, prefix, jobID string, dropped []Object, tell bool) error {
	var all listing
	err := eachPage(ctx, s.blobs, prefix, func(l listing) error {
		all.manifests = append(all.manifests, l.manifests...)
		all.stateBlobs = append(all.stateBlobs, l.stateBlobs...)
		return nil
	})
	if err != nil || len(all.stateBlobs) == 0 {
		return err
	}
	f, err := s.readJobState(ctx, jobID) // after the listing: a row exists before its state blobs
	if err != nil {
		return err
	}
	dead := map[int][]Object{}
	for _, p := range all.stateBlobs {
		v, why := judgeStateBlob(p, f, slices.ContainsFunc(dropped, func(d Object) bool { return d.Key() == p.Key() && d.Attempt == p.Attempt }))
		switch {
		case v == removeUnlessNamed:
			dead[p.Pipeline] = append(dead[p.Pipeline], p)
		case !tell:
		case v == report && s.out.noteIfForeign(p):
		case v == report:
			s.out.leaveAlone(storage.Info{Name: p.Name, Size: p.Size}, why)
		default:
			s.out.Kept++
		}
	}
	for pipeline, pieces := range dead {
		kept, err := s.delete(ctx, pipeline, pieces, all.manifests, f)
		if tell {
			s.out.Kept += kept
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// judgeStateBlob decides about one state blob. The listing must be older than the job state.
func judgeStateBlob(p Object, f jobState, dropped bool) (v verdict, why string) {
	c, row := f.row(p)
	pipeline := int64(p.Pipeline)
	newest := f.newest[pipeline]
	switch {
	case !f.known:
		return report, "the job is unknown"
	case row && c.Status == state.CheckpointPending && !f.status.Ended():
		return keep, ""
	case p.part == partCommit && !f.status.Ended() && p.Checkpoint > newest && p.Attempt >= f.attempts[pipeline]:
		return keep, "" // work prepared for an aborted checkpoint is reported again with the next one (Invariant 3)
	case dropped:
		return removeUnlessNamed, ""
	case row && c.Status == state.CheckpointCompleted:
		return keep, ""
	case !f.restored && !f.assigned(p):
		return report, "its job never had this attempt"
	case !row && f.restored && (f.status.Ended() || p.Checkpoint > newest):
		return report, "the restored state does not know its checkpoint"
	}
	return removeUnlessNamed, ""
}

// delete deletes those state blobs of a pipeline that no restorable manifest refers to, and returns how many
// are kept.
//
// None of the deleted ones can be referred to later: a new manifest only takes over references of the newest
// completed one.
func (s *stateBlobSweep) delete(ctx context.Context, pipeline int, pieces []Object, manifests []Object, f jobState) (kept int, err error) {
	named := map[string]bool{}
	note := func(m *Manifest) {
		for _, p := range m.StateBlobs() {
			named[p.Name] = true
		}
	}
	for key, c := range f.rows {
		if key.PipelineID != int64(pipeline) || c.Status != state.CheckpointCompleted {
			continue
		}
		m, err := s.load(ctx, key)
		switch {
		case err == nil:
			note(m)
		case errors.Is(err, state.ErrNotFound) && c.ID == f.newest[key.PipelineID]: // the one that replaced it may have the same references
			return len(pieces), nil
		case errors.Is(err, state.ErrNotFound): // it is just being deleted
		case errors.Is(err, ErrDamaged), errors.Is(err, storage.ErrNotExist), errors.Is(err, ErrVersion):
			s.log.Warn("cannot read a checkpoint; keeping all state blobs of its pipeline", "checkpoint", key.String(), "error", err)
			return len(pieces), nil
		default:
			return 0, err
		}
	}
	shared := false // with a job of another cluster, which may have state blobs without a manifest yet
	for _, o := range manifests {
		if _, row := f.row(o); row || o.Pipeline != pipeline {
			continue
		}
		m, _, _, err := readManifest(ctx, s.blobs, o.Name) // the Sweeper keeps it if it is a savepoint
		var failed *storage.Error
		switch {
		case err == nil:
			note(m)
			shared = shared || s.own.foreign(m.Owner)
		case errors.Is(err, ErrDamaged), errors.Is(err, storage.ErrNotExist): // nothing can be restored from it
		case errors.Is(err, ErrVersion):
			s.log.Warn("cannot read a manifest; keeping all state blobs of its pipeline", "manifest", o.Name, "error", err)
			return len(pieces), nil
		case errors.As(err, &failed):
			return 0, err
		}
	}
	all := len(pieces)
	pieces = slices.DeleteFunc(pieces, func(p Object) bool { return named[p.Name] || shared && !f.assigned(p) })
	for batch := range slices.Chunk(pieces, deleteBatchSize) {
		var names []string
		size := int64(0)
		for _, p := range batch {
			names, size = append(names, p.Name), size+p.Size
		}
		if err := s.blobs.Delete(ctx, names...); err != nil {
			return 0, fmt.Errorf("delete %d state blobs: %w", len(names), err)
		}
		s.out.Deleted = append(s.out.Deleted, names...)
		s.out.Bytes = s.out.Bytes + size
		s.log.Debug("deleted unreferenced state", "objects", len(names), "bytes", size, "first", names[0])
	}
	return all - len(pieces), nil
}
