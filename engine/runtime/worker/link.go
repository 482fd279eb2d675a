package worker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"seikan/engine/foundation/release"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/reporting"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

func now() time.Time { return time.Now() }

// remoteCoordinator is a coordinator as its subtask sees it through a link. It implements task.Splits.
type remoteCoordinator struct {
	key     rpc.TaskKey // of the subtask
	sendMu  sync.Mutex
	stream  rpc.Stream[rpc.SubtaskMessage, rpc.CoordinatorMessage]
	replies chan *plugin.Split // the answers to Next; nil means that there is no split at the moment

	awaited  atomic.Int64 // the newest barrier that has arrived
	answered atomic.Int64 // the newest barrier that the subtask has acknowledged

	mu      sync.Mutex
	changed chan struct{} // see Changed

	closed chan struct{} // closed when the stream has ended
	broken error         // why it has ended
}

func (c *remoteCoordinator) send(message rpc.SubtaskMessage) error {
	message.Task = c.key
	c.sendMu.Lock()
	defer c.sendMu.Unlock()
	return c.stream.Send(&message)
}

// Next asks the coordinator for a split.
func (c *remoteCoordinator) Next(ctx context.Context, _ int, passed int64) (plugin.Split, bool, error) {
	if err := c.send(rpc.SubtaskMessage{Kind: rpc.Want, Passed: passed}); err != nil {
		return plugin.Split{}, false, fmt.Errorf("%w: %w", errLink, err)
	}
	select {
	case <-ctx.Done():
		return plugin.Split{}, false, ctx.Err()
	case <-c.closed:
		return plugin.Split{}, false, c.broken
	case s := <-c.replies:
		if s == nil {
			return plugin.Split{}, false, nil
		}
		return *s, true, nil
	}
}

// Changed is closed when asking again may give another answer.
func (c *remoteCoordinator) Changed() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.changed
}

func (c *remoteCoordinator) notify() {
	c.mu.Lock()
	defer c.mu.Unlock()
	close(c.changed)
	c.changed = make(chan struct{})
}

// Finished tells the coordinator that a split has been read. A broken link is noticed elsewhere.
func (c *remoteCoordinator) Finished(split string, end record.Position, passed int64) {
	_ = c.send(rpc.SubtaskMessage{Kind: rpc.Done, Split: split, End: &end, Passed: passed})
}

// ack sends the subtask's answer to a barrier. A broken link is noticed elsewhere.
func (c *remoteCoordinator) ack(a checkpoint.Ack) {
	c.answered.Store(a.Checkpoint)
	_ = c.send(rpc.SubtaskMessage{Kind: rpc.Answer, Ack: &a})
}

// runSubtask connects to the coordinator and runs the subtask until the coordinator ends it.
func (r *runningTask) runSubtask(ctx context.Context, shared *sharedPlan) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	coordinator, welcome, err := r.connect(ctx)
	if err != nil {
		return err
	}
	pipeline := shared.plan.Pipelines[r.spec.Pipeline-1]
	if !slices.Equal(welcome.Tables, pipeline.FoundTables()) {
		return errOtherTables
	}
	identity := r.identity(shared) // the coordinator has added the requests of a changed job before it let subtasks connect
	// The workers of release 0.2.0 did not say this, so their jobs have kept the deleted rows of tables without a primary key.
	identity.Overwrites = pipeline.Overwrites() && shared.plan.Has(release.KeylessCapture) && !shared.plan.OldDefaults
	identity.CleanStop = welcome.CleanStop
	identity.OutOfSync = r.w.environment().OutOfSync(shared.plan, identity)
	if identity.Requests, err = r.environment().WatchRequests(ctx, shared.plan, identity); err != nil {
		return err
	}
	counters := task.NewCounters(nil)
	subtask := task.NewSubtask(task.SubtaskConfig{
		Pipeline:    pipeline,
		Env:         shared.plan.Env,
		Dirty:       shared.plan.Dirty,
		Task:        identity,
		Splits:      coordinator,
		Writers:     welcome.Writers,
		StateBlobs:  r.stateBlobs(shared, welcome.StateBlobLimit),
		Budget:      shared.budget,
		Counters:    counters,
		Bad:         shared.badRows,
		Keys:        shared.keys,
		Jobs:        r.w.environment().Jobs,
		Interval:    r.w.cfg.Interval,
		FirstVertex: shared.plan.FirstVertex(r.spec.Pipeline),
		Ack: func(a checkpoint.Ack) {
			a.Account.Differences = reporting.ForAllNodes(shared.plan, a.Account.Differences)
			coordinator.ack(a)
		},
		OlderNodes: !shared.plan.Has(release.Feeds),
		Drift:      r.environment().Drift(shared.plan, identity),
	})
	r.mu.Lock()
	r.subtask = subtask
	r.counters = counters
	r.mu.Unlock()
	go func() { cancel(coordinator.receive(subtask)) }()
	r.setState(rpc.Running)
	err = subtask.Run(ctx)
	shared.badRows.Forget(task.Sum(counters.Map(), "DirtyCount"))
	if !errors.Is(err, context.Canceled) {
		return err
	}
	// The subtask was canceled, so the cause says how it has ended.
	cause := context.Cause(ctx)
	switch {
	case errors.Is(cause, errEnd):
		return nil
	case cause != nil && !errors.Is(cause, errStopped):
		return cause
	}
	return err
}

