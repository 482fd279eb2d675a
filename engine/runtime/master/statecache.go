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

// observedStatus is a status of a pipeline's attempt, and what the master noted when it first saw that status. The
// last five fields become those of the PipelineSnapshot.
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
	s := Snapshot{Lease: l.cluster.Lease, Wait: l.cluster.Wait, Nodes: map[string]NodeSnapshot{}}
	rows, err := l.cache.read(ctx)
	if err != nil {
		return s, err
	}
	s.Now = l.now()
	if err := l.decodeChanged(ctx, rows, s.Now); err != nil {
		return s, err
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	for id, n := range l.workers.nodes {
		if n.snapshot.Tasks == nil { // its first report is still being processed
			continue
		}
		reported := n.snapshot
		reported.Disconnected = n.disconnected
		s.Nodes[id] = reported
	}
	s.Jobs = make([]JobSnapshot, 0, len(rows))
	for _, row := range rows {
		s.Jobs = append(s.Jobs, l.jobSnapshot(l.cache.known[row.Job.ID], s.Nodes, s.Now))
	}
	if steady := l.cache.steady; steady != nil {
		s.omitted = steady.has
		s.reserved = steady.reserved
	} else {
		l.forgetEndedJobs()
		l.allJobs = s.Jobs
	}
	l.lastSnapshot = s
	return s, nil
}

// decodeChanged brings the cache up to date with the rows of a step. A full step also drops the jobs that have ended.
func (l *leadership) decodeChanged(ctx context.Context, rows []*state.LiveJob, now time.Duration) error {
	known := l.cache.known
	if l.cache.steady == nil {
		known = make(map[string]*knownJob, len(rows))
	}
	for _, row := range rows {
		k := l.cache.known[row.Job.ID]
		if k == nil {
			k = &knownJob{seen: map[int64]observedStatus{}}
		}
		if k.row != row { // state.Watch returns the same pointer while a job's rows are unchanged
			if err := l.decode(ctx, k, row, now); err != nil {
				return err
			}
		}
		known[row.Job.ID] = k
	}
	l.cache.known = known
	return nil
}

// jobSnapshot adds to a job's decoded rows what only this master knows. The caller holds l.mu.
func (l *leadership) jobSnapshot(k *knownJob, nodes map[string]NodeSnapshot, now time.Duration) JobSnapshot {
	j := k.snapshot
	for id, attempt := range j.Pipelines {
		if placement, replaced := replaceNodes(attempt.Placement, nodes, now-l.cluster.Lease); replaced {
			attempt.Placement = placement
			j.Pipelines[id] = attempt
		}
	}
	if l.cluster.Missing != nil {
		j.Missing = l.cluster.Missing(j.Job.ID)
	}
	queuedForPlanning := false
	if work := l.planner.plans[j.Job.ID]; work != nil {
		queuedForPlanning = !work.begun
		j.Planning = !work.done
		if j.Missing == "" {
			j.Missing = work.outage
		}
		if j.Summary == nil && j.PlanErr == nil {
			j.Summary = work.summary
			j.PlanErr = work.err
		}
	}
	if j.Job.Status == state.Initializing && (j.Missing != "" || queuedForPlanning) {
		// The time limit for planning starts only when planning does.
		j.Since = now
		k.since = now
		k.snapshot.Since = now
	}
	if j.Summary != nil && j.Summary.DirtyMaxCount > 0 {
		j.Dirty = task.Sum(l.counters.sum(j.Job.ID), "DirtyCount")
	}
	l.followHome(&j, now)
	j.InDoubt = l.inDoubt.of(j, now)
	return j
}

// followHome adds what has become of the node with a job's local data. The caller holds l.mu.
func (l *leadership) followHome(j *JobSnapshot, now time.Duration) {
	if j.Summary == nil || j.Summary.Binding == nil {
		return
	}
	if at := asMember(j.Summary.Binding.At, l.departures.members); at != j.Summary.Binding.At {
		summary := *j.Summary // others read the cached one
		summary.Binding = &Binding{At: at, Why: summary.Binding.Why}
		j.Summary = &summary
	}
	j.HomeLeft = l.departures.hasLeft(j.home(), now)
}

