-- The reports of runs. These tables do not raise the version of the file: release 0.2.0 ignores them, and so it can still merge
-- the file, and keeps it after a rollback.

-- One row for each run that has a report. change is state.ReportChange.Change.
CREATE TABLE IF NOT EXISTS report (
  run INTEGER NOT NULL PRIMARY KEY,
  change INTEGER NOT NULL,
  differences INTEGER NOT NULL,
  tables_omitted INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS report_table (
  run INTEGER NOT NULL,
  n INTEGER NOT NULL,
  pipeline INTEGER NOT NULL,
  sink TEXT NOT NULL,
  table_path TEXT NOT NULL,
  target TEXT NOT NULL,
  read_rows INTEGER NOT NULL,
  filtered_rows INTEGER NOT NULL,
  written_rows INTEGER NOT NULL,
  rejected_rows INTEGER NOT NULL,
  replaced_rows INTEGER NOT NULL,
  deleted_rows INTEGER NOT NULL,
  target_rows INTEGER,
  comparison TEXT NOT NULL,
  note TEXT NOT NULL,
  PRIMARY KEY (run, n)
) STRICT, WITHOUT ROWID;

-- It has no column for the example of a difference, which may quote a row.
CREATE TABLE IF NOT EXISTS report_difference (
  run INTEGER NOT NULL,
  n INTEGER NOT NULL,
  code TEXT NOT NULL,
  table_path TEXT NOT NULL,
  column_name TEXT NOT NULL,
  affected INTEGER NOT NULL,
  cause TEXT NOT NULL,
  remedy TEXT NOT NULL,
  PRIMARY KEY (run, n)
) STRICT, WITHOUT ROWID;

-- A copy of the cleanups in the state.
CREATE TABLE IF NOT EXISTS cleanup (
  id TEXT NOT NULL PRIMARY KEY,
  job TEXT NOT NULL,
  kind TEXT NOT NULL,
  name TEXT NOT NULL,
  status TEXT NOT NULL,
  problem TEXT NOT NULL,
  statement TEXT NOT NULL,
  attempts INTEGER NOT NULL,
  created_ms INTEGER NOT NULL,
  next_ms INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