var (
	errEnd  = errors.New("the pipeline is finished")
	errLink = errors.New("lost the connection to the pipeline's coordinator")
	// errOtherTables keeps a subtask from passing over a table that was created between its plan and that of its
	// coordinator.
	errOtherTables = errors.New("the source has found other tables than on the node of the pipeline's coordinator")
)

// connect connects to the coordinator, which may still be starting.
func (r *runningTask) connect(ctx context.Context) (coordinator *remoteCoordinator, welcome *rpc.Welcome, err error) {
	policy := retry.Policy{First: firstLinkPause, Max: 20 * firstLinkPause}
	err = policy.While(ctx, func() (again bool, err error) {
		if coordinator, welcome, err = r.openLink(ctx); err != nil {
			err = fmt.Errorf("connect to the pipeline's coordinator at %s: %w", r.spec.CoordinatorAddr, err)
			r.setWaitingFor(secret.Conceal(err.Error()))
			return true, err
		}
		r.setWaitingFor("")
		return false, nil
	})
	if err != nil {
		return nil, nil, err
	}
	return coordinator, welcome, nil
}

// firstLinkPause is the first pause before connecting again; later pauses grow.
const firstLinkPause = 20 * time.Millisecond

// linkTo opens a stream to the node at addr, which may be this one.
func (w *Worker) linkTo(ctx context.Context, addr string) (stream rpc.Stream[rpc.SubtaskMessage, rpc.CoordinatorMessage], err error) {
	if addr == w.cfg.Info().Addr {
		return rpc.LocalLink(ctx, w.Link), nil
	}
	conn, err := w.cfg.Dial(addr)
	if err != nil {
		return stream, err
	}
	return rpc.OpenLink(ctx, conn)
}

func (r *runningTask) openLink(ctx context.Context) (*remoteCoordinator, *rpc.Welcome, error) {
	stream, err := r.w.linkTo(ctx, r.spec.CoordinatorAddr)
	if err != nil {
		return nil, nil, err
	}
	c := &remoteCoordinator{
		key:     r.spec.TaskKey,
		stream:  stream,
		replies: make(chan *plugin.Split, 1),
		changed: make(chan struct{}),
		closed:  make(chan struct{}),
	}
	if err := c.send(rpc.SubtaskMessage{Kind: rpc.Hello, StateBlobs: true}); err != nil {
		return nil, nil, err
	}
	first, err := stream.Recv()
	if err != nil {
		return nil, nil, err
	}
	if first.Welcome == nil {
		return nil, nil, errors.New("the coordinator's first message was not a welcome")
	}
	return c, first.Welcome, nil
}

// receive carries out the coordinator's messages until the link ends, and returns the reason.
func (c *remoteCoordinator) receive(subtask *task.Subtask) error {
	defer close(c.closed)
	for {
		message, err := c.stream.Recv()
		if err != nil {
			c.broken = fmt.Errorf("%w: %w", errLink, err)
			return c.broken
		}
		switch {
		case message.Split != nil:
			c.replies <- message.Split
		case message.None:
			c.replies <- nil
		case message.Changed:
			c.notify()
		case message.Barrier != nil:
			subtask.Barrier(*message.Barrier)
			c.awaited.Store(message.Barrier.Checkpoint)
			c.sendActivity(subtask, message.Barrier.Checkpoint)
		case message.Complete > 0:
			subtask.Complete(message.Complete)
		case message.End:
			c.broken = errEnd
			return errEnd
		}
	}
}

// sendActivity tells the coordinator what the subtask is doing, for as long as a checkpoint waits for it.
func (c *remoteCoordinator) sendActivity(subtask *task.Subtask, checkpoint int64) {
	time.AfterFunc(250*time.Millisecond, func() {
		if c.answered.Load() >= checkpoint {
			return
		}
		err := c.send(rpc.SubtaskMessage{Kind: rpc.Activity, Activity: subtask.Activity()})
		if err == nil && c.awaited.Load() == checkpoint {
			c.sendActivity(subtask, checkpoint)
		}
	})
}
