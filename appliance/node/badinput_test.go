package node

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/testlog"

	"seikan/appliance/config"
	blobs "seikan/storage/local"
)

// startNode starts a separate node on loopback with the given member list.
func startNode(t *testing.T, port int, members []string, change func(*config.Config)) (*Server, *testlog.Log, error) {
	t.Helper()
	dir := t.TempDir()
	cfg := &config.Config{Role: config.Hybrid, ClusterName: "test", BackupCount: 1, Slots: config.Slots{Dynamic: true}, Lease: 4 * time.Second, VoterReplace: time.Minute,
		Checkpoint: config.Checkpoint{Interval: time.Second, Timeout: 30 * time.Second, MaxRetained: 3},
		StateDir:   filepath.Join(dir, "state"), ClusterKeyFile: filepath.Join(dir, "key"), Network: config.Network{Port: port, PortCount: 1}}
	for _, m := range members {
		member, err := config.ParseMember(m)
		if err != nil {
			t.Fatal(err)
		}
		cfg.Network.Members = append(cfg.Network.Members, member)
	}
	if change != nil {
		change(cfg)
	}
	store, err := blobs.Open(filepath.Join(dir, "checkpoints"))
	if err != nil {
		t.Fatal(err)
	}
	log := testlog.New()
	s, err := Start(t.Context(), StartOptions{Config: cfg, Blobs: store, Version: "test", Log: slog.New(slog.NewTextHandler(log, nil)), Fatal: func(err error) { t.Error(err) }})
	if err == nil {
		t.Cleanup(func() { s.Stop(context.Background()) })
	}
	return s, log, err
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

// A node that cannot start says why and what to do, releases all resources, and leaves its directory unchanged.
func TestAStartThatFailsSaysWhy(t *testing.T) {
	write := func(t *testing.T, path, text string) {
		t.Helper()
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	listen := func(t *testing.T) int {
		t.Helper()
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = l.Close() })
		return l.Addr().(*net.TCPAddr).Port
	}
	for name, c := range map[string]struct {
		change func(*testing.T, *config.Config)
		want   []string
	}{
		"the state directory is a file": {func(t *testing.T, c *config.Config) { write(t, c.StateDir, "") }, []string{"state directory", "SEIKAN_STATE_DIR"}},
		"what it says of the cluster is damaged": {func(t *testing.T, c *config.Config) { write(t, filepath.Join(c.StateDir, "cluster.json"), "{") },
			[]string{"this node's cluster membership"}},
		"its id is gone": {func(t *testing.T, c *config.Config) { write(t, filepath.Join(c.StateDir, "raft", "node-id"), "") }, []string{"node-id", "is empty"}},
		"its state is gone": {func(t *testing.T, c *config.Config) {
			write(t, filepath.Join(c.StateDir, "cluster.json"), `{"cluster_id":"abc"}`)
		}, []string{"abc", "cluster.json", "joins the cluster again"}},
		"the port is in use": {func(t *testing.T, c *config.Config) { c.Network.Port = listen(t) }, []string{"address already in use"}},
		"the HTTP port is in use": {func(t *testing.T, c *config.Config) {
			c.HTTP.Enabled, c.HTTP.Port = true, listen(t)
		}, []string{"address already in use", "seatunnel.engine.http.port"}},
		"the key is a directory": {func(t *testing.T, c *config.Config) { write(t, filepath.Join(c.ClusterKeyFile, "x"), "") }, []string{"read the cluster key"}},
	} {
		t.Run(name, func(t *testing.T) {
			port := freePorts(t, 1)[0]
			s, _, err := startNode(t, port, []string{loopback(port)}, func(cfg *config.Config) { c.change(t, cfg) })
			if err == nil || s != nil {
				t.Fatal("it starts")
			}
			for _, part := range c.want {
				if !strings.Contains(err.Error(), part) {
					t.Errorf("the error lacks %q: %v", part, err)
				}
			}
			l, err := net.Listen("tcp", loopback(port))
			if err != nil {
				t.Fatalf("the port is held: %v", err)
			}
			_ = l.Close()
		})
	}
}

// Two nodes with different member lists may each form a cluster. Both log it, and neither joins the other.
func TestDifferentMemberListsAreReported(t *testing.T) {
	ports := freePorts(t, 2)
	b, logB, err := startNode(t, ports[1], []string{loopback(ports[1])}, nil)
	if err != nil {
		t.Fatal(err)
	}
	logB.Wait(t, "formed a new cluster")
	a, logA, err := startNode(t, ports[0], []string{loopback(ports[0])}, nil)
	if err != nil {
		t.Fatal(err)
	}
	logA.Wait(t, "formed a new cluster")
	before := a.Disk.ClusterID()
	a.Stop(t.Context())
	a, logA, err = startNode(t, ports[0], []string{loopback(ports[0]), loopback(ports[1])}, func(c *config.Config) {
		c.StateDir = a.Config.StateDir
		c.ClusterKeyFile = a.Config.ClusterKeyFile
	})
	if err != nil {
		t.Fatal(err)
	}
	logA.Wait(t, "nodes in the member list belong to another cluster", loopback(ports[1]), "cluster keys")
	logB.Wait(t, "rejected", "cluster keys")
	if a.Disk.ClusterID() != before || b.Disk.ClusterID() == before {
		t.Errorf("clusters are %s and %s", a.Disk.ClusterID(), b.Disk.ClusterID())
	}
}

func TestDifferentBackupCountsAreReported(t *testing.T) {
	ports := freePorts(t, 2)
	members := []string{loopback(ports[0]), loopback(ports[1])}
	_, first, err := startNode(t, ports[0], members, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, second, err := startNode(t, ports[1], members, func(c *config.Config) { c.BackupCount = 2 })
	if err != nil {
		t.Fatal(err)
	}
	first.Wait(t, "backup-count differs", "here=1", "there=2", loopback(ports[1]))
	second.Wait(t, "backup-count differs", "here=2", "there=1", loopback(ports[0]))
}

// Names that cannot be resolved are logged, and the node keeps waiting.
func TestANameThatDoesNotResolveIsWaitedForByName(t *testing.T) {
	port := freePorts(t, 1)[0]
	s, log, err := startNode(t, port, []string{loopback(port), "nobody.invalid:5801"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	log.Wait(t, "not in a cluster yet", "nobody.invalid:5801", "seikan cluster bootstrap")
	if s.Disk.ClusterID() != "" {
		t.Error("it is in a cluster")
	}
}

// Nodes with different cluster names do not form a cluster, and both log why.
func TestDifferentClusterNamesAreReported(t *testing.T) {
	ports := freePorts(t, 2)
	members := []string{loopback(ports[0]), loopback(ports[1])}
	_, first, err := startNode(t, ports[0], members, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, second, err := startNode(t, ports[1], members, func(c *config.Config) { c.ClusterName = "other" })
	if err != nil {
		t.Fatal(err)
	}
	for _, log := range []*testlog.Log{first, second} {
		log.Wait(t, "not in a cluster yet", "cluster-name in hazelcast.yaml")
		log.Wait(t, "rejected", "cluster-name in hazelcast.yaml")
	}
}
