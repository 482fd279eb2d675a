package cluster

import (
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/config"
	"seikan/appliance/mux"
	"seikan/engine/foundation/release"
)

func portOf(t *testing.T, id mux.Identity) *mux.Mux {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	port, err := mux.Listen(t.Context(), mux.Config{Host: "127.0.0.1", Identity: func() mux.Identity { return id },
		Guard: mux.NewGuard(mux.GuardConfig{Log: log}), Log: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = port.Close() })
	return port
}

func TestOnlyTheFirstStartFailsBesideAnExpiredMember(t *testing.T) {
	dir := t.TempDir()
	own := portOf(t, mux.Identity{Release: release.Current})
	startBeside := func(others ...net.Addr) error {
		disk, err := ReadMembership(dir)
		if err != nil {
			t.Fatal(err)
		}
		n := &Network{Env: &Env{Config: &config.Config{}, Disk: disk}, Port: own}
		var listed []config.Member
		for _, addr := range others {
			listed = append(listed, config.Member{Host: "127.0.0.1", Port: addr.(*net.TCPAddr).Port})
		}
		n.Listed.Set(listed)
		return n.CheckReleases(t.Context())
	}
	old := portOf(t, mux.Identity{ClusterID: "a", Addr: "old:5801", Version: "0.2.0"}).Addr()
	foreign := portOf(t, mux.Identity{ClusterID: "b", Version: "0.2.0"}).Addr()
	previous := portOf(t, mux.Identity{ClusterID: "a", Version: release.Previous}).Addr()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()

	if startBeside(old) == nil {
		t.Error("a new node starts")
	}
	const released = `{"cluster_id":"a","lost":"z","planned":3,"replaces":["z"]}` // the format up to 0.3.0
	path := filepath.Join(dir, "cluster.json")
	if err := os.WriteFile(path, []byte(released), 0o600); err != nil {
		t.Fatal(err)
	}
	err = startBeside(previous, old)
	for _, want := range []string{"old:5801 runs 0.2.0", "upgrade all nodes to " + release.Previous, "stop all nodes"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v lacks %q", err, want)
		}
	}
	if text, err := os.ReadFile(path); string(text) != released {
		t.Errorf("the record has changed: %s, %v", text, err)
	}
	if err := startBeside(previous, foreign, silent.Addr()); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(path); !strings.HasPrefix(string(text), strings.TrimSuffix(released, "}")) {
		t.Errorf("the record has lost a field: %s, %v", text, err)
	}
	if err := startBeside(old); err != nil {
		t.Errorf("a restart: %v", err)
	}
}
