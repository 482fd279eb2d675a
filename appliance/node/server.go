// Package node runs one node of a cluster: it connects the packages for cluster membership, master, worker, and
// HTTP. Start with server.go.
package node

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"google.golang.org/grpc"

	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/appliance/history"
	"seikan/appliance/joblog"
	"seikan/appliance/mux"
	"seikan/appliance/relocation"
	"seikan/appliance/unit"
	"seikan/db/query"
	"seikan/db/state"
	"seikan/engine/foundation/platform"
	"seikan/engine/plugin/connpool"
	"seikan/engine/runtime/crash"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/worker"
	"seikan/storage"
)

// Server is one node of a cluster. Start starts its parts in order of dependency; Stop stops them in reverse
// order.
type Server struct {
	*core
	network    *cluster.Network
	peers      *cluster.Peers
	keys       *cluster.Keyring
	authority  *cluster.Authority
	logins     *loginNodes
	gossip     *cluster.Gossip
	formation  *cluster.Formation
	bootstrap  *cluster.Bootstrap
	quorum     *cluster.Quorum
	leader     *leader
	storages   *storages
	folder     *checkpointFolder
	guard      *relocation.Guard
	uploads    *stateBackups
	http       *httpServer
	jobAPI     *jobAPI
	clusterAPI *clusterAPI
	logAPI     *logAPI
	placement  *placement
	hosts      *hosts
	record     *record
	history    *sql.DB        // read by the console; nil: it cannot be opened
	sql        *query.Gateway // runs users' queries of the history
	queries    *history.QueryLog

	commit    string
	files     string // see filesSeen
	grpc      *grpc.Server
	methods   map[string]method
	lifecycle *history.TaskEvents // nil: events of tasks are not recorded
	settings  map[string]string   // in effect; only Reload uses them
	stop      context.CancelFunc
	untilStop func(do func(context.Context)) // runs do in the background, with a context that ends when the node stops
	comparing comparing
}

// StartOptions of a Server.
type StartOptions struct {
	Config  *config.Config
	Blobs   storage.Store // checkpoint storage
	Backups storage.Store // storage for backups of the state; nil: no backups
	Version string
	Commit  string
	Log     *slog.Logger
	Logs    *joblog.Logs // the files that Log writes to; nil: none
	// ShowLink shows the one-time link that creates the first admin. Logs must not have it, since more people can read them.
	// nil: the log says how to get one.
	ShowLink func(url string)
	// SQLWorker is the command that runs query.Work. nil: the node's own process runs users' queries.
	SQLWorker []string
	// RecordCrashes lets the node find the job that has crashed it. The node must be the only one in its process.
	RecordCrashes bool
	// CertificateLifetime is that of the certificates of the built-in authority; 0: certs.NodeLifetime.
	CertificateLifetime time.Duration
	// Fatal ends the process after an error from which the node cannot recover. After cluster.ErrRestart, it starts another one.
	Fatal func(error)
}

