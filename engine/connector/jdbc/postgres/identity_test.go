package postgres

import (
	"testing"
)

func TestAStandbyDoesNotFollowACloneOfItsPrimary(t *testing.T) {
	standby := walPosition{system: "7", timeline: 1, offset: 100, streaming: true}
	if !standby.follows(walPosition{"7", 1, 120, true}) {
		t.Error("a standby that lags does not follow its primary")
	}
	for name, other := range map[string]walPosition{
		"another cluster":     {"8", 1, 120, true},
		"a promoted clone":    {"7", 2, 120, true},
		"an older clone":      {"7", 1, 90, true},
		"a copy of the files": {"7", 1, 120, false},
	} {
		if standby.follows(other) {
			t.Errorf("the standby follows %s", name)
		}
	}
}
