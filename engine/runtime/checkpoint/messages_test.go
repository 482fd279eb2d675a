package checkpoint

import (
	"testing"

	"seikan/appliance/testbed/wiretest"
)

// TestManifestOfRelease031d948IsUnderstood compares what checkpoints hold with a manifest recorded from
// the released version 031d948.
func TestManifestOfRelease031d948IsUnderstood(t *testing.T) {
	t.Parallel()
	wiretest.Golden(t, "testdata/manifest-031d948.json", map[string]any{"manifest": Manifest{}, "ack": Ack{}, "owner": Owner{}, "piece": StateBlob{}})
}
