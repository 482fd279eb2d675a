package member

import (
	"testing"

	"seikan/appliance/testbed/wiretest"
)

// TestGossipOfRelease031d948IsUnderstood compares the metadata of nodes with messages recorded from release
// 031d948.
func TestGossipOfRelease031d948IsUnderstood(t *testing.T) {
	t.Parallel()
	wiretest.Golden(t, "testdata/gossip-031d948.json", map[string]any{"member": Member{}, "goodbye": leaveMessage{}})
}
