package plan

import "testing"

func TestQueriesThatReadTheClock(t *testing.T) {
	for query, want := range map[string]bool{
		"where day = CURRENT_DATE - 1":          true,
		"where at > now () - interval 1 day":    true,
		"where day = date('now', '-1 day')":     true,
		"where at > trunc(sysdate)":             true,
		"where at > unix_timestamp() - 60":      true,
		`{"range":{"at":{"gte":"now-1d/d"}}}`:   true,
		`{"$expr":{"$gt":["$at","$$NOW"]}}`:     true,
		"where d >= 'today 00:00'::timestamp":   true,
		"where d >= '04:00 yesterday'":          true,
		"where d = any('{2026-01-01,today}')":   true,
		"where d = $$today$$::date":             true,
		"where d >= timeofday()::date":          true,
		"where a = '-- ' and d = now()":         true,
		`where a = '\'-- ' and d = now()`:       true,
		"/* it's */ where d = now() /* x */":    true,
		"/*! where d = now() */":                true,
		"from t /* d = current_date */":         false,
		"from t -- now()\nwhere a = 'nowhere'":  false,
		"select age, today, date(at) from snow": false,
		"where unix_timestamp(at) > 5":          false,
		"select current_date_id from t":         false,
	} {
		if got := readsClock(query); got != want {
			t.Errorf("%s: got %v", query, got)
		}
	}
}
