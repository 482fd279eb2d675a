package worker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

func now() time.Time { return time.Now() }

// remoteCoordinator is a coordinator as its subtask sees it through a link. (task.Splits)
type remoteCoordinator struct {
	key     rpc.TaskKey
	sendMu  sync.Mutex
	stream  rpc.Stream[rpc.SubtaskMessage, rpc.CoordinatorMessage]
	replies chan *plugin.Split // nil: none now

	awaited, answered atomic.Int64 // the newest barrier, and the newest acknowledged one
	mu                sync.Mutex
	changed           chan struct{}
	broken            error
	closed            chan struct{} // closed when the stream ends
}

func (h *remoteCoordinator) send(u rpc.SubtaskMessage) error {
	u.Task = h.key
	h.sendMu.Lock()
	defer h.sendMu.Unlock()
	return h.stream.Send(&u)
}

// Next asks the coordinator for a split.
func (h *remoteCoordinator) Next(ctx context.Context, _ int, passed int64) (plugin.Split, bool, error) {
	if err := h.send(rpc.SubtaskMessage{Kind: rpc.Want, Passed: passed}); err != nil {
		return plugin.Split{}, false, fmt.Errorf("%w: %w", errLink, err)
	}
	select {
	case <-ctx.Done():
		return plugin.Split{}, false, ctx.Err()
	case <-h.closed:
		return plugin.Split{}, false, h.broken
	case s := <-h.replies:
		if s == nil {
			return plugin.Split{}, false, nil
		}
		return *s, true, nil
	}
}

// Changed is closed when asking again may give another answer.
func (h *remoteCoordinator) Changed() <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.changed
}

func (h *remoteCoordinator) notify() {
	h.mu.Lock()
	defer h.mu.Unlock()
	close(h.changed)
	h.changed = make(chan struct{})
}

// Finished tells the coordinator that a split has been read. A broken link is noticed elsewhere.
func (h *remoteCoordinator) Finished(split string, end record.Position, passed int64) {
	_ = h.send(rpc.SubtaskMessage{Kind: rpc.Done, Split: split, End: &end, Passed: passed})
}

// runSubtask connects to the coordinator and runs the subtask until the coordinator ends it.
func (r *runningTask) runSubtask(ctx context.Context, shared *sharedPlan) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	coordinator, welcome, err := r.connect(ctx)
	if err != nil {
		return err
	}
	if !slices.Equal(welcome.Tables, shared.plan.Pipelines[r.spec.Pipeline-1].FoundTables()) {
		return errOtherTables
	}
	counters := task.NewCounters(nil)
	subtask := task.NewSubtask(task.SubtaskConfig{Pipeline: shared.plan.Pipelines[r.spec.Pipeline-1], Env: shared.plan.Env, Dirty: shared.plan.Dirty,
		Task: r.identity(shared), Splits: coordinator, Writers: welcome.Writers, StateBlobs: r.stateBlobs(shared, welcome.StateBlobLimit), Budget: shared.budget, Counters: counters, Bad: shared.badRows, Interval: r.w.cfg.Interval, FirstVertex: shared.plan.FirstVertex(r.spec.Pipeline),
		Ack: func(a checkpoint.Ack) {
			coordinator.answered.Store(a.Checkpoint)
			_ = coordinator.send(rpc.SubtaskMessage{Kind: rpc.Answer, Ack: &a})
		}})
	r.mu.Lock()
	r.subtask, r.counters = subtask, counters
	r.mu.Unlock()
	go func() { cancel(coordinator.receive(subtask)) }()
	r.setState(rpc.Running)
	err = subtask.Run(ctx)
	shared.badRows.Forget(task.Sum(counters.Map(), "DirtyCount"))
	switch cause := context.Cause(ctx); {
	case errors.Is(cause, errEnd):
		if errors.Is(err, context.Canceled) {
			return nil
		}
		return err
	case cause != nil && !errors.Is(cause, errStopped) && errors.Is(err, context.Canceled):
		return cause
	}
	return err
}

var (
	errEnd  = errors.New("the pipeline is finished")
	errLink = errors.New("lost the connection to the pipeline's coordinator")
	// errOtherTables keeps a subtask from passing over a table that was created between its plan and that of its coordinator.
	errOtherTables = errors.New("the source has found other tables than on the node of the pipeline's coordinator")
)

