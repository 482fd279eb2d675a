package task

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/pause"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/cutover"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/reporting"
	"seikan/engine/runtime/revision"
)

// PipelineCoordinator leads one attempt of a pipeline: it owns the enumerator, the committers and the
// checkpoint coordinator.
type PipelineCoordinator struct {
	cfg         CoordinatorConfig
	enumeration *Enumeration
	coordinator *checkpoint.Coordinator
	committers  map[target]plugin.ResolvedCommitter
	completed   chan int64   // newest completed checkpoint
	recorded    atomic.Int64 // the same, for the end of the attempt

	traits plugin.SourceTraits // which may take as long to compute as there are tables

	account *reporting.Account
	appends hazard.Appends

	mu        sync.Mutex
	subtasks  []SubtaskHandle
	barrier   record.Barrier // newest one sent
	rebalance rebalanceRequest
}

// firstDialect returns the rules of a pipeline that has no checkpoint. p may be nil.
func firstDialect(p *plan.Plan) checkpoint.Dialect {
	switch {
	case p == nil:
	case p.OldDefaults || !p.Has(release.DefaultKeys):
		return checkpoint.TypesDialect
	case p.Unwatched:
		return checkpoint.KeysDialect
	}
	return checkpoint.DriftDialect
}

// NewPipelineCoordinator makes a coordinator; nothing is opened before Prepare.
func NewPipelineCoordinator(cfg CoordinatorConfig) *PipelineCoordinator {
	if cfg.Manifest == nil {
		cfg.Manifest = &checkpoint.Manifest{Dialect: firstDialect(cfg.Plan)}
	}
	if cfg.Revision == nil {
		cfg.Revision = &revision.Revision{}
	}
	unfiltered := cfg.Log
	if cfg.Plan != nil {
		cfg.Task.Differences = cfg.Plan.LateDifferences
		cfg.Task.Log = cfg.Plan.Announced.Filter(cfg.Task.Log)
		cfg.Log = cfg.Plan.Announced.Filter(cfg.Log)
	}
	pc := &PipelineCoordinator{
		cfg:        cfg,
		committers: map[target]plugin.ResolvedCommitter{},
		subtasks:   make([]SubtaskHandle, cfg.Pipeline.Parallelism),
		completed:  make(chan int64, 1),
	}
	pc.account = reporting.New(reporting.Config{
		Plan:                cfg.Plan,
		Pipeline:            cfg.Pipeline,
		Manifest:            cfg.Manifest,
		Timeout:             cfg.Timeout,
		Clustered:           cfg.Owner != nil,
		Log:                 unfiltered,
		Leftovers:           cfg.Revision,
		Jobs:                cfg.jobs,
		StoreReport:         cfg.StoreReport,
		SaveModeDifferences: cfg.SaveModeDifferences,
		Claim:               cfg.Claim,
	}, pc)
	return pc
}

