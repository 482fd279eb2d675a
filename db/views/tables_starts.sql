-- Planned and skipped starts, causes, and the tables of saved jobs. These tables do not raise the version of the file, for the reason
-- that tables_report.sql gives.

-- One row for each run that a schedule has started.
CREATE TABLE IF NOT EXISTS run_plan (
  run INTEGER NOT NULL PRIMARY KEY,
  planned_ms INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- n is that of the event.
CREATE TABLE IF NOT EXISTS skipped_start (
  n INTEGER PRIMARY KEY,
  at_ms INTEGER NOT NULL,
  job_key TEXT NOT NULL,
  reason TEXT NOT NULL,
  starts INTEGER NOT NULL,
  first_ms INTEGER NOT NULL,
  last_ms INTEGER NOT NULL
) STRICT;

CREATE INDEX IF NOT EXISTS skipped_start_by_time ON skipped_start (at_ms);

-- n is that of the exception. Those of releases before 0.6.0 have no row.
CREATE TABLE IF NOT EXISTS exception_cause (
  run INTEGER NOT NULL,
  n INTEGER NOT NULL,
  code TEXT NOT NULL,
  side TEXT NOT NULL,
  connection_name TEXT NOT NULL,
  table_name TEXT NOT NULL,
  PRIMARY KEY (run, n)
) STRICT, WITHOUT ROWID;

-- The graph, with only its routes, that the current version of a saved job had when it was saved.
CREATE TABLE IF NOT EXISTS saved_graph (
  name TEXT NOT NULL PRIMARY KEY,
  sha256 TEXT NOT NULL
) STRICT, WITHOUT ROWID;
