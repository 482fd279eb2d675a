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
	s.readJobState = func(ctx context.Context, jobID string) (job jobState, err error) {
		if s.own, err = incarnationsOf(ctx, jobs); err != nil {
			return job, err
		}
		job, err = readJobState(ctx, jobs, jobID)
		job.restored = s.own.restored()
		return job, err
	}
	s.load = func(ctx context.Context, key state.Key) (*Manifest, error) {
		return loadManifest(ctx, jobs, blobs, key)
	}
	return s
}

// run sweeps a job's state blobs under prefix. For the checkpoints in dropped, the caller has deleted the manifests, and
// the rows of those that could have been restored. With tally, the remaining state blobs are counted and unknown ones
// reported.
func (s *stateBlobSweep) run(ctx context.Context, prefix, jobID string, dropped []Object, tally bool) error {
	var all listing
	err := eachPage(ctx, s.blobs, prefix, func(l listing) error {
		all.manifests = append(all.manifests, l.manifests...)
		all.stateBlobs = append(all.stateBlobs, l.stateBlobs...)
		return nil
	})
	if err != nil || len(all.stateBlobs) == 0 {
		return err
	}
	job, err := s.readJobState(ctx, jobID) // after the listing: a row exists before its state blobs
	if err != nil {
		return err
	}
	candidates := map[int][]Object{} // for deletion, by pipeline
	for _, blob := range all.stateBlobs {
		isDropped := slices.ContainsFunc(dropped, blob.belongsTo)
		v, why := judgeStateBlob(blob, job, isDropped)
		if v == removeUnlessNamed {
			candidates[blob.Pipeline] = append(candidates[blob.Pipeline], blob)
			continue
		}
		if !tally {
			continue
		}
		if v != keepAndReport {
			s.out.Kept++
		} else if !s.out.noteIfForeign(blob) {
			s.out.leaveAlone(storage.Info{Name: blob.Name, Size: blob.Size}, why)
		}
	}
	for pipeline, stateBlobs := range candidates {
		kept, err := s.delete(ctx, pipeline, stateBlobs, all.manifests, job)
		if tally {
			s.out.Kept += kept
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// belongsTo reports whether a state blob was written for a checkpoint, or may be shared by it. A shared blob outlasts the row of
// its own checkpoint.
func (s Object) belongsTo(checkpoint Object) bool {
	if s.JobID != checkpoint.JobID || s.Pipeline != checkpoint.Pipeline || s.Attempt != checkpoint.Attempt {
		return false
	}
	return s.Checkpoint == checkpoint.Checkpoint || (s.part == partShared && s.Checkpoint < checkpoint.Checkpoint)
}

// judgeStateBlob decides about one state blob. The listing must be older than the job state.
func judgeStateBlob(blob Object, job jobState, dropped bool) (v verdict, why string) {
	c, hasRow := job.row(blob)
	pipeline := int64(blob.Pipeline)
	newest := job.newest[pipeline]
	switch {
	case !job.known:
		return keepAndReport, "the job is unknown"
	case hasRow && c.Status == state.CheckpointPending && !job.status.Ended():
		return keep, ""
	case blob.part == partCommit && !job.status.Ended() && blob.Checkpoint > newest && blob.Attempt >= job.attempts[pipeline]:
		return keep, "" // work prepared for an aborted checkpoint is reported again with the next one (Invariant 3)
	case dropped:
		return removeUnlessNamed, ""
	case hasRow && c.Status == state.CheckpointCompleted:
		return keep, ""
	case !job.restored && !job.assigned(blob):
		return keepAndReport, "its job never had this attempt"
	case !hasRow && job.restored && (job.status.Ended() || blob.Checkpoint > newest):
		return keepAndReport, "the restored state does not know its checkpoint"
	}
	return removeUnlessNamed, ""
}

// delete deletes those state blobs of a pipeline that no restorable manifest refers to, and returns how many
// are kept.
//
// None of the deleted ones can be referred to later: a new manifest only takes over references of the newest
// completed one.
func (s *stateBlobSweep) delete(
	ctx context.Context, pipeline int, candidates, manifests []Object, job jobState,
) (kept int, err error) {
	refs := references{named: map[string]bool{}}
	if err := s.addFromRows(ctx, &refs, pipeline, job); err != nil {
		return 0, err
	}
	if !refs.incomplete {
		if err := s.addFromManifestsWithoutRow(ctx, &refs, pipeline, manifests, job); err != nil {
			return 0, err
		}
	}
	total := len(candidates)
	if refs.incomplete {
		return total, nil
	}
	garbage := slices.DeleteFunc(candidates, func(blob Object) bool {
		mayBeForeign := refs.shared && !job.assigned(blob)
		return refs.named[blob.Name] || mayBeForeign
	})
	for batch := range slices.Chunk(garbage, deleteBatchSize) {
		var names []string
		var size int64
		for _, blob := range batch {
			names = append(names, blob.Name)
			size += blob.Size
		}
		if err := s.blobs.Delete(ctx, names...); err != nil {
			return 0, fmt.Errorf("delete %d state blobs: %w", len(names), err)
		}
		s.out.Deleted = append(s.out.Deleted, names...)
		s.out.Bytes += size
		s.log.Debug("deleted unreferenced state", "objects", len(names), "bytes", size, "first", names[0])
	}
	return total - len(garbage), nil
}

// references are the state blobs to which the manifests of a pipeline refer.
type references struct {
	named      map[string]bool
	incomplete bool // a manifest could not be read, so any state blob may be needed
	shared     bool // another cluster has a job with the same ID, which may have state blobs without a manifest yet
}

func (r *references) add(m *Manifest) {
	for _, blob := range m.StateBlobs() {
		r.named[blob.Name] = true
	}
}

// addFromRows adds the references of a pipeline's COMPLETED checkpoints.
func (s *stateBlobSweep) addFromRows(ctx context.Context, refs *references, pipeline int, job jobState) error {
	for key, c := range job.rows {
		if key.PipelineID != int64(pipeline) || c.Status != state.CheckpointCompleted {
			continue
		}
		m, err := s.load(ctx, key)
		switch {
		case err == nil:
			refs.add(m)
		case errors.Is(err, state.ErrNotFound) && c.ID == job.newest[key.PipelineID]:
			refs.incomplete = true // the checkpoint that replaced this one may have the same references
			return nil
		case errors.Is(err, state.ErrNotFound): // the checkpoint is just being deleted
		case errors.Is(err, ErrDamaged), errors.Is(err, storage.ErrNotExist), errors.Is(err, ErrVersion):
			s.log.Warn("cannot read a checkpoint; keeping all state blobs of its pipeline",
				"checkpoint", key.String(), "error", err)
			refs.incomplete = true
			return nil
		default:
			return err
		}
	}
	return nil
}

// addFromManifestsWithoutRow adds the references of manifests that the state does not know. The Sweeper keeps such a
// manifest if it is a savepoint or belongs to another cluster.
func (s *stateBlobSweep) addFromManifestsWithoutRow(
	ctx context.Context, refs *references, pipeline int, manifests []Object, job jobState,
) error {
	for _, o := range manifests {
		if _, hasRow := job.row(o); hasRow || o.Pipeline != pipeline {
			continue
		}
		m, _, _, err := readManifest(ctx, s.blobs, o.Name)
		switch {
		case err == nil:
			refs.add(m)
			refs.shared = refs.shared || s.own.foreign(m.Owner)
		case errors.Is(err, ErrDamaged), errors.Is(err, storage.ErrNotExist): // nothing can be restored from it
		case errors.Is(err, ErrVersion):
			s.log.Warn("cannot read a manifest; keeping all state blobs of its pipeline", "manifest", o.Name, "error", err)
			refs.incomplete = true
			return nil
		case storageFailed(err):
			return err
		}
	}
	return nil
}
