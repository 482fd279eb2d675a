package postgres

import (
	"testing"

	"seikan/engine/connector/jdbc/replaytest"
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

func TestOnlyAStandbyOfTheTargetIsTheSameServer(t *testing.T) {
	for _, test := range []struct {
		source, replayed, target, written string
		want                              bool
	}{
		{"t", "100|t", "f", "100|t", true},
		{"t", "99|f", "f", "100|f", true},
		{"t", "101|t", "f", "100|t", false},
		{"f", "100|t", "f", "100|t", false},
		{"t", "100|t", "t", "100|t", false},
	} {
		const position = "system|timeline|offset|streaming; 7|1|"
		source := replaytest.Canned(t, "start|standby; 1|"+test.source, position+test.replayed)
		target := replaytest.Canned(t, "start|standby; 2|"+test.target, position+test.written)
		if got, err := offline().SameServer(t.Context(), source, target); got != test.want || err != nil {
			t.Errorf("the servers %+v are the same: %t, %v", test, got, err)
		}
	}
}
