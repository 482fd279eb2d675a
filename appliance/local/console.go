package local

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"runtime"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"seikan/appliance/history"
	"seikan/appliance/joblog"
	"seikan/db/query"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rpc"
	"seikan/web"
	consoleapi "seikan/web/api"
	"seikan/web/auth"
	"seikan/web/console"
	"seikan/web/rest"
)

// Console serves the web console on this host, with the jobs that ran here without a cluster. It implements consoleapi.Backend.
type Console struct {
	address string // http://localhost:8080
	key     []byte // of links that sign in
	links   int    // how many were made
	started time.Time
	l       *State
	logs    *joblog.Logs // nil: none
	version string
	meter   *rest.Meter
	past    *sql.DB
	sql     *query.Gateway
	stop    context.CancelFunc
	serving sync.WaitGroup

	mu  sync.Mutex
	run *master.LocalRun // the job of this process; nil: it has not started
}

// The HTTP port of the console, and how many are tried if it is in use.
const (
	consolePort  = 8080
	consoleTries = 100
)

// metricsKept is how long the charts of a job are kept.
const metricsKept = 7 * 24 * time.Hour

// self is the ID and address of this process, the only node.
const self = "localhost"

// OpenConsole starts the web console, which ends with Close. logs has the log of this process; nil: there is none.
// sqlWorker is the command that runs query.Work.
func (l *State) OpenConsole(ctx context.Context, logs *joblog.Logs, version string, sqlWorker []string) (*Console, error) {
	port, listener, err := listen(ctx)
	if err != nil {
		return nil, err
	}
	c := &Console{l: l, logs: logs, version: version, meter: rest.NewMeter(), started: time.Now()}
	running, stop := context.WithCancel(context.WithoutCancel(ctx)) // Ctrl-C cancels the job, which is still shown
	c.stop = stop
	queries := &history.QueryLog{Jobs: l.Jobs, Log: l.log}
	if c.sql, err = query.New(query.Config{File: HistoryFile(l.dir), Worker: sqlWorker, Ended: queries.Ended}); err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	c.serving.Go(func() { queries.Run(running) })
	c.record(running)
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	accounts := auth.NewAccounts(l.Jobs, func() []byte { return key }, func() string { return l.dir }, l.log)
	quiet := slog.New(slog.DiscardHandler) // requests do not belong into the log of a job
	api := consoleapi.New(c, consoleapi.Config{Log: quiet, Accounts: accounts, Site: func() consoleapi.Access {
		return consoleapi.Access{Cluster: self, Version: version, Addresses: []string{"http://localhost:" + port}}
	}})
	server := web.NewServer(web.ConsoleHandler(web.Config{Login: accounts.Login, Log: quiet}, api), quiet)
	c.serving.Go(func() {
		if err := web.Serve(running, server, listener, time.Second); err != nil {
			l.log.Warn("web console stopped", "error", err)
		}
	})
	c.address, c.key = "http://localhost:"+port, key
	return c, nil
}

// Link returns a new link that opens the console and signs in, once.
func (c *Console) Link() string {
	c.links++ // links of the same second would be the same
	at := time.Now().Add(time.Duration(c.links) * time.Second)
	return c.address + console.SignInPath + "?token=" + url.QueryEscape(auth.SignInToken(c.key, at))
}

// listen opens the first free port.
func listen(ctx context.Context) (port string, l net.Listener, err error) {
	for n := consolePort; n < consolePort+consoleTries; n++ {
		port = strconv.Itoa(n)
		if l, err = new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort("127.0.0.1", port)); err == nil {
			return port, l, nil
		}
	}
	return "", nil, fmt.Errorf("open a port for the web console: %w", err)
}

// record keeps the history database, from which the console has charts, runs and events.
func (c *Console) record(ctx context.Context) {
	file := HistoryFile(c.l.dir)
	to, err := views.Create(file, c.version, c.l.log)
	if err == nil {
		c.past, err = views.Open(file)
	}
	if err != nil {
		c.l.log.Warn("the web console has no charts and no events", "error", err)
		return
	}
	sampler := &history.Sampler{Node: self}
	keeper := c.keeper(to)
	sampler.Tables = keeper.Copy.Tables
	recorder := &history.Recorder{Sampler: sampler, Tasks: c.tasks, Usage: c.usage, Self: c.node}
	keeper.Collect = func(context.Context) ([]views.Batch, error) { return recorder.Step(time.Now()), nil }
	c.l.Master.Jobs = c.l.Master.Jobs.TellDropped(sampler.Dropped)
	c.l.Master.Ended = func(t rpc.TaskReport) { sampler.Ended(t, time.Now()) }
	c.serving.Go(func() {
		if err := errors.Join(keeper.Run(ctx), to.Close()); err != nil {
			c.l.log.Warn("the web console has no charts and no events any more", "error", err)
		}
	})
}

