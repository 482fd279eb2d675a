package raft

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rqlite/rqlite/v8/cluster"
	"github.com/rqlite/rqlite/v8/store"
)

// Node is this process's member of the replicated state store. It opens and closes the parts
// below, which share one replica and provide most of its methods.
type Node struct {
	*replica     // the copy of the store
	*clusterLink // calls between the nodes
	*rejoiner    // contains membership
	*migrator    // contains executor
	*subscribers // of LeaderChanges

	registry    *registry
	watchClient *cluster.Client        // long polls have their own connections
	hint        atomic.Pointer[string] // where a node that is not watched has seen the leader
	rewatch     chan struct{}          // wakes watchVoters
	changes     chan bool              // wakes follow
	swapping    sync.Mutex             // held while the node gains or loses its replica
	pages       pageReader

	lock      *os.File
	cancel    context.CancelFunc // ends ctx
	closeOnce sync.Once
	closeErr  error
	wg        sync.WaitGroup
}

// newNode connects the parts of a node. Nothing is opened yet.
func newNode(cfg Config) *Node {
	r := &replica{cfg: cfg, process: newID(), opened: time.Now()}
	r.heard.from = map[string]sighting{}
	link := &clusterLink{replica: r, diskSpeed: &diskSpeed{replica: r}}
	subs := &subscribers{subs: make(map[chan struct{}]struct{})}
	noLeader := &outage{clusterLink: link}
	n := &Node{replica: r, clusterLink: link, subscribers: subs, rewatch: make(chan struct{}, 1), changes: make(chan bool, 64)}
	n.registry = &registry{watchers: &subscribers{subs: make(map[chan struct{}]struct{})}}
	n.rejoiner = &rejoiner{
		membership:  &membership{clusterLink: link, registry: n.registry, findLeader: n.askForLeader},
		subscribers: subs,
		addresses:   &voterAddresses{clusterLink: link},
		outage:      noLeader,
	}
	n.migrator = &migrator{registry: n.registry, executor: &executor{
		clusterLink:  link,
		subscribers:  subs,
		writeRefusal: &writeRefusal{subscribers: subs},
		disk:         &diskGuard{replica: r},
		schema:       &schemaState{replica: r},
		outage:       noLeader,
		queries:      make(chan struct{}, mostForwarded),
		writes:       make(chan struct{}, mostForwarded),
	}}
	n.registry.exec = n.executor
	n.ctx, n.cancel = context.WithCancel(context.Background())
	return n
}

// Open opens the node's state. A new node then forms a cluster by Bootstrap or joins one by Join; a
// node that has been in a cluster needs neither. If the state is damaged and the other nodes have
// all of it, the node discards it, takes a new ID and joins again by itself. Otherwise Open fails
// and says what to do.
func Open(cfg Config) (*Node, error) {
	n, err := open(cfg)
	if err != nil {
		return nil, fmt.Errorf("open the state store in %s: %w", cfg.Dir, err)
	}
	return n, nil
}

func open(cfg Config) (*Node, error) {
	if err := cfg.fill(); err != nil {
		return nil, err
	}
	n := newNode(cfg)
	if cfg.RefuseWrites != "" {
		n.refusal.Store(&cfg.RefuseWrites)
	}
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, err
	}
	var err error
	if n.lock, err = lock(cfg.Dir); err != nil {
		return nil, err
	}
	if err = n.start(); err != nil {
		n.release()
		return nil, err
	}
	return n, nil
}

// start opens everything that needs the lock.
func (n *Node) start() (err error) {
	if n.id, err = identity(n.cfg.Dir, n.cfg.ID, n.cfg.Step); err != nil {
		return err
	}
	if err = n.disk.checkDiskSpace(); err != nil {
		return err
	}
	if err = n.measureDisk(); err != nil {
		return err
	}
	if n.capture, err = newCapture(n.cfg.Log); err != nil {
		return err
	}
	remembered, err := recallMembers(n.cfg.Dir)
	if err != nil {
		return err
	}
	if err = n.recallRoster(remembered); err != nil {
		return err
	}
	if err = n.openOrDiscard(remembered); err != nil {
		return err
	}
	g := newGate(n.cfg.Cluster, n.cfg.Advertise, false, true)
	n.clusterGate.Store(g)
	n.capture.during(func() { n.svc = cluster.New(g, &remote{n}, &manager{n}, nil) })
	n.svc.SetVersion(n.id) // other nodes ask for it to determine which node is at this address
	n.publishInfo()
	if err = n.svc.Open(); err != nil {
		return errors.Join(err, n.st().Close(true))
	}
	n.client = cluster.NewClient(g, n.cfg.CallTimeout)
	n.watchClient = cluster.NewClient(g, watchHold)

	go pump(n.cfg.Raft, n.raftGate.Load)
	go pump(n.cfg.Cluster, n.clusterGate.Load)
	n.wg.Go(n.follow)
	n.wg.Go(n.disk.watch)
	n.wg.Go(n.upgrade)
	n.wg.Go(n.watchMembership)
	n.wg.Go(n.watchVoters)
	n.wg.Go(n.searchLeader)

	members, err := n.Members()
	switch {
	case err != nil:
		return errors.Join(err, n.Close())
	case n.hasMoved(members) && n.otherVoters() > 0:
		n.rejoining.Store(true)
		n.wg.Go(func() { n.rejoin(members) })
	case len(members) > 0:
		if n.hasMoved(members) { // no other node would notice that its directory is a copy
			if err := duplicateID(n.id, n.process, n.addresses.probeMembers(n.ctx, members)); err != nil {
				return errors.Join(err, n.Close())
			}
		}
		n.raftGate.Load().unblock()
		n.electSelf(members)
	case len(remembered) > 0:
		n.rejoining.Store(true)
		n.wg.Go(func() { n.rejoin(remembered) })
	}
	return nil
}

