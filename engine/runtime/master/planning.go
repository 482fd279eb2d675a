package master

import (
	"context"
	"maps"
	"slices"

	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/secret"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/task"
)

// planning is a plan that was requested. Its time limit starts when the work does.
type planning struct {
	begun, done bool
	summary     *PlanSummary
	err         error
	outage      string // why the job waits, while planning is repeated
}

// plansAtOnce limits how many plans are made at the same time. Each may connect to the job's systems, and a
// thousand jobs may be submitted at once.
const plansAtOnce = 64

// planner makes the plans of new jobs.
type planner struct {
	*term
	plans map[string]*planning // by job
	slots chan struct{}        // holds one entry for each plan being made
}

func newPlanner(t *term) *planner {
	return &planner{term: t, plans: map[string]*planning{}, slots: make(chan struct{}, plansAtOnce)}
}

// start plans a job beside the control loop.
func (p *planner) start(ctx context.Context, id string) {
	work := &planning{}
	p.mu.Lock()
	p.plans[id] = work
	p.mu.Unlock()
	go func() {
		for failures := int64(1); p.planOnce(ctx, id, work); failures++ {
			if clock.Sleep(ctx, planRetry.pause(failures)) != nil {
				return
			}
		}
	}()
}

// planOnce plans a job once, and reports whether it should be planned again.
func (p *planner) planOnce(ctx context.Context, id string, work *planning) (again bool) {
	select {
	case p.slots <- struct{}{}:
	case <-ctx.Done():
		return false
	}
	within, cancel := context.WithTimeout(ctx, planWithin)
	defer cancel()
	context.AfterFunc(within, func() { <-p.slots }) // even when a plugin ignores its context
	p.mu.Lock()
	work.begun = true
	wanted := p.plans[id] == work
	p.mu.Unlock()
	if !wanted { // the job has ended in the meantime
		return false
	}
	job, err := p.jobs.Job(within, id)
	if err != nil { // not the job's fault: a later step plans it again
		p.cluster.Log.Warn("cannot plan job: the state store does not respond; retrying", "job", id, "error", err)
		p.forget(id, work)
		return false
	}
	var s *PlanSummary
	err = task.CatchPanic(p.cluster.Log, func() error {
		built, err := p.cluster.Plan(within, job, p.cluster.Log)
		if err == nil {
			for _, w := range built.Warnings {
				p.cluster.Log.Warn(w.Error(), "job", id)
			}
			s = Summarize(built)
			s.Baseline = baselineFromManifests(within, p.jobs, p.cluster.Blobs, job, built, p.cluster.Log)
		}
		return err
	})
	again = p.shouldRetry(ctx, id, err)
	if ctx.Err() != nil { // leadership has ended, which is not the job's fault either
		return false
	}
	p.mu.Lock()
	if again {
		work.outage = retryingAfter(secret.Mask(err.Error()))
	} else {
		*work = planning{begun: true, done: true, summary: s, err: err}
	}
	p.mu.Unlock()
	p.wakeUp()
	return again
}

func (p *planner) forget(id string, work *planning) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.plans[id] == work { // else the job was restarted in the meantime
		delete(p.plans, id)
	}
}

// replaces reports whether a sink of the job deletes what its target holds.
func replaces(p *plan.Plan) bool {
	var sinks []*plan.SinkNode
	for _, pipeline := range p.Pipelines {
		sinks = append(sinks, pipeline.Sinks...)
	}
	if p.Dirty != nil {
		sinks = append(sinks, p.Dirty)
	}
	for _, s := range sinks {
		for _, t := range s.Tables {
			if r, ok := t.Sink.(plugin.DataReplacer); ok && len(r.Replaces(context.Background())) > 0 {
				return true
			}
		}
	}
	return false
}

// deliveryOf returns the weakest guarantee of a plan's sinks. If a source cannot continue where it was, a restart may lose rows.
func deliveryOf(p *plan.Plan) string {
	out := "exactly-once"
	for _, pl := range p.Pipelines {
		if t := pl.Source.Source.Traits(); !t.Stored && !t.Replayable && !t.Rereads {
			return "best-effort"
		}
		for _, s := range pl.Sinks {
			if !pl.Deliver(s).ExactlyOnce {
				out = "at-least-once"
			}
		}
	}
	return out
}

// pluginsOf returns the plugins for all of whose sinks something holds.
func pluginsOf(p *plan.Plan, holds func(s *plan.SinkNode) bool) (out []string) {
	by := map[string]bool{}
	for _, pl := range p.Pipelines {
		for _, s := range pl.Sinks {
			name := DagVertex{Type: "sink", Name: s.Action}.Plugin()
			before, seen := by[name]
			by[name] = (before || !seen) && holds(s)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(by)) {
		if by[name] {
			out = append(out, name)
		}
	}
	return out
}

// Summarize reduces a plan to what the master needs of it.
func Summarize(p *plan.Plan) *PlanSummary {
	s := &PlanSummary{NoPrepare: !task.HasSaveModes(p), Replaces: replaces(p), Mirror: p.Env.Mirror, VerbatimLog: slices.ContainsFunc(p.Pipelines, readsLogVerbatim), RetryTimes: int64(p.Env.RetryTimes), CheckpointTimeoutMS: p.Env.CheckpointTimeout.Milliseconds(), DirtyMaxCount: p.Env.Dirty.MaxCount, RetryWaitMS: p.Env.RetryInterval.Milliseconds(), MemoryBytes: p.Env.MemoryBytes,
		Tags: p.Env.Tags(), EnvOptions: p.Env.Options(), Dag: dag(p), Flows: p.Flows(), Delivery: deliveryOf(p), OldestRelease: p.OldestRelease,
		Overwrites: pluginsOf(p, func(s *plan.SinkNode) bool { return s.Overwrites }),
		Ledgers:    pluginsOf(p, func(s *plan.SinkNode) bool { return s.Guarantee == plugin.Ledger })}
	for _, pl := range p.Pipelines {
		bound := pl.NodeBound()
		rerun, direct := rerunOf(pl)
		s.Pipelines = append(s.Pipelines, PipelineSummary{ID: pl.ID, Parallelism: pl.Parallelism, Committers: pl.Slots() - 1 - pl.Parallelism,
			NodeBound: bound.Reason, Paths: bound.Paths, Rerun: rerun, Direct: direct})
	}
	return s
}

// readsLogVerbatim reports whether a source of changes saves definitions with verbatim types, by which release 001bff20 cannot decode a log.
func readsLogVerbatim(p *plan.Pipeline) bool {
	for _, t := range p.Source.Tables {
		if len(t.Columns) > 0 && t.Columns[0].Verbatim {
			return p.Source.Source.Traits().Resyncs
		}
	}
	return false
}
