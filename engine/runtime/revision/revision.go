package revision

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/keyring"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/reporting"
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
	coordinator Coordinator        // set by Begin
	account     *reporting.Account // set by Begin

	after      change.Version
	definition []byte // after, encoded
	fileDigest string // see checkpoint.Manifest

	id       string           // the same for all attempts with this version that continue from this checkpoint
	steps    []change.Steps   // for each table of after; nil if the job has not changed since its checkpoint
	approval *change.Approval // nil if the user has agreed to nothing
	lost     bool             // a target lacks the record that the job has written
	unclear  bool             // the job file has changed, and the checkpoint has no Version that tells how

	copyApproval *change.Approval // of a batch pipeline without a cursor; see approvedBefore
	copyBefore   change.Version
	fullCopy     fullCopy
	older        olderPeriod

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

// HasChanges reports whether the job file differs from that of the restored checkpoint.
func (r *Revision) HasChanges() bool { return r.steps != nil || r.unclear }

// FileDigest returns checkpoint.Manifest.FileDigest for the checkpoints of the attempt.
func (r *Revision) FileDigest() string { return r.fileDigest }

// Begin decides which tables a batch run reads in full and prunes. It must precede OpenEnumerator and the first row.
func (r *Revision) Begin(ctx context.Context, coordinator Coordinator, counted *reporting.Account, restored checkpoint.Enumeration) error {
	r.coordinator = coordinator
	r.account = counted
	if err := r.beginDeliveries(ctx, restored); err != nil {
		return err
	}
	r.beginFullCopy(ctx)
	if r.cfg.Delivered != nil || r.cfg.Jobs == nil || r.cfg.Plan.Env.Streaming {
		return nil
	}
	if err := r.beginOlderPeriod(ctx); err != nil {
		return err
	}
	return r.reportRepeatedPeriod(ctx)
}

// Finish follows the last commit of a batch run, and reports what earlier versions have left in the targets. It returns the
// differences among those that fail a strict job.
func (r *Revision) Finish(ctx context.Context) ([]report.Difference, error) {
	if r.cfg.Delivered == nil {
		r.finishOlderPeriod(ctx)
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
		if err := r.compareWithCheckpoint(ctx, row); err != nil {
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

// route is a target of a table, with its steps.
type route struct {
	plan.Target
	change.RouteSteps
	source int // index of the table in the source, and in the steps
}

// routesOf returns the targets of all tables of a pipeline.
func routesOf(p *plan.Pipeline, steps []change.Steps) (out []route) {
	for i, s := range steps {
		for k, r := range s.Routes {
			out = append(out, route{Target: p.Targets(s.Table)[k], RouteSteps: r, source: i})
		}
	}
	return out
}

// routes returns the targets of the tables that both the checkpoint's version and the new one read.
func (r *Revision) routes(p *plan.Pipeline) []route {
	return slices.DeleteFunc(routesOf(p, r.steps), func(to route) bool { return r.steps[to.source].Kind == change.Added })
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
		keepsSink := route.Continues && route.Was.Sink == route.Sink
		unapproved := !route.Continues && r.approval == nil
		if keepsSink || unapproved {
			continue
		}
		replaced[target{sink: route.Sink, table: table}] = true
		if old := (target{sink: route.Was.Sink, table: table}); route.Continues && !slices.Contains(heirs[old], route.Sink) {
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
