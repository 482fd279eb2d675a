package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"strings"

	"seikan/db/state"
	"seikan/storage"
)

// Sweeper compares the checkpoint storage with the state. It deletes what is certainly not needed any more and
// reports what the state does not know. It reads and deletes only under Root.
type Sweeper struct {
	Jobs     *state.Jobs
	Blobs    storage.Store
	Log      *slog.Logger
	Retained int // completed checkpoints kept for each pipeline; 0 keeps all
}

// Sweep is the result of one pass.
type Sweep struct {
	Deleted []string // names of objects
	Bytes   int64    // their total size
	Kept    int
	Unknown []Unknown // left alone; of at most maxUnknown jobs and reasons
	Left    int       // number of objects that were left alone
	Others  []ForeignCluster

	foreign foreignClusters
	owners  map[origin]*Owner // of attempts whose objects the state does not know; nil: unknown
}

// maxUnknown limits what one pass remembers, reports and inspects.
const maxUnknown = 1000

// leaveAlone counts an object that the state does not know, grouped by job and reason.
func (s *Sweep) leaveAlone(o storage.Info, why string) {
	s.Left++
	job, _, _ := strings.Cut(strings.TrimPrefix(o.Name, Root), "/")
	for i := len(s.Unknown) - 1; i >= 0 && s.Unknown[i].Job == job; i-- {
		if u := &s.Unknown[i]; u.Why == why {
			u.Objects++
			u.Size += o.Size
			return
		}
	}
	if len(s.Unknown) < maxUnknown {
		s.Unknown = append(s.Unknown, Unknown{Job: job, Name: o.Name, Objects: 1, Size: o.Size, Why: why})
	}
}

// origin identifies who wrote an object: no two clusters share one.
type origin struct {
	job     string
	attempt int64
}

// noteIfForeign reports whether an object is known to belong to another cluster, and adds that cluster to the result.
func (s *Sweep) noteIfForeign(o Object) bool {
	owner := s.owners[origin{o.JobID, o.Attempt}]
	if owner != nil {
		s.foreign.add(*owner, o.JobID)
	}
	return owner != nil
}

// Unknown describes objects of a job that the state does not know.
type Unknown struct {
	Job     string
	Name    string // of the first one
	Objects int
	Size    int64 // total, in bytes
	Why     string
}

// jobState is what the state knows of one job.
type jobState struct {
	known       bool // it has a row
	restored    bool // the state came from a backup, so it may lack later runs
	status      state.Status
	rows        map[state.Key]state.Checkpoint
	newest      map[int64]int64 // newest COMPLETED checkpoint by pipeline
	attemptBase int64           // attempts of all pipelines have higher numbers
	attempts    map[int64]int64 // present attempt by pipeline
}

// row returns the row of the checkpoint that an object was written for. A row with another attempt belongs to
// another cluster's object.
func (s jobState) row(o Object) (c state.Checkpoint, found bool) {
	c, found = s.rows[o.Key()]
	return c, found && c.Attempt == o.Attempt
}

// assigned reports whether this state has assigned the attempt of an object, since it was created or restored.
func (s jobState) assigned(o Object) bool {
	if _, hasRow := s.row(o); hasRow {
		return true
	}
	return s.attemptBase < o.Attempt && o.Attempt <= s.attempts[int64(o.Pipeline)]
}

// needsNoCheckpoints reports whether the job has ended in a way from which it is not restored, except by a savepoint.
func (s jobState) needsNoCheckpoints() bool {
	return s.status == state.Finished || s.status == state.Canceled
}

// verdict is what a sweep does with an object.
type verdict uint8

const (
	keep           verdict = iota
	vanished               // it was deleted in the meantime
	foreignCluster         // it belongs to another cluster
	remove
	removeUnlessSavepoint // no row, so its manifest must be read first
	removeUnlessNamed     // a state blob, unless a remaining manifest refers to it
	keepAndReport         // the state does not know it, so it is kept and reported
)

// judgeManifest decides about one manifest. The listing must be older than the job state, because a row exists before
// its manifest.
func judgeManifest(m Object, job jobState) (v verdict, why string) {
	if !job.known {
		return keepAndReport, "the job is unknown"
	}
	if row, found := job.rows[m.Key()]; found {
		return judgeByRow(m, row, job)
	}
	switch {
	case job.needsNoCheckpoints() && job.restored:
		return keepAndReport, "its job has ended " + string(job.status) + " as far as the restored state knows"
	case job.needsNoCheckpoints():
		return removeUnlessSavepoint, "its job has ended " + string(job.status)
	case m.Checkpoint < job.newest[int64(m.Pipeline)]:
		return removeUnlessSavepoint, "replaced by a newer checkpoint"
	}
	return keepAndReport, "its checkpoint is newer than any known one"
}

