package revision

import (
	"context"
	"sync"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/reporting"
	"seikan/storage"
)

// Delivered returns the list of what earlier runs have delivered, or nil if the run neither uses nor moves cursors.
func Delivered(ctx context.Context, jobs *state.Jobs, blobs storage.Store, p *plan.Plan, t plugin.Task) (*incremental.List, error) {
	if noCursors, err := jobs.NoCursors(ctx, t.JobID); err != nil || noCursors {
		return nil, err
	}
	return &incremental.List{
		Jobs:     jobs,
		Blobs:    blobs,
		Sealer:   p.Sealer,
		Log:      t.Log,
		JobID:    t.JobID,
		Pipeline: t.Pipeline,
		Now:      time.Now,

		KeepsCopy: p.Has(release.CopiedCursors),
	}, nil
}

// beginDeliveries lets the list of delivered data compare the job with the version that has produced the list.
func (r *Revision) beginDeliveries(ctx context.Context, restored checkpoint.Enumeration) error {
	list, p := r.cfg.Delivered, r.cfg.Pipeline
	if list == nil {
		return nil
	}
	start := incremental.Start{
		Resumed:   restored.State != nil || restored.Done,
		Upgraded:  r.cfg.Plan.Has(release.JobChanges),
		Contents:  func(table string, route int) incremental.Contents { return r.contentsOf(ctx, table, route) },
		Created:   r.createdTargets(ctx),
		DropState: r.dropStates(ctx),
		Edit:      r.edits(ctx),
		Rereads:   p.Rereads,
		Prunes:    func(table string) bool { return p.Prunes(table) != nil },
	}
	if r.cfg.Plan.Has(release.Feeds) {
		start.ReadEvidence = r.readEvidence
	}
	for _, pipeline := range r.cfg.Plan.Pipelines {
		if pipeline.Source.Source.Traits().OnlyNew {
			start.Version.Tables = append(start.Version.Tables, r.cfg.Plan.VersionOf(pipeline).Tables...)
		} else {
			start.Others.Tables = append(start.Others.Tables, r.cfg.Plan.VersionOf(pipeline).Tables...)
		}
	}
	var err error
	if start.Approval, err = approvalOf(ctx, list); err != nil {
		return err
	}
	differences, err := list.Begin(ctx, start)
	for _, d := range differences {
		r.account.Planned.Report(r.cfg.Task.Log, d)
	}
	for _, d := range list.Recreated() {
		r.account.Unenforced.Report(r.cfg.Task.Log, d)
	}
	return err
}

// createdTargets returns incremental.Start.Created.
func (r *Revision) createdTargets(ctx context.Context) func(table string, route int) bool {
	starts := reporting.LoadStarts(ctx, r.coordinator.Task(""))
	return func(table string, route int) bool {
		at := r.cfg.Pipeline.Targets(table)[route]
		t := r.cfg.Pipeline.Sinks[at.Sink].Tables[at.Table]
		if t.Destination == nil || !starts[t.Destination.ID].Emptied {
			return false
		}
		replacer := t.DataReplacer
		return replacer == nil || len(replacer.Replaces(ctx)) == 0
	}
}

// edits returns incremental.Start.Edit.
func (r *Revision) edits(ctx context.Context) func(change.Table) (incremental.Edit, error) {
	edited := sync.OnceValues(func() (map[int]bool, error) { return r.editedPipelines(ctx) })
	return func(t change.Table) (incremental.Edit, error) {
		if r.cfg.Plan.Pipelines[t.Pipeline-1].HasMask(t.Name) {
			return incremental.MaskAdded, nil
		}
		pipelines, err := edited()
		if pipelines[t.Pipeline] {
			return incremental.OtherFile, nil
		}
		return incremental.NoEdit, err
	}
}

// editedPipelines returns the IDs of the pipelines that the last finished run had otherwise, if the history has that run.
func (r *Revision) editedPipelines(ctx context.Context) (map[int]bool, error) {
	jobs := r.cfg.Delivered.Jobs
	own, err := jobs.Job(ctx, r.cfg.Task.JobID)
	if err != nil {
		return nil, err
	}
	name, file, err := jobs.Identity(ctx, own)
	if err != nil {
		return nil, err
	}
	finished, found, err := jobs.LastRun(ctx, name, file, state.FinishedRuns)
	if err != nil || !found {
		return nil, err
	}
	last, err := jobs.Job(ctx, finished.ID)
	if err != nil {
		return nil, err
	}
	earlier, unreadable := job.Stored("job.json", []byte(last.Text), nil)
	if unreadable != nil { // nothing is known
		return nil, nil
	}
	edited := map[int]bool{}
	for _, p := range r.cfg.Plan.Pipelines {
		edited[p.ID] = r.cfg.Plan.Edited(p, earlier)
	}
	return edited, nil
}

// contentsOf implements incremental.Start.Contents. The routes of a table are in the order of its targets.
func (r *Revision) contentsOf(ctx context.Context, table string, route int) incremental.Contents {
	target := r.cfg.Pipeline.Targets(table)[route]
	sink := r.cfg.Pipeline.Sinks[target.Sink]
	counted := sink.Tables[target.Table].CountedSink
	if counted == nil {
		return incremental.Unknown
	}
	switch rows, err := counted.CountTarget(ctx, r.coordinator.Task(sink.Action), 1); {
	case err != nil: // the table keeps its state, and the report says so
		return incremental.Unknown
	case rows == 0:
		return incremental.Empty
	}
	return incremental.HasRows
}

// finishDeliveries adds what the run has delivered to the list. Left and repeated rows fail a strict job only then, so that the
// run need not be resumed.
func (r *Revision) finishDeliveries(ctx context.Context) ([]report.Difference, error) {
	counters := r.account.Counters()
	hasRead := func(table string) bool { return counters["SourceReceivedCount#"+table] > 0 }
	r.cfg.Delivered.RememberKept(r.account.KeptRows)
	left := r.cfg.Delivered.LeftRows(r.account.OnlyWritten(ctx))
	repeated, err := r.cfg.Delivered.Repeated(ctx, hasRead)
	if err != nil {
		return nil, err
	}
	left = append(left, repeated...)
	for _, d := range left {
		r.account.Planned.Report(r.cfg.Task.Log, d)
	}
	if err := r.cfg.Delivered.Settle(ctx, hasRead); err != nil {
		return nil, err
	}
	return left, r.cfg.Delivered.Finish(ctx)
}