func (c *Console) keeper(to *views.Writer) *history.Keeper {
	copied := &history.Copy{Jobs: c.l.Jobs, To: to, Log: c.l.log, Now: time.Now}
	feed := &history.Feed{Read: func(context.Context) (history.Totals, error) {
		return history.Totals{Counters: c.counters(copied.LiveIDs())}, nil
	}}
	return &history.Keeper{Copy: copied, Log: c.l.log, Now: time.Now,
		Kept: localHistory.Expire, MetricsKept: metricsKept, Self: c.node,
		Nodes: func() []views.Node {
			return []views.Node{{ID: self, Addr: self, State: "online", Master: true, SeenMS: time.Now().UnixMilli()}}
		},
		Totals: feed.Since}
}

func (c *Console) node() views.Node {
	return views.Node{ID: self, Addr: self, Role: "master_and_worker", Version: c.version, OS: runtime.GOOS, Arch: runtime.GOARCH, Cores: int64(runtime.NumCPU()),
		Memory: int64(c.meter.Read().PhysicalTotal), Tags: "{}", SeenMS: time.Now().UnixMilli()}
}

func (c *Console) usage() views.Usage {
	v := c.meter.Read()
	return views.Usage{CPU: int64(v.SystemLoad * 1000), MemUsed: int64(v.PhysicalTotal - v.PhysicalFree), Heap: int64(v.HeapUsed), Goroutines: int64(v.Goroutines)}
}

// Close ends the console.
func (c *Console) Close() error {
	c.stop()
	c.serving.Wait()
	if c.past == nil {
		return c.sql.Close()
	}
	return errors.Join(c.past.Close(), c.sql.Close())
}

// Show tells the console which job this process runs.
func (c *Console) Show(run *master.LocalRun) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.run = run
}

// Shows reports whether this process has run a job.
func (c *Console) Shows() bool { return c.current() != nil }

func (c *Console) current() *master.LocalRun {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.run
}

func (c *Console) tasks() []rpc.TaskReport {
	if r := c.current(); r != nil {
		return r.Tasks()
	}
	return nil
}

// Addr implements consoleapi.Backend.
func (c *Console) Addr() string { return self }

// Settings implements consoleapi.Backend.
func (c *Console) Settings() consoleapi.Settings {
	return consoleapi.Settings{CheckpointInterval: c.l.Master.Interval, CheckpointStorage: c.l.Master.Blobs.String()}
}

// Jobs implements consoleapi.Backend.
func (c *Console) Jobs() *state.Jobs { return c.l.Jobs }

// History implements consoleapi.Backend.
func (c *Console) History() *sql.DB { return c.past }

// Control implements consoleapi.Backend. Jobs that run without a cluster are changed where they run.
func (c *Console) Control() consoleapi.Control { return nil }

// SQL implements consoleapi.Backend.
func (c *Console) SQL() *query.Gateway { return c.sql }

// Nodes implements consoleapi.Backend.
func (c *Console) Nodes(context.Context) (consoleapi.NodeFacts, error) {
	stats := c.meter.Read()
	stats.Started = c.started
	var disk unix.Statfs_t
	if unix.Statfs(c.l.dir, &disk) == nil {
		stats.DiskTotal = disk.Blocks * uint64(disk.Bsize)
		stats.DiskFree = disk.Bavail * uint64(disk.Bsize)
	}
	return consoleapi.NodeFacts{Nodes: []consoleapi.NodeFact{{ID: self, Addr: self, Role: "master_and_worker", Version: c.version, Master: true, Reachable: true,
		Tasks: c.tasks(), Stats: &stats}}}, nil
}

// Running implements consoleapi.Backend.
func (c *Console) Running(_ context.Context, ids []string) (consoleapi.Running, error) {
	out := consoleapi.Running{Rates: map[string]master.JobRate{}, Counters: c.counters(ids)}
	out.Current.ByJob = map[string]map[int64]int64{}
	for _, id := range ids {
		out.Current.ByJob[id] = c.l.CurrentCheckpoints(id)
	}
	if r := c.current(); r != nil {
		if rate, known := r.Rate(); known {
			out.Rates[r.JobID()] = rate
		}
	}
	return out, nil
}

// counters returns the counters of jobs, also of those that other processes run.
func (c *Console) counters(ids []string) map[string]map[string]int64 {
	out := map[string]map[string]int64{}
	for _, id := range ids {
		if r := c.current(); r != nil && r.JobID() == id {
			out[id] = r.Counters()
		} else if found, err := c.l.Counters(state.Job{ID: id}); err == nil && found != nil {
			out[id] = found
		}
	}
	return out
}

// Live implements consoleapi.Backend.
func (c *Console) Live(_ context.Context, jobID string) (*master.Live, error) {
	r := c.current()
	if r == nil || r.JobID() != jobID {
		return nil, nil
	}
	live := r.Live()
	if live != nil {
		for i := range live.Tasks {
			live.Tasks[i].Node = self
		}
	}
	return live, nil
}

// Logs implements consoleapi.Backend.
func (c *Console) Logs(_ context.Context, _ string, s consoleapi.LogSearch) ([]consoleapi.LogPart, error) {
	part, err := c.logs.ForConsole(s, s.From[self])
	part.NodeID, part.Node = self, self
	return []consoleapi.LogPart{part}, err
}

// Config implements consoleapi.Backend. Jobs without a cluster have no configuration files.
func (c *Console) Config(context.Context, string) (consoleapi.NodeConfig, error) {
	return consoleapi.NodeConfig{}, nil
}
