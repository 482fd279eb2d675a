package node

import (
	"context"
	"math"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/appliance/jobmetrics"
	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/web/rest"
)

// nodeMetrics are the measurements of this node that metrics and other nodes read.
type nodeMetrics struct {
	size    stateSize
	pool    jobPool
	saved   jobmetrics.Collector
	epoch   atomic.Int64          // see watchEpoch
	clients atomic.Int64          // open HTTP connections
	unknown atomic.Pointer[int64] // objects of unknown jobs that the last sweep of the checkpoint storage kept; nil: no sweep yet
}

// connection counts open HTTP connections. It is an http.Server.ConnState callback.
func (f *nodeMetrics) connection(_ net.Conn, s http.ConnState) {
	switch s {
	case http.StateNew:
		f.clients.Add(1)
	case http.StateClosed, http.StateHijacked:
		f.clients.Add(-1)
	}
}

// watchEpoch keeps the master's epoch at hand, so that the metrics of a node without a replica need no other node.
func (c *core) watchEpoch(ctx context.Context) {
	for pause := time.Second; clock.Sleep(ctx, pause) == nil; pause = c.PollInterval(stateEvery) {
		if epoch, err := c.jobs.Epoch(db.Stale(ctx)); err == nil { // otherwise the last one remains
			c.figures.epoch.Store(epoch)
		}
	}
}

// KnownMembers implements rest.Backend.
func (b restBackend) KnownMembers(context.Context) ([]rest.Member, error) {
	members, err := b.s.Raft.Members()
	leader, _ := b.s.Raft.Leader()
	out := make([]rest.Member, len(members))
	for i, m := range members {
		host, port := hostPort(m.Addr)
		out[i] = rest.Member{Host: host, Port: port, Master: m.ID == leader}
	}
	return out, err
}

// factsOf limits the number of pipelines in metrics, to keep them small.
const factsOf = 2000

// Facts implements rest.Backend. It leaves out what the store cannot provide at the moment.
func (b restBackend) Facts(ctx context.Context) rest.Facts {
	f := &b.s.figures
	limits := f.size.limits.Load()
	out := rest.Facts{StateBytes: f.size.bytes.Load(), StateWarn: limits.Warn, StateMax: limits.Max, Renewals: b.s.worker.Renewed(), Master: b.s.Raft.IsLeader()}
	room := b.s.diskRoom()
	out.DiskFree, out.DiskMin = room.Free, room.Min
	out.Certificates = b.s.http.expiries()
	if !b.s.Raft.HasReplica() {
		out.Epoch = f.epoch.Load()
		return out
	}
	ctx = db.Stale(ctx)
	if epoch, err := b.s.jobs.Epoch(ctx); err == nil {
		out.Epoch = epoch
	}
	if !out.Master {
		return out
	}
	if backups, err := b.s.uploads.backupsHere(ctx, api.Empty{}); err == nil && backups != nil {
		out.BackupAge, out.BackupTook = &backups.Behind, backups.Took
	}
	out.Unknown = f.unknown.Load()
	var err error
	if out.Rates, err = b.s.Master.Rates(); err != nil {
		b.s.Log.Debug("metrics lack lag", "error", err)
	}
	if out.Alerts, err = b.s.jobs.Alerts(ctx, 0); err != nil {
		b.s.Log.Debug("metrics lack alerts", "error", err)
	}
	if out.Tables, err = b.s.jobs.CountTables(ctx); err != nil {
		b.s.Log.Debug("metrics lack tables", "error", err)
	}
	all, err := b.s.jobs.CheckpointProgress(ctx)
	if err != nil {
		b.s.Log.Debug("metrics lack checkpoints", "error", err)
	}
	now := time.Now()
	current := b.s.Master.CurrentCheckpoints("")
	for _, p := range all[:min(len(all), factsOf)] {
		c := rest.CheckpointFacts{JobID: p.JobID, Pipeline: p.PipelineID, Bytes: p.Bytes, Failed: p.Failed}
		if !p.Completed.IsZero() {
			c.Age = max(0, now.Sub(p.Completed))
			c.Took = p.Completed.Sub(p.Began)
		}
		if current.Incomplete || current.ByJob[p.JobID][p.PipelineID] != 0 { // a change of master must not raise an alert
			c.Age = 0
		}
		out.Checkpoints = append(out.Checkpoints, c)
	}
	out.Lost = b.s.leader.lostMembers()
	out.Saved = b.savedFacts(ctx, out)
	return out
}

// savedFacts describes the saved jobs, given the other facts of the master.
func (b restBackend) savedFacts(ctx context.Context, f rest.Facts) rest.SavedFacts {
	waiting, _ := b.s.Master.Waiting() // nil until this node has taken over
	from := jobmetrics.Sources{Saved: b.s.services.Saved, History: b.s.history, Epoch: f.Epoch, Rates: f.Rates, Waiting: waiting,
		Background: b.s.untilStop}
	saved, err := b.s.figures.saved.Collect(ctx, from, time.Now())
	if err != nil {
		b.s.Log.Debug("the metrics of saved jobs are incomplete", "error", err)
	}
	return saved
}

// jobPool presents the master's work in terms of SeaTunnel's thread pool: each job that has not ended is a task
// with its own thread.
type jobPool struct {
	mu        sync.Mutex
	known     bool
	ended     int64 // number of ended jobs at the last update
	completed int64 // jobs that ended since the first update
	rejected  int64 // submits that this node rejected
}

// see updates the counts and returns the pool.
func (p *jobPool) see(live, pending, ended int64) rest.Pool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.known && ended > p.ended { // fewer means that history has expired
		p.completed += ended - p.ended
	}
	p.known, p.ended = true, ended
	return rest.Pool{Coordinator: true, Active: live - pending, Max: math.MaxInt32, Size: live - pending, Queued: pending,
		Completed: p.completed, Tasks: p.completed + live, Rejected: p.rejected}
}

func (p *jobPool) reject() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rejected++
}

// Pool implements rest.Backend. A node that is not master has an idle pool.
func (b restBackend) Pool(ctx context.Context) rest.Pool {
	idle := rest.Pool{Coordinator: b.s.Config.Role != config.Worker, Max: math.MaxInt32}
	if !b.s.Raft.IsLeader() {
		return idle
	}
	counts, err := b.s.jobAPI.counts(db.Stale(ctx))
	if err != nil {
		return idle
	}
	var live, ended int64
	for status, n := range counts {
		if status.Ended() {
			ended += int64(n)
		} else {
			live += int64(n)
		}
	}
	return b.s.figures.pool.see(live, int64(counts[state.Pending]), ended)
}
