package node

import (
	"context"
	"testing"

	"seikan/appliance/config"
	"seikan/appliance/testbed/wait"
	blobs "seikan/storage/local"
)

func TestADedicatedWorkerShowsTheBackup(t *testing.T) {
	t.Parallel()
	backups, err := blobs.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	c := &testCluster{t: t, dir: t.TempDir(), ports: freePorts(t, 2), nodes: make([]*Server, 2), backups: backups}
	c.start(0)
	defer c.nodes[0].Stop(context.Background())
	c.cfg.Role = config.Worker
	c.backups = nil
	c.start(1)
	defer c.nodes[1].Stop(context.Background())
	wait.For(t, "the worker's status has the backup", func() bool {
		status, err := c.nodes[1].clusterAPI.Status(t.Context())
		return err == nil && status.Backups != nil
	})
}
