package revision

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"

	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/keyring"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/account"
	"seikan/engine/runtime/checkpoint"
	"seikan/storage"
)

// Config describes the attempt that a Revision belongs to.
type Config struct {
	Jobs     *state.Jobs
	Blobs    storage.Store // the checkpoint storage
	Plan     *plan.Plan
	Pipeline *plan.Pipeline
	Task     plugin.Task          // identity: job, run, pipeline, attempt; and the log
	Manifest *checkpoint.Manifest // the restored checkpoint, or nil
	// Delivered is the result of the function Delivered.
	Delivered *incremental.List
}

// Coordinator is what a Revision asks of the pipeline's coordinator.
type Coordinator interface {
	// Task returns the identity with which the plugin of a vertex is called.
	Task(action string) plugin.Task
}

// Revision is how an attempt of a pipeline differs from those that have written its targets. The zero Revision has no differences.
type Revision struct {
	cfg         Config
	coordinator Coordinator      // set by Begin
	account     *account.Account // set by Begin

	after      change.Version
	definition []byte // after, encoded
	fileDigest string // see checkpoint.Manifest

	id       string                  // the same for all attempts with this version that continue from this checkpoint
	changes  change.Plan             // begins with an entry for each table of after; nil if the job has not changed
	before   map[string]change.Table // by name
	approval *change.Approval        // nil if the user has agreed to nothing
	unclear  bool                    // the job file has changed, and the checkpoint has no Version that tells how

	copyApproval *change.Approval // of a batch pipeline without a cursor; see approvedBefore
	copyBefore   change.Version
	fullCopy     fullCopy

	left    leftovers
	staying atomic.Pointer[[]change.Deletion] // the newest result of left.staying
}

// Load compares an attempt with what its targets last got. It stores nothing, but gives the writers' states in the manifest to the
// sinks that have their targets now.
func Load(ctx context.Context, cfg Config) (*Revision, error) {
	r := &Revision{cfg: cfg}
	return r, r.load(ctx)
}

// Definition returns checkpoint.Manifest.Definition for the checkpoints of the attempt.
func (r *Revision) Definition() []byte { return r.definition }

// FileDigest returns checkpoint.Manifest.FileDigest for the checkpoints of the attempt.
func (r *Revision) FileDigest() string { return r.fileDigest }

// Begin decides which tables a batch run reads in full and prunes. It must precede OpenEnumerator and the first row.
func (r *Revision) Begin(ctx context.Context, coordinator Coordinator, counted *account.Account, restored checkpoint.Enumeration) error {
	r.coordinator = coordinator
	r.account = counted
	if err := r.beginDeliveries(ctx, restored); err != nil {
		return err
	}
	r.beginFullCopy(ctx)
	return nil
}

// Finish follows the last commit of a batch run, and reports what earlier versions have left in the targets. It returns the
// differences among those that fail a strict job.
func (r *Revision) Finish(ctx context.Context) ([]report.Difference, error) {
	if r.cfg.Delivered == nil {
		return r.finishFullCopy(ctx), nil
	}
	failpoint.Point("delivered.before")
	left, err := r.finishDeliveries(ctx)
	failpoint.Point("delivered.after")
	return left, err
}

func (r *Revision) load(ctx context.Context) (err error) {
	if r.cfg.Pipeline.Source == nil {
		return nil
	}
	r.after = r.cfg.Plan.VersionOf(r.cfg.Pipeline)
	if copiesInFull(r.cfg.Plan, r.after) {
		if r.copyApproval, r.copyBefore, err = approvedBefore(ctx, r.cfg.Jobs, r.cfg.Task.JobID); err != nil {
			return err
		}
	}
	var row state.Job
	if r.cfg.Manifest != nil || r.cfg.Plan.Env.Streaming { // most batch jobs are never restored
		if row, err = r.cfg.Jobs.Job(ctx, r.cfg.Task.JobID); err != nil {
			return err
		}
		r.fileDigest = change.Digest(keyring.Identity(row.Text))
	}
	if r.cfg.Manifest != nil {
		if err := r.compareVersions(ctx, row); err != nil {
			return err
		}
	}
	if r.definition, err = r.after.Encode(); err != nil || r.cfg.Manifest == nil {
		return err
	}
	r.id = "@" + change.Digest(fmt.Sprint(r.cfg.Manifest.Checkpoint), string(r.definition), row.Approval)
	r.moveStates(r.cfg.Pipeline, r.cfg.Manifest)
	r.left = leftovers{jobs: r.cfg.Jobs, jobID: row.ID, name: row.Name, pipeline: r.cfg.Pipeline.ID, all: r.after.Left}
	staying, err := r.left.staying(ctx)
	r.staying.Store(&staying)
	return err
}

func copiesInFull(p *plan.Plan, v change.Version) bool {
	return !p.Env.Streaming && !slices.ContainsFunc(v.Tables, func(t change.Table) bool { return t.KeepsState })
}

