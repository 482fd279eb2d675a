package query_test

import (
	"errors"
	"strings"
	"testing"

	"seikan/db/query"
)

func TestErrorsSayWhatToDo(t *testing.T) {
	g := gateway(t, nil)
	// ^ marks where the error is.
	for sql, want := range map[string]string{
		"SELECT job_id, ^job_nme FROM jobs":                     "no such column: job_nme. Did you mean job_name?",
		"SELECT ^r.duration FROM job_runs r":                    "no such column: r.duration. Did you mean duration_ms?",
		"SELECT ^wrong FROM schema_info":                        "no such column: wrong. The columns of schema_info are version, engine_version, snapshot_at, snapshot_ms.",
		"SELECT * FROM jobs WHERE last_status = ^\"FAILED\"":    `no such column: "FAILED". Text is written in single quotes: 'FAILED'.`,
		"SELECT * FROM ^job_run":                                "no such table: job_run. Did you mean job_runs?",
		"SELECT * FROM ^customers":                              "no such table: customers. There are jobs, job_runs,",
		"SELECT ^now()":                                         "no such function: now. Use datetime('now').",
		"SELECT ^job_id FROM jobs, job_runs":                    "ambiguous column name: job_id. Several views have it. Write the view before it, such as jobs.job_id.",
		"SELECT 1^::text":                                       `unrecognized token: ":". Write CAST(x AS text) for x::text.`,
		"SELECT ^'a":                                            `unrecognized token: "'a". The quote is not closed.`,
		"SELECT TOP ^10 * FROM jobs":                            `near "10": syntax error. Write LIMIT 10 at the end of the query.`,
		"SELECT job_id, ^FROM jobs":                             `near "FROM": syntax error. Remove the comma before FROM.`,
		"SELECT extract(year ^from submitted_at) FROM job_runs": `near "from": syntax error. Use strftime, such as strftime('%Y-%m', submitted_at).`,
		"SELECT * FROM jobs WHERE ^count(*) > 1":                "misuse of aggregate function count(). Conditions on aggregates belong in HAVING, after GROUP BY.",
		"SELECT (1^":                                            "incomplete input. The query ends too early. Perhaps a parenthesis is not closed.",
		"^selec 1":                                              `near "selec": syntax error`,
		"SELECT 1; ^SELECT 2":                                   "Only one statement can run at a time. Remove what follows the first semicolon.",
		"SELECT 'läuft', ^x":                                    "no such column: x. The view schema_docs lists all columns.",
		"SELECT job_id FROM ^run":                               "run is an internal table, which changes with versions. Query the views instead: jobs,",
	} {
		at := strings.IndexByte(sql, '^')
		_, _, err := read(g, query.Query{SQL: strings.Replace(sql, "^", "", 1)})
		var e *query.Error
		if !errors.As(err, &e) || !strings.HasPrefix(e.Message, want) || e.Offset != at {
			t.Errorf("%s: %#v", sql, err)
		}
	}
}
