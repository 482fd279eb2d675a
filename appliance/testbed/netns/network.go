package netns

import "fmt"

// Network is a bridge that connects hosts. Nothing outside is reachable from them.
type Network struct {
	bridge *Host
	hosts  []*Host
}

// Address returns the IP address of the host that was connected as number i, counted from 0.
func Address(i int) string { return fmt.Sprintf("10.99.0.%d", i+1) }

func hardware(i int) string { return fmt.Sprintf("02:00:00:00:00:%02x", i+1) }

// nobody is an unused hardware address. Packets to it are lost silently.
const nobody = "02:00:00:00:ff:ff"

// NewNetwork creates a bridge without hosts.
func NewNetwork() (*Network, error) {
	s, err := NewHost("ip link add name bridge0 type bridge\nip link set bridge0 up")
	if err != nil {
		return nil, err
	}
	return &Network{bridge: s}, nil
}

// Connect connects a host to the bridge. Its number determines its address.
func (n *Network) Connect(host *Host) error {
	i := len(n.hosts)
	n.hosts = append(n.hosts, host)
	port := fmt.Sprintf("port%d", i)
	for _, step := range [][]string{
		{"link", "add", port, "type", "veth", "peer", "name", "eth0", "address", hardware(i), "netns", host.pid()},
		{"link", "set", port, "master", "bridge0", "up"},
	} {
		if err := n.bridge.Run("ip", step...); err != nil {
			return err
		}
	}
	for _, step := range [][]string{{"addr", "add", Address(i) + "/24", "dev", "eth0"}, {"link", "set", "lo", "up"}, {"link", "set", "eth0", "up"}} {
		if err := host.Run("ip", step...); err != nil {
			return err
		}
	}
	return nil
}

// Drop drops everything that i sends to j.
func (n *Network) Drop(i, j int) error {
	return n.hosts[i].Run("ip", "neigh", "replace", Address(j), "lladdr", nobody, "dev", "eth0", "nud", "permanent")
}

// Heal removes the faults from what a host sends.
func (n *Network) Heal(i int) error {
	return n.hosts[i].Run("ip", "neigh", "flush", "dev", "eth0", "nud", "permanent")
}

// Close removes the bridge and all hosts.
func (n *Network) Close() {
	for _, h := range n.hosts {
		h.Close()
	}
	n.bridge.Close()
}
