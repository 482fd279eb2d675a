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
			u.Objects, u.Size = u.Objects+1, u.Size+o.Size
			return
		}
	}
	if len(s.Unknown) < maxUnknown {
		s.Unknown = append(s.Unknown, Unknown{job, o.Name, 1, o.Size, why})
	}
}

// origin identifies who wrote an object: no two clusters share one.
type origin struct {
	job     string
	attempt int64
}

// noteIfForeign says whether an object is known to belong to another cluster.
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
func (f jobState) row(o Object) (c state.Checkpoint, found bool) {
	c, found = f.rows[o.Key()]
	return c, found && c.Attempt == o.Attempt
}

// assigned says whether this state has assigned the attempt of an object, since it was created or restored.
func (f jobState) assigned(o Object) bool {
	_, row := f.row(o)
	return row || o.Attempt > f.attemptBase && o.Attempt <= f.attempts[int64(o.Pipeline)]
}

type verdict uint8

const (
	keep           verdict = iota
	vanished               // it was deleted in the meantime
	foreignCluster         // it belongs to another cluster
	remove
	removeUnlessSavepoint // no row, so its manifest must be read first
	removeUnlessNamed     // a state blob, unless a remaining manifest refers to it
	report
)

// judgeManifest decides about one manifest. The listing must be older than the job state, because a row exists before
// its manifest.
func judgeManifest(s Object, f jobState) (v verdict, why string) {
	c, row := f.row(s)
	other, taken := f.rows[s.Key()]
	over := f.status == state.Finished || f.status == state.Canceled
	switch {
	case !f.known:
		return report, "the job is unknown"
	case taken && !row:
		return report, fmt.Sprintf("its checkpoint belongs to attempt %d", other.Attempt)
	case row && c.Status == state.CheckpointCompleted && c.Manifest.Name != s.Name:
		return report, "its checkpoint has another manifest, " + c.Manifest.Name
	case row && c.Status == state.CheckpointCompleted && (c.Kind == state.Savepoint || !over):
		return keep, ""
	case row && c.Status == state.CheckpointPending && !over:
		return keep, ""
	case row && c.Status == state.CheckpointAborted:
		return remove, "its checkpoint was aborted"
	case row:
		return remove, "its job has ended " + string(f.status)
	case over && f.restored:
		return report, "its job has ended " + string(f.status) + " as far as the restored state knows"
	case over:
		return removeUnlessSavepoint, "its job has ended " + string(f.status)
	case s.Checkpoint < f.newest[int64(s.Pipeline)]:
		return removeUnlessSavepoint, "replaced by a newer checkpoint"
	}
	return report, "its checkpoint is newer than any known one"
}

