package member

import (
	"testing"

	"seikan/appliance/testbed/wiretest"
)

// TestGossipOfFormat1IsUnderstood compares the metadata of nodes with messages recorded from the release of
// format 1.
func TestGossipOfFormat1IsUnderstood(t *testing.T) {
	t.Parallel()
	wiretest.Golden(t, "testdata/gossip-031d948.json", map[string]any{"member": Member{}, "goodbye": leaveMessage{}})
}
