package pgsql

import (
	"strings"
	"testing"
)

func TestAnUnknownFunctionIsNotBlamedOnTheGrouping(t *testing.T) {
	t.Parallel()
	g := history(t)
	for call, want := range map[string]string{
		"regr_slope(duration_ms, submitted_ms)":  "no such function: regr_slope",
		"round(corr(duration_ms, sink_rows), 2)": "no such function: corr",
		"avgg(duration_ms)":                      "no such function: avgg",
		"abs(duration_ms)":                       "must appear in the GROUP BY clause",
		"hex(status)":                            "must appear in the GROUP BY clause", // a function of SQLite alone
	} {
		got := strings.Join(reply(g, "SELECT job_key, "+call+" FROM job_runs GROUP BY job_key", nil), "\n")
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", call, got, want)
		}
	}
}