// Start opens the node's port and state, and joins or forms the cluster in the background. Requests are
// possible once it returns; Ready reports whether the node is ready.
func Start(ctx context.Context, o StartOptions) (s *Server, err error) {
	s = assemble(&core{Env: &cluster.Env{Config: o.Config, Log: o.Log, Version: o.Version, Incarnation: cluster.RandomID(8), Blobs: o.Blobs, Backups: o.Backups, Fatal: o.Fatal}, started: time.Now(), logs: o.Logs})
	s.commit, s.files = o.Commit, filesSeen()
	if o.RecordCrashes {
		s.crashes = crash.NewRecorder(s.Incarnation)
	}
	s.figures.size.limits.Store(&o.Config.State)
	s.figures.size.log = o.Log
	if err := s.openSQL(o.SQLWorker); err != nil {
		return nil, err
	}
	s.methods = s.methodTable()
	if o.Config.KeepWarm {
		s.jobAPI.warm = connpool.New(connpool.IdleTimeout, connpool.MaxIdle, o.Log)
	}
	explainOnce(o.Config, o.Log)
	s.placement.tags.set(o.Config.Tags)
	s.placement.rebalance.Store(o.Config.Rebalance)
	s.network.Listed.Set(o.Config.Network.Members)
	s.settings = settingsOf(o.Config)
	started := s
	defer func() {
		if err != nil {
			started.close()
		}
		err = notOwn(err, o.Config.StateDir)
	}()
	if err := os.MkdirAll(o.Config.StateDir, 0o700); err != nil {
		return nil, fmt.Errorf("create the state directory: %w; to choose another one, set seatunnel.seikan.state-dir or SEIKAN_STATE_DIR", err)
	}
	if s.Disk, err = cluster.ReadMembership(o.Config.StateDir); err != nil {
		return nil, err
	}
	down, err := s.storages.tryStorages(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.folder.open(ctx); err != nil {
		return nil, err
	}
	s.guard = relocation.NewGuard(ctx, s.Blobs, o.Config)
	s.Blobs = s.guard
	if err := s.keys.Open(); err != nil {
		return nil, err
	}
	if err := s.recallGroups(); err != nil {
		return nil, err
	}
	if err := s.logins.recall(); err != nil {
		return nil, err
	}
	if err := s.network.ReadCredentials(); err != nil {
		return nil, err
	}
	s.Guard.RequireKey(s.requiresKeyAtStart)
	if err := s.network.Open(ctx, s.formation.Identity, s.logins.note); err != nil {
		return nil, err
	}
	if err := s.network.CheckReleases(ctx); err != nil {
		return nil, err
	}
	if !s.network.UsesAuthority() { // otherwise the member list is only where the node begins to look
		explainSingle(o.Config, s.network.Alone, o.Log)
		explainPair(o.Config.Network, o.Log)
	}
	if err := cluster.DropUnfinished(s.Disk, filepath.Join(o.Config.StateDir, "raft")); err != nil {
		return nil, fmt.Errorf("delete a partly formed cluster: %w", err)
	}
	if err := s.network.OpenStore(o.Fatal); err != nil {
		return nil, err
	}
	if empty, err := s.Raft.Empty(); err == nil && empty && s.Disk.ClusterID() != "" {
		return nil, fmt.Errorf("%s says that this node is in cluster %s, whose state is not in %s: put that directory back, or delete %s, so that the node joins the cluster again",
			s.Disk.Path, s.Disk.ClusterID(), filepath.Join(o.Config.StateDir, "raft"), o.Config.StateDir)
	}
	if err := s.placement.recallDrain(); err != nil {
		return nil, err
	}
	s.peers.ConnectBy(s.network.Port.Dialer(mux.RPC))
	forwarding := state.New(s.Raft.Forwarding(), time.Now, state.RandomID).TellDropped(s.record.sampler.Dropped)
	s.jobs = forwarding.FailFast()
	s.keys.Jobs = s.jobs
	s.authority.Jobs = s.jobs
	s.authority.Lifetime = o.CertificateLifetime
	s.network.BuiltIn.WaiveExpiry(func() bool { return s.Disk.ClusterID() != "" && s.MasterAddr() == "" })
	s.jobAPI.ids = state.NewJobIDs(time.Now, nodeNumber(s.Raft.ID()))
	s.startServices()
	s.Master = &master.Cluster{
		Jobs:          state.New(s.Raft.LeaderStore(), time.Now, state.RandomID).TellDropped(s.record.sampler.Dropped),
		Blobs:         s.Blobs,
		Plan:          s.services.Jobs.PlanRun,
		Missing:       s.keys.Lacks,
		Outlasts:      s.jobAPI.outlasts,
		FindMissing:   s.keys.FindSealed,
		Node:          s.Raft.ID(),
		Lease:         s.Config.Lease,
		Wait:          s.Config.JobScheduleStrategy == "WAIT",
		LogStatsEvery: s.Config.PrintExecutionInfoEvery,
		Log:           s.Log,
	}
	s.Master.Hosts = s.hosts
	s.Master.Leadership = s.Raft.Leadership
	s.Master.Alone = s.isAlone
	s.Master.MayRebalance = s.placement.rebalance.Load
	s.worker = worker.New(worker.Config{
		Info:          s.info,
		Volume:        volumeOf,
		Jobs:          forwarding,
		Blobs:         s.Blobs,
		Owner:         s.Owner,
		Plan:          s.services.Jobs.PlanStarted,
		Verify:        s.services.Jobs.VerifyRunning,
		Dial:          s.peers.Dial,
		DialLease:     s.peers.DialLease,
		Alone:         s.isAlone,
		Master:        s.MasterAddr,
		MasterChanges: s.Raft.LeaderChanges,
		Explain:       unit.Explain,
		Crashes:       s.crashes,
		CPU:           worker.CPU{Used: platform.CPUTime, Limit: platform.CPULimit},
		Event:         s.record.event(s.taskEvents()),
		Ended:         s.record.ended,
		JobLog:        s.jobLog,
		Log:           s.Log,
		Interval:      s.Config.Checkpoint.Interval,
		Timeout:       s.Config.Checkpoint.Timeout,
		Retained:      s.Config.Checkpoint.MaxRetained,
	})
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	s.stop = stop
	s.untilStop = func(do func(context.Context)) { s.Background.Go(func() { do(running) }) }
	s.serveRPC()
	if err := s.http.serveHTTP(ctx); err != nil {
		return nil, err
	}
	if err := s.servePostgres(running); err != nil {
		return nil, err
	}
	s.serveForwarded(running)
	s.watchItself(running)
	s.recordQueries(running)
	if planned := s.Disk.PlannedVoters(); planned > 0 {
		release := s.formation.HoldWork(planned)
		s.Background.Go(func() { s.formation.AwaitVoters(running, planned, release) })
	}
	s.Background.Go(func() { s.formation.Run(running) })
	s.Background.Go(func() { s.formation.WatchReplicas(running) })
	s.Background.Go(func() { s.keys.Await(running) })
	s.Background.Go(func() { s.keys.Watch(running) })
	s.Background.Go(func() { s.authority.Watch(running) })
	s.Background.Go(func() { besides(running, s.Log, "watching the checkpoint directory", s.folder.watch) })
	s.Background.Go(func() { besides(running, s.Log, "checking the checkpoint storage", s.watchStorage) })
	s.Background.Go(func() { s.offerSetup(running, o.ShowLink) })
	for _, p := range down {
		s.Background.Go(func() { s.storages.tryAgain(running, p) })
	}
	s.Background.Go(func() { s.leader.leadWhenElected(running) })
	s.Background.Go(func() { s.crashes.Watch(running, s.worker.HeldBytes) })
	s.Background.Go(func() { s.startRecordingCrashes(running) })
	if s.Config.Role != config.Master {
		s.Background.Go(func() {
			if err := s.worker.Run(running); err != nil {
				s.Log.Warn("tasks did not stop in time", "error", err)
			}
		})
	}
	return s, nil
}

// notOwn adds what to do when this process may not access the state directory. Permission errors of ports and
// storages have messages of their own.
func notOwn(err error, dir string) error {
	var at *fs.PathError
	if !errors.Is(err, fs.ErrPermission) || !errors.As(err, &at) || (!below(at.Path, dir) && !below(dir, at.Path)) {
		return err
	}
	return fmt.Errorf("%w; this process runs as user id %d: make this user the owner of %s (chown -R), or choose another directory (seatunnel.seikan.state-dir, SEIKAN_STATE_DIR)",
		err, os.Getuid(), dir)
}

// below reports whether path is dir or inside it.
func below(path, dir string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}

// Addr returns the address at which other nodes reach this one.
func (s *Server) Addr() string { return s.network.Advertised() }

// Stop drains and closes the node: its tasks move to other nodes with a checkpoint, its leadership and its vote are
// transferred, and the node leaves.
func (s *Server) Stop(ctx context.Context) {
	last, cancel := context.WithTimeout(ctx, 2*time.Second)
	s.http.accounts.RecordFailures(last)
	cancel()
	s.placement.stopping.Store(true)
	s.placement.announceLeaving()
	s.placement.drain(ctx)
	s.record.flush()
	s.close()
}

// StopForRestart is Stop for a node that is started again at once. If possible, its streaming pipelines wait for it.
func (s *Server) StopForRestart(ctx context.Context) {
	s.placement.announceReturn(ctx)
	s.Stop(ctx)
}

func (s *Server) close() {
	if s.stop != nil {
		s.stop()
	}
	s.Background.Wait()
	err := s.http.closeHTTP()
	if s.grpc != nil {
		s.grpc.Stop()
	}
	s.serving.Wait()
	s.jobAPI.warm.Close()
	if list := s.gossip.List(); list != nil {
		leaving, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		leave := list.Leave
		if s.placement.restarting() {
			leave = list.LeaveForRestart
		}
		err = errors.Join(err, leave(leaving))
		cancel()
	}
	if s.Raft != nil {
		err = errors.Join(err, s.Raft.Close())
	}
	if s.peers != nil {
		s.peers.Close()
	}
	if s.history != nil {
		err = errors.Join(err, s.history.Close())
	}
	if s.sql != nil {
		err = errors.Join(err, s.sql.Close())
	}
	if s.network.Port != nil {
		err = errors.Join(err, s.network.Port.Close())
	}
	if err != nil {
		s.Log.Warn("the node did not shut down cleanly", "error", err)
	}
}
