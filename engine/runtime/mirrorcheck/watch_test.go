package mirrorcheck

import (
	"testing"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/runtime/cutover"
)

func TestOnlyUnknownDifferencesCount(t *testing.T) {
	rejected := report.Difference{Code: report.RowsRejected, Table: "t", Count: 2}
	for name, c := range map[string]struct {
		found       cutover.VerifiedTarget
		known       report.Difference
		keepsOthers bool
		want        int64
	}{
		"missing rows":            {found: cutover.VerifiedTarget{Missing: 89}, want: 89},
		"rejected rows":           {found: cutover.VerifiedTarget{Missing: 1, Changed: 1, Extra: 1}, known: rejected},
		"more than were rejected": {found: cutover.VerifiedTarget{Missing: 3}, known: rejected, want: 1},
		"rejected in another table": {found: cutover.VerifiedTarget{Missing: 1},
			known: report.Difference{Code: report.RowsRejected, Table: "u", Count: 2}, want: 1},
		"ignored TRUNCATE": {found: cutover.VerifiedTarget{Missing: 1, Extra: 50}, keepsOthers: true, want: 1},
		"reported changes": {found: cutover.VerifiedTarget{Changed: 5}, known: report.Difference{Code: report.ValuesChanged, Table: "t"}},
		"not all compared": {found: cutover.VerifiedTarget{More: true}},
	} {
		if got := excess(c.found, []report.Difference{c.known}, []string{"t"}, c.keepsOthers); got != c.want {
			t.Errorf("%s: %d rows count, want %d", name, got, c.want)
		}
	}
}

func TestASuspectedTableIsComparedLessAndLessOften(t *testing.T) {
	w := &Watch{tables: map[string]*watched{"t": {suspected: true}}}
	now := time.Unix(1e9, 0)
	for _, want := range []time.Duration{time.Minute, 2 * time.Minute, 4 * time.Minute} {
		if table, _ := w.next(now); table != "t" {
			t.Fatalf("the table is not due before the pause of %v", want)
		}
		w.tables["t"].suspected = true // during the comparison
		w.postpone("t", now, time.Second, true)
		table, wait := w.next(now)
		if table != "" || wait != want {
			t.Fatalf("next = %q, %v; want a pause of %v", table, wait, want)
		}
		now = now.Add(wait)
	}
	w.postpone("t", now.Add(time.Hour), time.Second, true)
	if pause := w.tables["t"].pause; pause != firstPause {
		t.Errorf("after a quiet hour, the pause is %v", pause)
	}
}
