package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"log/slog"
	"math"
	"math/rand/v2"
	"runtime/debug"
	"sync"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/appliance/mux"
	"seikan/appliance/unit"
	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/exclusive"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

// rpcServer implements rpc.Handler, the calls between nodes.
type rpcServer struct{ s *Server }

func (s *Server) serveRPC() {
	s.grpc = grpc.NewServer(grpc.MaxRecvMsgSize(api.MaxMessage), grpc.MaxSendMsgSize(api.MaxMessage),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: cluster.KeepAlive.Time / 2}))
	rpc.Register(s.grpc, rpcServer{s})
	listener := s.network.Port.Listener(mux.RPC)
	s.serving.Go(func() {
		if err := s.grpc.Serve(listener); err != nil && !errors.Is(err, grpc.ErrServerStopped) {
			s.Log.Debug("rpc ended", "error", err)
		}
	})
}

func (c rpcServer) Session(stream rpc.Stream[rpc.DesiredTasks, rpc.Report]) error {
	return c.s.Master.Session(stream)
}

// Renew implements rpc.Handler.
func (c rpcServer) Renew(ctx context.Context, r *rpc.Renewal) (*rpc.Grant, error) {
	return c.s.Master.Renew(ctx, r)
}

func (c rpcServer) Link(stream rpc.Stream[rpc.CoordinatorMessage, rpc.SubtaskMessage]) error {
	return c.s.worker.Link(stream)
}

// Ask handles the requests of other nodes.
func (c rpcServer) Ask(ctx context.Context, q *rpc.Question) (*rpc.Reply, error) {
	answer, err := c.s.answer(ctx, q.Method, q.Body)
	if err != nil {
		return nil, err
	}
	body, err := json.Marshal(answer)
	return &rpc.Reply{Body: body}, err
}

// Submit records a job. Once it returns, the job is durable as long as a majority of voters keep their disks.
func (a *jobAPI) Submit(ctx context.Context, r submit.Request) (state.Job, error) {
	var j *submit.Job
	var err error
	r.Decoded = true               // command lines decode secrets; early versions leave shade.identifier as it was
	if r.Restore && r.Text == "" { // restore with the stored configuration
		var row state.Job
		if row, err = a.jobs.Job(ctx, r.ID); err != nil {
			return row, err
		}
		j, err = submit.FromStored(r, row)
	} else {
		j, err = submit.Parse(r)
	}
	if err != nil {
		return state.Job{}, err
	}
	return a.submit(ctx, j)
}

// submit records a job that has been parsed and checked.
func (a *jobAPI) submit(ctx context.Context, j *submit.Job) (row state.Job, err error) {
	full := a.refuses(ctx)
	if full != nil && !j.Restore { // a restore needs no more space, and the job may have been stopped only briefly
		a.figures.pool.reject()
		return row, full
	}
	if err := a.gate.admit(ctx, submit.Additions(j.File)); err != nil {
		return row, err
	}
	if j.ID == "" {
		j.ID, j.GeneratedID = a.ids.Next(), true
	}
	if j.Op == "" {
		j.Op = state.RandomID()
	}
	by, _ := state.ActorOf(ctx)
	next, err := j.Row(by.Name, a.keys.Seal)
	if err != nil {
		return row, err
	}
	if next.Group, err = j.Group(ctx, a.jobs); err != nil {
		return row, err
	}
	if _, err := incremental.MaskName(ctx, a.jobs, a.Blobs, j.GivenName()); err != nil { // the list may have outlived the runs that the master renames
		return row, err
	}
	next.Node = a.hosts.s.submitNode()
	if !j.GeneratedID {
		next.After = drawAttempts()
	}
	exists := false
	if j.Restore {
		if exists, next.Repeats, err = a.checkRestore(ctx, j); err != nil {
			return row, err
		}
		if !exists {
			if err := submit.CheckVariables(j.File, ""); err != nil {
				return row, err
			}
		}
		if !exists && full != nil {
			a.figures.pool.reject()
			return row, full
		}
	}
	if err := submit.Unsupported(j.File, nil).Err(); err != nil && !exists {
		return row, fmt.Errorf("%w: %w", submit.ErrInvalid, err)
	}
	failpoint.Point("job.submit.before")
	start := a.jobs.Restart
	if !exists { // as in SeaTunnel, restoring an unknown job starts it under the given ID
		next.RestoredFrom = ""
		start = a.jobs.CreateJob
	}
	err = a.exclusive().Start(ctx, &next, func() (err error) {
		row, err = start(ctx, next, j.Op)
		return err
	})
	failpoint.Point("job.submit.after")
	if err == nil {
		if next.Repeats != "" {
			a.Log.Warn("the job is restored "+next.Repeats, "job", row.ID)
		}
		for _, w := range j.File.Warnings {
			a.Log.Warn(w.Error(), "job", row.ID)
		}
		row.Text = ""
		a.wakeMaster(ctx)
	}
	return row, err
}

