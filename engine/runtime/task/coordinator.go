package task

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/pause"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/incremental"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/storage"
)

// CoordinatorConfig is what a pipeline's coordinator starts from.
type CoordinatorConfig struct {
	Plan       *plan.Plan
	Pipeline   *plan.Pipeline
	Task       plugin.Task          // identity: job, run, pipeline, attempt; other fields are filled in
	Owner      *checkpoint.Owner    // the cluster; nil in local mode
	Manifest   *checkpoint.Manifest // checkpoint to restore; nil: start from the beginning
	Interval   time.Duration        // between checkpoints; 0: none
	Timeout    time.Duration
	TickOrigin time.Time
	Rows       checkpoint.Rows
	Blobs      storage.Store
	// StateBlobLimit is the size in bytes above which state is stored beside the manifest; 0: never.
	StateBlobLimit int
	Log            *slog.Logger
	// DiscardUnrecorded is called before anything that earlier attempts staged is cleared; nil: there were
	// none.
	DiscardUnrecorded func(ctx context.Context)
	// Completed is called with the newest completed checkpoint, on its own goroutine, because it may wait for a
	// storage that does not respond.
	Completed func(ctx context.Context, checkpoint int64)
	// StoreTables stores the states of the source's tables; nil: nobody does.
	StoreTables func(context.Context, plugin.TableReport) error
	// StoreReport stores the pipeline's report; nil: nobody does.
	StoreReport func(context.Context, report.Report) error
	// SaveModeDifferences are those that the pipeline's save modes have found.
	SaveModeDifferences func(context.Context) ([]report.Difference, error)
	// AcceptSchemas records that a batch run has written the tables of its plan. keptCursors indicates that the attempt could not
	// read a table in full because of a change. AcceptSchemas may be nil.
	AcceptSchemas func(ctx context.Context, keptCursors bool) error
	// Delivered remembers what the job delivers, for a source that reads only what is new; else nil.
	Delivered *incremental.List
	// Keys is SubtaskConfig.Keys, for an Attempt.
	Keys *KeySets
	// Claim is state.Notes.Claim.
	Claim func(ctx context.Context, key, text string) (bool, error)

	revision revision
	cutover  *cutover // nil unless the attempt is one
	reopens  bool     // an unfinished cutover may have added definitions to the targets
}

// SubtaskHandle is a subtask as its coordinator sees it, in this process or on another node.
type SubtaskHandle interface {
	Barrier(b record.Barrier)
	Complete(checkpoint int64)
	Activity() string
}

// PipelineCoordinator leads one attempt of a pipeline: it owns the enumerator, the committers and the
// checkpoint coordinator.
type PipelineCoordinator struct {
	cfg         CoordinatorConfig
	enumeration *Enumeration
	coordinator *checkpoint.Coordinator
	committers  map[target]plugin.Committer
	completed   chan int64 // newest completed checkpoint

	traits         plugin.SourceTraits // which may take as long to compute as there are tables
	resumesExactly bool

	account    *account
	reported   report.Set // differences that the enumerator, the committers and the completers have found
	unenforced report.Set // differences that do not fail a strict job
	fullCopy   fullCopy
	staying    atomic.Pointer[[]change.Deletion] // see reportedLeftovers

	checkpointed chan struct{}            // has an element if a checkpoint has been recorded since the report was looked at
	drained      atomic.Bool              // the source was read to its end, and all rows are committed
	compared     atomic.Pointer[compared] // empty until the targets are compared
	liveCounters func() map[string]int64  // those of all subtasks right now; nil unless they run in this process

	storedReport atomic.Pointer[report.Report] // nil if it is not known what the state store has

	mu        sync.Mutex
	subtasks  []SubtaskHandle
	barrier   record.Barrier // newest one sent
	rebalance rebalanceRequest
}

// NewPipelineCoordinator makes a coordinator; nothing is opened before Prepare.
func NewPipelineCoordinator(cfg CoordinatorConfig) *PipelineCoordinator {
	if cfg.Manifest == nil {
		cfg.Manifest = &checkpoint.Manifest{Dialect: checkpoint.KeysDialect}
		if p := cfg.Plan; p != nil && (p.OldDefaults || !p.Has(release.DefaultKeys)) {
			cfg.Manifest.Dialect = checkpoint.TypesDialect
		}
	}
	var planned []report.Difference
	if cfg.Plan != nil {
		planned = plannedDifferences(cfg.Plan, cfg.Pipeline)
		cfg.Task.Differences = cfg.Plan.LateDifferences
	}
	pc := &PipelineCoordinator{
		cfg:          cfg,
		committers:   map[target]plugin.Committer{},
		subtasks:     make([]SubtaskHandle, cfg.Pipeline.Parallelism),
		account:      newAccount(cfg.Manifest, planned),
		checkpointed: make(chan struct{}, 1),
		completed:    make(chan int64, 1),
	}
	pc.account.earlier = earlierCounts(cfg.Pipeline, cfg.Manifest)
	pc.compared.Store(&compared{})
	return pc
}

