package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/config"
)

func TestANodeWithoutAReplicaCannotRecoverItsCluster(t *testing.T) {
	t.Parallel()
	cfg := &config.Config{StateDir: t.TempDir()}
	dir := filepath.Join(cfg.StateDir, "raft")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"lock", "no-replica.json"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Recover(cfg); err == nil || !strings.Contains(err.Error(), "holds no replica") {
		t.Errorf("the error is %v", err)
	}
}
