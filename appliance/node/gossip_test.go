package node

import (
	"context"
	"os"
	"slices"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/config"
)

// A node that lost its key file gets the key from the master while it runs, and can gossip again.
func TestANodeThatGetsItsKeyBackIsAmongTheOthers(t *testing.T) {
	ports := freePorts(t, 2)
	members := []string{loopback(ports[0]), loopback(ports[1])}
	var nodes []*Server
	for _, p := range ports {
		s, _, err := startNode(t, p, members, nil)
		if err != nil {
			t.Fatal(err)
		}
		nodes = append(nodes, s)
	}
	for _, s := range nodes {
		wait.For(t, "all are ready", func() bool { return s.Ready(t.Context()) && s.sees(2) })
	}
	master := slices.IndexFunc(nodes, func(s *Server) bool { return s.Raft.IsLeader() })
	if master < 0 {
		t.Fatal("there is no master")
	}
	other := nodes[1-master]
	other.Stop(context.Background())
	if err := os.Remove(other.Config.ClusterKeyFile); err != nil {
		t.Fatal(err)
	}
	other, _, err := startNode(t, ports[1-master], members, func(c *config.Config) {
		c.StateDir = other.Config.StateDir
		c.ClusterKeyFile = other.Config.ClusterKeyFile
	})
	if err != nil {
		t.Fatal(err)
	}
	wait.For(t, "it is among the members", func() bool { return len(other.gossip.Members()) == 2 && len(nodes[master].gossip.Members()) == 2 })
}
