package task

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"seikan/db/state"
	"seikan/engine/foundation/pause"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/mirrorcheck"
	"seikan/engine/runtime/reporting"
)

// SubtaskConfig is what one subtask of a pipeline needs.
type SubtaskConfig struct {
	Pipeline *plan.Pipeline
	Env      plan.Env
	Dirty    *plan.SinkNode // nil: rejected rows are only counted
	// Task is the identity; Action, Replica and Dirty are filled in. Its Differences are plan.Plan.LateDifferences.
	Task       plugin.Task
	Splits     Splits
	Writers    []checkpoint.WriterState // of the same subtask in earlier attempts
	StateBlobs checkpoint.StateBlobs    // stores large state
	Budget     *Budget
	Counters   *Counters
	Bad        *BadRows
	Keys       *reporting.KeySets // nil: repeated keys are not looked for
	Jobs       *state.Jobs        // nil: the rows of earlier runs are not looked for
	Interval   time.Duration      // of checkpoints, if Env has none
	OlderNodes bool               // the plan lacks release.Feeds
	// FirstVertex is the ID of the pipeline's source in the job's graph; the other vertices follow. (plan.FirstVertex)
	FirstVertex int
	// Ack receives the answer to a barrier. It must not block.
	Ack func(checkpoint.Ack)
	// Drift is nil unless the job is watched for drift. It is shared with no other subtask.
	Drift *mirrorcheck.Watch
}

// Splits hands out the splits of a pipeline: an Enumeration in this process, or a link to the coordinator's
// node.
type Splits interface {
	// Next assigns a split to a subtask; passed is the last barrier that the subtask has passed. ok is false if
	// there is none for it now.
	Next(ctx context.Context, subtask int, passed int64) (s plugin.Split, ok bool, err error)
	// Changed is closed when asking again may give another answer.
	Changed() <-chan struct{}
	// Finished indicates that a split has been read to its end; passed is the last barrier that the subtask has passed.
	Finished(split string, end record.Position, passed int64)
}

// Subtask is one parallel instance of a pipeline. The reader and the transforms share one goroutine, and each
// sink has its own.
type Subtask struct {
	cfg        SubtaskConfig
	reader     plugin.ResolvedReader
	rejectRead func(context.Context, plugin.DirtyRow) error // the reader's Task.Dirty
	traits     plugin.SourceTraits                          // which may take as long to compute as there are tables
	transforms []*transform
	runners    [][]*sinkRunner // by sink, by replica
	dirty      *deadLetters
	limit      limits
	quota      rowQuota
	meter      *readMeter
	lag        sourceLag
	writes     sourceWrites
	openSplits sync.Map // openSplit by ID
	scans      bool     // it may read only one of many tables, so the transform of each is opened for its first batch

	barriers   chan record.Barrier // newest barrier requested
	complete   chan int64          // newest completed checkpoint
	passed     atomic.Int64        // newest barrier passed
	reading    *Counters           // the reader's and the transforms' part of the counters
	splits     map[string]*plugin.Split
	trail      trail
	order      []string      // IDs of own splits, oldest first
	stopped    bool          // a final barrier has passed: no more rows are read
	withinPart bool          // the reader has given only a part of the rows up to the next position: barriers wait
	batch      *pendingBatch // nil if barriers never overtake a batch
	activity   atomic.Value  // string

	transactionDeadline time.Time // until when barriers wait for the end of the source's transaction; zero between transactions

	differences     report.Set       // that the reader and the transforms have found since the last barrier
	transformCounts map[string]int64 // see checkpoint.Account

	postponed postponedBarrier
	uncertain uncertainReads
	announced bool // see announceRows

	positions *savedPositions // nil if the reader does not want to know
	marked    readerMark      // at the newest barrier

	mu          sync.Mutex
	acks        map[int64]*partialAck
	uncommitted []checkpoint.Commit // prepared work that no recorded checkpoint is known to hold
}

// limits are the limiters of env.read_limit; each may be nil.
type limits struct{ rows, bytes *rate.Limiter }

