package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/appliance/history"
	"seikan/db/views"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/outage"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rpc"
	"seikan/web/rest"
)

// record keeps this node's history database, which the console and analysts query.
type record struct {
	*core
	gossip  *cluster.Gossip
	peers   *cluster.Peers
	journal *history.Journal
	sampler *history.Sampler
	meter   *rest.Meter
	info    func() rpc.NodeInfo
	memory  int64                          // of the machine
	keeper  atomic.Pointer[history.Keeper] // nil: this node keeps no history
	parts   parts
	read    map[string]history.JournalRequest // of each other node, by ID
}

func newRecord(c *core, gossip *cluster.Gossip, peers *cluster.Peers, info func() rpc.NodeInfo) *record {
	return &record{core: c, info: info, gossip: gossip, peers: peers, journal: &history.Journal{Life: c.Incarnation}, sampler: &history.Sampler{},
		meter: rest.NewMeter(), read: map[string]history.JournalRequest{}}
}

// event takes the starts of tasks, and passes everything on to another worker.Config.Event, which may be nil.
func (r *record) event(next func(rpc.TaskSpec, bool)) func(rpc.TaskSpec, bool) {
	return func(t rpc.TaskSpec, begun bool) {
		if begun {
			r.sampler.Began(t.TaskKey, time.Now())
		}
		if next != nil {
			next(t, begun)
		}
	}
}

// ended takes the last report of a task. It is a worker.Config.Ended.
func (r *record) ended(t rpc.TaskReport) { r.sampler.Ended(t, time.Now()) }

// run keeps the history until ctx ends. Jobs run without it, too.
func (r *record) run(ctx context.Context) {
	for r.Disk.ClusterID() == "" && clock.Sleep(ctx, 100*time.Millisecond) == nil { // there is no state to copy yet
	}
	file := filepath.Join(r.Config.StateDir, views.File)
	failures := outage.Log{To: r.Log, What: "this node keeps no history of jobs; retrying soon"}
	for more := true; more; more = clock.Sleep(ctx, 10*time.Second) == nil {
		removeParts(r.Config.StateDir)
		to, err := views.Create(file, r.Version, r.Log)
		failures.Note(ctx, err)
		if err != nil {
			continue
		}
		copied := &history.Copy{Jobs: r.jobs, To: to, Log: r.Log, Now: time.Now}
		r.sampler.Node, r.sampler.Tables = r.Raft.ID(), copied.Tables
		keeper := &history.Keeper{Gap: &history.Gap{Log: r.Log, Now: time.Now, Others: r.others, Fetch: r.fetch}, Copy: copied, Sampler: r.sampler, Journal: r.journal, Log: r.Log, Now: time.Now, Kept: r.Config.History.Kept, MetricsKept: r.Config.History.MetricsKept,
			Tasks: r.worker.Tasks, Usage: r.usage, Room: r.room, Self: r.self, Nodes: r.nodes, Counters: r.totals, Progress: r.progress, Collect: r.collect}
		r.keeper.Store(keeper)
		damaged := keeper.Run(ctx)
		r.keeper.Store(nil)
		if err := to.Close(); err != nil {
			r.Log.Debug("the history database was not closed", "error", err)
		}
		if damaged == nil {
			return
		}
		failures.Note(ctx, views.PutAside(file, r.Log, damaged))
	}
}

// usage is what this node uses now.
func (r *record) usage() views.Usage {
	v := r.meter.Read()
	r.memory = int64(v.PhysicalTotal)
	u := views.Usage{CPU: int64(v.SystemLoad * 1000), MemUsed: int64(v.PhysicalTotal - v.PhysicalFree), Heap: int64(v.HeapUsed), Goroutines: int64(v.Goroutines)}
	if files, err := os.ReadDir("/proc/self/fd"); err == nil {
		u.OpenFiles = int64(len(files))
	}
	var disk unix.Statfs_t
	if unix.Statfs(r.Config.StateDir, &disk) == nil {
		u.DiskFree = int64(disk.Bavail) * int64(disk.Bsize)
	}
	return u
}

// room returns an error before free disk space gets so low that the state store rejects writes.
func (r *record) room() error { return r.roomFor(0) }

