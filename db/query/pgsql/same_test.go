package pgsql

import (
	"strings"
	"testing"

	"seikan/db/query"
)

// TestSQLiteKeepsItsMeaning: a query that works in the other ways to ask also works here, with the same result. What differs:
// a sum of integers is divided as a fraction, and casts round and reject text that is not a number, as PostgreSQL does.
func TestSQLiteKeepsItsMeaning(t *testing.T) {
	t.Parallel()
	g := history(t)
	for sql := range strings.SplitSeq(strings.TrimSpace(`
SELECT strftime('%H:%M', submitted_at), unixepoch(submitted_at), datetime(submitted_at, '+1 day'), julianday(submitted_at) > 1 FROM job_runs
SELECT date('now', 'start of month') <= date('now'), time('12:00'), printf('%05.1f|%s', 3.14159, 'x'), hex('a'), typeof(1.0), quote('it''s')
SELECT run_id FROM job_runs WHERE submitted_at >= '2026-01-01' AND submitted_at < '2026-01-02' AND submitted_at LIKE '2026-01%'
SELECT run_id FROM job_runs WHERE submitted_at > datetime('2025-12-31', '+12 hours') AND date(submitted_at) = '2026-01-01'
SELECT run_id, CASE WHEN finished_ms ISNULL THEN 'runs' WHEN finished_ms NOTNULL THEN 'ended' END FROM job_runs ORDER BY run_id
SELECT run_id FROM job_runs WHERE finished_at NOT NULL
SELECT run_id FROM job_runs WHERE run_id GLOB '7*' OR run_id == '8-1' ORDER BY run_id
SELECT status LIKE 'fail%', 'a%b' LIKE 'a!%b' ESCAPE '!', 'abc' NOT LIKE 'x%' FROM job_runs ORDER BY run_id
SELECT [run_id], "status", job_name AS 'the job' FROM job_runs ORDER BY 1
SELECT run_id FROM job_runs ORDER BY run_id LIMIT 1, 5
SELECT run_id FROM job_runs ORDER BY finished_ms IS NULL, finished_ms DESC NULLS FIRST
SELECT group_concat(run_id, '; '), total(run_no), count(DISTINCT status), iif(1, 2, 3), ifnull(NULL, 4), max(1, 2), min(3, 4, 5) FROM job_runs
SELECT 7 / 2, 7 % 4, -7 / 2, 1 << 4, 6 & 3, 6 | 1, ~5, 0x1F, 1_000, 2.5e1, x'6162' = 'ab', NOT 1, - 3
SELECT json_extract('{"a":[1,2]}', '$.a[1]'), '{"a":1}' -> 'a', '{"a":1}' ->> '$.a', json_array(1, 'b'), json_group_array(run_id) FROM job_runs
SELECT key, value, type FROM json_each('[10,"x"]')
SELECT e.value FROM json_each('{"a":5}') AS e WHERE e.key = 'a'
SELECT j.run_id, e.value FROM job_runs j, json_each('[1,2]') e ORDER BY 1, 2
SELECT name FROM pragma_table_info('job_runs') LIMIT 3
SELECT name, type FROM sqlite_schema WHERE type = 'view' ORDER BY name LIMIT 2
WITH RECURSIVE t(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM t WHERE n < 5) SELECT sum(n), count(*) FROM t
WITH t AS MATERIALIZED (SELECT run_id FROM job_runs), u AS NOT MATERIALIZED (SELECT 1 AS x) SELECT count(*) FROM t, u
SELECT run_id, row_number() OVER w, sum(run_no) OVER (ORDER BY run_id ROWS BETWEEN UNBOUNDED PRECEDING AND CURRENT ROW EXCLUDE NO OTHERS) FROM job_runs WINDOW w AS (ORDER BY run_id DESC) ORDER BY 1
SELECT count(*) FILTER (WHERE status = 'FAILED'), sum(run_no) FILTER (WHERE 0) FROM job_runs
SELECT a.run_id FROM job_runs a LEFT OUTER JOIN job_runs b ON a.run_id = b.run_id AND b.status = 'FAILED' WHERE b.run_id IS NULL
SELECT run_id FROM job_runs NATURAL JOIN checkpoints
SELECT * FROM (SELECT 1 AS a, 2 AS b) CROSS JOIN (SELECT 3 AS c)
SELECT (1, 2) < (1, 3), (SELECT max(run_id) FROM job_runs), EXISTS (SELECT 1), 1 IN (SELECT 1), 5 BETWEEN 1 AND 9, 'a' COLLATE NOCASE = 'A'
SELECT 1 IS NOT 2, NULL IS NULL, 1 IS NOT DISTINCT FROM 1, NULL IS NOT NULL, 3 IS 3
SELECT status, count(*) AS n FROM job_runs GROUP BY status HAVING n > 0 ORDER BY n DESC, status
SELECT * FROM (VALUES (1, 'a'), (2, 'b')) WHERE column1 > 1
SELECT 'a' || 'b' || 1, substr('hello', 2, 3), substr('hello', -3), instr('hello', 'l'), replace('aa', 'a', 'b'), round(2.567, 2), abs(-1), random() IS NOT NULL
SELECT 1 UNION SELECT 2 UNION ALL SELECT 2 INTERSECT SELECT 2 EXCEPT SELECT 3
SELECT min(submitted_at), max(finished_ms), avg(duration_ms) FROM job_runs WHERE started_ms > 0
SELECT started_at > submitted_at, started_at = started_at, started_ms - submitted_ms FROM job_runs ORDER BY run_id
SELECT current_timestamp > '2026', current_date >= '2026-01-01', length(current_time) > 0
SELECT likely(1), unicode('a'), char(65, 66), trim('  x '), ltrim('xa', 'x'), soundex('a') IS NOT NULL, zeroblob(2) = x'0000', nullif(1, 1)
SELECT /* a comment */ 1 /* another */ + 1;
SELECT CAST('12' AS INTEGER), CAST(1 AS TEXT) || 'x', CAST('1.5' AS REAL), CAST(5 AS NUMERIC)
SELECT sum(run_no) * 1.0 / 2 FROM job_runs`), "\n") {
		want, wantErr := answer(g, query.Query{SQL: sql})
		got, err := ask(g, sql)
		if got != want || (err == nil) != (wantErr == nil) {
			t.Errorf("%s\ngot  %s, %v\nwant %s, %v", sql, got, err, want, wantErr)
		}
	}
}