// forgetEndedJobs drops what the master keeps about the jobs that a full step has not found. The caller holds l.mu.
func (l *leadership) forgetEndedJobs() {
	known := l.cache.known
	maps.DeleteFunc(l.inDoubt, func(id string, _ map[int]placementInDoubt) bool { return known[id] == nil })
	maps.DeleteFunc(l.balancer.balance.moves, func(key pipelineKey, _ move) bool { return known[key.job] == nil })
	for id := range l.planner.plans {
		if known[id] == nil {
			l.planner.drop(id)
		}
	}
	maps.DeleteFunc(l.counters.byJob, func(id string, _ map[int]*pipelineCounters) bool { return known[id] == nil })
	l.workers.loads.keep(func(id string) bool { return known[id] != nil })
}

// decode updates a job from rows that have changed.
func (l *leadership) decode(ctx context.Context, k *knownJob, row *state.LiveJob, now time.Duration) error {
	id := row.Job.ID
	firstSeen := k.row == nil
	restarted := !firstSeen && k.row.Job.RunNo != row.Job.RunNo // between two steps
	if restarted {
		l.mu.Lock()
		l.planner.drop(id)
		delete(l.counters.byJob, id)
		l.workers.loads.forget(id)
		l.mu.Unlock()
	}
	if firstSeen || restarted || k.status != row.Job.Status {
		k.status = row.Job.Status
		k.since = now
	}

	j := JobSnapshot{Job: row.Job, Since: k.since, Pipelines: make(map[int]PipelineSnapshot, len(row.Pipelines))}
	if row.Job.Shape != "" {
		summary, err := ReadPlanSummary(row.Job.Shape)
		j.Summary = summary
		j.noteUnreadable(err)
	} else if row.Job.Status != state.Initializing {
		j.PlanErr = errors.New("the job's row has no plan summary")
	}
	for _, p := range row.Pipelines {
		placement, err := readPlacement(p.ID, p.Placement)
		j.noteUnreadable(err)
		seen, err := l.observeStatus(ctx, k, &j, p, now)
		if err != nil {
			return err
		}
		j.Pipelines[int(p.ID)] = PipelineSnapshot{
			Row:             p,
			Placement:       placement,
			Names:           slices.Sorted(maps.Keys(placement)),
			Since:           seen.at,
			SinceGeneration: seen.generation,
			Failures:        seen.failures,
			Outlasts:        seen.outlasts,
			Outage:          seen.outage,
		}
	}
	l.counters.expect(id, j.Pipelines)
	if j.NewerVersion != "" && (firstSeen || k.snapshot.NewerVersion == "") {
		l.cluster.Log.Error("job was written by a newer version; its tasks keep running, but this master does not manage it",
			"job", id, "reason", j.NewerVersion)
	}
	k.row = row
	k.snapshot = j
	return nil
}

// observeStatus returns what the master noted when it first saw the present status of a pipeline, which may be now.
func (l *leadership) observeStatus(
	ctx context.Context, k *knownJob, j *JobSnapshot, p state.Pipeline, now time.Duration,
) (observedStatus, error) {
	previous, ok := k.seen[p.ID]
	if ok && previous.status == p.Status && previous.attempt == p.Attempt {
		return previous, nil
	}
	seen := observedStatus{status: p.Status, attempt: p.Attempt, at: now, generation: l.workers.desired.generation + 1}
	starting := !p.Status.Ended() && p.Status != state.PipelineRunning
	sameRun := k.row != nil && k.row.Job.RunNo == p.RunNo
	if starting && sameRun { // an outage lasts until the pipeline runs again
		seen.outage = previous.outage
	}
	if j.Summary != nil && endedEarly(p.Status) {
		if err := l.observeFailure(ctx, &seen, p, j.Summary.retry()); err != nil {
			return seen, err
		}
	}
	k.seen[p.ID] = seen
	if p.Status == state.PipelineFinished && p.ID != saveModePipeline {
		l.counters.countLater(finishedAttempt{j.Job.ID, int(p.ID), p.Attempt})
	}
	return seen, nil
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
