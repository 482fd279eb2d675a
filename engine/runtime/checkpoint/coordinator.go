package checkpoint

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/pause"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/seal"
	"seikan/engine/record"
	"seikan/storage"
)

// Ref identifies a manifest in its checkpoint's row.
type Ref struct {
	Name   string // in blob storage
	Size   int64
	SHA256 string // of the stored bytes, in hex
	Inline []byte // the stored bytes as well, if they are few
	// Settled indicates that the manifest has nothing to publish, so no commits are left to acknowledge.
	Settled bool
	objects *storedObjects
}

// InlineLimit is the size in bytes up to which a manifest is also stored in its row.
const InlineLimit = 32 << 10

// Rows are the checkpoint rows of one pipeline.
type Rows interface {
	// Begin returns the next checkpoint number, and acknowledges all commits up to checkpoint acknowledged.
	Begin(ctx context.Context, kind record.BarrierKind, acknowledged int64) (int64, error)
	// Complete records a checkpoint as COMPLETED, with its manifest. This is the commit point.
	Complete(ctx context.Context, checkpoint int64, ref Ref) error
	// Abort records a checkpoint as ABORTED.
	Abort(ctx context.Context, checkpoint int64, reason string) error
	// Acknowledge records that all commits up to checkpoint are done.
	Acknowledge(ctx context.Context, checkpoint int64) error
}

// Tasks is the running pipeline as the coordinator sees it.
type Tasks interface {
	// Barrier sends a barrier to every subtask.
	Barrier(b record.Barrier)
	// Enumerate returns what is left to read, once every reader has passed the checkpoint's barrier.
	Enumerate(checkpoint int64) Enumeration
	// Complete tells the tasks that a checkpoint is recorded.
	Complete(checkpoint int64)
	// Commit publishes prepared work. It may be called again with work that it has published already.
	Commit(ctx context.Context, commits []Commit) error
	// Committed indicates that the sinks have committed everything up to a checkpoint. Calls come in order, and may
	// skip checkpoints.
	Committed(checkpoint int64)
	// Activity describes what a subtask is doing, for warnings that it has not responded.
	Activity(subtask int) string
}

// Coordinator takes the checkpoints of one attempt of a pipeline. It carries out what the Protocol decides.
type Coordinator struct {
	Config    Config
	Origin    Manifest // has the identity fields of every manifest
	Rows      Rows
	Blobs     storage.Store
	Tasks     Tasks
	Log       *slog.Logger
	Permanent func(error) bool // whether retrying a failed Commit is useless
	// Approve may end the attempt with an error before a manifest is stored. It may be nil.
	Approve func(context.Context, *Manifest) error
	// Annotate may add to a manifest before it is stored. It may be nil.
	Annotate func(*Manifest)
	// Stays is called with the reason of a Stay. It may be nil if no move is offered.
	Stays func(reason string)
	// Skipped is called with the number of a Skip. It may be nil without Config.SkipUnchanged.
	Skipped func(stored int64)
	// ShareDefinitions stores table definitions once, in manifests of version 4.
	ShareDefinitions bool
	// StateBlobLimit is the size in bytes above which the enumerator's state is stored as a StateBlob, or 0 for never.
	StateBlobLimit int
	Sealer         *seal.Sealer // see StateBlobs
	TickOrigin     time.Time    // see state.Jobs.TickOrigin; default: the start of Run

	initOnce sync.Once
	wake     chan struct{} // signals that inbox has grown

	mu          sync.Mutex
	inbox       []Event
	uncommitted *CommitAll // the newest commits to make; nil while commit does not run

	refsMu sync.Mutex
	refs   map[int64]Ref // of the manifests that are stored and not yet recorded, by checkpoint

	lastReason string       // why the previous checkpoint failed; only Run uses it
	settled    atomic.Int64 // the newest checkpoint that was recorded without commits
	current    atomic.Int64 // see Current
	shared     sharedBlobs
	objects    atomic.Pointer[storedObjects] // of the newest recorded checkpoint
}

