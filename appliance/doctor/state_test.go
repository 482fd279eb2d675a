package doctor

import (
	"testing"

	"seikan/appliance/config"
	"seikan/storage/open"
)

func TestBackupsNeedCheckpointsOutsideTheStateDirectory(t *testing.T) {
	t.Parallel()
	for dir, want := range map[string]int{"/s/checkpoint": 2, "/shared/checkpoint": 1} {
		f := well()
		f.Config.StateDir = "/s"
		f.Config.MapStore.Enabled = true
		f.Config.Checkpoint.Storage = config.Storage{Kind: open.Local, Location: dir}
		if got := backups(f); len(got) != want {
			t.Errorf("%s: %+v", dir, got)
		}
	}
}