// checkRestore returns an error if a job cannot be restored. exists is false for a job that is unknown to the
// cluster and may start from the beginning. repeats says which rows are written a second time.
func (a *jobAPI) checkRestore(ctx context.Context, j *submit.Job) (exists bool, repeats string, err error) {
	h, err := submit.ReadHistory(ctx, a.jobs, j.ID)
	switch {
	case errors.Is(err, state.ErrNotFound) && j.From == 0:
		return false, "", nil
	case err != nil:
		return false, "", err
	case h.Job.IsFrom(j.Op): // a retry of the same request
		return true, "", nil
	}
	r, err := submit.CanRestore(h, j.From, j.File)
	if err == nil && j.NoRepeat {
		err = r.CheckNoRepeat(j.ID)
	}
	if err == nil && j.From > 0 {
		err = checkpoint.Readable(ctx, a.jobs, a.Blobs, j.ID, j.From)
	}
	return true, r.Warning(), err
}

// drawAttempts returns a random number from which to count the attempts of a job whose ID the user chose.
// Another cluster may store checkpoints of a job with the same ID in the same place, and the attempt tells the
// objects apart. The last digits still count from 1.
func drawAttempts() int64 { return (1 + rand.Int64N(1e9)) * 1000 }

// shown returns a job's configuration without its secrets.
func (a *jobAPI) shown(j state.Job) (string, error) {
	file, err := submit.ParseStored(j, nil)
	if err != nil {
		return "", err
	}
	return string(conf.JSON(submit.Redact(file.Root))), nil
}

// wakeMaster makes the master handle a change immediately. If the call fails, the master finds the change in
// its next step.
func (a *jobAPI) wakeMaster(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
	defer cancel()
	if err := methodWake.Call(ctx, a.peers.ToMaster(), api.Empty{}, nil); err != nil {
		a.Log.Debug("the master was not woken", "error", err)
	}
}

// SetDesired records the desired state of a job.
func (a *jobAPI) SetDesired(ctx context.Context, id string, want state.Desired) (state.Job, error) {
	if err := a.jobs.CheckRun(ctx, id); err != nil {
		return state.Job{}, err
	}
	failpoint.Point("job.desired.before")
	row, err := a.jobs.SetDesired(ctx, id, want)
	failpoint.Point("job.desired.after")
	row.Text = ""
	if err == nil {
		a.wakeMaster(ctx)
	}
	return row, err
}

// Jobs reads and writes job rows through the leader.
func (s *Server) Jobs() *state.Jobs { return s.jobs }

// Counters returns the current totals of running jobs, from the master.
func (a *jobAPI) Counters(ctx context.Context, ids []string) (map[string]map[string]int64, error) {
	out := map[string]map[string]int64{}
	return out, methodCounters.Call(ctx, a.peers.ToMaster(), ids, &out)
}

// Nodes returns the workers as the master sees them.
func (c *clusterAPI) Nodes(ctx context.Context) ([]master.NodeView, error) {
	var out []master.NodeView
	return out, api.MethodNodes.Call(ctx, c.peers.ToMaster(), api.Empty{}, &out)
}

