package jobs

import (
	"fmt"
	"testing"

	"seikan/db/state"
	"seikan/engine/foundation/release"
)

func TestARunOfAnOlderMasterKeepsItsDefaults(t *testing.T) {
	t.Parallel()
	for shape, want := range map[string]string{
		`{"version":1,"pipelines":[]}`:                        release.Unreported,
		fmt.Sprintf(`{"oldest_release":%q}`, release.Current): release.Current,
	} {
		if got, err := plannedRelease(state.Job{Shape: shape}); err != nil || got != want {
			t.Errorf("%s: %s, %v", shape, got, err)
		}
	}
}