// Run makes one pass. After an error, the result says what was done before it.
func (s Sweeper) Run(ctx context.Context) (out Sweep, err error) {
	own, err := incarnationsOf(ctx, s.Jobs)
	if err != nil {
		return out, fmt.Errorf("sweep the checkpoint storage: %w", err)
	}
	if n := len(own); n > 0 && !own[n-1].Settled {
		return out, fmt.Errorf("sweep the checkpoint storage: %w: recovery from backup %s is not complete", state.ErrConflict, own[n-1].RestoredFrom)
	}
	out.foreign, out.owners = foreignClusters{}, map[origin]*Owner{}
	defer func() { out.Others = out.foreign.sorted() }()
	pieces := newStateBlobSweep(s.Jobs, s.Blobs, s.Log, &out)
	done := ""
	err = eachPage(ctx, s.Blobs, Root, func(l listing) error {
		for _, o := range l.others {
			out.leaveAlone(o, "it is not the name of a manifest")
		}
		for manifests := range byJob(l.manifests) {
			if err := s.sweepJob(ctx, manifests, own, pieces, &out); err != nil {
				return err
			}
		}
		for of := range byJob(l.stateBlobs) { // all of a job at once, because they are compared with all its manifests
			if id := of[0].JobID; id != done {
				if err := pieces.run(ctx, Root+id+"/", id, nil, true); err != nil {
					return err
				}
				done = id
			}
		}
		return nil
	})
	if err != nil {
		return out, fmt.Errorf("sweep the checkpoint storage: %w", err)
	}
	for _, u := range out.Unknown {
		s.Log.Warn("unknown objects on the checkpoint storage; they are kept", "job", u.Job, "objects", u.Objects, "bytes", u.Size, "first", u.Name, "reason", u.Why)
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

func (s Sweeper) sweepJob(ctx context.Context, manifests []Object, own incarnations, pieces *stateBlobSweep, out *Sweep) error {
	id := manifests[0].JobID
	f, err := readJobState(ctx, s.Jobs, id)
	if err != nil {
		return err
	}
	if f.status == state.Finished || f.status == state.Canceled { // so that a restart does not use what is being deleted
		err := s.Jobs.DiscardCheckpoints(ctx, id, state.Finished, state.Canceled)
		if err != nil && !errors.Is(err, state.ErrConflict) && !errors.Is(err, state.ErrNotFound) {
			return err
		}
	} else {
		for pipeline, newest := range f.newest {
			Retention(s).Prune(ctx, id, int(pipeline), newest)
		}
	}
	if f, err = readJobState(ctx, s.Jobs, id); err != nil {
		return err
	}
	f.restored = own.restored()
	var removed []Object
	for _, m := range manifests {
		v, why := judgeManifest(m, f)
		if v == removeUnlessSavepoint || v == report {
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
			out.Bytes = out.Bytes + m.Size
			s.Log.Info("deleted old manifest", "manifest", m.Name, "reason", why)
		case report:
			out.leaveAlone(storage.Info{Name: m.Name, Size: m.Size}, why)
		case keep:
			out.Kept++
		}
	}
	return s.deleteRemains(ctx, id, removed, f, pieces)
}

// deleteRemains deletes the state blobs and then the rows of deleted manifests.
func (s Sweeper) deleteRemains(ctx context.Context, id string, removed []Object, f jobState, pieces *stateBlobSweep) error {
	if len(removed) == 0 {
		return nil
	}
	if err := pieces.run(ctx, Root+id+"/", id, removed, false); err != nil {
		return err
	}
	for _, m := range removed {
		if c, row := f.row(m); row && c.Status != state.CheckpointPending {
			if err := s.Jobs.DeleteCheckpoint(ctx, c.Key); err != nil && !errors.Is(err, state.ErrUnacknowledged) && !errors.Is(err, state.ErrConflict) {
				return err
			}
		}
	}
	return nil
}

func readJobState(ctx context.Context, jobs *state.Jobs, id string) (f jobState, err error) {
	job, err := jobs.Job(ctx, id)
	if errors.Is(err, state.ErrNotFound) {
		return f, nil
	}
	if err != nil {
		return f, err
	}
	pipelines, err := jobs.Pipelines(ctx, id) // before the rows, which then include everything that earlier attempts completed
	if err != nil {
		return f, err
	}
	rows, err := jobs.Checkpoints(ctx, id, 100000)
	f = jobState{known: true, status: job.Status, attemptBase: job.Attempt, rows: map[state.Key]state.Checkpoint{}, newest: map[int64]int64{}, attempts: map[int64]int64{}}
	for _, p := range pipelines {
		f.attempts[p.ID] = p.Attempt
	}
	for _, c := range rows {
		f.rows[c.Key] = c
		if c.Status == state.CheckpointCompleted {
			f.newest[c.PipelineID] = max(f.newest[c.PipelineID], c.ID)
		}
	}
	return f, err
}

// judgeByManifest reads a manifest without a row: another cluster's is left alone, and so is a savepoint, which
// belongs to the user. To report unknown objects, one manifest per attempt is read.
func (s Sweeper) judgeByManifest(ctx context.Context, m Object, v verdict, why string, own incarnations, out *Sweep) (verdict, string, error) {
	if out.noteIfForeign(m) {
		return foreignCluster, "", nil
	}
	by := origin{m.JobID, m.Attempt}
	if _, asked := out.owners[by]; v == report && (asked || len(out.owners) >= maxUnknown) {
		return v, why, nil
	}
	i, err := Inspect(ctx, s.Blobs, m.Name)
	var failed *storage.Error
	switch {
	case errors.Is(err, storage.ErrNotExist):
		return vanished, "", nil
	case errors.As(err, &failed):
		return vanished, "", err
	case err == nil && own.foreign(i.Owner):
		out.owners[by] = i.Owner
		out.noteIfForeign(m)
		return foreignCluster, "", nil
	}
	out.owners[by] = nil
	switch {
	case v == report:
		return v, why, nil
	case err != nil:
		return report, "it cannot be read: " + strings.TrimPrefix(err.Error(), "manifest "+m.Name+": "), nil
	case i.Kind == state.Savepoint:
		return report, "it is a savepoint without a row", nil
	}
	return remove, why, nil
}
