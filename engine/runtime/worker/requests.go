package worker

import (
	"context"
	"sync"

	"seikan/engine/foundation/clock"
	"seikan/engine/runtime/task"
)

// announcements tell a task when the requests for its job have changed.
type announcements struct {
	mu      sync.Mutex
	number  int64
	changed chan struct{} // closed at the next change; nil while nobody waits
}

func (a *announcements) set(number int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if number != a.number && a.changed != nil {
		close(a.changed)
		a.changed = nil
	}
	a.number = number
}

func (a *announcements) get() (number int64, changed <-chan struct{}) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.changed == nil {
		a.changed = make(chan struct{})
	}
	return a.number, a.changed
}

// followRequests is task.Environment.FollowRequests.
func (r *runningTask) followRequests(ctx context.Context, read func(context.Context) error) {
	known := r.spec.Requests // the task has read these at its start
	for ctx.Err() == nil {
		number, changed := r.requests.get()
		switch {
		case number == known:
			select {
			case <-ctx.Done():
			case <-changed:
			}
			continue
		case read(ctx) == nil:
			known = number
			continue
		}
		_ = clock.Sleep(ctx, task.PollRequests) // the loop checks ctx
	}
}

// environment is Worker.environment for a task that follows the requests for its job.
func (r *runningTask) environment() task.Environment {
	env := r.w.environment()
	env.FollowRequests = r.followRequests
	return env
}