// Prepare settles earlier attempts and opens the enumerator. Invariant 1: this happens before any reader
// starts.
func (pc *PipelineCoordinator) Prepare(ctx context.Context) error {
	if err := pc.Settle(ctx); err != nil {
		return err
	}
	if err := pc.account.LoadSaveModeDifferences(ctx); err != nil {
		return err
	}
	if pc.cfg.reopens {
		if err := cutover.Reopen(ctx, pc); err != nil {
			return err
		}
	}
	if err := pc.cfg.Plan.Sealer.Prepare(ctx); err != nil { // no row is written unless it can be checkpointed
		return err
	}
	m, p := pc.cfg.Manifest, pc.cfg.Pipeline
	restored, err := pc.StateBlobs().LoadEnumeration(ctx, m.Enumeration)
	if err != nil {
		return err
	}
	if err := pc.account.LoadLastStop(ctx); err != nil {
		return err
	}
	hasSplits, err := pc.findKeptSplits(ctx, &restored)
	if err != nil {
		return err
	}
	pc.account.FindRepeats(restored, pc.cfg.uncertainRows)
	deletedCheckpoint, err := pc.account.FindDeletedCheckpoint(ctx, pc.cfg.history, hasSplits)
	if err != nil {
		return err
	}
	startsAnew := restored.State == nil && !restored.Done && deletedCheckpoint == 0 // after a cancel, the source reports the gap
	if startsAnew {
		if err := pc.account.FindGap(ctx); err != nil {
			return err
		}
	}
	if err := pc.cfg.Revision.Begin(ctx, pc, pc.account, restored); err != nil {
		return pc.located(inVertex(p.Source.Action, err), 0)
	}
	if files := p.Source.VersionedSource; files != nil && restored.State != nil {
		checked, err := files.CheckRestored(p.Exposure(0).Task(pc.Task(p.Source.Action)), *restored.State, restored.Splits)
		if err != nil {
			return pc.located(inVertex(p.Source.Action, err), 0)
		}
		restored.State = &checked
	}
	var source plugin.Enumerator
	if !restored.Done {
		task := p.Exposure(0).Task(pc.Task(p.Source.Action))
		task = task.WithTargets(p)
		task.ExactlyOnce = p.ExactlyOnce()
		task.Pushdown = p.Pushdown
		task.DeletedCheckpoint = deletedCheckpoint
		if source, err = pc.cfg.Revision.OpenEnumerator(ctx, p.Source.Source, task, restored.State); err != nil {
			return pc.located(inVertex(p.Source.Action, err), 0)
		}
	}
	pc.mu.Lock()
	defer pc.mu.Unlock()
	hasSameLedgers := m.RunID == pc.cfg.Task.RunID && !pc.cfg.Revision.HasChanges()
	restored.Splits = withHeld(restored.Splits, m.Writers, hasSameLedgers && pc.cfg.Plan.Has(release.Feeds))
	pc.enumeration = NewEnumeration(source, p.Parallelism, restored)
	pc.enumeration.exposure = p.Exposure(0)
	pc.enumeration.place = placeOfSource(p)
	pc.enumeration.caughtUp = pc.cfg.cutover.IsReleasing()
	pc.enumeration.withheld = pc.savesSplits()
	if p.Parallelism > 1 && !p.Source.Source.Traits().Unbounded && p.MayRepeat() {
		pc.enumeration.awaitAllSubtasks()
	}
	pc.traits = p.Source.Source.Traits()
	pc.enumeration.watches = pc.traits.Unbounded && pc.enumeration.handover.listener == nil
	pc.enumeration.handover.saved = pc.enumeration.handover.listener != nil
	skips := pc.cfg.Plan.Has(release.SkippedCheckpoints)
	pc.coordinator = &checkpoint.Coordinator{
		Config: checkpoint.Config{Subtasks: p.Parallelism, Interval: pc.cfg.Interval, Timeout: pc.cfg.Timeout,
			Tolerable: pc.cfg.Plan.Env.TolerableFailures, Counters: m.Counters,
			SkipUnchanged: skips, PositionInterval: checkpoint.PositionInterval, Provisional: pc.cfg.provisional},
		Origin: checkpoint.Manifest{JobID: pc.cfg.Task.JobID, RunID: pc.cfg.Task.RunID, Pipeline: p.ID,
			Attempt: pc.cfg.Task.Attempt, Owner: pc.cfg.Owner, Dialect: m.Dialect, NativeTypes: pc.cfg.Plan.Env.NativeTypes,
			SeaTunnelZone: pc.cfg.Plan.Env.SeaTunnelZone(),
			Definition:    pc.cfg.Revision.Definition(), FileDigest: pc.cfg.Revision.FileDigest()},
		Rows:           pc.cfg.Rows,
		Blobs:          pc.cfg.Blobs,
		Tasks:          pc,
		Log:            pc.cfg.Log,
		Permanent:      retry.IsPermanent,
		Approve:        pc.approve,
		Annotate:       pc.account.SaveIn,
		Stays:          pc.abandonMove,
		StateBlobLimit: pc.cfg.StateBlobLimit,
		Sealer:         pc.cfg.Plan.Sealer,
		TickOrigin:     pc.cfg.TickOrigin,
		Skipped:        pc.skipped,

		ShareDefinitions: skips && pc.cfg.Interval > 0 && pc.cfg.provisional == nil,
	}
	return nil
}

