package testbed

import (
	"io"
	"net"
)

// Reach lets an isolated node connect to a server on the test's loopback interface, at the same address.
func (n *Node) Reach(addr string) {
	n.cluster.t.Helper()
	n.ReachFrom(nil, addr)
}

// ReachFrom is Reach with another loopback address as the one that the server sees.
func (n *Node) ReachFrom(source net.IP, addr string) {
	c := n.cluster
	c.t.Helper()
	listener, err := n.host.Listen("tcp", addr)
	c.check(err)
	c.t.Cleanup(func() { c.check(listener.Close()) })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go relay(client, source, addr)
		}
	}()
}

// relay copies in both directions until one side ends.
func relay(client net.Conn, source net.IP, addr string) {
	defer client.Close()
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: source}}
	server, err := dialer.Dial("tcp", addr)
	if err != nil {
		return
	}
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, client)
	}()
	_, _ = io.Copy(client, server)
}

// LimitCPU puts the node's present process into a control group with a quota of processors, which needs root.
func (n *Node) LimitCPU(processors float64) {
	c := n.cluster
	c.t.Helper()
	group, err := NewControlGroup(processors, 0)
	c.check(err)
	c.t.Cleanup(func() {
		n.reap()
		c.check(group.Remove())
	})
	c.check(group.Add(n.PID()))
}
