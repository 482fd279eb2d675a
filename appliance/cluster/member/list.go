// Package member provides the members of a cluster: gossip with failure detection (list.go), the decision to
// form or join a cluster (form.go), and the choice of voters (voters.go). Start with form.go.
package member

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"seikan/appliance/mux"
)

// Config configures Start.
type Config struct {
	// Port carries the gossip. Its guard's key encrypts it, see TakeKey.
	Port *mux.Mux
	// ClusterName must be the same on every node.
	ClusterName string
	// Self is this node's metadata for the others. ClusterID should be set from the start if there is one,
	// since it keeps clusters apart.
	Self Member
	// Resolve resolves names; nil means the system's resolver.
	Resolve func(ctx context.Context, host string) ([]netip.Addr, error)
	// Own are the addresses of this machine that other nodes may reach, the most likely first. They are used if
	// the node's own name does not resolve to one.
	Own []netip.Addr
	// Log; nil means slog.Default().
	Log *slog.Logger

	tune func(*memberlist.Config) // for tests
}

// List is the list of nodes that are online, including this one.
type List struct {
	cfg   Config
	ml    *memberlist.Memberlist
	tr    *transport
	keys  *memberlist.Keyring
	board *eventBus
	meta  atomic.Pointer[[]byte]
	over  chan struct{}
	wg    sync.WaitGroup

	keysMu sync.Mutex // held by TakeKey

	mu   sync.Mutex // held by UpdateMeta, Leave, and Close
	self Member
	left bool
}

// Start starts gossip without other nodes; Join connects to them.
func Start(cfg Config) (*List, error) {
	l, err := start(cfg)
	if err != nil {
		return nil, fmt.Errorf("start the member list: %w", err)
	}
	return l, nil
}

func start(cfg Config) (*List, error) {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	if cfg.Resolve == nil {
		cfg.Resolve = lookup
	}
	if cfg.Self.RPCAddr == "" {
		cfg.Self.RPCAddr = cfg.Self.RaftAddr
	}
	meta, err := encode(cfg.Self)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	addrs, err := resolve(ctx, cfg.Resolve, cfg.Self.RaftAddr)
	at, ok := reachable(cfg.Self.RaftAddr, addrs, cfg.Own)
	if !ok {
		return nil, fmt.Errorf("this node's own address: %w", err)
	}
	l := &List{cfg: cfg, self: cfg.Self, keys: new(memberlist.Keyring), over: make(chan struct{})}
	l.board = newBoard()
	l.meta.Store(&meta)
	l.TakeKey()
	l.tr = newTransport(cfg.Port, at, l.keyed)
	mc := tuned()
	mc.Name = cfg.Self.NodeID
	mc.Label = label(cfg.ClusterName)
	mc.Transport = l.tr
	mc.Logger = newLogger(cfg.Log)
	mc.Delegate = metaDelegate{l}
	mc.Events = eventDelegate{l}
	mc.Alive = admissionDelegate{l}
	mc.Merge = admissionDelegate{l}
	mc.Conflict = eventDelegate{l}
	if cfg.tune != nil {
		cfg.tune(mc)
	}
	mc.Keyring = l.keys
	if l.ml, err = memberlist.Create(mc); err != nil {
		return nil, errors.Join(err, l.tr.Shutdown())
	}
	return l, nil
}

// tuned returns the settings for a local network. A node that stops responding is suspected after one or two
// probes (1 to 3 s), and reported as failed 3 s later, or up to 6 s if few others confirm it. This is only
// information: tasks move when leases expire. Packets are small and rare, so compression is not worth it.
func tuned() *memberlist.Config {
	c := memberlist.DefaultLANConfig()
	c.ProbeInterval = time.Second
	c.ProbeTimeout = 300 * time.Millisecond
	c.GossipInterval = 500 * time.Millisecond
	c.EnableCompression = false
	c.SuspicionMult = 3
	c.SuspicionMaxTimeoutMult = 2
	c.TCPTimeout = 5 * time.Second
	c.PushPullInterval = 30 * time.Second
	c.DeadNodeReclaimTime = time.Second // a restarted container may have another address
	return c
}

