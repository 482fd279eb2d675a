SELECT job_name, status, count(*) FROM job_runs GROUP BY job_name
SELECT status, max(submitted_at) FROM job_runs
SELECT * FROM job_runs GROUP BY job_name
SELECT job_name FROM job_runs GROUP BY 1 ORDER BY status
SELECT job_name FROM job_runs GROUP BY 1 HAVING status = 'FAILED'
SELECT status FROM job_runs GROUP BY lower(status)
SELECT substr(status, 1, 2) FROM job_runs GROUP BY substr(status, 1, 1)
SELECT status AS job_name FROM job_runs GROUP BY job_name
SELECT job_name, max(status) OVER () FROM job_runs GROUP BY 1
SELECT rank() OVER (ORDER BY status) FROM job_runs GROUP BY job_name
SELECT (SELECT count(*) FROM job_runs b WHERE b.status = a.status) FROM job_runs a GROUP BY job_name
SELECT a.status FROM job_runs a JOIN job_runs b USING (job_name) GROUP BY b.status
SELECT count(*) FROM (SELECT status FROM job_runs GROUP BY job_name) s
SELECT 'a' UNION SELECT status FROM job_runs GROUP BY job_name
SELECT (SELECT count(*) FROM job_runs b WHERE b.job_name = a.job_name) FROM job_runs a GROUP BY job_name
SELECT upper(LOWER(r.status)) || 'x', count(*) FROM job_runs r GROUP BY (lower("status")) ORDER BY 1
SELECT job_name AS j, max(status) AS status, sum(count(*)) OVER () FROM job_runs GROUP BY j ORDER BY status
SELECT status, count(*) OVER (), (SELECT max(status) FROM job_runs) FROM job_runs ORDER BY 1
SELECT count(*) FILTER (WHERE status = 'FAILED'), string_agg(job_name, ',' ORDER BY status) FROM job_runs
SELECT CASE WHEN status = 'FAILED' THEN 1 ELSE 0 END, count(*) FROM job_runs GROUP BY case when status = 'FAILED' then 1 else 0 end ORDER BY 1
SELECT t.*, count(*) FROM t GROUP BY 1 ORDER BY 1
SELECT CAST(at AS date), count(*) FROM t GROUP BY at::date ORDER BY 1
SELECT at::date, date(at), at::timestamp, at::text, at::timestamp::text, 'at ' || at FROM t
SELECT at::date::timestamptz, at::timestamp::timestamptz, at::text::timestamptz, at::text::timestamp, at::date::text::timestamptz FROM t
SELECT submitted_at::date, submitted_at::time, date_trunc('day', submitted_at), extract(hour FROM submitted_at) FROM job_runs
SELECT submitted_at < '2026-03-05 12:30', submitted_at >= date '2026-03-06', submitted_at BETWEEN '2026-03-05' AND '2026-03-06' FROM job_runs
SELECT at < '2026-12-31', at < date '2026-12-31', timestamp '2026-12-31' > at, at::date IN ('2026-12-31'), at::date BETWEEN at AND at FROM t
SELECT date_trunc('hour', at), date_trunc('day', at), date_trunc('week', at)::date, date_trunc('month', at::timestamp) FROM t
SELECT date_trunc('day', at, 'Asia/Tokyo'), date_trunc('month', at::date), date_bin('1 day', at, '2026-01-01') FROM t
SELECT extract(day FROM at), extract(dow FROM at), date_part('minute', at), extract(epoch FROM at::date)::bigint FROM t
SELECT to_char(at, 'YYYY-MM-DD HH24:MI TZ'), to_char(at::timestamp, 'DD HH24'), to_timestamp('2026-07-01 12', 'YYYY-MM-DD HH24') FROM t
SELECT at + interval '1 day', at + interval '24 hours', at - interval '1 month 2 hours', at::date + interval '1 day', at - at::date FROM t
SELECT at AT TIME ZONE 'UTC', at::timestamp AT TIME ZONE 'Asia/Tokyo', timezone('UTC', at::timestamp), greatest(at, date '2026-12-31') FROM t
SELECT timestamptz '2026-03-29 02:30', timestamptz '2026-10-25 02:30', timestamp '2026-01-01 01:00+05', date '2026-01-01 01:00+05'
SELECT current_date = now()::date, localtimestamp = now()::timestamp
SELECT d, d::date FROM generate_series(date '2026-10-24', date '2026-10-27', interval '1 day') d
SELECT d FROM generate_series(timestamp '2026-01-01', timestamp '2026-04-01', '1 month') d
SELECT status != 'FAILED', count(*) FROM job_runs GROUP BY status <> 'FAILED' ORDER BY 1
SELECT 1; SHOW timezone
SELECT 1; SET TIME ZONE -3.5; SHOW timezone
SELECT to_char(w, 'IYYY-IW-ID IDDD IYY IY I WW W Q D FMIW FMWW IW'), to_char(w, 'iyyy"-W"iw yyyy-ww') FROM generate_series(timestamptz '2020-12-27 23:30Z', timestamptz '2028-01-20Z', interval '11 days') AS w
SELECT to_char(w, 'IYYY-IW YYYY-WW DDD Dy Day DD HH24:MI') FROM generate_series(timestamptz '2026-12-26 23:30Z', timestamptz '2027-01-12Z', interval '1 day') AS w