// compareVersions compares the pipeline with the one that took the checkpoint.
func (r *Revision) compareVersions(ctx context.Context, row state.Job) (err error) {
	m := r.cfg.Manifest
	if row.Approval != "" {
		if err := json.Unmarshal([]byte(row.Approval), &r.approval); err != nil {
			return retry.Permanent(fmt.Errorf("read the approval of the run: %w", err))
		}
	}
	stored := m.Definition
	if stored == nil && r.approval != nil {
		stored = r.approval.Before
	}
	if stored == nil {
		r.unclear, err = r.fileDiffers(ctx, r.cfg.Plan, m, row)
		return err
	}
	all, err := change.Decode(stored)
	if err != nil {
		return retry.Permanent(err)
	}
	before := all.OfPipeline(r.cfg.Pipeline.ID)
	before.Left = all.Left
	// With the same file, other tables or columns are the source's doing. Only the key of a hash may be missing from its text.
	hasOtherMasks := func(c change.TableChange) bool { return slices.Contains(c.Aspects, change.Masks) }
	if m.FileDigest == r.fileDigest && !slices.ContainsFunc(change.Compare(before, r.after), hasOtherMasks) {
		r.after.Left = all.Left
		return nil
	}
	r.compare(before, r.cfg.Pipeline.Source.Source.Traits().FindsTables)
	return nil
}

// compare fills in the changes. findsTables indicates that the source reports the tables that it has lost.
func (r *Revision) compare(before change.Version, findsTables bool) {
	r.before = map[string]change.Table{}
	for _, t := range before.Tables {
		r.before[t.Name] = t
	}
	r.changes = change.Compare(before, r.after)
	if findsTables {
		r.changes = r.changes[:len(r.after.Tables)]
	}
	r.after.Left = change.LeftBehind(before, r.after, r.changes)
}

// fileDiffers reports whether the run that took a checkpoint had a job file that writes something else.
func (r *Revision) fileDiffers(ctx context.Context, p *plan.Plan, m *checkpoint.Manifest, row state.Job) (bool, error) {
	text, err := r.cfg.Jobs.TextAtCheckpoint(ctx, state.Key{JobID: row.ID, PipelineID: int64(m.Pipeline), ID: m.Checkpoint})
	if err != nil || text == "" || keyring.Identity(text) == keyring.Identity(row.Text) {
		return false, err
	}
	before, oldErr := job.Stored("job.json", []byte(text), nil)
	after, newErr := job.Stored("job.json", []byte(row.Text), nil)
	return oldErr != nil || newErr != nil || !p.WriteAlike(before, after), nil
}

// route is a target of a table that both versions read.
type route struct {
	plan.Target
	source    int // index of the table in the source, and in revision.changes
	was, is   change.Route
	continues bool // was is set: the old version wrote this target, or its namesake at another address
}

// routes returns the targets of the tables that both versions read.
func (r *Revision) routes(p *plan.Pipeline) []route {
	var out []route
	for i, t := range r.after.Tables {
		old, existed := r.before[t.Name]
		if !existed {
			continue
		}
		for k, target := range p.Targets(t.Name) {
			was, continues := change.Predecessor(old, t.Routes[k])
			out = append(out, route{Target: target, source: i, was: was, is: t.Routes[k], continues: continues})
		}
	}
	return out
}

// target is one table of one sink, as a manifest names it.
type target struct {
	sink  int
	table string
}

// moveStates gives the saved state of each writer to the sink that has its target now. The writer of an approved new target
// starts without state. Without an approval, it is up to the sink to refuse the state of another target.
func (r *Revision) moveStates(p *plan.Pipeline, m *checkpoint.Manifest) {
	heirs := map[target][]int{} // by old sink and table: the sinks that get the state
	replaced := map[target]bool{}
	for _, route := range r.routes(p) {
		table := p.Sinks[route.Sink].Tables[route.Table].Table
		if route.continues && route.was.Sink == route.Sink || !route.continues && r.approval == nil {
			continue
		}
		replaced[target{sink: route.Sink, table: table}] = true
		if old := (target{sink: route.was.Sink, table: table}); route.continues && !slices.Contains(heirs[old], route.Sink) {
			heirs[old] = append(heirs[old], route.Sink)
		}
	}
	if len(replaced) == 0 {
		return
	}
	sinksOf := func(old target) []int {
		stays := !replaced[old] && (old.sink < len(p.Sinks) || heirs[old] == nil)
		if stays {
			return append(slices.Clip(heirs[old]), old.sink)
		}
		return heirs[old]
	}
	var writers []checkpoint.WriterState
	for _, w := range m.Writers {
		for _, sink := range sinksOf(target{sink: w.Sink, table: w.Table}) {
			w.Sink = sink
			writers = append(writers, w)
		}
	}
	m.Writers = writers
	if !m.Acknowledged { // uncommitted work must not vanish; see task/settle.go
		return
	}
	var commits []checkpoint.Commit
	for _, c := range m.Commits {
		for _, sink := range sinksOf(target{sink: c.Sink, table: c.Table}) {
			c.Sink = sink
			commits = append(commits, c)
		}
	}
	m.Commits = commits
}