// StateBlobs reads and writes the attempt's state that is too large for its manifests.
func (pc *PipelineCoordinator) StateBlobs() checkpoint.StateBlobs {
	t := pc.cfg.Task
	return checkpoint.StateBlobs{Blobs: pc.cfg.Blobs, JobID: t.JobID, Pipeline: pc.cfg.Pipeline.ID, Attempt: t.Attempt,
		Limit: pc.cfg.StateBlobLimit, Timeout: pc.cfg.Timeout, Sealer: pc.cfg.Plan.Sealer}
}

// Writers returns the saved writer states of one subtask. If the parallelism P has changed, subtask i gets the
// states of i, i+P, i+2P and so on.
func (pc *PipelineCoordinator) Writers(subtask int) []checkpoint.WriterState {
	var out []checkpoint.WriterState
	for _, w := range pc.cfg.Manifest.Writers {
		if w.Subtask%pc.cfg.Pipeline.Parallelism == subtask {
			out = append(out, w)
		}
	}
	return out
}

// Splits hands out the pipeline's splits.
func (pc *PipelineCoordinator) Splits() *Enumeration { return pc.enumeration }

// Ack takes a subtask's answer to a barrier. The limits of env.dirty and env.strict are checked first, so that nothing
// beyond them is committed.
func (pc *PipelineCoordinator) Ack(a checkpoint.Ack) {
	if a.Change == checkpoint.Postponed {
		pc.coordinator.Tell(a)
		return
	}
	failpoint.Point("ack.received")
	pc.account.Ack(a)
	pc.appends.Ack(a)
	err := checkRejectedTotals(pc.cfg.Plan.Env.Dirty, pc.account.Counters())
	if err == nil {
		err = pc.checkHandlers()
	}
	if err == nil {
		err = pc.account.CheckStrict(context.Background())
	}
	if err != nil {
		pc.coordinator.Tell(checkpoint.Broken{Err: err})
		return
	}
	if a.Change != 0 && (pc.enumeration.hasChanged() || pc.account.HasChanged()) {
		a.Change = checkpoint.Changed
	}
	pc.coordinator.Tell(a)
}

// Savepoint requests a savepoint, after which the pipeline ends.
func (pc *PipelineCoordinator) Savepoint() {
	pc.mu.Lock()
	c := pc.coordinator
	pc.mu.Unlock()
	if c != nil { // else the request is repeated
		c.Tell(checkpoint.SavepointAsked{})
	}
}

// Run enumerates splits and takes checkpoints until the pipeline has finished or failed.
func (pc *PipelineCoordinator) Run(ctx context.Context) (kind record.BarrierKind, err error) {
	defer pc.account.StoreLastReport(ctx)
	if err := pc.account.CheckStrict(ctx); err != nil {
		return "", err
	}
	if kind, err = pc.run(ctx); err != nil {
		return kind, err
	}
	if kind != record.CompletedPoint || pc.cfg.cutover != nil { // the job continues after a cutover that fails
		pc.account.NoteStopped(ctx, pc.recorded.Load())
	}
	if kind != record.CompletedPoint {
		return kind, nil
	}
	pc.account.Drained()
	gate := pause.From(ctx)
	if err := gate.Begin(ctx, busyCompleting); err != nil {
		return kind, err
	}
	defer gate.End(busyCompleting)
	if pc.cfg.cutover != nil {
		return kind, pc.endCutover(ctx)
	}
	return kind, pc.endRun(ctx)
}

