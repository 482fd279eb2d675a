package connect

import (
	"context"
	"errors"
	"net/netip"
	"testing"

	"seikan/appliance/api"
)

// hosts resolves names from a map, and addresses to themselves.
type hosts map[string]string

func (h hosts) LookupNetIP(_ context.Context, _, host string) ([]netip.Addr, error) {
	if addr, ok := h[host]; ok {
		host = addr
	}
	a, err := netip.ParseAddr(host)
	if err != nil {
		return nil, errors.New("no such host")
	}
	return []netip.Addr{a}, nil
}

func TestNodesAreFoundByIDAddressOrName(t *testing.T) {
	t.Parallel()
	nodes := []api.NodeStatus{{ID: "a", Addr: "127.0.0.1:5801"}, {ID: "b", Addr: "n2:5801"}}
	resolver := hosts{"localhost": "127.0.0.1", "n2": "10.0.0.2"}
	for name, want := range map[string]int{"a": 0, "127.0.0.1:5801": 0, "localhost:5801": 0, "10.0.0.2:5801": 1, "localhost:5802": -1, "localhost": -1, "n3:5801": -1} {
		if got := indexNode(t.Context(), resolver, nodes, name); got != want {
			t.Errorf("%s is node %d, want %d", name, got, want)
		}
	}
}
