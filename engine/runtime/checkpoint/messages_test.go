package checkpoint

import (
	"testing"

	"seikan/appliance/testbed/wiretest"
)

// TestManifestOfFormat1IsUnderstood compares what checkpoints hold with a manifest recorded from
// the release of format 1.
func TestManifestOfFormat1IsUnderstood(t *testing.T) {
	t.Parallel()
	wiretest.Golden(t, "testdata/manifest-031d948.json", map[string]any{"manifest": Manifest{}, "ack": Ack{}, "owner": Owner{}, "piece": StateBlob{}})
}
