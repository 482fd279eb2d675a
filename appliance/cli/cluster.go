package cli

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/db/state"
)

func clusterCommand(t *terminal) *cobra.Command {
	c := &cobra.Command{
		Use:   "cluster",
		Short: "Show a cluster and change its membership",
		Example: "  seikan cluster status\n" +
			"  seikan cluster invite                       # a token with which another host joins\n" +
			"  seikan cluster transfer                     # another node becomes master; no task stops\n" +
			"  seikan cluster remove 10.0.0.3:5801         # a node that will not return\n" +
			"  seikan cluster bootstrap --at 10.0.0.1:5801 # form the cluster without the nodes that are offline",
		Args: knownCommand,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	p, output := clusterTargetFlags(c), outputFlag(c)
	addGroup(c, "Operate", clusterStatusCommand(t, p, output), clusterTransferCommand(t, p, output), clusterKeyCommand(t, p, output),
		clusterAuthorityCommand(t, p, output))
	addGroup(c, "Change the membership", clusterInviteCommand(t, p, output), clusterJoinCommand(t, p, output), clusterRemoveCommand(t, p, output))
	addGroup(c, "When nodes are missing", clusterBootstrapCommand(t, p, output), clusterRecoverCommand(t, output))
	return c
}

// ask sends one request to the cluster.
func ask[Q, A any](ctx context.Context, t *terminal, p clusterTarget, method api.Method[Q, A], request Q, response *A) error {
	c, _, err := dial(ctx, t, p, slog.New(newLogHandler(t, slog.LevelWarn)))
	if err != nil {
		return err
	}
	return method.Call(ctx, c, request, response)
}

// findNode finds a node of the cluster by id or address.
func findNode(ctx context.Context, t *terminal, p clusterTarget, name string) (api.NodeStatus, error) {
	var s api.ClusterStatus
	if err := ask(ctx, t, p, api.MethodClusterStatus, api.Empty{}, &s); err != nil {
		return api.NodeStatus{}, err
	}
	if i := indexNode(ctx, net.DefaultResolver, s.Nodes, name); i >= 0 {
		return s.Nodes[i], nil
	}
	advice := "seikan node list shows its nodes"
	if s.Master != "" { // otherwise the state cannot be read
		if n, found := findRemoved(ctx, t, p, name); found {
			advice = fmt.Sprintf("it was already removed at %s (the master removes an offline voter automatically if enough other nodes can vote)",
				n.At.Local().Format(boxTime))
		}
	}
	return api.NodeStatus{}, coded{exitNotFound, fmt.Errorf("no node %q in cluster %s; %s", name, s.Name, advice)}
}

// findRemoved returns the last removal of a node with an id or address.
func findRemoved(ctx context.Context, t *terminal, p clusterTarget, name string) (n state.RemovedNode, found bool) {
	var removed []state.RemovedNode
	if err := ask(ctx, t, p, api.MethodClusterRemoved, api.Empty{}, &removed); err != nil { // nodes of 0.2.0 do not tell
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