// Prepare settles earlier attempts and opens the enumerator. Invariant 1: this happens before any reader
// starts.
func (pc *PipelineCoordinator) Prepare(ctx context.Context) error {
	if err := pc.Settle(ctx); err != nil {
		return err
	}
	if err := pc.loadSaveModeDifferences(ctx); err != nil {
		return err
	}
	if err := pc.reopenTargets(ctx); err != nil {
		return err
	}
	if err := pc.cfg.Plan.Sealer.Prepare(ctx); err != nil { // no row is written unless it can be checkpointed
		return err
	}
	m, p := pc.cfg.Manifest, pc.cfg.Pipeline
	restored, err := pc.StateBlobs().LoadEnumeration(ctx, m.Enumeration)
	if err != nil {
		return err
	}
	if err := pc.beginDeliveries(ctx, restored); err != nil {
		return pc.located(inVertex(p.Source.Action, err), 0)
	}
	pc.beginFullCopy(ctx)
	var source plugin.Enumerator
	if !restored.Done {
		task := p.Exposure(0).Task(pc.task(p.Source.Action))
		task.Masked = p.Masked
		task.ReplacesRows = p.ReplacesRows
		task.Renames = p.Renames
		task.Omitted = p.Omitted
		task.EmptyTargets = p.EmptyTargets
		task.ExactlyOnce, task.Prunes = p.ExactlyOnce(), p.Prunes
		if source, err = pc.openEnumerator(ctx, task, restored.State); err != nil {
			return pc.located(inVertex(p.Source.Action, err), 0)
		}
	}
	pc.mu.Lock()
	defer pc.mu.Unlock()
	restored.Splits = withHeld(restored.Splits, m.Writers)
	pc.enumeration = NewEnumeration(source, p.Parallelism, restored)
	pc.enumeration.exposure = p.Exposure(0)
	pc.enumeration.caughtUp = pc.cfg.cutover.isReleasing()
	pc.enumeration.withheld = pc.savesSplits()
	pc.traits = p.Source.Source.Traits()
	pc.enumeration.watches = pc.traits.Unbounded && pc.enumeration.handover.listener == nil
	pc.resumesExactly = resumesExactly(pc.traits, pc.cfg.Plan.Env)
	pc.enumeration.handover.saved = pc.enumeration.handover.listener != nil
	skips := pc.cfg.Plan.Has(release.SkippedCheckpoints)
	pc.coordinator = &checkpoint.Coordinator{
		Config: checkpoint.Config{Subtasks: p.Parallelism, Interval: pc.cfg.Interval, Timeout: pc.cfg.Timeout,
			Tolerable: pc.cfg.Plan.Env.TolerableFailures, Counters: m.Counters,
			SkipUnchanged: skips, PositionInterval: checkpoint.PositionInterval},
		Origin: checkpoint.Manifest{JobID: pc.cfg.Task.JobID, RunID: pc.cfg.Task.RunID, Pipeline: p.ID,
			Attempt: pc.cfg.Task.Attempt, Owner: pc.cfg.Owner, Dialect: m.Dialect, NativeTypes: pc.cfg.Plan.Env.NativeTypes,
			Definition: pc.cfg.revision.definition, FileDigest: pc.cfg.revision.fileDigest},
		Rows:           pc.cfg.Rows,
		Blobs:          pc.cfg.Blobs,
		Tasks:          pc,
		Log:            pc.cfg.Log,
		Permanent:      retry.IsPermanent,
		Approve:        pc.approve,
		Annotate:       pc.account.saveIn,
		Stays:          pc.abandonMove,
		StateBlobLimit: pc.cfg.StateBlobLimit,
		Sealer:         pc.cfg.Plan.Sealer,
		TickOrigin:     pc.cfg.TickOrigin,
		Skipped:        pc.skipped,

		ShareDefinitions: skips && pc.cfg.Interval > 0,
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

// Subtasks returns the number of subtasks.
func (pc *PipelineCoordinator) Subtasks() int { return len(pc.subtasks) }

// Attach connects a subtask and sends it the newest barrier, since a checkpoint may already be in progress.
func (pc *PipelineCoordinator) Attach(i int, s SubtaskHandle) {
	pc.mu.Lock()
	pc.subtasks[i] = s
	pc.mu.Unlock()
	var sent record.Barrier
	for { // repeated if a newer one was sent in the meantime, so that the newest comes last
		pc.mu.Lock()
		b := pc.barrier
		pc.mu.Unlock()
		if b == sent {
			return
		}
		s.Barrier(b)
		sent = b
	}
}

// Splits hands out the pipeline's splits.
func (pc *PipelineCoordinator) Splits() *Enumeration { return pc.enumeration }

// Ack takes a subtask's answer to a barrier. The limits of env.dirty and env.strict are checked first, so that nothing
// beyond them is committed.
func (pc *PipelineCoordinator) Ack(a checkpoint.Ack) {
	failpoint.Point("ack.received")
	pc.account.forgetResynced(pc.cfg.Pipeline, pc.tableStates())
	pc.account.add(a)
	pc.account.addDifferences(pc.reported.Take()) // the enumerator's, which a later attempt would not find again
	counters, _ := pc.account.totals()
	err := checkRejectedTotals(pc.cfg.Plan.Env.Dirty, counters)
	if err == nil {
		err = pc.checkStrict(context.Background())
	}
	if err != nil {
		pc.coordinator.Tell(checkpoint.Broken{Err: err})
		return
	}
	if a.Change != 0 && (pc.enumeration.hasChanged() || pc.account.hasChanged()) {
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
	defer pc.storeLastReport(ctx)
	if err := pc.checkStrict(ctx); err != nil {
		return "", err
	}
	if kind, err = pc.run(ctx); err != nil || kind != record.CompletedPoint {
		return kind, err
	}
	pc.drained.Store(true)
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
	if err := CatchPanic(pc.cfg.Log, func() error { return pc.saveSplits(inner) }); err != nil {
		return "", err
	}
	finished := false
	group.Go(func() error { return CatchPanic(pc.cfg.Log, func() error { return pc.enumeration.Run(inner) }) })
	group.Go(func() error { return pc.watchDrained(inner) })
	group.Go(func() error { return pc.reportCompleted(inner) })
	group.Go(func() error {
		pc.storeTables(inner)
		return nil
	})
	group.Go(func() error {
		pc.storeReports(inner)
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
		all = append(all, c.Close())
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

// sinks returns the sinks of the pipeline, followed by dirty.sink. Checkpoints number them in this order.
func (pc *PipelineCoordinator) sinks() []*plan.SinkNode {
	if pc.cfg.Plan.Dirty == nil {
		return pc.cfg.Pipeline.Sinks
	}
	return append(slices.Clip(pc.cfg.Pipeline.Sinks), pc.cfg.Plan.Dirty)
}

// task is the identity given to a plugin that the coordinator calls. It may not reject rows.
func (pc *PipelineCoordinator) task(action string) plugin.Task {
	t := pc.cfg.Task
	t.Action = action
	t.Parallelism = pc.cfg.Pipeline.Parallelism
	t.Log = pc.cfg.Log
	t.Differences = &pc.reported
	t.Overwrites = pc.cfg.Pipeline.Overwrites()
	t.Dirty = func(_ context.Context, row plugin.DirtyRow) error { return retry.Permanent(row.Err) }
	if pc.cfg.Delivered != nil {
		t.History = pc.cfg.Delivered
	}
	return t
}

// eachSubtask calls f for every subtask that is connected.
func (pc *PipelineCoordinator) eachSubtask(f func(s SubtaskHandle)) {
	pc.mu.Lock()
	subtasks := slices.Clone(pc.subtasks)
	pc.mu.Unlock()
	for _, s := range subtasks {
		if s != nil {
			f(s)
		}
	}
}

// Barrier sends a barrier to every subtask. (checkpoint.Tasks)
func (pc *PipelineCoordinator) Barrier(b record.Barrier) {
	pc.mu.Lock()
	pc.barrier = b
	pc.mu.Unlock()
	pc.eachSubtask(func(s SubtaskHandle) { s.Barrier(b) })
}

// Enumerate returns what is left to read. (checkpoint.Tasks)
func (pc *PipelineCoordinator) Enumerate(id int64) checkpoint.Enumeration {
	return pc.enumeration.Snapshot(id)
}

// Complete takes note that a checkpoint has been recorded. (checkpoint.Tasks)
func (pc *PipelineCoordinator) Complete(id int64) {
	pc.enumeration.complete(id)
	pc.enumeration.reports.complete(id)
	sendLatest(pc.completed, id)
	sendLatest(pc.checkpointed, struct{}{})
}

// Activity describes what a subtask is doing. (checkpoint.Tasks)
func (pc *PipelineCoordinator) Activity(subtask int) string {
	pc.mu.Lock()
	s := pc.subtasks[subtask]
	pc.mu.Unlock()
	if s == nil {
		return "not connected"
	}
	return s.Activity()
}