// label returns what marks the packets and streams of a cluster.
func label(name string) string {
	if len(name) > memberlist.LabelMaxSize {
		sum := sha256.Sum256([]byte(name))
		return hex.EncodeToString(sum[:])
	}
	return name
}

// TakeKey applies the keys of the port's guard: the active one encrypts gossip, and all decrypt it. Without a key
// this node does not understand nodes that have one.
func (l *List) TakeKey() {
	l.keysMu.Lock()
	defer l.keysMu.Unlock()
	var wanted [][]byte
	for _, key := range l.cfg.Port.Guard().Keys() {
		wanted = append(wanted, gossipKey(key))
		_ = l.keys.AddKey(gossipKey(key)) // the length is always valid
	}
	if wanted == nil {
		return
	}
	_ = l.keys.UseKey(wanted[0])                            // it has just been added
	for _, key := range slices.Backward(l.keys.GetKeys()) { // removing the last key moves none under the list's readers
		if !slices.ContainsFunc(wanted, func(w []byte) bool { return bytes.Equal(w, key) }) {
			_ = l.keys.RemoveKey(key) // it is not the primary key
		}
	}
}

// keyed reports whether gossip is encrypted, which proves that it comes from a member.
func (l *List) keyed() bool { return l.keys.GetPrimaryKey() != nil }

func gossipKey(key []byte) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte("seikan gossip 1"))
	return h.Sum(nil)
}

// Members returns the online nodes, sorted by ID.
func (l *List) Members() []Member {
	l.board.mu.Lock()
	defer l.board.mu.Unlock()
	return l.board.members()
}

// Self returns this node's metadata.
func (l *List) Self() Member {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.self
}

// UpdateMeta changes this node's metadata, except its ID. If ctx ends first, the others still receive the
// change, but later.
func (l *List) UpdateMeta(ctx context.Context, change func(*Member)) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.left {
		return errors.New("update the metadata of this node: this node has left")
	}
	m := l.self
	change(&m)
	m.NodeID = l.self.NodeID
	meta, err := encode(m)
	if err != nil {
		return fmt.Errorf("update the metadata of this node: %w", err)
	}
	l.self = m
	l.meta.Store(&meta)
	if err := l.ml.UpdateNode(remaining(ctx)); err != nil {
		return fmt.Errorf("update the metadata of this node: %w", err)
	}
	return nil
}

// remaining returns the time until ctx ends, at most 5 s.
func remaining(ctx context.Context) time.Duration {
	const most = 5 * time.Second
	if end, ok := ctx.Deadline(); ok {
		return min(most, max(time.Until(end), time.Millisecond))
	}
	return most
}

// Events returns a channel with a Joined event for each online node, and then with what changes. The channel is
// closed when ctx ends or the node leaves. A slow reader blocks nobody, but may receive only the newest event
// of a node.
func (l *List) Events(ctx context.Context) <-chan Event {
	out := make(chan Event)
	s := l.board.join()
	go func() {
		defer l.board.quit(s)
		s.feed(ctx, l.over, out)
	}()
	return out
}

// Leave tells the others that this node leaves gracefully, for as long as ctx allows, and stops. The port stays
// open.
func (l *List) Leave(ctx context.Context) error {
	return l.stop(func() error {
		l.sayGoodbye(ctx)
		return l.ml.Leave(remaining(ctx))
	})
}

// LeaveForRestart is Leave without the rounds of gossip, which take a second or two. The others keep the node in their lists,
// and report that it has left if no new process takes its place.
func (l *List) LeaveForRestart(ctx context.Context) error {
	return l.stop(func() error {
		l.sayGoodbye(ctx)
		return nil
	})
}

// Close stops without telling the others, to which the node appears to fail.
func (l *List) Close() error { return l.stop(func() error { return nil }) }

func (l *List) stop(first func() error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.left {
		return nil
	}
	l.left = true
	err := first()
	close(l.over)
	if err = errors.Join(err, l.ml.Shutdown()); err != nil {
		err = fmt.Errorf("leave the member list: %w", err)
	}
	l.wg.Wait()
	return err
}
