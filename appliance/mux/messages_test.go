package mux

import (
	"testing"

	"seikan/appliance/testbed/wiretest"
)

// TestHandshakeOfFormat1IsUnderstood compares the messages of the handshake with messages recorded from
// the release of format 1.
func TestHandshakeOfFormat1IsUnderstood(t *testing.T) {
	t.Parallel()
	wiretest.Golden(t, "testdata/handshake-031d948.json", map[string]any{
		"identity": Identity{}, "hello": hello{}, "challenge": challenge{}, "proof": proof{}, "verdict": verdict{}})
}
