package master

import (
	"cmp"
	"context"
	"time"

	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

// watchLoad measures the job's load every second.
func (r *LocalRun) watchLoad(ctx context.Context) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		for _, a := range r.runningAttempts() {
			r.reportLoad(a, rpc.Running)
		}
	}
}

// reportLoad records the reports that the attempt's subtasks and its coordinator would send to a master.
func (r *LocalRun) reportLoad(a *task.Attempt, s rpc.TaskState) {
	for _, t := range a.Loads() {
		t.State = s
		r.loads.report("", t)
		if s.Ended() && r.local.Ended != nil {
			r.local.Ended(t)
		}
		if t.Subtask == 0 {
			t.Role = rpc.Coordinator
			t.State = rpc.Running
			t.Progress = a.TableProgress()
			r.loads.report("", t)
		}
	}
}

// Tasks returns the reports of the job's tasks that run.
func (r *LocalRun) Tasks() (out []rpc.TaskReport) {
	for _, a := range r.runningAttempts() {
		out = append(out, a.Loads()...)
	}
	return out
}

// Live returns what the job's tasks do, nil if none runs. Their node is "".
func (r *LocalRun) Live() *Live { return r.loads.live(r.job.ID) }

// Rate returns the job's throughput in the last seconds, false while it is unknown.
func (r *LocalRun) Rate() (JobRate, bool) {
	rate, known := r.loads.rates()[r.job.ID]
	return rate, known
}

// Samples returns what the job's vertices did in the last minutes, oldest first.
func (r *LocalRun) Samples() []Sample { return r.loads.samples(r.job.ID) }

// PipelineProgress is what a progress bar shows.
type PipelineProgress struct {
	ID        int           `json:"ID"`
	Source    string        `json:"Source"`
	Running   bool          `json:"Running"` // false: it has ended, or waits for a retry
	Total     task.Progress `json:"Total"`
	Finished  task.Progress `json:"Finished"` // zero while it is not running
	Read      int64         `json:"Read"`
	ReadBytes int64         `json:"ReadBytes"`
	Written   int64         `json:"Written"` // rows
}

// Progress returns the pipelines that have started, ordered by ID.
func (r *LocalRun) Progress() []PipelineProgress {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []PipelineProgress
	for _, p := range r.plan.Pipelines {
		counters := r.lastCounters[p.ID]
		a := r.attempts[p.ID]
		switch {
		case a != nil:
			counters = a.Map()
		case counters == nil:
			continue
		}
		progress := PipelineProgress{
			ID:        p.ID,
			Source:    p.Source.Action,
			Running:   a != nil,
			Read:      task.Sum(counters, "SourceReceivedCount"),
			ReadBytes: task.Sum(counters, "SourceReceivedBytes"),
			Written:   task.Sum(counters, "SinkWriteCount"),
		}
		if a != nil {
			progress.Total, progress.Finished = a.Progress()
		}
		out = append(out, progress)
	}
	return out
}

// Tables returns how far each table has been read, for a job with one pipeline.
func (r *LocalRun) Tables() []task.TableProgress {
	r.mu.Lock()
	a := cmp.Or(r.attempts[1], r.lastEnded)
	r.mu.Unlock()
	if a == nil {
		return nil
	}
	return a.Tables()
}
