-- readable from: 5

-- What the runs of a saved job add up to, kept for when they have expired; see state.Outcome. Times are 0 if there is none. The
-- failure is the newest one, and cause is a state.Cause as JSON. Failures before removed_ms are those of a removed job of that name.
-- Readers add the runs that a master of an earlier release has ended since the row was written.
CREATE TABLE job_outcome (
  name       TEXT PRIMARY KEY,
  removed_ms INTEGER NOT NULL,
  success_ms INTEGER NOT NULL,
  failing_ms INTEGER NOT NULL,
  failed_ms  INTEGER NOT NULL,
  job_id     TEXT NOT NULL,
  run_no     INTEGER NOT NULL,
  cause      TEXT NOT NULL
) STRICT;

CREATE INDEX job_run_by_outcome ON job_run (name, status, finish_ms);
CREATE INDEX schedule_by_job ON schedule (job_id);

-- The condition is that of the queries, whose plus keeps SQLite from walking the finished runs of all jobs.
CREATE INDEX job_by_success ON job (name, submit_ms, id) WHERE +status = 'FINISHED';
