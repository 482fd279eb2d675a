-- Where did the targets of this week's runs differ from their sources?
SELECT r.job_name, d.table_path, d.code, count(DISTINCT d.run_id) AS runs, sum(d.affected_count) AS affected
FROM report_differences d JOIN job_runs r ON r.run_id = d.run_id
WHERE r.finished_ms >= (unixepoch('now') - 7 * 86400) * 1000
GROUP BY r.job_name, d.table_path, d.code
ORDER BY affected DESC, r.job_name, d.table_path, d.code
LIMIT 50
