package state

import (
	"strings"
	"testing"

	"seikan/engine/foundation/report"
)

func TestTheEndOfARunReportsItsUnfinishedResyncs(t *testing.T) {
	t.Parallel()
	for end, c := range map[Status]struct {
		before Status
		remedy string
	}{
		Failed:        {Failing, "resume"},
		SavepointDone: {DoingSavepoint, "resume"},
		Canceled:      {Canceling, "start a new run"},
	} {
		tables := []Table{{Name: "again", State: TableFollowing}, {Name: "asked", State: TableFollowing},
			{Name: "equal", State: TableFollowing}, {Name: "first", State: TableCopying}}
		j, ctx := withTables(t, tables...), t.Context()
		ok(t, j.SaveReport(ctx, "1", 1, 1, report.Report{}))
		tables[0].State = TableCopying
		ok(t, j.SaveTables(ctx, "1", 1, 1, tables, 0))
		must[Resync](t)(j.RequestResync(ctx, "1", "asked", false))
		if running := must[report.Report](t)(j.Report(ctx, "1")).Differences; len(running) > 0 {
			t.Errorf("the running job reports %v", running)
		}

		must[Job](t)(j.SetStatus(ctx, "1", nil, c.before))
		must[Job](t)(j.SetStatus(ctx, "1", nil, end))
		var named []string
		for _, d := range must[report.Report](t)(j.Report(ctx, "1")).Differences {
			named = append(named, d.Table)
			if d.Code != report.OutOfSync || !strings.HasPrefix(d.Remedy, c.remedy) {
				t.Errorf("%s: got %+v", end, d)
			}
		}
		if got := strings.Join(named, " "); got != "again asked" {
			t.Errorf("%s: the report names %q", end, got)
		}
	}
}
