package pgsql

import (
	"cmp"
	"testing"
	"time"
)

func TestComparedTimesGetTheStoredLayout(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"finished_at > '2026-03-05T13:00:00+01:00'":           "finished_at > '2026-03-05 12:00:00.000'",
		"'2026-03-05' <= r.finished_at":                       "'2026-03-05 00:00:00.000' <= r.finished_at",
		"max(finished_at) > now() - interval '1 month'":       "max(finished_at) > '2026-02-28 12:00:00.000'",
		"started_at BETWEEN date '2026-03-01' AND now()":      "started_at BETWEEN '2026-03-01 00:00:00.000' AND '2026-03-31 12:00:00.000'",
		"job_name = '2026-03-05' AND date_utc = '2026-03-05'": "",
		"date(finished_at) = '2026-03-05'":                    "",
		"finished_at LIKE '2026-03-05%'":                      "",
	} {
		if got := normalizeTimes(text, nil, time.Date(2026, 3, 31, 12, 0, 0, 0, time.UTC)); got != cmp.Or(want, text) {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}

func TestTimesComparedWithDateTruncGetTheStoredLayout(t *testing.T) {
	t.Parallel()
	const day = "date_trunc('day', max(r.finished_at), 'UTC')"
	const midnight = "'2026-03-30 00:00:00.000'"
	for text, want := range map[string]string{
		day + " = '2026-03-30'":                day + " = " + midnight,
		"'2026-03-30' <= " + day:               midnight + " <= " + day,
		day + " NOT IN ('2026-03-30')":         day + " NOT IN (" + midnight + ")",
		day + " > now() - interval '36 hours'": day + " > " + midnight,
		day + " = date_trunc('day', now())":    day + " = date_trunc('day', '2026-03-31 12:00:00.000')",
		"date(" + day + ") = '2026-03-30'":     "",
		"'2026-03-30' = date_trunc('day', x":   "",
	} {
		if got := normalizeTimes(text, nil, time.Date(2026, 3, 31, 12, 0, 0, 0, time.UTC)); got != cmp.Or(want, text) {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}