// NewSubtask prepares a subtask; nothing is opened before Run.
func NewSubtask(cfg SubtaskConfig) *Subtask {
	if cfg.Drift != nil {
		cfg.Task.Suspect = cfg.Drift.Suspect
	}
	c := &Subtask{
		cfg:      cfg,
		barriers: make(chan record.Barrier, 1),
		complete: make(chan int64, 1),
		reading:  cfg.Counters.part(),
		quota:    rowQuota{most: cfg.Env.MaxRows},
		splits:   map[string]*plugin.Split{},
		acks:     map[int64]*partialAck{},
	}
	if n := cfg.Env.RowsPerSecond; n > 0 {
		c.cfg.Task.BatchRows = int(min(n, plugin.BatchRows))
		c.limit.rows = rate.NewLimiter(rate.Limit(n), c.cfg.Task.BatchRows)
	}
	if n := cfg.Env.BytesPerSecond; n > 0 {
		c.limit.bytes = rate.NewLimiter(rate.Limit(n), int(min(n, plugin.BatchBytes)))
	}
	if c.limit != (limits{}) {
		c.batch = &pendingBatch{}
	}
	c.activity.Store(starting)
	return c
}

// starting is the activity until all plugins are open.
const starting = "starting"

// sendLatest sends v to a channel of capacity 1 without blocking, in place of a value that was not received yet.
func sendLatest[T any](ch chan T, v T) {
	for {
		select {
		case ch <- v:
			return
		default:
		}
		select {
		case <-ch:
		default:
		}
	}
}

// Activity describes what the subtask is doing.
func (c *Subtask) Activity() string {
	out := c.activity.Load().(string)
	if out == starting {
		return out
	}
	for _, rs := range c.runners {
		for _, r := range rs {
			out += "; " + r.Activity()
		}
	}
	if c.dirty != nil {
		out += "; " + c.dirty.runner.Activity()
	}
	return out
}

// Run works until ctx ends, which is how a finished pipeline stops its subtasks, or until an error.
func (c *Subtask) Run(ctx context.Context) (err error) {
	defer c.watchDrift(ctx)()
	if err := pause.From(ctx).Do(ctx, busyOpening, func() error { return c.open(ctx) }); err != nil {
		return err
	}
	c.meter = newReadMeter(c.cfg.Task.Now, c.cfg.Pipeline)
	for i, rs := range c.runners {
		for _, r := range rs {
			r.queue.reader, r.queue.sink = c.meter, i
		}
	}
	c.activity.Store("idle")
	group, ctx := errgroup.WithContext(ctx)
	defer func() { c.endRejecting(context.WithoutCancel(ctx), err) }()
	defer interruptWhenStuck(ctx, c.interrupt)()
	defer func() {
		if e := c.close(); e != nil && err == nil {
			err = handlingRows(e)
		}
	}()
	run := func(part func(context.Context) error, vertex func() int) {
		group.Go(func() error {
			return c.located(handlingRows(fault.CatchPanic(c.cfg.Task.Log, func() error { return part(ctx) })), vertex())
		})
	}
	for i, rs := range c.runners {
		for _, r := range rs {
			run(r.run, func() int { return c.sinkVertex(i) })
		}
	}
	if c.dirty != nil {
		writeRejected := func(ctx context.Context) error { return placeOf(c.dirty.runner.node).Mark(c.dirty.runner.run(ctx)) }
		run(writeRejected, func() int { return c.sinkVertex(len(c.runners)) })
	}
	run(c.read, c.meter.working)
	return group.Wait()
}

// located adds to an error the vertex of the pipeline that it comes from.
func (c *Subtask) located(err error, vertex int) error {
	return located(err, c.cfg.FirstVertex, c.cfg.Pipeline, vertex)
}

func (c *Subtask) sinkVertex(sink int) int { return 1 + len(c.cfg.Pipeline.Transforms) + sink }

func (c *Subtask) dropSplit(id string) {
	delete(c.splits, id)
	c.openSplits.Delete(id)
	c.order = slices.DeleteFunc(c.order, func(o string) bool { return o == id })
}
