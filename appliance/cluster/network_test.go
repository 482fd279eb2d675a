package cluster

import (
	"net/netip"
	"testing"

	"seikan/appliance/cluster/member"
	"seikan/appliance/config"
)

// A host with two networks uses the address in the member list. It must not advertise 127.0.0.1, which other
// nodes would look for on their own host.
func TestANodeCallsItselfAsTheMemberListDoes(t *testing.T) {
	t.Parallel()
	own := netip.MustParseAddr("192.168.56.11")
	elsewhere := netip.MustParseAddr("192.168.56.12")
	peers := []config.Peer{{Member: config.Member{Host: "node2", Port: 5801}, Addrs: []netip.Addr{elsewhere}},
		{Member: config.Member{Host: "node1", Port: 5801}, Addrs: []netip.Addr{own}}}
	for _, c := range []struct{ bound, want string }{
		{"192.168.56.11", "node1"}, // interfaces, bind-address
		{"10.0.2.15", "10.0.2.15"},
		{"127.0.0.1", "127.0.0.1"},
	} {
		s := &Network{Env: &Env{Config: &config.Config{Network: config.Network{Port: 5801}}}}
		s.BindHost = c.bound
		for _, p := range peers {
			s.Config.Network.Members = append(s.Config.Network.Members, p.Member)
		}
		if got, _ := s.reached(t.Context(), peers); got != c.want {
			t.Errorf("bound to %s: %s, want %s", c.bound, got, c.want)
		}
	}
	here, err := member.InterfaceAddrs()
	if err != nil || len(here) == 0 {
		return // a machine without a network
	}
	own = here[len(here)-1]
	peers[1].Member.Host, peers[1].Addrs = own.String(), []netip.Addr{own}
	s := &Network{Env: &Env{Config: &config.Config{Network: config.Network{Port: 5801, Members: []config.Member{peers[0].Member, peers[1].Member}}}}}
	if got, _ := s.reached(t.Context(), peers); got != own.String() {
		t.Errorf("a node that listens everywhere is at %s, and listed at %s", got, own)
	}
}
