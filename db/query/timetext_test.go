package query_test

import (
	"fmt"
	"strings"
	"testing"

	"seikan/db/query"
)

func TestATimeNeverCountsAsItsYear(t *testing.T) {
	g := gateway(t, nil)
	const with = "WITH t(a, b, n_at) AS (VALUES ('2026-03-05 12:00:00.000', '2026-03-06 12:00:00.000', 7)) SELECT "
	for _, expression := range []string{
		"b - a", "t.b-1", `1 - "t"."a"`, "[b] - `a`", "max(b) - min(a)", "avg(b - a)", "(SELECT b) - (SELECT a)", "date(b) - date(a)",
		"time(b) - time(a)", "max(b) FILTER (WHERE true) OVER () - 1", "CASE WHEN true THEN b END - 1", "CURRENT_TIMESTAMP /* - */ - 1",
		"true AND (b) - 1", "(SELECT x - y FROM (SELECT b x, a y))", "json_object('at', b) ->> 'at' - 1",
		"date(b)+1", "1 + b", "CURRENT_DATE + n_at",
		"CAST(b AS date)", "cast(max(b) as DATETIME)", "CAST(b AS timestamp with time zone)", "CAST((SELECT b AS x) AS time)",
	} {
		_, rows, err := read(g, query.Query{SQL: with + expression + ", -1 FROM t"})
		if code(err) != query.BadSQL || !strings.Contains(err.Error(), "A time that is text") {
			t.Errorf("%s: %v, %v", expression, rows, err)
		}
	}
	for expression, want := range map[string]string{
		"n_at - 1": "6", "n_at - -n_at * 2": "21", "unixepoch(b) - unixepoch(a)": "86400", "julianday(b) - julianday(a)": "1",
		"strftime('%d', b) - strftime('%d', a)": "1", "CAST(b AS integer) - 1": "2025", "CAST(n_at AS date)": "7", "'b - a'": "b - a",
		"n_at + +n_at * 2": "21", "date(+b, '+1 day')": "2026-03-07", "strftime('%Y', b) + 1e+1": "2036", "(b > a) + (b IS NULL)": "1",
		"1e-1 - NULL": "<nil>", "b > a AND n_at BETWEEN -1 AND 8": "1", `'{"2026-03-05": 3}' ->> '2026-03-05' - 1`: "2",
		`(SELECT "n_at - 1" FROM (SELECT n_at - 1))`: "6", "date(b, -(2) || ' days')": "2026-03-04",
		"count(*) OVER (ROWS BETWEEN (2) - 1 PRECEDING AND CURRENT ROW)": "1",
	} {
		columns, rows, err := read(g, query.Query{SQL: with + expression + " FROM t"})
		if err != nil || fmt.Sprint(rows[0][0]) != want || columns[0].Name != expression {
			t.Errorf("%s: %v, %v, %v", expression, columns, rows, err)
		}
	}
}