// judgeByRow decides about a manifest whose checkpoint number has a row.
func judgeByRow(m Object, row state.Checkpoint, job jobState) (v verdict, why string) {
	completed := row.Status == state.CheckpointCompleted
	switch {
	case row.Attempt != m.Attempt:
		return keepAndReport, fmt.Sprintf("its checkpoint belongs to attempt %d", row.Attempt)
	case completed && row.Manifest.Name != m.Name:
		return keepAndReport, "its checkpoint has another manifest, " + row.Manifest.Name
	case completed && (row.Kind == state.Savepoint || !job.needsNoCheckpoints()):
		return keep, ""
	case row.Status == state.CheckpointPending && !job.needsNoCheckpoints():
		return keep, ""
	case row.Status == state.CheckpointAborted:
		return remove, "its checkpoint was aborted"
	}
	return remove, "its job has ended " + string(job.status)
}

// Run makes one pass. After an error, the result says what was done before it.
func (s Sweeper) Run(ctx context.Context) (out Sweep, err error) {
	own, err := incarnationsOf(ctx, s.Jobs)
	if err != nil {
		return out, fmt.Errorf("sweep the checkpoint storage: %w", err)
	}
	if n := len(own); n > 0 && !own[n-1].Settled {
		return out, fmt.Errorf("sweep the checkpoint storage: %w: recovery from backup %s is not complete",
			state.ErrConflict, own[n-1].RestoredFrom)
	}
	out.foreign = foreignClusters{}
	out.owners = map[origin]*Owner{}
	defer func() { out.Others = out.foreign.sorted() }()
	blobSweep := newStateBlobSweep(s.Jobs, s.Blobs, s.Log, &out)
	lastSwept := ""
	err = eachPage(ctx, s.Blobs, Root, func(l listing) error {
		for _, o := range l.others {
			out.leaveAlone(o, "it is not the name of a manifest")
		}
		for manifests := range byJob(l.manifests) {
			if err := s.sweepJob(ctx, manifests, own, blobSweep, &out); err != nil {
				return err
			}
		}
		// A job's state blobs are swept all at once, even if they span pages, because they are compared with all its
		// manifests.
		for stateBlobs := range byJob(l.stateBlobs) {
			id := stateBlobs[0].JobID
			if id == lastSwept {
				continue
			}
			if err := blobSweep.run(ctx, Root+id+"/", id, nil, true); err != nil {
				return err
			}
			lastSwept = id
		}
		return nil
	})
	if err != nil {
		return out, fmt.Errorf("sweep the checkpoint storage: %w", err)
	}
	for _, u := range out.Unknown {
		s.Log.Warn("unknown objects on the checkpoint storage; they are kept",
			"job", u.Job, "objects", u.Objects, "bytes", u.Size, "first", u.Name, "reason", u.Why)
	}
	if len(out.Unknown) == maxUnknown {
		s.Log.Warn("more unknown objects on the checkpoint storage than are listed", "objects", out.Left)
	}
	return out, nil
}

// byJob groups objects, sorted by name, by their job.
func byJob(all []Object) iter.Seq[[]Object] {
	return func(yield func([]Object) bool) {
		for len(all) > 0 {
			n := 1
			for n < len(all) && all[n].JobID == all[0].JobID {
				n++
			}
			if !yield(all[:n]) {
				return
			}
			all = all[n:]
		}
	}
}

// sweepJob applies the retention to one job, and then deletes, keeps or reports each of its listed manifests.
func (s Sweeper) sweepJob(
	ctx context.Context, manifests []Object, own incarnations, blobSweep *stateBlobSweep, out *Sweep,
) error {
	id := manifests[0].JobID
	job, err := readJobState(ctx, s.Jobs, id)
	if err != nil {
		return err
	}
	if err := s.applyRetention(ctx, id, job); err != nil {
		return err
	}
	if job, err = readJobState(ctx, s.Jobs, id); err != nil {
		return err
	}
	job.restored = own.restored()
	var removed []Object
	for _, m := range manifests {
		v, why := judgeManifest(m, job)
		if v == removeUnlessSavepoint || v == keepAndReport {
			if v, why, err = s.judgeByManifest(ctx, m, v, why, own, out); err != nil {
				return err
			}
		}
		switch v {
		case vanished, foreignCluster:
		case remove:
			if err := s.Blobs.Delete(ctx, m.Name); err != nil {
				return fmt.Errorf("delete %s: %w", m.Name, err)
			}
			removed = append(removed, m)
			out.Deleted = append(out.Deleted, m.Name)
			out.Bytes += m.Size
			s.Log.Info("deleted old manifest", "manifest", m.Name, "reason", why)
		case keepAndReport:
			out.leaveAlone(storage.Info{Name: m.Name, Size: m.Size}, why)
		case keep:
			out.Kept++
		}
	}
	return s.deleteRemains(ctx, id, removed, job, blobSweep)
}

