package task

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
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
)

// delivered returns the list of what earlier runs have delivered, or nil if the run neither uses nor moves cursors.
func (e Environment) delivered(ctx context.Context, p *plan.Plan, t plugin.Task) (*incremental.List, error) {
	if noCursors, err := e.Jobs.NoCursors(ctx, t.JobID); err != nil || noCursors {
		return nil, err
	}
	return &incremental.List{Jobs: e.Jobs, Blobs: e.Blobs, Sealer: p.Sealer, Log: t.Log, JobID: t.JobID, Pipeline: t.Pipeline, Now: time.Now}, nil
}

// beginDeliveries lets the list of delivered data compare the job with the version that has produced the list.
func (pc *PipelineCoordinator) beginDeliveries(ctx context.Context, restored checkpoint.Enumeration) error {
	list, p := pc.cfg.Delivered, pc.cfg.Pipeline
	if list == nil {
		return nil
	}
	start := incremental.Start{
		Resumed:   restored.State != nil || restored.Done,
		Upgraded:  pc.cfg.Plan.Has(release.JobChanges),
		Contents:  func(table string, route int) incremental.Contents { return pc.contentsOf(ctx, table, route) },
		Created:   pc.createdTargets(ctx),
		DropState: pc.dropStates(ctx),
		Edit:      pc.edits(ctx),
		Rereads:   p.Rereads,
		Prunes:    func(table string) bool { return p.Prunes(table) != nil },
	}
	for _, pipeline := range pc.cfg.Plan.Pipelines {
		if pipeline.Source.Source.Traits().OnlyNew {
			start.Version.Tables = append(start.Version.Tables, pc.cfg.Plan.VersionOf(pipeline).Tables...)
		} else {
			start.Others.Tables = append(start.Others.Tables, pc.cfg.Plan.VersionOf(pipeline).Tables...)
		}
	}
	var err error
	if start.Approval, err = approvalOf(ctx, list); err != nil {
		return err
	}
	differences, err := list.Begin(ctx, start)
	for _, d := range differences {
		pc.account.planned.Report(pc.cfg.Log, d)
	}
	for _, d := range list.Recreated() {
		pc.unenforced.Report(pc.cfg.Log, d)
	}
	return err
}

// approvalOf returns the approval of the run that uses a list, or nil.
func approvalOf(ctx context.Context, list *incremental.List) (approval *change.Approval, _ error) {
	text, err := list.Jobs.Approval(ctx, list.JobID)
	if err == nil && text != "" {
		err = json.Unmarshal([]byte(text), &approval)
	}
	if err != nil {
		return nil, fmt.Errorf("read the approval of the run: %w", err)
	}
	return approval, nil
}

// createdTargets returns incremental.Start.Created.
func (pc *PipelineCoordinator) createdTargets(ctx context.Context) func(table string, route int) bool {
	starts := loadStarts(ctx, pc.task(""))
	return func(table string, route int) bool {
		at := pc.cfg.Pipeline.Targets(table)[route]
		t := pc.cfg.Pipeline.Sinks[at.Sink].Tables[at.Table]
		if t.Destination == nil || !starts[t.Destination.ID].Emptied {
			return false
		}
		replacer, canReplace := t.Sink.(plugin.DataReplacer)
		return !canReplace || len(replacer.Replaces(ctx)) == 0
	}
}

// edits returns incremental.Start.Edit.
func (pc *PipelineCoordinator) edits(ctx context.Context) func(change.Table) (incremental.Edit, error) {
	edited := sync.OnceValues(func() (map[int]bool, error) { return pc.editedPipelines(ctx) })
	return func(t change.Table) (incremental.Edit, error) {
		if pc.cfg.Plan.Pipelines[t.Pipeline-1].HasMask(t.Name) {
			return incremental.MaskAdded, nil
		}
		pipelines, err := edited()
		if pipelines[t.Pipeline] {
			return incremental.OtherFile, nil
		}
		return incremental.NoEdit, err
	}
}

