package source

import (
	"testing"
	"time"

	"seikan/engine/connector/jdbc/dialect"
)

func TestACursorStaysBeforeATransactionInEveryZone(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 10, 12, 2, 0, 0, time.UTC)
	open := dialect.Activity{Now: now, Oldest: now.Add(-5 * time.Minute)}
	for _, c := range []struct {
		newest, want string
		instant      bool
	}{
		{"2026-03-10 21:01:00.5+09", "2026-03-10 20:56:59+09", true},
		{"2026-03-10 04:01:00", "2026-03-10 04:01:00", true},
		{"2026-03-10 04:01:00", "2026-03-10 03:56:59", false},
		{"2026-03-10 17:46:00", "2026-03-10 17:41:59", false},
		{"2026-03-10 12:02:20", "2026-03-10 11:56:59", false}, // the application's clock is ahead
		{"2026-03-10 11:57:00", "2026-03-10 11:56:59", false},
		{"2026-03-10 11:56:59.9", "2026-03-10 11:56:59.9", false},
		{"2026-03-09 12:01:00", "2026-03-09 12:01:00", false},
		{"2026-03-11", "2026-03-09", false},
		{"2026-03-08", "2026-03-08", false},
	} {
		newest, _ := parseCursorTime(c.newest)
		newest.instant = c.instant
		limit, held := newest.limit(open)
		if got := limit.Format(newest.layout); got != c.want || held != (c.want != c.newest) {
			t.Errorf("%+v: the cursor advances to %s, held: %t", c, got, held)
		}
	}
}