// Current is Protocol.Current while Run is running, and 0 otherwise.
func (c *Coordinator) Current() int64 { return c.current.Load() }

func (c *Coordinator) init() {
	c.initOnce.Do(func() {
		c.wake = make(chan struct{}, 1)
		c.refs = map[int64]Ref{}
	})
}

// Tell passes an event to the protocol; it never blocks.
func (c *Coordinator) Tell(e Event) {
	c.init()
	c.mu.Lock()
	c.inbox = append(c.inbox, e)
	c.mu.Unlock()
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

func (c *Coordinator) takeEvents() []Event {
	c.mu.Lock()
	defer c.mu.Unlock()
	events := c.inbox
	c.inbox = nil
	return events
}

// Run passes events to the protocol and carries out its decisions until the pipeline has finished or failed, or
// ctx ends. It returns the kind of the final checkpoint.
func (c *Coordinator) Run(ctx context.Context) (record.BarrierKind, error) {
	c.init()
	ctx, cancel := context.WithCancel(ctx)
	var work sync.WaitGroup
	defer work.Wait()
	defer cancel()
	defer c.current.Store(0)
	base := time.Now()
	clock := func() time.Duration { return time.Since(base) }
	protocol := NewProtocol(c.Config, clock())
	ticks := ticker{origin: cmp.Or(c.TickOrigin, base), every: tickEvery(c.Config)}
	for {
		passed, err := ticks.await(ctx, c.wake, protocol.quiet(clock()))
		if err != nil {
			return "", err
		}
		events := append(passed, c.takeEvents()...)
		if err := ctx.Err(); err != nil { // the events may include failures that the cancellation has caused
			return "", err
		}
		for _, e := range events {
			for _, d := range protocol.Step(clock(), e) {
				switch d := d.(type) {
				case Finish:
					return d.Kind, nil
				case Fail:
					return "", d.Err
				default:
					c.carryOut(ctx, d, &work)
				}
			}
		}
		c.current.Store(protocol.Current(clock()))
	}
}

// carryOut carries out a decision. Whatever waits for the state store, the storage or a sink runs as a goroutine of
// work, and reports its outcome as an event.
func (c *Coordinator) carryOut(ctx context.Context, d Decision, work *sync.WaitGroup) {
	switch d := d.(type) {
	case Allocate:
		work.Go(func() { c.allocate(ctx, d) })
	case Send:
		c.Tasks.Barrier(d.Barrier)
		failpoint.Point("barrier.sent")
	case Enumerate:
		c.Tell(Enumerated{d.Checkpoint, c.Tasks.Enumerate(d.Checkpoint)})
	case Store:
		work.Go(func() { c.store(ctx, d) })
	case Record:
		work.Go(func() { c.record(ctx, d) })
	case Complete:
		c.lastReason = ""
		c.Tasks.Complete(d.Checkpoint)
	case Skip:
		c.Skipped(d.Checkpoint)
		c.checkPresence(ctx, work)
	case CommitAll:
		if idle := c.queueCommits(&d); idle {
			work.Go(func() { c.commit(ctx) })
		}
	case Abort:
		work.Go(func() { c.abort(ctx, d) })
	case Warn:
		c.warn(d)
	case Stay:
		c.Stays(d.Reason)
	}
}

// tickEvery returns how often the protocol must be told the time to keep its interval and its timeout.
func tickEvery(cfg Config) time.Duration {
	every := time.Second
	for _, d := range []time.Duration{cfg.Interval, cfg.Timeout} {
		if d > 0 {
			every = min(every, d/4)
		}
	}
	return max(every, 5*time.Millisecond)
}

func (c *Coordinator) allocate(ctx context.Context, d Allocate) {
	failpoint.Point("checkpoint.begin.before")
	id, err := c.Rows.Begin(ctx, d.Kind, d.Acknowledged)
	failpoint.Point("checkpoint.begin.after")
	if err != nil {
		c.Tell(Failed{Err: fmt.Errorf("begin a %s: %w", d.Kind, err), Try: d.Try})
		return
	}
	c.Tell(Allocated{id, d.Try})
}

func (c *Coordinator) store(ctx context.Context, d Store) {
	id := d.Manifest.Checkpoint
	if c.Approve != nil {
		if err := c.Approve(ctx, d.Manifest); err != nil {
			c.Tell(Broken{err})
			return
		}
	}
	ref, err := c.putManifest(ctx, d)
	if err != nil {
		c.Tell(Failed{Checkpoint: id, Err: err})
		return
	}
	ref.objects = objectsOf(d.Manifest, ref)
	c.refsMu.Lock()
	c.refs[id] = ref
	c.refsMu.Unlock()
	c.Tell(Stored{id})
}

// record passes the commit point of a checkpoint.
func (c *Coordinator) record(ctx context.Context, d Record) {
	c.refsMu.Lock()
	ref := c.refs[d.Checkpoint]
	delete(c.refs, d.Checkpoint)
	c.refsMu.Unlock()
	failpoint.Point("row.complete.before")
	err := c.Rows.Complete(ctx, d.Checkpoint, ref)
	failpoint.Point("row.complete.after")
	if err != nil {
		c.Tell(Failed{Checkpoint: d.Checkpoint, Err: fmt.Errorf("record checkpoint %d: %w", d.Checkpoint, err)})
		return
	}
	if ref.Settled {
		c.settled.Store(d.Checkpoint)
	}
	c.shared.recorded(d.Checkpoint)
	c.objects.Store(ref.objects)
	c.Tell(Recorded(d))
}

func (c *Coordinator) abort(ctx context.Context, d Abort) {
	if err := c.Rows.Abort(ctx, d.Checkpoint, d.Reason); err != nil && ctx.Err() == nil {
		c.Log.Warn("cannot mark checkpoint as aborted", "checkpoint", d.Checkpoint, "error", err)
	}
}

// putManifest completes a manifest and writes it to the storage, after the state blobs of its enumeration.
func (c *Coordinator) putManifest(ctx context.Context, d Store) (Ref, error) {
	if len(d.Manifest.Commits) > 0 { // it must not appear after the next attempt has cleared that work, see DiscardUnrecorded
		const work = "storing a checkpoint"
		gate := pause.From(ctx)
		if err := gate.Begin(ctx, work); err != nil {
			return Ref{}, err
		}
		defer gate.End(work)
	}
	if d.Within > 0 {
		var cancel func()
		ctx, cancel = withResponseTimeout(ctx, d.Within)
		defer cancel()
	}
	m := d.Manifest
	m.JobID = c.Origin.JobID
	m.RunID = c.Origin.RunID
	m.Pipeline = c.Origin.Pipeline
	m.Attempt = c.Origin.Attempt
	m.Owner = c.Origin.Owner
	m.Dialect = c.Origin.Dialect
	m.NativeTypes = c.Origin.NativeTypes
	m.SeaTunnelZone = c.Origin.SeaTunnelZone
	m.Definition = c.Origin.Definition
	m.FileDigest = c.Origin.FileDigest
	m.Sealed = c.Sealer.Active()
	if c.Annotate != nil {
		c.Annotate(m)
	}
	stateBlobs := StateBlobs{
		Blobs:    c.Blobs,
		JobID:    m.JobID,
		Pipeline: m.Pipeline,
		Attempt:  m.Attempt,
		Limit:    c.StateBlobLimit,
		Sealer:   c.Sealer,
	}
	shares := false
	if c.ShareDefinitions {
		var err error
		if shares, err = c.shared.share(ctx, stateBlobs, m); err != nil {
			return Ref{}, err
		}
	}
	if err := stateBlobs.saveEnumeration(ctx, m.Checkpoint, &m.Enumeration); err != nil {
		return Ref{}, err
	}
	data, err := m.Encode()
	if err != nil {
		return Ref{}, err
	}
	name := ManifestName(m)
	failpoint.Point("manifest.put.before")
	_, err = c.Blobs.Put(ctx, name, bytes.NewReader(data))
	failpoint.Point("manifest.put.after")
	if err != nil {
		return Ref{}, fmt.Errorf("store the manifest of checkpoint %d: %w", m.Checkpoint, withCause(ctx, err))
	}
	ref := Ref{Name: name, Size: int64(len(data)), SHA256: checksum(data), Settled: len(m.Commits) == 0 || m.Provisional != nil}
	if len(data) <= InlineLimit && !shares { // with shared blobs, a restore needs the storage anyway
		ref.Inline = data
	}
	return ref, nil
}

// queueCommits replaces the commits to make: a newer list contains everything in the earlier ones that is not
// done. idle says that commit must be started.
func (c *Coordinator) queueCommits(d *CommitAll) (idle bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	idle = c.uncommitted == nil
	c.uncommitted = d
	return idle
}

// commit retries until all commits are acknowledged, including those of checkpoints recorded in the meantime.
// It makes one call at a time, always with the newest list, because state blobs of an older one may have been
// deleted. It gives up if an error is permanent.
func (c *Coordinator) commit(ctx context.Context) {
	var d *CommitAll
	policy := retry.Policy{
		First:     firstWait,
		Max:       5 * time.Second,
		Retryable: func(err error) bool { return c.Permanent == nil || !c.Permanent(err) },
		OnRetry: func(err error, pause time.Duration) {
			c.Log.Warn("commit failed; retrying", "checkpoint", d.Checkpoint, "error", err, "retry_in", pause)
		},
	}
	for done := false; !done; {
		err := policy.Do(ctx, func() error {
			c.mu.Lock()
			d = c.uncommitted
			c.mu.Unlock()
			err := c.tryCommit(ctx, d)
			if retry.Delay(err) > 0 {
				return retry.After(err, 0) // a server's Retry-After must not hold up the checkpoints
			}
			return err
		})
		if err != nil {
			if ctx.Err() == nil {
				c.Tell(Broken{advice.Errorf("commit of checkpoint %d: %w", d.Checkpoint, err)})
			}
			return
		}
		failpoint.Point("commit.acknowledged")
		c.Tasks.Committed(d.Checkpoint) // first, because the event may end the pipeline
		c.Tell(Committed{d.Checkpoint})
		c.mu.Lock()
		done = c.uncommitted == d
		if done {
			c.uncommitted = nil
		}
		c.mu.Unlock()
	}
}

const (
	firstWait = 100 * time.Millisecond
	// slowCommit is how long a commit may take before a warning is logged. It is never canceled, since it
	// may have much data to move.
	slowCommit = time.Minute
)

// tryCommit commits once, and acknowledges that in the rows if no later checkpoint will.
func (c *Coordinator) tryCommit(ctx context.Context, d *CommitAll) error {
	slow := time.AfterFunc(slowCommit, func() {
		c.Log.Warn("commit is slow; later checkpoints are committed after it",
			"checkpoint", d.Checkpoint, "commits", len(d.Commits), "running_for", slowCommit)
	})
	defer slow.Stop()
	failpoint.Point("commit.before")
	err := c.Tasks.Commit(ctx, d.Commits)
	failpoint.Point("commit.after")
	if err != nil {
		return err
	}
	alreadySettled := c.settled.Load() == d.Checkpoint
	if !d.Acknowledge || alreadySettled {
		return nil
	}
	return c.Rows.Acknowledge(ctx, d.Checkpoint)
}

// warn logs the subtasks that a checkpoint waits for, or else why it has failed. A repeated reason is logged at debug
// level.
func (c *Coordinator) warn(w Warn) {
	if len(w.Waiting) == 0 {
		level := slog.LevelWarn
		if w.Reason == c.lastReason {
			level = slog.LevelDebug
		}
		c.lastReason = w.Reason
		c.Log.Log(context.Background(), level, "checkpoint failed", "checkpoint", w.Checkpoint, "reason", w.Reason)
		return
	}
	for _, s := range w.Waiting {
		c.Log.Warn("checkpoint is waiting for a subtask",
			"checkpoint", w.Checkpoint, "subtask", s, "activity", c.Tasks.Activity(s), "reason", w.Reason)
	}
}
