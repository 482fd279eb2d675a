package node

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/appliance/history"
	"seikan/db/state"
	"seikan/engine/plugin/connpool"
	"seikan/engine/plugin/pathguard"
)

// jobAPI submits, shows, and plans jobs.
type jobAPI struct {
	*core
	keys  *cluster.Keyring
	peers *cluster.Peers
	gate  *upgradeGate
	hosts *hosts

	ids     *state.JobIDs
	warm    *connpool.Pool  // connections shared between jobs; nil: each job opens its own
	private pathguard.Paths // files that jobs must not access
}

func (a *jobAPI) job(ctx context.Context, q api.JobRequest) (state.Job, error) {
	j, err := a.jobs.Job(ctx, q.ID)
	if err == nil {
		j.Text, err = a.shown(j)
	}
	return a.asSeen(ctx, []state.Job{j})[0], err
}

func (a *jobAPI) jobPage(ctx context.Context, q api.JobsRequest) (api.JobPage, error) {
	jobs, next, err := a.jobs.Jobs(ctx, q.Filter, q.After, min(max(q.Limit, 1), 1000))
	return api.JobPage{Jobs: a.asSeen(ctx, jobs), Next: next}, err
}

// asSeen changes the status of jobs of which nothing runs, because they wait for slots or for their node, to
// PENDING, as SeaTunnel calls that.
func (a *jobAPI) asSeen(ctx context.Context, jobs []state.Job) []state.Job {
	mayStall := func(j state.Job) bool { return j.Status == state.Running || j.Status == state.Initializing }
	if !slices.ContainsFunc(jobs, mayStall) {
		return jobs
	}
	stalled := a.stalled(ctx)
	for i := range jobs {
		if mayStall(jobs[i]) && stalled[jobs[i].ID] != "" {
			jobs[i].Status = state.Pending
		}
	}
	return jobs
}

// stalled returns why jobs wait of which nothing runs. It has none if there is no master, or one of an older version.
func (a *jobAPI) stalled(ctx context.Context) map[string]string {
	var out map[string]string
	if methodStalled.Call(ctx, a.peers.ToMaster(), api.Empty{}, &out) != nil {
		return nil
	}
	return out
}

// counts returns how many jobs have each status, as asSeen has it.
func (a *jobAPI) counts(ctx context.Context) (map[state.Status]int, error) {
	out, err := a.jobs.Count(ctx)
	if err != nil || out[state.Running]+out[state.Initializing] == 0 {
		return out, err
	}
	within, cancel := context.WithTimeout(ctx, time.Second) // metrics must not wait for a master that is gone
	defer cancel()
	stalled := a.stalled(within)
	if len(stalled) == 0 {
		return out, nil
	}
	unplanned, _, err := a.jobs.Jobs(ctx, state.Filter{Statuses: []state.Status{state.Initializing}}, "", out[state.Initializing])
	unplanned = slices.DeleteFunc(unplanned, func(j state.Job) bool { return stalled[j.ID] == "" })
	for status, count := range map[state.Status]int{state.Initializing: len(unplanned), state.Running: len(stalled) - len(unplanned)} {
		waiting := min(count, out[status])
		out[status] -= waiting
		out[state.Pending] += waiting
	}
	return out, err
}

// Progress returns a job's progress. While the job runs, it includes what only the master knows.
func (a *jobAPI) Progress(ctx context.Context, q api.JobRequest) (api.JobProgress, error) {
	j, err := a.jobs.Job(ctx, q.ID)
	if err != nil {
		return api.JobProgress{}, err
	}
	j.Text = ""
	p := api.JobProgress{Job: j}
	if j.Status.Ended() {
		if j.Metrics != "" {
			if err := json.Unmarshal([]byte(j.Metrics), &p.Counters); err != nil {
				return p, fmt.Errorf("read the counters of job %s: %w", j.ID, err)
			}
		}
		return p, nil
	}
	var live api.JobProgress
	if err := methodProgress.Call(ctx, a.peers.ToMaster(), q, &live); err == nil { // otherwise no master is elected at the moment
		p.Counters = live.Counters
		p.Pipelines = live.Pipelines
		p.Waiting = live.Waiting
		p.Rate = live.Rate
		p.Current = live.Current
		if p.Waiting != "" {
			p.Job = a.asSeen(ctx, []state.Job{j})[0]
		}
	}
	return p, nil
}

func (a *jobAPI) progressHere(_ context.Context, q api.JobRequest) (api.JobProgress, error) {
	p := api.JobProgress{Current: a.Master.CurrentCheckpoints(q.ID)}
	rates, err := a.Master.Rates()
	if rate, known := rates[q.ID]; known && err == nil {
		p.Rate = &rate
	}
	if p.Pipelines, err = a.Master.Progress(q.ID); err != nil {
		return p, err
	}
	if p.Counters, err = a.Master.Counters(q.ID); err != nil {
		return p, err
	}
	waiting, err := a.Master.Waiting()
	p.Waiting = waiting[q.ID].String()
	return p, err
}

func (a *jobAPI) countersHere(_ context.Context, ids []string) (map[string]map[string]int64, error) {
	out := map[string]map[string]int64{}
	for _, id := range ids {
		counters, err := a.Master.Counters(id)
		if err != nil {
			return nil, err
		}
		if counters != nil { // otherwise no worker has reported them yet
			out[id] = counters
		}
	}
	return out, nil
}

func (s *Server) wakeHere(context.Context, api.Empty) error {
	s.Master.Wake()
	return nil
}

func (s *Server) decideSchemaChanges(ctx context.Context, q api.SchemaDecision) ([]state.SchemaChange, error) {
	return s.jobs.DecideSchemaChanges(ctx, q.ID, q.Changes, q.Decision)
}

// checkpoints works on any node, since reads and writes go through the leader.
func (s *Server) checkpoints() history.Checkpoints {
	return history.Checkpoints{Jobs: s.jobs, Blobs: s.Blobs}
}

func (s *Server) showCheckpoint(ctx context.Context, q api.CheckpointRequest) (api.CheckpointDetails, error) {
	return s.checkpoints().Look(ctx, q.Key)
}

func (s *Server) verifyCheckpoint(ctx context.Context, q api.CheckpointRequest) (string, error) {
	return s.checkpoints().Verify(ctx, q.Key)
}

func (s *Server) deleteCheckpoint(ctx context.Context, q api.CheckpointRequest) error {
	return s.checkpoints().Delete(ctx, q.Key, q.Force)
}
