package web_test

import (
	"strings"
	"testing"

	"seikan/db/views"
)

func TestAQueryChoosesThePostgresDialect(t *testing.T) {
	t.Parallel()
	s := newAnalysts(t)
	const prefix = "SET dialect = postgres;\n"
	const times = " FROM (SELECT timestamptz '2026-03-05 12:00' AS a, timestamptz '2026-03-06 13:00:01.5' AS b) t"
	for sql, want := range map[string]string{
		"SELECT b - a AS took, b::date, b > a AS later" + times:             "took,b,later\n1 day 01:00:01.5,2026-03-06,true\n",
		"SELECT now()::date,\n  wrong FROM jobs":                            `"line":3,"column":3`,
		"SELECT 1::wrong":                                                   `"line":2,"column":11`,
		"SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY b - a)" + times: "1 day 01:00:01.5",
		"SELECT getdate()":                                                  "Use now().",
		"SELECT 1; SELECT 2":                                                "Only one statement",
		"SET timezone = 'Asia/Tokyo'":                                       "Use SELECT.",
		"DELETE FROM jobs":                                                  "read_only",
		"-- nothing":                                                        "The query is empty.",
	} {
		if _, got := s.ask(t, "POST", "/sql?format=csv", prefix+sql); !strings.Contains(got, want) {
			t.Errorf("%s: %s", sql, got)
		}
	}
	for _, q := range views.Questions() {
		sql := q.PostgresSQL()
		answer, got := s.ask(t, "POST", "/sql?format=csv", prefix+sql)
		_, want := s.ask(t, "POST", "/sql?format=csv", q.SQL)
		want = strings.NewReplacer("true", "1", "false", "0").Replace(want)
		got = strings.NewReplacer("true", "1", "false", "0").Replace(got)
		if answer.StatusCode != 200 || got != want || strings.Contains(sql, "'now'") {
			t.Errorf("%s:\n%s\nwant\n%s", sql, got, want)
		}
	}
}
