package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"

	"seikan/appliance/api"
	"seikan/appliance/mux"
	"seikan/engine/runtime/rpc"
)

// Peers keeps one gRPC connection to each node. The port below it handles the handshake, authentication, and
// encryption.
type Peers struct {
	*Env
	dialer *mux.Dialer
	mu     sync.Mutex
	conns  map[string]*grpc.ClientConn
	leases map[string]*grpc.ClientConn // see DialLease
}

// NewPeers returns a Peers without connections.
func NewPeers(e *Env) *Peers {
	return &Peers{Env: e, conns: map[string]*grpc.ClientConn{}, leases: map[string]*grpc.ClientConn{}}
}

// ConnectBy sets the dialer for new connections.
func (p *Peers) ConnectBy(d *mux.Dialer) { p.dialer = d }

// Dial returns the connection to a node. It connects when it is first used.
func (p *Peers) Dial(addr string) (grpc.ClientConnInterface, error) { return p.dial(p.conns, addr) }

// DialLease returns a second connection to a master, so that the renewal of a lease waits behind no other message.
func (p *Peers) DialLease(addr string) (grpc.ClientConnInterface, error) {
	return p.dial(p.leases, addr)
}

func (p *Peers) dial(conns map[string]*grpc.ClientConn, addr string) (grpc.ClientConnInterface, error) {
	if addr == "" {
		return nil, errors.New("the address of the node is not known")
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if c := conns[addr]; c != nil {
		return c, nil
	}
	c, err := grpc.NewClient("passthrough:///"+addr,
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithConnectParams(reconnect), grpc.WithKeepaliveParams(KeepAlive),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(api.MaxMessage), grpc.MaxCallSendMsgSize(api.MaxMessage)),
		grpc.WithContextDialer(func(ctx context.Context, addr string) (net.Conn, error) { return p.dialer.DialContext(ctx, addr) }))
	if err != nil {
		return nil, fmt.Errorf("connect to node %s: %w", addr, err)
	}
	conns[addr] = c
	return c, nil
}

// Count returns the number of nodes that this one has a connection to.
func (p *Peers) Count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.conns)
}

// A node may become master a second after it is back online, and leases are short. Backoff and the detection of
// dead connections must therefore be quick.
var (
	reconnect = grpc.ConnectParams{Backoff: backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second},
		MinConnectTimeout: 3 * time.Second}
	KeepAlive = keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}
)

// Close closes all connections.
func (p *Peers) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range slices.AppendSeq(slices.Collect(maps.Values(p.conns)), maps.Values(p.leases)) {
		_ = c.Close() // nothing is buffered
	}
}

// Find returns the ID and address of the node with the given ID or address.
func (p *Peers) Find(name string) (id, addr string, err error) {
	members, err := p.Raft.Members()
	if err != nil {
		return "", "", fmt.Errorf("list the nodes: %w", err)
	}
	var known []string
	for _, m := range members {
		if m.ID == name || m.Addr == name {
			return m.ID, m.Addr, nil
		}
		known = append(known, fmt.Sprintf("%s (%s)", m.Addr, m.ID))
	}
	slices.Sort(known)
	const most = 20
	if more := len(known) - most; more > 0 {
		known = append(known[:most], fmt.Sprintf("%d more, which `seikan node list` shows", more))
	}
	return "", "", fmt.Errorf("%w: no node %q; the nodes are %s", api.ErrNoNode, name, strings.Join(known, ", "))
}

// Forward sends a request to the node that it names.
func (p *Peers) Forward(ctx context.Context, method api.Method[api.NodeRequest, api.Empty], q api.NodeRequest) error {
	_, addr, err := p.Find(q.Node)
	if err != nil {
		return err
	}
	return method.Call(ctx, p.To(addr), q, nil)
}

// To returns the transport to the node at an address.
func (p *Peers) To(addr string) api.Transport { return nodeTransport{p, addr} }

// ToMaster returns the transport to the master, which may be this node.
func (p *Peers) ToMaster() api.Transport { return masterTransport{p} }

type nodeTransport struct {
	peers *Peers
	addr  string
}

// Ask implements api.Transport.
func (t nodeTransport) Ask(ctx context.Context, method string, request, response any) error {
	conn, err := t.peers.Dial(t.addr)
	if err != nil {
		return err
	}
	return rpc.Ask(ctx, conn, method, request, response)
}

type masterTransport struct{ peers *Peers }

// Ask implements api.Transport.
func (t masterTransport) Ask(ctx context.Context, method string, request, response any) error {
	addr := t.peers.MasterAddr()
	if addr == "" {
		return t.peers.Raft.NoLeader()
	}
	return t.peers.To(addr).Ask(ctx, method, request, response)
}
