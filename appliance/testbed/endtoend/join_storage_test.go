//go:build processes

package endtoend

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/storage/local"
)

func TestAJoinedClusterMovesItsStorageWithTheBackups(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	shared := t.TempDir()
	old, moved := filepath.Join(shared, "seikan"), filepath.Join(shared, "moved")
	if err := os.Mkdir(old, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(old, os.ModeSetgid|0o770); err != nil {
		t.Fatal(err)
	}
	n1 := newSetupHost(t, shared)
	n2 := newSetupHost(t, shared)
	token := printedToken.FindString(n1.run(n1.setup("--cluster", "--address", "127.0.0.1", "--namespace", old)...))
	if _, said, err := n2.try(token, n2.setup("--join", "--address", "localhost")...); err != nil {
		t.Fatal(err, said)
	}
	_, checked, _ := n2.try("", "config", "check") // only its words count
	if said := checked + n2.read("logs/seatunnel-engine-server.log"); strings.Contains(said, "unless that is a shared mount") {
		t.Errorf("the joined node doubts the directory that it has tested:\n%s", said)
	}
	n1.run("connection", "set", "shop", "-m", "cluster", "--force", "--type", "Jdbc", "url=jdbc:postgresql://127.0.0.1:"+newSetupHost(t, "").port+"/shop", "user=etl")
	n1.run("backup", "now")

	change := []string{"--force", "--namespace", moved}
	n1.refuses("", "Stop all nodes, run seikan setup --force", "--cluster", "--namespace", moved)
	n1.kill()
	n1.refuses("", ":"+n2.port+". Stop all nodes", change...) // which its member list lacks
	n2.kill()
	clients := n2.read("config/hazelcast-client.yaml")
	n1.run(n1.setup(change...)...)
	n2.run(n2.setup(change...)...)
	if got := n2.read("config/hazelcast-client.yaml"); got != clients {
		t.Errorf("commands now ask:\n%s", got)
	}
	if !local.IsShared(moved) || !local.IsShared(filepath.Join(moved, "backup")) {
		t.Error("the new directory is not shared")
	}
	if err := os.RemoveAll(old); err != nil {
		t.Fatal(err)
	}
	saysAll(t, n2.run("backup", "list"), "full")

	n3 := newSetupHost(t, shared)
	n3.write("config/seikan-cluster.key", n1.read("config/seikan-cluster.key"))
	saysAll(t, n3.run(n3.setup("--cluster", "--address", "127.0.0.1", "--namespace", moved)...), "Restored the cluster")
	saysAll(t, n3.run("connection", "-m", "cluster"), "shop")
}
