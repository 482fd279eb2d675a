-- Which causes and connections failed the most runs in the last 30 days?
SELECT cause_code, cause_side, cause_connection, count(*) AS runs, count(DISTINCT job_key) AS jobs, max(finished_at) AS last_at
FROM job_runs
WHERE status = 'FAILED' AND finished_ms >= (unixepoch('now') - 30 * 86400) * 1000
GROUP BY cause_code, cause_side, cause_connection
ORDER BY runs DESC, cause_code, cause_side, cause_connection
LIMIT 20
