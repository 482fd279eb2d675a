package node

import (
	"context"
	"encoding/json"
	"errors"
	"hash/fnv"
	"log/slog"
	"math"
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
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/start"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rpc"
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

func (s *Server) startJob(ctx context.Context, q api.StartRequest) (_ start.Result, err error) {
	r := start.Request{Job: q.Job, Key: q.Key, Variables: q.Variables}
	if q.File != nil {
		q.File.Decoded = true
		if r.File, err = submit.Parse(*q.File); err != nil {
			return start.Result{}, err
		}
	}
	return start.Service{Jobs: s.services.Jobs, Saved: s.services.Saved}.Start(ctx, r)
}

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
