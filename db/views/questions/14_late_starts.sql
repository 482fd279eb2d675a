-- Which scheduled jobs started late this week?
SELECT job_key AS job, count(*) AS runs, sum(CASE WHEN delay_ms > 60000 THEN 1 ELSE 0 END) AS over_a_minute, max(delay_ms) / 1000.0 AS longest_delay_s
FROM job_runs
WHERE planned_ms IS NOT NULL AND started_ms IS NOT NULL AND submitted_ms >= (unixepoch('now') - 7 * 86400) * 1000
GROUP BY job_key
ORDER BY longest_delay_s DESC, job
LIMIT 20
