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
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/connpool"
	"seikan/engine/plugin/incremental"
	"seikan/engine/plugin/pathguard"
	"seikan/engine/runtime/master"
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

// adminHandler handles one method that other nodes (by RPC) or the command line (by HTTP) may call.
type adminHandler func(ctx context.Context, body json.RawMessage) (any, error)

// to adapts a typed function to an adminHandler.
func to[Q, A any](f func(context.Context, Q) (A, error)) adminHandler {
	return func(ctx context.Context, body json.RawMessage) (any, error) {
		var q Q
		if len(body) > 0 {
			if err := json.Unmarshal(body, &q); err != nil {
				return nil, fmt.Errorf("%w: %w", api.ErrRequest, err)
			}
		}
		return f(ctx, q)
	}
}

// handlers returns all methods of this node by name. Those that only the master can handle fail on other nodes
// with master.ErrNotMaster.
func (s *Server) handlers() map[string]adminHandler {
	return map[string]adminHandler{
		"about": to(func(ctx context.Context, _ api.Empty) (api.About, error) { return s.clusterAPI.about(ctx), nil }),

		"wake": to(func(context.Context, api.Empty) (api.Empty, error) {
			s.Master.Wake()
			return api.Empty{}, nil
		}),
		"progress": to(s.jobAPI.progressHere),
		"stalled":  to(func(context.Context, api.Empty) (map[string]string, error) { return s.Master.Stalled() }),
		"counters": to(s.jobAPI.countersHere),
		// Nodes of release 0.3.0 and earlier ask for these two, for their history.
		"counters.all":    shared(func() (map[string]map[string]int64, error) { return s.Master.AllCounters() }),
		"tables.progress": shared(func() (map[string]*master.JobProgress, error) { return s.Master.TableProgress() }),

		"samples":  to(func(_ context.Context, q api.JobRequest) ([]master.Sample, error) { return s.Master.Samples(q.ID) }),
		"nodes":    to(func(context.Context, api.Empty) ([]master.NodeView, error) { return s.Master.Nodes() }),
		"disk":     to(func(context.Context, api.Empty) (api.DiskRoom, error) { return s.diskRoom(), nil }),
		"warnings": to(s.jobAPI.diskWarnings),
		"folders":  to(func(context.Context, api.Empty) (map[string]string, error) { return s.Master.CheckpointFolders() }),
		"key":      to(s.keys.Status), // whether it is there, never the key itself
		"backups":  to(s.uploads.backupsHere),
		"backup":   to(s.uploads.backUpHere),
		"stepdown": to(s.quorum.HandOver),
		"refuses":  to(func(ctx context.Context, q api.NodeRequest) (bool, error) { return cluster.Refuses(ctx, q.Node), nil }),
		"vitals":   to(s.clusterAPI.statsHere),
		"draining": to(s.placement.setDraining),
		"tagging":  to(s.placement.setTags),
		"logs":     to(s.logAPI.logsHere),
		"lognames": to(s.logAPI.logNames),

		"console.running": to(s.runningHere),
		"console.live":    to(s.liveHere),
		"history.since": to(func(_ context.Context, q history.Cursor) (history.JournalPage, error) {
			return s.record.journal.Since(q), nil
		}),
		"history.holding": to(func(ctx context.Context, _ api.Empty) (history.Coverage, error) { return s.record.holding(ctx) }),
		"history.part":    to(s.record.makePart),
		"history.piece":   to(s.record.piece),
		"holder.samples":  to(s.record.receive),
		"holder.totals":   to(s.record.feed.Since),
		"holder.adopt":    done(s.record.adopt),
		api.MethodQuery:   to(s.queryForCommand),
		"console.logs":    to(s.logAPI.entriesHere),
		"console.config":  to(s.configHere),

		"job.submit":   to(s.jobAPI.Submit),
		"job.restore":  to(s.jobAPI.Submit), // its own method, since nodes of older versions would ignore From in job.submit
		"job":          to(s.jobAPI.job),
		"jobs":         to(s.jobAPI.jobPage),
		"job.progress": to(s.jobAPI.Progress),
		api.MethodSetDesired: to(func(ctx context.Context, q api.JobRequest) (state.Job, error) {
			return s.jobAPI.SetDesired(ctx, q.ID, q.Want)
		}),
		"job.pipelines": to(func(ctx context.Context, q api.JobRequest) ([]state.Pipeline, error) {
			return s.jobs.Pipelines(ctx, q.ID)
		}),
		"job.checkpoints": to(func(ctx context.Context, q api.JobRequest) ([]state.Checkpoint, error) {
			return s.jobs.Checkpoints(ctx, q.ID, q.Limit)
		}),
		"job.runs": to(func(ctx context.Context, q api.JobRequest) ([]state.Run, error) { return s.jobs.Runs(ctx, q.ID) }),
		"job.events": to(func(ctx context.Context, q api.JobRequest) ([]state.Event, error) {
			return s.jobs.Events(ctx, q.ID, q.After, q.Limit)
		}),
		"job.tables": to(func(ctx context.Context, q api.JobRequest) ([]state.Table, error) { return s.jobs.Tables(ctx, q.ID) }),
		"job.report": to(func(ctx context.Context, q api.JobRequest) (report.Report, error) {
			return s.jobs.ReportOfRun(ctx, q.ID, q.Run)
		}),
		"jobs.tables": to(func(ctx context.Context, _ api.Empty) (map[string]state.TableCounts, error) {
			return s.jobs.CountTables(ctx)
		}),
		"job.schema": to(func(ctx context.Context, q api.JobRequest) ([]state.SchemaChange, error) {
			return s.jobs.SchemaChanges(ctx, q.ID)
		}),
		"job.schema.decide": to(func(ctx context.Context, q api.SchemaDecision) ([]state.SchemaChange, error) {
			return s.jobs.DecideSchemaChanges(ctx, q.ID, q.Changes, q.Decision)
		}),
		"job.cutover.request": to(s.cutOver),
		"job.cutover": to(func(ctx context.Context, q api.JobRequest) (state.Cutover, error) {
			return s.jobs.Cutover(ctx, q.ID)
		}),
		"job.move":        to(s.hosts.move),
		"job.resync":      to(s.resync),
		"job.logs":        to(s.logAPI.jobLogs),
		"job.compare":     to(s.compareJob),
		"job.definitions": to(s.compareDefinitions),
		"job.forget": to(func(ctx context.Context, q api.ForgetRequest) (bool, error) {
			return incremental.Forget(ctx, s.jobs, s.Blobs, q.Name, q.File)
		}),

		"cluster.status":    to(func(ctx context.Context, _ api.Empty) (api.ClusterStatus, error) { return s.clusterAPI.Status(ctx) }),
		"cluster.backup":    to(s.uploads.backUpNow),
		"cluster.join":      to(s.formation.Join),
		"cluster.remove":    to(s.clusterAPI.removeNode),
		"cluster.removed":   to(func(ctx context.Context, _ api.Empty) ([]state.RemovedNode, error) { return s.jobs.RemovedNodes(ctx) }),
		"cluster.retire":    done(s.clusterAPI.retireNode),
		"cluster.transfer":  to(s.clusterAPI.transfer),
		"cluster.bootstrap": to(s.formation.Force),
		"node.drain":        to(s.placement.drainNode),
		"node.tags":         to(s.placement.tagNode),
		api.MethodQueried: to(func(_ context.Context, q api.Queried) (api.Empty, error) {
			s.queries.Ended(q.Record())
			return api.Empty{}, nil
		}),
	}
}

