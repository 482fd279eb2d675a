-- readable from: 5
-- The states of the tables of a pipeline's source as of its newest checkpoint. A row is written only when it changes. prunes is a JSON
-- array. resyncing is 1 while the table waits or is copied for a resync, and 0 during its first copy.
CREATE TABLE source_table (
  job_id      TEXT NOT NULL REFERENCES job (id) ON DELETE CASCADE,
  pipeline_id INTEGER NOT NULL,
  name        TEXT NOT NULL,
  state       TEXT NOT NULL,
  reason      TEXT NOT NULL,
  prunes      TEXT NOT NULL,
  no_resync   TEXT NOT NULL,
  resyncing   INTEGER NOT NULL,
  since_ms    INTEGER NOT NULL,
  PRIMARY KEY (job_id, pipeline_id, name)
) STRICT;

-- Requests that no checkpoint reflects yet: to copy a table again or, with a failure, to stop it. attempt is the one that failed.
CREATE TABLE table_request (
  job_id      TEXT NOT NULL REFERENCES job (id) ON DELETE CASCADE,
  number      INTEGER NOT NULL,
  pipeline_id INTEGER NOT NULL,
  name        TEXT NOT NULL,
  prune       INTEGER NOT NULL,
  failure     TEXT NOT NULL,
  attempt     INTEGER NOT NULL,
  PRIMARY KEY (job_id, number)
) STRICT;

-- The highest number of a request so far, over all runs of the job.
ALTER TABLE job ADD COLUMN last_table_request INTEGER NOT NULL DEFAULT 0;
