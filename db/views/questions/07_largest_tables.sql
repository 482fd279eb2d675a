-- Which tables received the most rows this week?
SELECT table_name, sum(run_rows) AS rows_written, sum(run_bytes) AS bytes_written, count(*) AS runs
FROM table_stats JOIN job_runs USING (run_id)
WHERE side = 'sink' AND run_rows > 0 AND submitted_ms >= (unixepoch('now') - 7 * 86400) * 1000
GROUP BY table_name
ORDER BY rows_written DESC, table_name
LIMIT 20