// answer calls the handler of a method.
func (s *Server) answer(ctx context.Context, method string, body json.RawMessage) (any, error) {
	q := s.admin[method]
	if q == nil {
		return nil, fmt.Errorf("%w: this node, version %s, does not support %q", api.ErrRequest, s.Version, method)
	}
	return q(ctx, body)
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
	if a.peers.AskMaster(ctx, "stalled", nil, &out) != nil {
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
	if err := a.peers.AskMaster(ctx, "progress", q, &live); err == nil { // otherwise no master is elected at the moment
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
	p.Waiting = waiting[q.ID]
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

// checkpointHandlers adds the methods for checkpoints. Any node can handle them, since reads and writes go
// through the leader.
func (s *Server) checkpointHandlers(all map[string]adminHandler) {
	c := func() history.Checkpoints { return history.Checkpoints{Jobs: s.jobs, Blobs: s.Blobs} }
	all["checkpoint.show"] = to(func(ctx context.Context, q api.CheckpointRequest) (api.CheckpointDetails, error) {
		return c().Look(ctx, q.Key)
	})
	all["checkpoint.verify"] = to(func(ctx context.Context, q api.CheckpointRequest) (string, error) { return c().Verify(ctx, q.Key) })
	all["checkpoint.delete"] = to(func(ctx context.Context, q api.CheckpointRequest) (api.Empty, error) {
		return api.Empty{}, c().Delete(ctx, q.Key, q.Force)
	})
}
