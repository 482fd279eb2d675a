package node

import (
	"context"
	"testing"

	"seikan/appliance/api"
	"seikan/appliance/testbed/wait"
	"seikan/db/backup"
	"seikan/engine/foundation/release"
	"seikan/migrations"
	blobs "seikan/storage/local"
)

func TestThePreviousReleaseMayRestoreTheBackupsOfAMixedCluster(t *testing.T) {
	t.Parallel()
	backups, err := blobs.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	c := &testCluster{t: t, dir: t.TempDir(), ports: freePorts(t, 2), nodes: make([]*Server, 2), backups: backups}
	for i := range c.nodes {
		c.start(i)
		defer c.nodes[i].Stop(context.Background())
	}
	s, other := c.masterAndOther()
	previous := s.bootstrap.OwnBackups()
	previous.Schema = migrations.OldestSupported
	for _, oldest := range []string{"0.5.0", release.Current} {
		c.announce(c.nodes[other], oldest)
		wait.NoError(t, "the master makes a backup", func() error {
			_, err := s.uploads.backUpNow(t.Context(), api.Empty{})
			return err
		})
		_, err := backup.Newest(t.Context(), backups, s.Guard.Key(), previous)
		if (err == nil) != (oldest != release.Current) {
			t.Errorf("beside a node of %s: %v", oldest, err)
		}
	}
}