// connect connects to the coordinator, which may still be starting.
func (r *runningTask) connect(ctx context.Context) (coordinator *remoteCoordinator, welcome *rpc.Welcome, err error) {
	policy := retry.Policy{First: firstLinkPause, Max: 20 * firstLinkPause}
	err = policy.While(ctx, func() (again bool, err error) {
		if coordinator, welcome, err = r.openLink(ctx); err != nil {
			err = fmt.Errorf("connect to the pipeline's coordinator at %s: %w", r.spec.CoordinatorAddr, err)
			r.setWaitingFor(err.Error())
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

func (r *runningTask) openLink(ctx context.Context) (*remoteCoordinator, *rpc.Welcome, error) {
	conn, err := r.w.cfg.Dial(r.spec.CoordinatorAddr)
	if err != nil {
		return nil, nil, err
	}
	stream, err := rpc.OpenLink(ctx, conn)
	if err != nil {
		return nil, nil, err
	}
	h := &remoteCoordinator{key: r.spec.TaskKey, stream: stream, replies: make(chan *plugin.Split, 1), changed: make(chan struct{}), closed: make(chan struct{})}
	if err := h.send(rpc.SubtaskMessage{Kind: rpc.Hello, StateBlobs: true}); err != nil {
		return nil, nil, err
	}
	first, err := stream.Recv()
	if err != nil {
		return nil, nil, err
	}
	if first.Welcome == nil {
		return nil, nil, errors.New("the coordinator's first message was not a welcome")
	}
	return h, first.Welcome, nil
}

// receive carries out the coordinator's messages until the link ends, and returns the reason.
func (h *remoteCoordinator) receive(subtask *task.Subtask) error {
	defer close(h.closed)
	for {
		d, err := h.stream.Recv()
		if err != nil {
			h.broken = fmt.Errorf("%w: %w", errLink, err)
			return h.broken
		}
		switch {
		case d.Split != nil:
			h.replies <- d.Split
		case d.None:
			h.replies <- nil
		case d.Changed:
			h.notify()
		case d.Barrier != nil:
			subtask.Barrier(*d.Barrier)
			h.awaited.Store(d.Barrier.Checkpoint)
			h.sendActivity(subtask, d.Barrier.Checkpoint)
		case d.Complete > 0:
			subtask.Complete(d.Complete)
		case d.End:
			h.broken = errEnd
			return errEnd
		}
	}
}

// sendActivity tells the coordinator what the subtask is doing, for as long as a checkpoint waits for it.
func (h *remoteCoordinator) sendActivity(subtask *task.Subtask, checkpoint int64) {
	time.AfterFunc(250*time.Millisecond, func() {
		if h.answered.Load() < checkpoint && h.send(rpc.SubtaskMessage{Kind: rpc.Activity, Activity: subtask.Activity()}) == nil && h.awaited.Load() == checkpoint {
			h.sendActivity(subtask, checkpoint)
		}
	})
}

// remoteSubtask is a subtask as its coordinator sees it through a link. (task.SubtaskHandle)
type remoteSubtask struct {
	mu       sync.Mutex
	stream   rpc.Stream[rpc.CoordinatorMessage, rpc.SubtaskMessage]
	activity atomic.Value
}

func (c *remoteSubtask) send(d rpc.CoordinatorMessage) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stream.Send(&d)
}

// Errors are ignored: a subtask whose link is broken reports its own failure.
func (c *remoteSubtask) Barrier(b record.Barrier) { _ = c.send(rpc.CoordinatorMessage{Barrier: &b}) }
func (c *remoteSubtask) Complete(checkpoint int64) {
	_ = c.send(rpc.CoordinatorMessage{Complete: checkpoint})
}
func (c *remoteSubtask) Activity() string { return c.activity.Load().(string) }

// Link serves a subtask on the node of its coordinator. (rpc.Handler)
func (w *Worker) Link(s rpc.Stream[rpc.CoordinatorMessage, rpc.SubtaskMessage]) error {
	hello, err := s.Recv()
	if err != nil {
		return err
	}
	r, err := w.coordinatorFor(s.Context(), hello.Task)
	if err != nil {
		return err
	}
	c := &remoteSubtask{stream: s}
	c.activity.Store("starting")
	h, i := r.coordinator, hello.Task.Subtask
	if n := h.Subtasks(); i < 0 || i >= n {
		return fmt.Errorf("the coordinator planned %d subtasks, and this is subtask %d: what the job reads or writes has changed since it was submitted", n, i)
	}
	welcome, err := welcomeFor(hello, h.Writers(i), h.StateBlobs().Limit)
	if err != nil {
		return err
	}
	welcome.Tables = r.tables
	if err := c.send(rpc.CoordinatorMessage{Welcome: welcome}); err != nil {
		return err
	}
	h.Attach(i, c)
	ctx, cancel := context.WithCancel(s.Context())
	defer cancel()
	go c.forwardChanges(ctx, h, r)
	for {
		u, err := s.Recv()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		switch u.Kind {
		case rpc.Want:
			split, ok, err := h.Splits().Next(ctx, i, u.Passed)
			if err != nil {
				return err
			}
			d := rpc.CoordinatorMessage{None: true}
			if ok {
				d = rpc.CoordinatorMessage{Split: &split}
			}
			if err := c.send(d); err != nil {
				return err
			}
		case rpc.Done:
			end := record.Position{Done: true}
			if u.End != nil { // earlier versions do not send it
				end = *u.End
			}
			h.Splits().Finished(u.Split, end, u.Passed)
		case rpc.Answer:
			if u.Ack == nil || u.Ack.Subtask != i {
				return fmt.Errorf("subtask %d acknowledged a barrier for another subtask", i)
			}
			h.Ack(*u.Ack)
		case rpc.Activity:
			c.activity.Store(u.Activity)
		}
	}
}

// welcomeFor answers a subtask's hello. A subtask of an older version would start without the state it cannot
// read, so it is refused.
func welcomeFor(hello *rpc.SubtaskMessage, writers []checkpoint.WriterState, limit int) (*rpc.Welcome, error) {
	beside := func(s checkpoint.WriterState) bool { return s.Blob != nil || s.Streamed }
	if !hello.StateBlobs && slices.ContainsFunc(writers, beside) {
		return nil, fmt.Errorf("subtask %d runs on a node of an older version, which cannot read the state of its writers: upgrade that node", hello.Task.Subtask)
	}
	return &rpc.Welcome{Writers: writers, StateBlobLimit: limit}, nil
}

// forwardChanges tells the subtask when there may be new splits, and ends it when the pipeline has finished.
func (c *remoteSubtask) forwardChanges(ctx context.Context, h *task.PipelineCoordinator, r *runningTask) {
	for {
		changed := h.Splits().Changed()
		if c.send(rpc.CoordinatorMessage{Changed: true}) != nil {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-r.ended:
			if r.report().State == rpc.Finished {
				_ = c.send(rpc.CoordinatorMessage{End: true})
			}
			return
		case <-changed:
		}
	}
}
