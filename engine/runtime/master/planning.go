package master

import (
	"context"
	"time"

	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
)

// planning is a plan that was requested. Its time limit starts when the work does.
type planning struct {
	requested time.Duration
	begun     bool // it has got one of the planner's slots
	done      bool // summary or err is set
	summary   *PlanSummary
	err       error
	outage    Wait               // why the job waits, while planning is repeated
	cancel    context.CancelFunc // ends the statements of a plan that is no longer wanted
}

// plansAtOnce limits how many plans are made at the same time. Each may connect to the job's systems, and a
// thousand jobs may be submitted at once.
const plansAtOnce = 64

// planner makes the plans of new jobs.
type planner struct {
	*term
	workers *workers
	reach   *prober
	plans   map[string]*planning // by job
	slots   chan struct{}        // holds one entry for each plan being made
}

func newPlanner(t *term, w *workers, reach *prober) *planner {
	return &planner{term: t, workers: w, reach: reach, plans: map[string]*planning{}, slots: make(chan struct{}, plansAtOnce)}
}

// start plans a job beside the control loop.
func (p *planner) start(ctx context.Context, id string) {
	ctx, cancel := context.WithCancel(ctx)
	work := &planning{requested: p.now(), cancel: cancel}
	p.mu.Lock()
	p.plans[id] = work
	p.mu.Unlock()
	go func() {
		defer cancel()
		policy := retry.Policy{Pause: func(failures int) time.Duration { return p.pause(work, failures) }}
		_ = policy.While(ctx, func() (bool, error) { return p.planOnce(ctx, id, work), nil }) // work has the result
	}()
}

// awaitNodePause is the pause of a job that waits for its node. Each try asks all nodes and resolves the job's secrets, so it grows slowly.
func awaitNodePause(tries int) time.Duration {
	return min(time.Second+time.Duration(tries)*100*time.Millisecond, 10*time.Second)
}

// pause returns how long to wait before a job is planned again.
func (p *planner) pause(work *planning, failures int) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if work.outage.Kind == Retrying {
		return planRetry.pause(int64(failures))
	}
	return awaitNodePause(failures)
}

// planOnce plans a job once, and reports whether it should be planned again.
func (p *planner) planOnce(ctx context.Context, id string, work *planning) (again bool) {
	select {
	case p.slots <- struct{}{}:
	case <-ctx.Done():
		return false
	}
	planCtx, cancel := context.WithTimeout(ctx, planWithin)
	defer cancel()
	context.AfterFunc(planCtx, func() { <-p.slots }) // even when a plugin ignores its context
	p.mu.Lock()
	work.begun = true
	wanted := p.plans[id] == work
	p.mu.Unlock()
	if !wanted { // the job has ended in the meantime
		return false
	}
	job, err := p.jobs.Job(planCtx, id)
	if err != nil { // not the job's fault: a later step plans it again
		p.cluster.Log.Warn("cannot plan job: the state store does not respond; retrying", "job", id, "error", err)
		p.forget(id, work)
		return false
	}
	planned, wait, err := p.plan(planCtx, job)
	if err != nil && ctx.Err() == nil {
		p.cluster.Log.Warn("cannot choose the node of a job with local files; retrying", "job", id, "error", err)
		wait = Wait{Detail: "choosing the node for the job's files: " + secret.Conceal(err.Error())}
	}
	if err = planned.err(); wait.IsZero() && p.shouldRetry(ctx, id, work, err) {
		wait = retryingAfter(err.Error())
		wait.Full = planned.Failure.Full
	}
	again = !wait.IsZero()
	if ctx.Err() != nil { // the job has ended, or leadership, which is not the job's fault either
		return false
	}
	p.mu.Lock()
	if again {
		work.outage = wait
	} else {
		*work = planning{begun: true, done: true, summary: planned.Summary, err: err, cancel: work.cancel}
	}
	p.mu.Unlock()
	p.wakeUp()
	return again
}

// forget drops a requested plan, so that a later step requests it again.
func (p *planner) forget(id string, work *planning) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.plans[id] == work { // else the job was restarted in the meantime
		p.drop(id)
	}
}

// drop cancels and forgets the plan of a job. The caller holds p.mu.
func (p *planner) drop(id string) {
	if work := p.plans[id]; work != nil {
		work.cancel()
		delete(p.plans, id)
	}
}
