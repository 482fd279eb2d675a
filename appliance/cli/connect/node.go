package connect

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"seikan/appliance/api"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
)

// FindNode finds a node of the cluster by id or address.
func FindNode(ctx context.Context, t *terminal.Terminal, p Target, name string) (api.NodeStatus, error) {
	var s api.ClusterStatus
	if err := Ask(ctx, t, p, api.MethodClusterStatus, api.Empty{}, &s); err != nil {
		return api.NodeStatus{}, err
	}
	if i := indexNode(ctx, net.DefaultResolver, s.Nodes, name); i >= 0 {
		return s.Nodes[i], nil
	}
	advice := "seikan node list shows its nodes"
	if s.Master != "" { // otherwise the state cannot be read
		if n, found := FindRemoved(ctx, t, p, name); found {
			advice = fmt.Sprintf("it was already removed at %s (the master removes an offline voter automatically if enough other nodes can vote)",
				n.At.Local().Format(terminal.TimeLayout))
		}
	}
	return api.NodeStatus{}, exit.Error{Code: exit.NotFound, Err: fmt.Errorf("no node %q in cluster %s; %s", name, s.Name, advice)}
}

// FindRemoved returns the last removal of a node with an id or address.
func FindRemoved(ctx context.Context, t *terminal.Terminal, p Target, name string) (n state.RemovedNode, found bool) {
	var removed []state.RemovedNode
	if err := Ask(ctx, t, p, api.MethodClusterRemoved, api.Empty{}, &removed); err != nil { // nodes of 0.2.0 do not tell
		return n, false
	}
	nodes := make([]api.NodeStatus, len(removed))
	for i, n := range removed {
		nodes[i] = api.NodeStatus{ID: n.ID, Addr: n.Node}
	}
	i := indexNode(ctx, net.DefaultResolver, nodes, name)
	if i < 0 {
		return n, false
	}
	return removed[i], true
}

// resolver looks up the addresses of a host; *net.Resolver is one.
type resolver interface {
	LookupNetIP(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// indexNode returns the index of the node with an id or address, or -1. A node may be known by an IP
// address while the member list, and so the user, has its name.
func indexNode(ctx context.Context, r resolver, nodes []api.NodeStatus, name string) int {
	if i := slices.IndexFunc(nodes, func(n api.NodeStatus) bool { return n.ID == name || n.Addr == name }); i >= 0 {
		return i
	}
	wanted := addrPorts(ctx, r, name)
	if len(wanted) == 0 {
		return -1
	}
	return slices.IndexFunc(nodes, func(n api.NodeStatus) bool {
		return slices.ContainsFunc(addrPorts(ctx, r, n.Addr), func(a netip.AddrPort) bool { return slices.Contains(wanted, a) })
	})
}

// addrPorts resolves host:port; it returns nil if that is not possible.
func addrPorts(ctx context.Context, r resolver, text string) (out []netip.AddrPort) {
	host, port, err := net.SplitHostPort(text)
	if err != nil {
		return nil
	}
	number, err := net.DefaultResolver.LookupPort(ctx, "tcp", port)
	if err != nil {
		return nil
	}
	addrs, err := r.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return nil
	}
	for _, a := range addrs {
		out = append(out, netip.AddrPortFrom(a.Unmap(), uint16(number)))
	}
	return out
}
