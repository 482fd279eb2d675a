package backup

import (
	"testing"

	"seikan/appliance/testbed/wiretest"
	"seikan/db/raft"
)

// TestFilesOfFormat1CanBeRead compares the headers of backups and the list of members with
// those recorded from the release of format 1.
func TestFilesOfFormat1CanBeRead(t *testing.T) {
	t.Parallel()
	wiretest.Golden(t, "testdata/headers-031d948.json", map[string]any{"alive": Heartbeat{}, "header": Header{}, "raft_member": raft.Member{}})
}
