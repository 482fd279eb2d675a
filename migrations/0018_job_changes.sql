-- readable from: 5

-- The change.Approval with which the newest run of a job was started, as JSON. It is empty if the run has none.
ALTER TABLE job ADD COLUMN approval TEXT NOT NULL DEFAULT '';

-- 1 if the job neither uses nor moves cursors and lists of delivered files, as a backfill does not.
ALTER TABLE job ADD COLUMN no_cursors INTEGER NOT NULL DEFAULT 0;

-- What is yet to be deleted or released in other systems for a saved job, which may have been removed. detail is JSON that
-- depends on kind, and file is the digest of a cleanup_file.
CREATE TABLE cleanup (
  id           TEXT PRIMARY KEY,
  job_name     TEXT NOT NULL,
  kind         TEXT NOT NULL,
  name         TEXT NOT NULL,
  statement    TEXT NOT NULL,
  detail       TEXT NOT NULL,
  file         TEXT NOT NULL,
  requested_by TEXT NOT NULL,
  created_ms   INTEGER NOT NULL,
  status       TEXT NOT NULL,
  problem      TEXT NOT NULL,
  attempts     INTEGER NOT NULL,
  next_ms      INTEGER NOT NULL,
  begun        INTEGER NOT NULL,
  revision     INTEGER NOT NULL
) STRICT;

-- The job files, with sealed secrets, that lead to the systems of cleanups.
CREATE TABLE cleanup_file (
  digest      TEXT PRIMARY KEY,
  text        TEXT NOT NULL,
  text_format TEXT NOT NULL
) STRICT;

-- The attempt of a pipeline that has stored its rows of source_table last.
CREATE TABLE table_report (
  job_id      TEXT NOT NULL REFERENCES job (id) ON DELETE CASCADE,
  pipeline_id INTEGER NOT NULL,
  attempt     INTEGER NOT NULL,
  PRIMARY KEY (job_id, pipeline_id)
) STRICT;

-- The change of a saved job that no run has carried out yet, as JSON: what the user has approved, and which version resumes if
-- the new one fails.
CREATE TABLE job_change (
  name   TEXT PRIMARY KEY,
  change TEXT NOT NULL
) STRICT;

-- Secrets that the installation has generated, such as the key of hashed columns. Each is sealed with the cluster key.
CREATE TABLE secret (
  name   TEXT PRIMARY KEY,
  sealed TEXT NOT NULL
) STRICT;

-- after_job is the saved job whose finished runs start this one. labels is a sorted list, separated by commas. An empty overlap
-- or missed, and a time limit of 0, stand for the default.
ALTER TABLE schedule ADD COLUMN after_job TEXT NOT NULL DEFAULT '';
ALTER TABLE schedule ADD COLUMN labels TEXT NOT NULL DEFAULT '';
ALTER TABLE schedule ADD COLUMN time_limit_ms INTEGER NOT NULL DEFAULT 0;
ALTER TABLE schedule ADD COLUMN overlap TEXT NOT NULL DEFAULT '';
ALTER TABLE schedule ADD COLUMN missed TEXT NOT NULL DEFAULT '';
-- skip if a run of after_job that has rejected rows starts nothing.
ALTER TABLE schedule ADD COLUMN after_rejected TEXT NOT NULL DEFAULT '';
-- These are JSON, or empty: the starts that wait for their turn, the parameters of the request, how the newest start came about,
-- and the newest backfill.
ALTER TABLE schedule ADD COLUMN queued TEXT NOT NULL DEFAULT '';
ALTER TABLE schedule ADD COLUMN request_parameters TEXT NOT NULL DEFAULT '';
ALTER TABLE schedule ADD COLUMN origin TEXT NOT NULL DEFAULT '';
ALTER TABLE schedule ADD COLUMN backfill TEXT NOT NULL DEFAULT '';

-- The state.RequestChange, as JSON, of a request that follows from a changed job file. It is empty for other requests.
ALTER TABLE table_request ADD COLUMN change TEXT NOT NULL DEFAULT '';

-- The changes of source tables that have not reached the targets. owner is the ID of a job with change data capture, or the name
-- or file of a batch job, whose newest run is job_id. change is JSON. ignored is what the run has reported, and decision what a
-- user has chosen: for change data capture as the table request with the number request, and for a batch job until a run has
-- applied it. unfinished has, as JSON by job ID, the run_no of the jobs that had begun before the decision.
CREATE TABLE schema_change (
  owner       TEXT NOT NULL,
  pipeline_id INTEGER NOT NULL,
  name        TEXT NOT NULL,
  job_id      TEXT NOT NULL REFERENCES job (id) ON DELETE CASCADE,
  change_id   TEXT NOT NULL,
  change      TEXT NOT NULL,
  ignored     INTEGER NOT NULL,
  since_ms    INTEGER NOT NULL,
  decision    TEXT NOT NULL DEFAULT '',
  request     INTEGER NOT NULL DEFAULT 0,
  unfinished  TEXT NOT NULL DEFAULT '{}',
  PRIMARY KEY (owner, pipeline_id, name)
) STRICT;

CREATE INDEX schema_change_by_job ON schema_change (job_id);

-- The definitions of the source tables for which the targets of a batch job were made. owner is as in schema_change.
CREATE TABLE accepted_schema (
  owner       TEXT NOT NULL,
  pipeline_id INTEGER NOT NULL,
  definitions BLOB NOT NULL,
  PRIMARY KEY (owner, pipeline_id)
) STRICT;

-- How many rejected rows each run keeps in the checkpoint storage, as the master last counted them. name is the job's name in
-- alerts. A row stays as long as the rejected rows do, which may be longer than the run's own row.
CREATE TABLE kept_rejected (
  job_id TEXT PRIMARY KEY,
  name TEXT NOT NULL,
  row_count INTEGER NOT NULL,
  since_ms INTEGER NOT NULL
) STRICT;

-- The differences of reports that users have accepted, each with the count that it had. owner is the name of a saved job, or else
-- a job ID.
CREATE TABLE accepted_difference (
  owner     TEXT NOT NULL,
  id        TEXT NOT NULL,
  row_count INTEGER NOT NULL,
  PRIMARY KEY (owner, id)
) STRICT;