// run returns when the final checkpoint of the attempt is committed, or at the first error.
func (pc *PipelineCoordinator) run(ctx context.Context) (kind record.BarrierKind, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	group, inner := errgroup.WithContext(ctx)
	defer interruptWhenStuck(inner, pc.interrupt)()
	if err := fault.CatchPanic(pc.cfg.Log, func() error { return pc.saveSplits(inner) }); err != nil {
		return "", err
	}
	finished := false
	group.Go(func() error { return fault.CatchPanic(pc.cfg.Log, func() error { return pc.enumeration.Run(inner) }) })
	group.Go(func() error { return pc.watchDrained(inner) })
	group.Go(func() error { return pc.reportCompleted(inner) })
	group.Go(func() error {
		pc.storeTables(inner)
		return nil
	})
	group.Go(func() error {
		pc.account.StoreReports(inner)
		return nil
	})
	group.Go(func() error {
		k, err := pc.coordinator.Run(inner)
		if err == nil {
			kind, finished = k, true
			cancel()
		}
		return err
	})
	err = group.Wait()
	if finished {
		return kind, nil // errors of parts that were stopped do not matter
	}
	return kind, err
}

// watchDrained tells the checkpoint coordinator when everything has been read, and when the source can only continue
// after a checkpoint, or with a new plan.
func (pc *PipelineCoordinator) watchDrained(ctx context.Context) error {
	for {
		changed := pc.enumeration.Changed()
		if pc.enumeration.Drained() {
			pc.coordinator.Tell(checkpoint.Drained{})
			return nil
		}
		if pc.enumeration.Outdated() {
			pc.coordinator.Tell(checkpoint.MoveAsked{})
			return nil
		}
		if after, ok := pc.enumeration.awaitsCheckpoint(); ok {
			pc.coordinator.Tell(checkpoint.Wanted{After: after})
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-changed:
		}
	}
}

func (pc *PipelineCoordinator) reportCompleted(ctx context.Context) error {
	for ctx.Err() == nil { // checked again because Completed may take long
		select {
		case <-ctx.Done():
		case id := <-pc.completed:
			pc.cfg.Completed(ctx, id)
		}
	}
	return ctx.Err()
}

// Close closes what Prepare and Settle opened.
func (pc *PipelineCoordinator) Close() error {
	var all []error
	for _, c := range pc.committers {
		all = append(all, c.Committer.Close())
	}
	if pc.enumeration != nil {
		all = append(all, pc.enumeration.Close())
	}
	return errors.Join(all...)
}

// located adds to an error the vertex of the pipeline that it comes from.
func (pc *PipelineCoordinator) located(err error, vertex int) error {
	return located(err, pc.cfg.Plan.FirstVertex(pc.cfg.Pipeline.ID), pc.cfg.Pipeline, vertex)
}

func (pc *PipelineCoordinator) atSink(err error, sink int) error {
	return pc.located(err, 1+len(pc.cfg.Pipeline.Transforms)+sink)
}

// Sinks returns the sinks of the pipeline, followed by dirty.sink. Checkpoints number them in this order.
func (pc *PipelineCoordinator) Sinks() []*plan.SinkNode {
	if pc.cfg.Plan.Dirty == nil {
		return pc.cfg.Pipeline.Sinks
	}
	return append(slices.Clip(pc.cfg.Pipeline.Sinks), pc.cfg.Plan.Dirty)
}

// Task returns the identity given to a plugin that the coordinator calls. It may not reject rows.
func (pc *PipelineCoordinator) Task(action string) plugin.Task {
	t := pc.cfg.Task
	t.Action = action
	t.Parallelism = pc.cfg.Pipeline.Parallelism
	t.Log = pc.cfg.Log
	t.Differences = &pc.account.Reported
	t.Overwrites = pc.cfg.Pipeline.Overwrites()
	t.CleanStop = pc.account.CleanStop()
	t.Dirty = func(_ context.Context, row plugin.DirtyRow) error { return retry.Permanent(row.Err) }
	if pc.cfg.Delivered != nil {
		t.History = pc.cfg.Delivered
	}
	return t
}

// Enumerate returns what is left to read. (checkpoint.Tasks)
func (pc *PipelineCoordinator) Enumerate(id int64) checkpoint.Enumeration {
	return pc.enumeration.Snapshot(id)
}

// Complete takes note that a checkpoint has been recorded. (checkpoint.Tasks)
func (pc *PipelineCoordinator) Complete(id int64) {
	pc.enumeration.complete(id)
	pc.enumeration.reports.complete(id)
	pc.recorded.Store(id)
	sendLatest(pc.completed, id)
	pc.account.Checkpointed()
}
