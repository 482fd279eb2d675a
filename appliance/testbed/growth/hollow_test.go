//go:build processes

package growth

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"google.golang.org/grpc"

	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/appliance/mux"
	"seikan/db/raft"
	"seikan/db/state"
	"seikan/engine/foundation/release"
	"seikan/engine/plan"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/worker"
)

// hollowWorker is a worker.Worker with no more of a node than it needs.
type hollowWorker struct {
	*worker.Worker
	*cluster.Peers
	jobs *state.Jobs
	tap  *tap
}

// startWorker starts a hollow worker, which stops at the end of the test.
func (c *hollowCluster) startWorker(id string) *hollowWorker {
	w := &hollowWorker{tap: newTap()}
	port := c.connect(w, id)
	info := rpc.NodeInfo{
		ID:          id,
		Incarnation: cluster.RandomID(8),
		Addr:        w.Raft.Addr(),
		Role:        string(config.Worker),
		Version:     c.about.Version,
		Release:     release.Current,
		MemoryBytes: 64 << 30,
		Processors:  8,
	}
	w.jobs = state.New(w.Raft.Forwarding(), time.Now, state.RandomID)
	w.Worker = worker.New(worker.Config{
		Info:  func() rpc.NodeInfo { return info },
		Jobs:  w.jobs,
		Blobs: c.blobs,
		Owner: func() *checkpoint.Owner {
			return &checkpoint.Owner{Cluster: c.about.ClusterID, Name: c.about.ClusterName}
		},
		Plan: func(ctx context.Context, row state.Job, log *slog.Logger) (*plan.Plan, error) {
			return c.plan(ctx, w.jobs, row, log)
		},
		Dial:          w.tap.around(w.Dial),
		DialLease:     w.tap.around(w.DialLease),
		Alone:         func() bool { return false },
		Master:        w.MasterAddr,
		MasterChanges: w.Raft.LeaderChanges,
		Event:         c.countTask,
		JobLog:        func(job string) *slog.Logger { return w.Log.With("job", job) },
		Log:           w.Log,
		Interval:      c.config.Checkpoint.Interval,
		Timeout:       c.config.Checkpoint.Timeout,
		Retained:      c.config.Checkpoint.MaxRetained,
	})

	server := grpc.NewServer()
	rpc.Register(server, linkServer{w.Worker})
	var running sync.WaitGroup
	running.Go(func() { _ = server.Serve(port.Listener(mux.RPC)) }) // it ends with Stop
	running.Go(func() {
		if err := w.Run(c.t.Context()); err != nil {
			c.t.Errorf("stop %s: %v", id, err)
		}
	})
	c.t.Cleanup(func() {
		server.Stop()
		running.Wait()
	})
	return w
}

// connect opens the port of a worker, and makes the worker a client of the state.
func (c *hollowCluster) connect(w *hollowWorker, id string) *mux.Mux {
	log := slog.New(slog.NewTextHandler(c.warnings, &slog.HandlerOptions{Level: slog.LevelWarn})).With("node", id)
	identity := mux.Identity{
		ClusterName: c.about.ClusterName,
		ClusterID:   c.about.ClusterID,
		NodeID:      id,
		Role:        string(config.Worker),
		Version:     c.about.Version,
		Release:     release.Current,
		NoReplica:   true,
	}
	port, err := mux.Listen(c.t.Context(), mux.Config{
		Host:     "127.0.0.1",
		Identity: func() mux.Identity { return identity },
		Guard:    mux.NewGuard(mux.GuardConfig{Key: c.key, Log: log}),
		Log:      log,
	})
	check(c.t, err)
	store, err := raft.Open(raft.Config{
		Dir:       filepath.Join(c.Dir, id),
		ID:        id,
		Advertise: fmt.Sprint("127.0.0.1:", port.Addr().Port),
		ClusterID: func() string { return c.about.ClusterID },
		NonVoter:  true,
		Raft:      port.Layer(mux.Raft),
		Cluster:   port.Layer(mux.Store),
		Log:       log,
	})
	check(c.t, err)
	store.Observe(c.about.Addr)
	w.Peers = cluster.NewPeers(&cluster.Env{Raft: store, Log: log})
	w.ConnectBy(port.Dialer(mux.RPC))
	c.t.Cleanup(func() {
		w.Peers.Close()
		check(c.t, errors.Join(store.Close(), port.Close()))
	})
	return port
}

// linkServer is an rpc.Handler that serves only the links of subtasks.
type linkServer struct{ *worker.Worker }

func (linkServer) Session(rpc.Stream[rpc.DesiredTasks, rpc.Report]) error {
	return errors.ErrUnsupported
}

func (linkServer) Renew(context.Context, *rpc.Renewal) (*rpc.Grant, error) {
	return nil, errors.ErrUnsupported
}

func (linkServer) Ask(context.Context, *rpc.Question) (*rpc.Reply, error) {
	return nil, errors.ErrUnsupported
}
