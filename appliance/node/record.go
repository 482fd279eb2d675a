package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"seikan/appliance/cluster"
	"seikan/appliance/history"
	"seikan/db/views"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/outage"
	"seikan/engine/runtime/rpc"
	"seikan/web/rest"
)

// record samples this node and, while the node has a replica, keeps the history database, which the console and analysts query.
type record struct {
	*core
	holders *holders
	gossip  *cluster.Gossip
	peers   *cluster.Peers
	journal *history.Journal
	sampler *history.Sampler
	meter   *rest.Meter
	info    func() rpc.NodeInfo
	memory  atomic.Int64                  // of the machine
	keeper  atomic.Pointer[runningKeeper] // nil: this node keeps no history
	parts   parts
	// endSampling ends sample and waits for it. It is nil until sample runs.
	endSampling atomic.Pointer[func()]
	// feed has the totals while this node is master.
	feed history.Feed
}

// runningKeeper is a keeper while it runs.
type runningKeeper struct {
	*history.Keeper
	life    string
	running context.Context
}

var errNoHistory = errors.New("this node keeps no history now")

func newRecord(c *core, h *holders, peers *cluster.Peers, info func() rpc.NodeInfo) *record {
	r := &record{core: c, info: info, holders: h, gossip: h.gossip, peers: peers, journal: &history.Journal{Life: c.Incarnation},
		sampler: &history.Sampler{}, meter: rest.NewMeter()}
	r.feed = history.Feed{Read: r.totalsHere, Reuse: 2 * time.Second}
	return r
}

func (r *record) file() string { return filepath.Join(r.Config.StateDir, views.File) }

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

// run samples this node, and keeps or hands over the history, until ctx ends. Jobs run without it, too.
func (r *record) run(ctx context.Context) {
	restarted := r.Disk.ClusterID() != ""
	for r.Disk.ClusterID() == "" && clock.Sleep(ctx, 100*time.Millisecond) == nil { // there is no state to copy yet
	}
	r.Background.Go(func() { r.sample(ctx, restarted) })
	for ctx.Err() == nil {
		holds := r.Raft.HasReplica()
		r.markElsewhere(!holds)
		role, cancel := while(ctx, func() bool { return r.Raft.HasReplica() == holds })
		if holds {
			r.keep(role)
		} else {
			r.handOver(role)
		}
		<-role.Done()
		cancel()
	}
}

// keep keeps the history until ctx ends.
func (r *record) keep(ctx context.Context) {
	failures := outage.Log{To: r.Log, What: "this node keeps no history of jobs; retrying soon"}
	for more := true; more; more = clock.Sleep(ctx, 10*time.Second) == nil {
		removeParts(r.Config.StateDir)
		to, err := views.Create(r.file(), r.Version, r.Log)
		failures.Note(ctx, err)
		if err != nil {
			continue
		}
		damaged := r.runKeeper(ctx, to)
		if err := to.Close(); err != nil {
			r.Log.Debug("the history database was not closed", "error", err)
		}
		if damaged == nil {
			return
		}
		failures.Note(ctx, views.PutAside(r.file(), r.Log, damaged))
	}
}

func (r *record) runKeeper(ctx context.Context, to *views.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	keeper := &history.Keeper{
		Copy:        &history.Copy{Jobs: r.jobs, To: to, Log: r.Log, Now: time.Now},
		Gap:         &history.Gap{Log: r.Log, Now: time.Now, Others: r.others, Fetch: r.fetch},
		Log:         r.Log,
		Now:         time.Now,
		Kept:        r.Config.History.Kept,
		MetricsKept: r.Config.History.MetricsKept,
		Room:        r.room,
		Self:        r.self,
		Nodes:       r.nodes,
		Totals:      r.totals,
	}
	r.keeper.Store(&runningKeeper{keeper, cluster.RandomID(8), ctx})
	defer r.keeper.Store(nil)
	return keeper.Run(ctx)
}

// withKeeper calls do with a context that ends with the keeper, and returns the keeper's life.
func (r *record) withKeeper(ctx context.Context, do func(context.Context, *history.Keeper) error) (string, error) {
	k := r.keeper.Load()
	if k == nil {
		return "", errNoHistory
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(k.running, cancel)()
	return k.life, do(ctx, k.Keeper)
}

// usage is what this node uses now.
func (r *record) usage() views.Usage {
	v := r.meter.Read()
	r.memory.Store(int64(v.PhysicalTotal))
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
		Memory: r.memory.Load(), Slots: int64(info.Slots), Tags: "{}", SeenMS: time.Now().UnixMilli()}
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
	gossiped := r.gossip.Members()
	var out []views.Node
	for _, m := range members {
		n := views.Node{ID: m.ID, Addr: m.Addr, State: "offline", Master: m.ID == leader}
		for _, g := range gossiped {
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