// plan builds a job's plan from its row for the master, and warns if a new job adds rows a second time.
func (a *jobAPI) plan(ctx context.Context, row state.Job, log *slog.Logger) (*plan.Plan, error) {
	file, err := a.opened(row)
	if err != nil {
		return nil, err
	}
	oldest, err := a.gate.oldest(ctx)
	if err != nil {
		return nil, err
	}
	if err := oldest.admit(submit.Additions(file)); err != nil { // an older node may have accepted the job
		return nil, err
	}
	p, err := a.build(ctx, row, file, plugin.Job{Log: log, OldestRelease: oldest.release})
	if err == nil && row.Status == state.Initializing {
		err = exclusive.CheckServers(ctx, a.pluginsFor(row.ID), file)
	}
	if err != nil || row.Status != state.Initializing || row.RestoredFrom != "" {
		return p, err
	}
	warning, err := submit.AddsAgain(ctx, a.jobs, row.ID, p, a.opened)
	if warning != "" {
		log.Warn(warning, "job", row.ID)
		err = a.jobs.AddEvent(ctx, row.ID, state.WarningKind, warning, "")
	}
	if err != nil {
		log.Debug("the job starts without a warning about earlier runs", "job", row.ID, "error", err)
	}
	return p, nil
}

// planStarted builds a job's plan for tasks. The master has planned the job before.
func (a *jobAPI) planStarted(ctx context.Context, row state.Job, log *slog.Logger) (*plan.Plan, error) {
	file, oldest, err := a.asPlanned(row)
	if err != nil {
		return nil, err
	}
	return a.build(ctx, row, file, plugin.Job{Log: log, Started: true, OldestRelease: oldest})
}

// asPlanned returns the file of a job with its secrets, and the plugin.Job.OldestRelease of its current run.
func (a *jobAPI) asPlanned(row state.Job) (*job.File, string, error) {
	file, err := a.opened(row)
	if err != nil {
		return nil, "", err
	}
	oldest, err := plannedRelease(row)
	return file, oldest, err
}

func (a *jobAPI) build(ctx context.Context, row state.Job, file *job.File, common plugin.Job) (*plan.Plan, error) {
	defer a.crashes.Enter(row.ID)()
	log := common.Log
	if err := submit.PlaceAsShown(file); err != nil { // errors then name the line of the stored text
		log.Debug("the lines of the job file are not known", "error", err)
	}
	common.ID = row.ID
	common, err := checkpoint.WithSavedRules(ctx, a.jobs, a.Blobs, common)
	if err != nil {
		return nil, err
	}
	if _, common.File, err = a.jobs.Identity(ctx, row); err != nil {
		return nil, err
	}
	common.Guard = a.private
	common.Connections = a.warm
	if common.FindConnection == nil {
		common.FindConnection = a.services.Connections.FindFor(row.ID)
	}
	common.HashKey = a.services.HashKey.Key
	common.ReadUpload = a.services.Uploads.Read
	common.Saved = checkpoint.EnumeratorStates(a.jobs, a.Blobs, row.ID, common.HashKey)
	common.Identity = func(ctx context.Context) (string, error) {
		name, file, err := a.jobs.Identity(ctx, row)
		return name + file, err
	}
	common.AcceptedSchemas = task.AcceptedSchemas(a.jobs, common)
	p, err := plan.Build(ctx, file, common)
	return p, unit.Explain(err)
}

func (s *Server) jobLog(jobID string) *slog.Logger { return s.Log.With("job", jobID) }

// nodeNumber returns the part of job IDs that identifies the node that assigned them.
func nodeNumber(id string) uint16 {
	h := fnv.New32a()
	_, _ = h.Write([]byte(id))
	sum := h.Sum32()
	return uint16(sum ^ sum>>16)
}

// memoryLimit returns how much memory jobs may use on this node.
func memoryLimit(c *config.Config) int64 {
	limit := debug.SetMemoryLimit(-1) // from GOMEMLIMIT or the cgroup
	if c.MemoryBytes > 0 {
		return min(c.MemoryBytes, limit)
	}
	if limit < math.MaxInt64 {
		return limit
	}
	return machineMemory()
}

// machineMemory is how much memory jobs may use if nothing else limits this process: 90% of the machine's. 0
// means unknown.
var machineMemory = sync.OnceValue(func() int64 {
	total, err := memlimit.FromSystem()
	if err != nil {
		return 0
	}
	return int64(min(total, math.MaxInt64) / 10 * 9)
})
