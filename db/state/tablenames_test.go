package state

import (
	"testing"
	"time"

	"seikan/db"
)

func TestTheReleaseOfARunDecidesItsTableNames(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	running(t, j, "1")
	later := start.Add(time.Hour)
	for _, c := range []struct {
		shape   string
		changed time.Time
		want    bool
	}{
		{"", later, true},
		{"", time.Time{}, false},
		{`{"oldest_release":"0.4.0"}`, time.Time{}, true}, // during a rolling upgrade
		{`{}`, time.Time{}, true},                         // in local mode after a rollback
		{`{"local_release":"0.5.0"}`, later, false},
		{`{"oldest_release":"0.5.0"}`, later, false},
	} {
		_, err := j.store.Write(ctx, db.S("UPDATE job SET shape = ?", c.shape))
		ok(t, err)
		if got := must[bool](t)(j.RanWithOldTableNames(ctx, "2", "copy", "", c.changed)); got != c.want {
			t.Errorf("old names after a run with the plan %q and an upgrade at %v: got %t", c.shape, c.changed, got)
		}
	}
}