// roomFor returns an error if free disk space would be that low with a temporary file of a size.
func (r *record) roomFor(size int64) error {
	var disk unix.Statfs_t
	if unix.Statfs(r.Config.StateDir, &disk) != nil {
		return nil
	}
	free := int64(disk.Bavail) * int64(disk.Bsize)
	needs := r.Config.MinFreeBytes / 4 * 5
	if free < needs {
		return fmt.Errorf("%s has %d MiB free, and the history requires %d MiB; free up disk space", r.Config.StateDir, free>>20, needs>>20)
	}
	if free-size < needs {
		return fmt.Errorf("%s has %d MiB free, and %d MiB are needed; free up disk space", r.Config.StateDir, free>>20, (needs+size)>>20)
	}
	return nil
}

// self describes this node.
func (r *record) self() views.Node {
	info := r.info()
	n := views.Node{ID: info.ID, Addr: info.Addr, Role: info.Role, Version: info.Version, OS: runtime.GOOS, Arch: runtime.GOARCH, Cores: int64(runtime.NumCPU()),
		Memory: r.memory, Slots: int64(info.Slots), Tags: "{}", SeenMS: time.Now().UnixMilli()}
	if tags, err := json.Marshal(info.Tags); err == nil && len(info.Tags) > 0 {
		n.Tags = string(tags)
	}
	return n
}

// nodes are the members of the cluster as this node sees them.
func (r *record) nodes() []views.Node {
	members, err := r.Raft.Members()
	if err != nil {
		return nil
	}
	leader, _ := r.Raft.Leader()
	now := time.Now().UnixMilli()
	var out []views.Node
	for _, m := range members {
		n := views.Node{ID: m.ID, Addr: m.Addr, State: "offline", Master: m.ID == leader}
		for _, g := range r.gossip.Members() {
			if g.NodeID == m.ID {
				n.State = "online"
				n.HTTPAddr = g.HTTPAddr
				n.Role = string(g.Role)
				n.Version = g.Version
				n.SeenMS = now
			}
		}
		if m.ID == r.Raft.ID() {
			n.State, n.SeenMS = "online", now
		}
		out = append(out, n)
	}
	return out
}

// collect asks all other nodes at the same time for what they have recorded.
func (r *record) collect(ctx context.Context) ([]views.Batch, error) {
	members, err := r.Raft.Members()
	if err != nil {
		return nil, err
	}
	var wg sync.WaitGroup
	found := make([][]views.Batch, len(members))
	failed := make([]error, len(members))
	next := make([]history.JournalRequest, len(members))
	for i, m := range members {
		next[i] = r.read[m.ID]
		if m.ID == r.Raft.ID() {
			continue
		}
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
			defer cancel()
			for more := true; more; {
				var page history.JournalPage
				if failed[i] = r.peers.Ask(ctx, m.Addr, "history.since", next[i], &page); failed[i] != nil {
					return
				}
				found[i] = append(found[i], page.Batches...)
				next[i] = history.JournalRequest{Life: page.Life, After: page.Last}
				more = page.More
			}
		})
	}
	wg.Wait()
	for i, m := range members {
		r.read[m.ID] = next[i]
	}
	if err := errors.Join(failed...); err != nil { // nodes that are offline or older are no problem of this one
		r.Log.Debug("some nodes did not report their history", "error", err)
	}
	return slices.Concat(found...), nil
}

// totals returns the counters of running jobs from the answer that the master shares among all nodes.
func (r *record) totals(ctx context.Context, ids []string) (map[string]map[string]int64, error) {
	var all map[string]map[string]int64
	if err := r.peers.AskMaster(ctx, "counters.all", api.Empty{}, &all); err != nil {
		return nil, err
	}
	out := make(map[string]map[string]int64, len(ids))
	for _, id := range ids {
		if counters := all[id]; counters != nil {
			out[id] = counters
		}
	}
	return out, nil
}

func (r *record) progress(ctx context.Context) (out map[string]*master.JobProgress, err error) {
	err = r.peers.AskMaster(ctx, "tables.progress", api.Empty{}, &out)
	return out, err
}
