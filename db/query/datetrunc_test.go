package query_test

import (
	"fmt"
	"strings"
	"testing"

	"seikan/db/query"
)

func TestDateTruncInSQLitesDialect(t *testing.T) {
	g := gateway(t, nil)
	for arguments, want := range map[string]string{
		"'week', '2026-01-02 03:04:05.678'":               "2025-12-29 00:00:00.000",
		"'QUARTER', date('2026-05-02')":                   "2026-04-01 00:00:00.000",
		"'day', '2026-07-01T23:00:00Z', 'Europe/Berlin'":  "2026-07-01 22:00:00.000",
		"'hour', '2026-07-01 23:10:00', 'Asia/Kolkata'":   "2026-07-01 22:30:00.000",
		"'month', '2026-03-31 12:00:00', 'Europe/Berlin'": "2026-02-28 23:00:00.000",
		"'day', NULL":                         "<nil>",
		"'fortnight', '2026-01-02'":           `unit "fortnight" not recognized`,
		"'day', 1767225600000":                "use a column that ends in _at",
		"'day', '2026-01-02', 'Nowhere/Else'": "time zone \"Nowhere/Else\" not recognized",
	} {
		_, rows, err := read(g, query.Query{SQL: "SELECT date_trunc(" + arguments + ")"})
		if got := fmt.Sprint(rows, err); !strings.Contains(got, want) {
			t.Errorf("date_trunc(%s): got %s, want %s", arguments, got, want)
		}
	}
}
