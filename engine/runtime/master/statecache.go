package master

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/task"
)

// stateCache keeps decoded rows from one step to the next. Only the control loop uses it.
type stateCache struct {
	rows   *state.Watch
	known  map[string]*knownJob
	steady *steadyJobs // nil: the next step is a full one
}

// knownJob is a job's decoded rows, and when each status was first seen.
type knownJob struct {
	row      *state.LiveJob
	snapshot JobSnapshot // as of the last step
	status   state.Status
	since    time.Duration
	seen     map[int64]observedStatus // by pipeline
}

type observedStatus struct {
	status     state.PipelineStatus
	attempt    int64
	at         time.Duration
	generation uint64
	failures   state.FailureHistory
	outlasts   bool
	outage     string
}

func newStateCache(jobs *state.Jobs) *stateCache {
	return &stateCache{rows: jobs.Watch(), known: map[string]*knownJob{}}
}

// snapshot collects rows and reports for one step.
func (l *leadership) snapshot(ctx context.Context) (Snapshot, error) {
	f := Snapshot{Lease: l.cluster.Lease, Wait: l.cluster.Wait, Nodes: map[string]NodeSnapshot{}}
	rows, err := l.cache.read(ctx)
	if err != nil {
		return f, err
	}
	f.Now = l.now()
	known, steady := l.cache.known, l.cache.steady
	if steady == nil {
		known = make(map[string]*knownJob, len(rows))
	}
	for _, row := range rows {
		k := l.cache.known[row.Job.ID]
		if k == nil {
			k = &knownJob{seen: map[int64]observedStatus{}}
		}
		if k.row != row {
			if err := l.decode(ctx, k, row, f.Now); err != nil {
				return f, err
			}
		}
		known[row.Job.ID] = k
	}
	l.cache.known = known
	l.mu.Lock()
	defer l.mu.Unlock()
	for id, n := range l.workers.nodes {
		if n.snapshot.Tasks != nil { // else its first report is just being processed
			fact := n.snapshot
			fact.Disconnected = n.disconnected
			f.Nodes[id] = fact
		}
	}
	f.Jobs = make([]JobSnapshot, 0, len(rows))
	for _, row := range rows {
		j := known[row.Job.ID].snapshot
		for id, p := range j.Pipelines {
			if to, yes := replaceNodes(p.Placement, f.Nodes, f.Now-f.Lease); yes {
				p.Placement = to
				j.Pipelines[id] = p
			}
		}
		if l.cluster.Missing != nil {
			j.Missing = l.cluster.Missing(row.Job.ID)
		}
		p := l.planner.plans[row.Job.ID]
		if p != nil && j.Missing == "" {
			j.Missing = p.outage
		}
		if queued := p != nil && !p.begun; (j.Missing != "" || queued) && j.Job.Status == state.Initializing { // the time limit for planning has not started
			j.Since = f.Now
			known[row.Job.ID].since, known[row.Job.ID].snapshot.Since = f.Now, f.Now
		}
		if p != nil {
			j.Planning = !p.done
			if j.Summary == nil && j.PlanErr == nil {
				j.Summary, j.PlanErr = p.summary, p.err
			}
		}
		if j.Summary != nil && j.Summary.DirtyMaxCount > 0 {
			j.Dirty = task.Sum(l.counters.sum(row.Job.ID), "DirtyCount")
		}
		j.InDoubt = l.inDoubt.of(j, f.Now)
		f.Jobs = append(f.Jobs, j)
	}
	if steady != nil {
		f.omitted, f.reserved = steady.has, steady.reserved
		l.lastSnapshot = f
		return f, nil
	}
	maps.DeleteFunc(l.inDoubt, func(id string, _ map[int]placementInDoubt) bool { return known[id] == nil })
	maps.DeleteFunc(l.planner.plans, func(id string, _ *planning) bool { return known[id] == nil })
	maps.DeleteFunc(l.counters.byJob, func(id string, _ map[int]*pipelineCounters) bool { return known[id] == nil })
	l.workers.loads.keep(func(id string) bool { return known[id] != nil })
	l.lastSnapshot, l.allJobs = f, f.Jobs
	return f, nil
}

// decode updates a job from rows that have changed.
func (l *leadership) decode(ctx context.Context, k *knownJob, row *state.LiveJob, now time.Duration) error {
	if k.row != nil && k.row.Job.RunNo != row.Job.RunNo { // restarted between two steps
		l.mu.Lock()
		delete(l.planner.plans, row.Job.ID)
		delete(l.counters.byJob, row.Job.ID)
		l.workers.loads.forget(row.Job.ID)
		l.mu.Unlock()
	}
	if k.row == nil || k.status != row.Job.Status || k.row.Job.RunNo != row.Job.RunNo {
		k.status, k.since = row.Job.Status, now
	}
	out := JobSnapshot{Job: row.Job, Since: k.since, Pipelines: make(map[int]PipelineSnapshot, len(row.Pipelines))}
	switch {
	case row.Job.Shape == "" && row.Job.Status != state.Initializing:
		out.PlanErr = errors.New("the job's row has no plan summary")
	case row.Job.Shape != "":
		var err error
		out.Summary, err = ReadPlanSummary(row.Job.Shape)
		out.noteUnreadable(err)
	}
	for _, p := range row.Pipelines {
		f := PipelineSnapshot{Row: p}
		var err error
		f.Placement, err = readPlacement(p.ID, p.Placement)
		out.noteUnreadable(err)
		f.Names = slices.Sorted(maps.Keys(f.Placement))
		s, ok := k.seen[p.ID]
		if !ok || s.status != p.Status || s.attempt != p.Attempt {
			before := s
			s = observedStatus{status: p.Status, attempt: p.Attempt, at: now, generation: l.workers.desired.generation + 1}
			if starting := !p.Status.Ended() && p.Status != state.PipelineRunning; starting && k.row != nil && k.row.Job.RunNo == p.RunNo {
				s.outage = before.outage
			}
			if out.Summary != nil && (p.Status == state.PipelineFailed || p.Status == state.PipelineCanceled) {
				if err := l.observeFailure(ctx, &s, p, out.Summary.retry()); err != nil {
					return err
				}
			}
			k.seen[p.ID] = s
			if p.Status == state.PipelineFinished && p.ID > 0 {
				l.counters.countLater(finishedAttempt{row.Job.ID, int(p.ID), p.Attempt})
			}
		}
		f.Since = s.at
		f.SinceGeneration = s.generation
		f.Failures = s.failures
		f.Outlasts, f.Outage = s.outlasts, s.outage
		out.Pipelines[int(p.ID)] = f
	}
	l.counters.expect(row.Job.ID, out.Pipelines)
	if out.NewerVersion != "" && (k.row == nil || k.snapshot.NewerVersion == "") {
		l.cluster.Log.Error("job was written by a newer version; its tasks keep running, but this master does not manage it", "job", row.Job.ID, "reason", out.NewerVersion)
	}
	k.row, k.snapshot = row, out
	return nil
}

// noteUnreadable notes why rows of the job cannot be decoded.
func (j *JobSnapshot) noteUnreadable(err error) {
	switch {
	case errors.Is(err, ErrNewer):
		j.NewerVersion = err.Error()
	case err != nil:
		j.PlanErr = err
	}
}