// openOrDiscard opens the store. If it is damaged, it discards it or fails.
func (n *Node) openOrDiscard(remembered []Member) error {
	err := n.openStore()
	if err == nil && n.HasReplica() && storeMissing(n.id, membersOf(n.st()), remembered) {
		err = errors.Join(&damage{err: errors.New("the store is missing, although this node is a member of a cluster")}, n.st().Close(true))
	}
	var d *damage
	if err == nil || !errors.As(err, &d) {
		return err
	}
	if len(d.members) == 0 {
		d.members = remembered
	}
	if onDamage(n.id, n.cfg.Advertise, d.members) == keepDamaged {
		return fmt.Errorf("%w. The other nodes may not have all of it, so nothing was changed: "+
			"restore a backup into a new directory, or restore an older copy of %s", err, filepath.Join(n.cfg.Dir, storeDir))
	}
	old := n.id
	if n.id, err = discard(n.cfg.Dir, d.members); err != nil {
		return errors.Join(d, fmt.Errorf("move the damaged state away: %w", err))
	}
	n.cfg.Log.Error("the state of this node is damaged: it was moved away and is replicated again from the other nodes",
		"error", d.err, "dir", filepath.Join(n.cfg.Dir, damagedDir), "old_id", old, "new_id", n.id)
	return n.openStore()
}

// openStore creates and opens rqlite's store. It returns a damage error if the files are at fault.
func (n *Node) openStore() error {
	if err := finishReaping(filepath.Join(n.cfg.Dir, storeDir, snapshotsDir)); err != nil {
		return fmt.Errorf("delete an old snapshot: %w", err)
	}
	g := newGate(n.cfg.Raft, n.cfg.Advertise, true, false)
	g.admits = n.admitsRaft
	g.resolve = n.addresses.endpointOf
	g.unreachable = func(p endpoint) { n.addresses.moved.swap(p.id, p, endpoint{}) } // it reports its address again when it is back
	n.raftGate.Store(g)
	dir := filepath.Join(n.cfg.Dir, storeDir)
	db := store.NewDBConfig()
	db.FKConstraints = true
	st := store.New(g, &store.Config{DBConf: db, Dir: dir, ID: n.id, Logger: log.New(n.capture.writer(), "[store] ", 0)})
	st.RaftLogLevel = n.cfg.Level
	st.HeartbeatTimeout = n.cfg.Heartbeat
	st.ElectionTimeout = n.electionTimeout(time.Duration(n.sync.Load()))
	st.LeaderLeaseTimeout = n.cfg.LeaderLease
	st.SnapshotThreshold = n.cfg.SnapshotEntries // always set: it is also the number of entries kept for slow followers
	st.SnapshotThresholdWALSize = 16 << 20       // a snapshot writes each changed page three times, and a start replays what follows it
	st.SnapshotInterval = 10 * time.Second
	var err error
	n.capture.during(func() { err = openGuarded(st, dir) })
	if err == nil {
		if err = useSmallPages(st); err != nil {
			return errors.Join(err, st.Close(true))
		}
		if err = quickCheck(st); err == nil {
			return n.useStore(st)
		}
		d := &damage{err: err, members: membersOf(st)}
		return errors.Join(d, st.Close(true))
	}
	g.abandon()
	if isEnvironmentError(err) {
		return err
	}
	return &damage{err: err}
}

// useStore makes an open store that of this node.
func (n *Node) useStore(st *store.Store) error {
	inner, err := raftOf(st)
	if err != nil {
		return err
	}
	logs, err := logsOf(inner)
	if err != nil {
		return err
	}
	st.RegisterLeaderChange(n.changes)
	n.current.Store(&openedStore{st, inner, logs})
	return setCommitTimeout(inner, n.cfg.commitInterval())
}

// openGuarded opens the store in a directory, and turns the panics of bbolt on a damaged file into errors.
func openGuarded(st *store.Store, dir string) (err error) {
	old := debug.SetPanicOnFault(true)
	defer debug.SetPanicOnFault(old)
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	if err := repairSnapshotMeta(dir); err != nil {
		return fmt.Errorf("repair the newest snapshot: %w", err)
	}
	return st.Open()
}

// Close transfers leadership if there is another voter, and stops the node. It stays a member of
// its cluster.
func (n *Node) Close() error {
	n.closeOnce.Do(func() {
		if n.IsLeader() && n.otherVoters() > 0 {
			if err := n.st().Stepdown(true, ""); err != nil {
				n.cfg.Log.Info("could not transfer leadership before closing; the other voters will elect a leader", "error", err)
			}
		}
		n.cancel()
		n.swapping.Lock()
		n.rememberFirstMembers()
		err := n.svc.Close()
		n.raftGate.Load().closeIncoming()
		err = errors.Join(err, n.clusterGate.Load().Close(), closeInTime(n.st(), time.After(closeWithin)), n.raftGate.Load().Close())
		err = errors.Join(err, n.cfg.Raft.Close(), n.cfg.Cluster.Close())
		n.swapping.Unlock()
		n.wg.Wait()
		n.release()
		if err != nil {
			n.closeErr = fmt.Errorf("close the state store: %w", err)
		}
	})
	return n.closeErr
}

func (n *Node) release() {
	n.pages.close()
	if n.capture != nil {
		n.capture.close()
	}
	_ = n.lock.Close() // also releases the lock
}
