-- Which jobs kept their tasks busiest this week?
WITH runs AS (
  /* CPU time is recorded only per node. busy_ms also counts the time that a task waits for its source or target to answer. */
  SELECT r.job_key, r.run_sink_rows, (SELECT sum(t.busy_ms) FROM tasks t WHERE t.run_id = r.run_id) AS busy_ms
  FROM job_runs r
  WHERE r.finished_ms >= (unixepoch('now') - 7 * 86400) * 1000
)
SELECT job_key AS job, count(*) AS runs, COALESCE(sum(busy_ms), 0) / 1000.0 AS busy_s, sum(run_sink_rows) AS rows_written
FROM runs
GROUP BY job_key
ORDER BY busy_s DESC, job
LIMIT 20