// applyRetention prunes the checkpoints of a job that may be restored, and aborts those of any other job, so that a
// restart does not use a checkpoint that is being deleted.
func (s Sweeper) applyRetention(ctx context.Context, id string, job jobState) error {
	if !job.needsNoCheckpoints() {
		for pipeline, newest := range job.newest {
			Retention(s).Prune(ctx, id, int(pipeline), newest)
		}
		return nil
	}
	err := s.Jobs.DiscardCheckpoints(ctx, id, state.Finished, state.Canceled)
	if errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrNotFound) {
		return nil // the job was restarted or deleted
	}
	return err
}

// deleteRemains deletes the state blobs and then the rows of deleted manifests.
func (s Sweeper) deleteRemains(ctx context.Context, id string, removed []Object, job jobState, blobSweep *stateBlobSweep) error {
	if len(removed) == 0 {
		return nil
	}
	if err := blobSweep.run(ctx, Root+id+"/", id, removed, false); err != nil {
		return err
	}
	for _, m := range removed {
		c, hasRow := job.row(m)
		if !hasRow || c.Status == state.CheckpointPending {
			continue
		}
		err := s.Jobs.DeleteCheckpoint(ctx, c.Key)
		if err != nil && !errors.Is(err, state.ErrUnacknowledged) && !errors.Is(err, state.ErrConflict) {
			return err
		}
	}
	return nil
}

func readJobState(ctx context.Context, jobs *state.Jobs, id string) (out jobState, err error) {
	job, err := jobs.Job(ctx, id)
	if errors.Is(err, state.ErrNotFound) {
		return out, nil
	}
	if err != nil {
		return out, err
	}
	// The pipelines are read first, so that the checkpoints include everything that earlier attempts completed.
	pipelines, err := jobs.Pipelines(ctx, id)
	if err != nil {
		return out, err
	}
	rows, err := jobs.Checkpoints(ctx, id, maxCheckpoints)
	out = jobState{
		known:       true,
		status:      job.Status,
		attemptBase: job.Attempt,
		rows:        map[state.Key]state.Checkpoint{},
		newest:      map[int64]int64{},
		attempts:    map[int64]int64{},
	}
	for _, p := range pipelines {
		out.attempts[p.ID] = p.Attempt
	}
	for _, c := range rows {
		out.rows[c.Key] = c
		if c.Status == state.CheckpointCompleted {
			out.newest[c.PipelineID] = max(out.newest[c.PipelineID], c.ID)
		}
	}
	return out, err
}

// judgeByManifest reads a manifest without a row: another cluster's is left alone, and so is a savepoint, which
// belongs to the user. To report unknown objects, one manifest per attempt is read.
func (s Sweeper) judgeByManifest(
	ctx context.Context, m Object, v verdict, why string, own incarnations, out *Sweep,
) (verdict, string, error) {
	if out.noteIfForeign(m) {
		return foreignCluster, "", nil
	}
	writer := origin{m.JobID, m.Attempt}
	_, inspected := out.owners[writer]
	if v == keepAndReport && (inspected || len(out.owners) >= maxUnknown) {
		return v, why, nil
	}
	manifest, _, _, err := readManifest(ctx, s.Blobs, m.Name)
	switch {
	case errors.Is(err, storage.ErrNotExist):
		return vanished, "", nil
	case storageFailed(err):
		return vanished, "", fmt.Errorf("manifest %s: %w", m.Name, err)
	case err == nil && own.foreign(manifest.Owner):
		out.owners[writer] = manifest.Owner
		out.noteIfForeign(m)
		return foreignCluster, "", nil
	}
	out.owners[writer] = nil
	switch {
	case v == keepAndReport:
		return v, why, nil
	case err != nil:
		return keepAndReport, "it cannot be read: " + err.Error(), nil
	case state.Kind(manifest.Kind) == state.Savepoint:
		return keepAndReport, "it is a savepoint without a row", nil
	}
	return remove, why, nil
}
