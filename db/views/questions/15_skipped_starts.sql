-- Which starts were skipped this week, and why?
SELECT job_key AS job, reason, sum(start_count) AS starts, min(first_planned_at) AS first_at, max(last_planned_at) AS last_at
FROM skipped_starts
WHERE skipped_ms >= (unixepoch('now') - 7 * 86400) * 1000
GROUP BY job_key, reason
ORDER BY starts DESC, job, reason
LIMIT 50
