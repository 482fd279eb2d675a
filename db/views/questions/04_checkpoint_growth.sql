-- Whose checkpoints have grown since last week?
WITH sizes AS (
  SELECT run_id, 1 AS n, state_bytes, triggered_ms >= (unixepoch('now') - 86400) * 1000 AS is_new
  FROM checkpoints
  WHERE type = 'CHECKPOINT' AND status = 'COMPLETED' AND triggered_ms >= unixepoch(date('now', '-7 days')) * 1000
  UNION ALL
  SELECT run_id, completed, total_state_bytes, false
  FROM daily_checkpoint_stats
  WHERE date_utc >= date('now', '-7 days')
), jobs AS (
  SELECT job_key, 1.0 * sum(CASE WHEN NOT is_new THEN state_bytes END) / sum(CASE WHEN NOT is_new THEN n END) AS before,
    avg(CASE WHEN is_new THEN state_bytes END) AS last_day
  FROM sizes JOIN job_runs USING (run_id)
  GROUP BY job_key
)
SELECT job_key AS job, round(before) AS bytes_before, round(last_day) AS bytes_last_day
FROM jobs
WHERE last_day > before
ORDER BY last_day / before DESC, job
LIMIT 20
