package node

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/appliance/config"
)

// command sends a command to a node, like the command line.
func command(t *testing.T, s *Server, method, node string) {
	t.Helper()
	body, err := json.Marshal(api.NodeRequest{Node: node})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.answer(t.Context(), method, body); err != nil {
		t.Fatalf("%s: %v", method, err)
	}
}

func (s *Server) sees(nodes int) bool {
	members, err := s.Raft.Members()
	return err == nil && len(members) == nodes
}

// A node waits for a listed node that is offline until an administrator forces it to form a cluster. The other
// node joins when it starts, and does not form another cluster. If it is removed while it is stopped, it joins
// again.
func TestBootstrapRemoveAndReturn(t *testing.T) {
	ports := freePorts(t, 2)
	members := []string{loopback(ports[0]), loopback(ports[1])}
	a, log, err := startNode(t, ports[0], members, nil)
	if err != nil {
		t.Fatal(err)
	}
	log.Wait(t, "not in a cluster yet", loopback(ports[1]), "seikan cluster bootstrap")
	command(t, a, "cluster.bootstrap", "")
	wait.For(t, "it forms a cluster", func() bool { return a.Ready(t.Context()) })

	b, _, err := startNode(t, ports[1], members, nil)
	if err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the other one joins", func() bool { return b.Ready(t.Context()) && a.sees(2) })
	if a.Disk.ClusterID() != b.Disk.ClusterID() {
		t.Fatal("there are two clusters")
	}

	for _, nobody := range []string{"nobody", ""} {
		_, err := a.answer(t.Context(), "cluster.remove", json.RawMessage(`{"node":"`+nobody+`"}`))
		if !errors.Is(err, api.ErrNoNode) {
			t.Fatalf("removing %q: %v", nobody, err)
		}
		for _, known := range []string{a.Raft.ID(), b.Raft.ID(), a.Addr(), b.Addr()} {
			if !strings.Contains(err.Error(), known) {
				t.Errorf("removing %q does not name %s: %v", nobody, known, err)
			}
		}
	}
	id, cfg := b.Raft.ID(), b.Config
	b.Stop(context.Background())
	command(t, a, "cluster.remove", id)
	if !a.sees(1) {
		t.Fatal("it was not removed")
	}
	b, _, err = startNode(t, ports[1], members, func(c *config.Config) { c.StateDir, c.ClusterKeyFile = cfg.StateDir, cfg.ClusterKeyFile })
	if err != nil {
		t.Fatal(err)
	}
	wait.For(t, "it is back", func() bool { return a.sees(2) && b.Ready(t.Context()) })
	if b.Raft.ID() != id {
		t.Error("it came back under another id")
	}
}

// A node that is in no member list joins a cluster by command.
func TestNodeLearnsWhichClusterToJoin(t *testing.T) {
	ports := freePorts(t, 2)
	a, _, err := startNode(t, ports[0], []string{loopback(ports[0])}, nil)
	if err != nil {
		t.Fatal(err)
	}
	wait.For(t, "a cluster of one is there", func() bool { return a.Ready(t.Context()) })
	b, log, err := startNode(t, ports[1], []string{"127.0.0.1:1"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	log.Wait(t, "not in a cluster yet", "its own member list")
	command(t, b, "cluster.join", loopback(ports[0]))
	wait.For(t, "it has joined", func() bool { return b.Ready(t.Context()) && a.sees(2) })
	if a.Disk.ClusterID() != b.Disk.ClusterID() {
		t.Error("there are two clusters")
	}
	wait.For(t, "they gossip", func() bool { return len(a.gossip.Members()) == 2 && len(b.gossip.Members()) == 2 })
}

// A worker never votes, even if a third voter is wanted.
func TestAWorkerNeverVotes(t *testing.T) {
	ports := freePorts(t, 3)
	var members []string
	for _, p := range ports {
		members = append(members, loopback(p))
	}
	var all []*Server
	for i, p := range ports {
		s, _, err := startNode(t, p, members, func(c *config.Config) {
			if i == 2 {
				c.Role = config.Worker
			}
		})
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, s)
	}
	for _, s := range all {
		wait.For(t, "it is ready", func() bool { return s.Ready(t.Context()) && s.sees(3) && len(s.gossip.Members()) == 3 })
	}
	if n := cluster.Voters(all[0].Raft); n != 1 {
		t.Errorf("%d nodes vote", n)
	}
	if err := all[0].Raft.SetVoter(t.Context(), all[2].Raft.ID(), true); err == nil {
		t.Error("a worker was given a vote")
	}
	if n := cluster.Voters(all[0].Raft); n != 1 {
		t.Errorf("%d nodes vote after that", n)
	}
}
