package node

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"

	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/db/raft"
)

// at starts a node with the disk of another one.
func at(dir, key string) func(*config.Config) {
	return func(c *config.Config) { c.StateDir, c.ClusterKeyFile = dir, key }
}

// After a power outage, containers and hosts with DHCP may all have new addresses.
func TestClusterSurvivesNewAddressesOfAllNodes(t *testing.T) {
	seeds.Variation(t)
	var all [3]*Server
	var disks [3]func(*config.Config)
	start := func() {
		ports := freePorts(t, len(all))
		members := []string{loopback(ports[0]), loopback(ports[1]), loopback(ports[2])}
		for i, p := range ports {
			s, _, err := startNode(t, p, members, disks[i])
			if err != nil {
				t.Fatal(err)
			}
			all[i] = s
			disks[i] = at(s.Config.StateDir, s.Config.ClusterKeyFile)
		}
		for _, s := range all {
			wait.For(t, "it serves", func() bool {
				return s.Ready(t.Context()) && s.sees(3) && cluster.Voters(s.Raft) == 3 && len(s.gossip.Members()) == 3
			})
		}
	}
	start()
	id := all[0].Disk.ClusterID()
	for _, s := range all {
		s.Stop(context.Background())
	}
	start()
	for _, s := range all {
		if s.Disk.ClusterID() != id {
			t.Errorf("%s is in cluster %s, and was in %s", s.Addr(), s.Disk.ClusterID(), id)
		}
		wait.For(t, "the cluster knows all new addresses", func() bool {
			members, err := s.Raft.Members()
			return err == nil && !slices.ContainsFunc(members, func(m raft.Member) bool {
				return !slices.ContainsFunc(all[:], func(s *Server) bool { return s.Raft.ID() == m.ID && s.Addr() == m.Addr })
			})
		})
	}
}

// Otherwise its jobs would run twice.
func TestACopyOfALoneNodeDoesNotStart(t *testing.T) {
	ports := freePorts(t, 2)
	a, _, err := startNode(t, ports[0], []string{loopback(ports[0])}, nil)
	if err != nil {
		t.Fatal(err)
	}
	wait.For(t, "it serves", func() bool { return a.Ready(t.Context()) })
	a.Stop(context.Background())
	copied := t.TempDir()
	if err := os.CopyFS(copied, os.DirFS(a.Config.StateDir)); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(copied, "raft", "lock")); err != nil {
		t.Fatal(err)
	}
	a, _, err = startNode(t, ports[0], []string{loopback(ports[0])}, at(a.Config.StateDir, a.Config.ClusterKeyFile))
	if err != nil {
		t.Fatal(err)
	}
	_, _, err = startNode(t, ports[1], []string{loopback(ports[1])}, at(copied, a.Config.ClusterKeyFile))
	if err == nil || !strings.Contains(err.Error(), "copied") || !strings.Contains(err.Error(), a.Addr()) {
		t.Errorf("a copy of it starts: %v", err)
	}
}
