package worker

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"seikan/engine/plan"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/reporting"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

// planKey identifies a job as submitted or restarted. A restart may change the job's text and keep the run's
// ID.
type planKey struct {
	job   string
	run   string
	runNo int64
}

// sharedPlan is a job's plan, with what its tasks on this node share. No task owns it, so stopping one takes
// nothing from the others.
type sharedPlan struct {
	done    chan struct{} // closed when the other fields are set
	plan    *plan.Plan
	err     error
	budget  *task.Budget
	badRows *task.BadRows
	keys    *reporting.KeySets

	madeFor rpc.TaskKey // the task that needed the plan first
	cancel  context.CancelFunc

	// These are guarded by Worker.mu.
	waiting    int  // number of tasks that wait for the plan
	abandoned  bool // planning was canceled because no task waited any more
	superseded bool // see readCutover
}

// failed reports whether there will be no plan, so that another one must be made.
func (p *sharedPlan) failed() bool {
	select {
	case <-p.done:
		return p.err != nil
	default:
		return p.abandoned
	}
}

// isFor reports whether the plan was made for the attempt of a task.
func (p *sharedPlan) isFor(t rpc.TaskKey) bool {
	return t.Pipeline == p.madeFor.Pipeline && t.Attempt == p.madeFor.Attempt
}

// outdated reports whether the plan was made for a different attempt than that of a task whose tables or named connections
// may have changed.
func (p *sharedPlan) outdated(t rpc.TaskKey) bool {
	select {
	case <-p.done:
	default:
		return false
	}
	if p.err != nil || t.Pipeline < 1 || t.Pipeline > len(p.plan.Pipelines) {
		return false
	}
	if p.isFor(t) {
		return false
	}
	return p.superseded || len(p.plan.Connections) > 0 || p.plan.Pipelines[t.Pipeline-1].Source.Source.Traits().FindsTables
}

// acquirePlan returns what the tasks of a job's run share on this node, and starts to plan the job if necessary; w.mu is
// held. The task must then call awaitPlan.
func (w *Worker) acquirePlan(spec rpc.TaskSpec) *sharedPlan {
	key := planKey{spec.JobID, spec.RunID, spec.RunNo}
	old := w.plans[key]
	outdated := old != nil && old.outdated(spec.TaskKey)
	if old != nil && !old.failed() && !outdated {
		old.waiting++
		return old
	}
	ctx, cancel := context.WithCancel(context.Background())
	p := &sharedPlan{done: make(chan struct{}), madeFor: spec.TaskKey, cancel: cancel, waiting: 1}
	if outdated { // the job's other pipelines still share this budget and this count of rejected rows
		p.budget = old.budget
		p.badRows = old.badRows
		p.keys = old.keys
	}
	w.plans[key] = p
	go func() {
		defer cancel()
		defer close(p.done)
		p.err = fault.CatchPanic(w.cfg.Log, func() error { return w.makePlan(ctx, p, spec.JobID) })
	}()
	return p
}

func (w *Worker) makePlan(ctx context.Context, p *sharedPlan, jobID string) error {
	job, err := w.cfg.Jobs.Job(ctx, jobID)
	if err != nil {
		return err
	}
	log := w.cfg.JobLog(jobID)
	built, err := w.cfg.Plan(ctx, job, log)
	if err != nil {
		return err
	}
	p.plan = built
	if p.budget == nil {
		p.budget = task.JobBudget(built.Env)
		p.badRows = task.NewBadRows(built, log, w.cfg.Jobs, w.cfg.Blobs, jobID)
		p.keys = reporting.NewKeySets()
	}
	return nil
}

// awaitPlan waits for the plan. Planning is canceled when no task waits for it any more.
func (w *Worker) awaitPlan(ctx context.Context, p *sharedPlan, spec rpc.TaskSpec) error {
	var err error
	select {
	case <-p.done:
		err = p.err
	case <-ctx.Done():
		err = errors.Join(ctx.Err(), errNotPlanned)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	p.waiting--
	if p.waiting == 0 && errors.Is(err, errNotPlanned) {
		p.abandoned = true
		p.cancel()
	}
	if err != nil {
		return fmt.Errorf("plan job %s: %w", spec.JobID, err)
	}
	return nil
}

var errNotPlanned = errors.New("stopped before the plan was ready")

// forgetPlan drops what a job's tasks shared once the last one is gone; w.mu is held.
func (w *Worker) forgetPlan(key rpc.TaskKey) {
	for k := range w.tasks {
		if k.JobID == key.JobID {
			return
		}
	}
	maps.DeleteFunc(w.plans, func(k planKey, _ *sharedPlan) bool { return k.job == key.JobID })
}

// HeldBytes returns how many bytes each job holds in its readers, queues and writers on this node.
func (w *Worker) HeldBytes() map[string]int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	out := make(map[string]int64, len(w.plans))
	for key, p := range w.plans {
		select {
		case <-p.done:
			if p.budget != nil {
				out[key.job] += p.budget.Used()
			}
		default:
		}
	}
	return out
}