// runsSearched is how far back editedPipelines looks for a run that has finished.
const runsSearched = 100

// editedPipelines returns the IDs of the pipelines that the last finished run had otherwise, if the history has that run.
func (pc *PipelineCoordinator) editedPipelines(ctx context.Context) (map[int]bool, error) {
	jobs := pc.cfg.Delivered.Jobs
	own, err := jobs.Job(ctx, pc.cfg.Task.JobID)
	if err != nil {
		return nil, err
	}
	name, file, err := jobs.Identity(ctx, own)
	if err != nil {
		return nil, err
	}
	runs, err := jobs.SameJob(ctx, name, file, runsSearched)
	i := slices.IndexFunc(runs, func(run state.Job) bool { return run.Status == state.Finished })
	if err != nil || i < 0 {
		return nil, err
	}
	last, err := jobs.Job(ctx, runs[i].ID)
	if err != nil {
		return nil, err
	}
	earlier, unreadable := job.Stored("job.json", []byte(last.Text), nil)
	if unreadable != nil { // nothing is known
		return nil, nil
	}
	edited := map[int]bool{}
	for _, p := range pc.cfg.Plan.Pipelines {
		edited[p.ID] = pc.cfg.Plan.Edited(p, earlier)
	}
	return edited, nil
}

// hasOnlyWritten reports whether the target of a table's route is proven to have no other rows than this run has written.
func (pc *PipelineCoordinator) hasOnlyWritten(ctx context.Context, c *comparison, table string, route int) bool {
	at := pc.cfg.Pipeline.Targets(table)[route]
	i := slices.IndexFunc(c.targets, func(t *comparedTarget) bool { return slices.Contains(t.tables, at) })
	if i < 0 {
		return false
	}
	t := c.targets[i]
	e := c.evidence[t]
	v := decideByKeys(*e)
	counted, canCount := t.sink().(plugin.CountedSink)
	isExact := v.comparison == report.KeysChecked && e.Changes == 0 && !e.Rereads && !e.incomplete && !e.shared
	if !canCount || !isExact {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, countTimeout)
	defer cancel()
	rows, err := counted.CountTarget(ctx, pc.task(t.node().Action), 0)
	return err == nil && rows == e.Written-v.replaced
}

// contentsOf implements incremental.Start.Contents. The routes of a table are in the order of its targets.
func (pc *PipelineCoordinator) contentsOf(ctx context.Context, table string, route int) incremental.Contents {
	target := pc.cfg.Pipeline.Targets(table)[route]
	sink := pc.cfg.Pipeline.Sinks[target.Sink]
	counted, ok := sink.Tables[target.Table].Sink.(plugin.CountedSink)
	if !ok {
		return incremental.Unknown
	}
	switch rows, err := counted.CountTarget(ctx, pc.task(sink.Action), 1); {
	case err != nil: // the table keeps its state, and the report says so
		return incremental.Unknown
	case rows == 0:
		return incremental.Empty
	}
	return incremental.HasRows
}

// finishDeliveries adds what the run has delivered to the list. Rows that a copy has left fail a strict job only then, so that the
// run need not be resumed.
func (pc *PipelineCoordinator) finishDeliveries(ctx context.Context) error {
	counters, _ := pc.account.totals()
	hasRead := func(table string) bool { return counters["SourceReceivedCount#"+table] > 0 }
	compared := sync.OnceValue(func() *comparison { return pc.newComparison(ctx) })
	pc.cfg.Delivered.RememberKept(pc.keptRows)
	left := pc.cfg.Delivered.LeftRows(func(table string, route int) bool {
		return pc.hasOnlyWritten(ctx, compared(), table, route)
	})
	for _, d := range left {
		pc.account.planned.Report(pc.cfg.Log, d)
	}
	if err := pc.cfg.Delivered.Settle(ctx, hasRead); err != nil {
		return err
	}
	if err := pc.cfg.Delivered.Finish(ctx); err != nil {
		return err
	}
	return checkStrict(pc.cfg.Plan.Env, left)
}
