ALTER TABLE config ADD COLUMN resolved TEXT NOT NULL DEFAULT '';
ALTER TABLE table_stat ADD COLUMN inserts INTEGER NOT NULL DEFAULT 0;
ALTER TABLE table_stat ADD COLUMN updates INTEGER NOT NULL DEFAULT 0;
ALTER TABLE table_stat ADD COLUMN deletes INTEGER NOT NULL DEFAULT 0;

-- Version 2 stored 0 for a node that was offline.
UPDATE node SET last_ms = nullif(last_ms, 0), first_ms = (SELECT min(at_ms) FROM event e WHERE e.node = node.node_id) WHERE first_ms = 0;

-- When rows of a table passed.
CREATE TABLE table_span (
  run INTEGER NOT NULL,
  side TEXT NOT NULL,
  table_path TEXT NOT NULL,
  first_ms INTEGER NOT NULL,
  last_ms INTEGER NOT NULL,
  PRIMARY KEY (run, side, table_path)
) STRICT, WITHOUT ROWID;

-- Routine checkpoints that were deleted from the table checkpoint.
CREATE TABLE checkpoint_day (
  run INTEGER NOT NULL,
  pipeline INTEGER NOT NULL,
  date_utc TEXT NOT NULL,
  completed INTEGER NOT NULL,
  total_ms INTEGER NOT NULL,
  max_ms INTEGER NOT NULL,
  total_bytes INTEGER NOT NULL,
  max_bytes INTEGER NOT NULL,
  PRIMARY KEY (run, pipeline, date_utc)
) STRICT, WITHOUT ROWID;
CREATE INDEX checkpoint_day_by_date ON checkpoint_day (date_utc);

-- Where the rows of each table go. read and wrote are the table's paths in table_stat.
CREATE TABLE graph_route (
  graph INTEGER NOT NULL,
  n INTEGER NOT NULL,
  read TEXT NOT NULL,
  wrote TEXT NOT NULL,
  source_plugin TEXT NOT NULL,
  source_connection TEXT NOT NULL,
  source_system TEXT NOT NULL,
  source_table TEXT NOT NULL,
  target_plugin TEXT NOT NULL,
  target_connection TEXT NOT NULL,
  target_system TEXT NOT NULL,
  target_table TEXT NOT NULL,
  PRIMARY KEY (graph, read, n)
) STRICT, WITHOUT ROWID;
CREATE INDEX graph_route_by_sink ON graph_route (graph, wrote, target_table);

-- The tables of running jobs.
CREATE TABLE table_progress (
  job_id TEXT NOT NULL,
  table_path TEXT NOT NULL,
  state TEXT NOT NULL,
  copied INTEGER NOT NULL,
  estimate INTEGER NOT NULL,
  left_ms INTEGER NOT NULL,
  lag_ms INTEGER,
  PRIMARY KEY (job_id, table_path)
) STRICT, WITHOUT ROWID;

-- Copies of lists in the state, without secrets. Unknown times are 0.
CREATE TABLE saved_job (
  name TEXT NOT NULL,
  trigger_type TEXT NOT NULL,
  times TEXT NOT NULL,
  zone TEXT NOT NULL,
  paused INTEGER NOT NULL,
  version INTEGER NOT NULL,
  saved_by TEXT NOT NULL,
  saved_ms INTEGER NOT NULL,
  next_ms INTEGER NOT NULL,
  job_id TEXT NOT NULL,
  skipped INTEGER NOT NULL,
  problem TEXT NOT NULL
) STRICT;

CREATE TABLE saved_version (
  name TEXT NOT NULL,
  version INTEGER NOT NULL,
  saved_by TEXT NOT NULL,
  saved_ms INTEGER NOT NULL
) STRICT;

CREATE TABLE saved_connection (
  name TEXT NOT NULL,
  plugin TEXT NOT NULL,
  address TEXT NOT NULL,
  used_by TEXT NOT NULL,
  saved_by TEXT NOT NULL,
  saved_ms INTEGER NOT NULL,
  tested_ms INTEGER NOT NULL,
  problem TEXT NOT NULL
) STRICT;

CREATE TABLE alert_channel (
  name TEXT NOT NULL,
  kind TEXT NOT NULL,
  sent_ms INTEGER NOT NULL,
  problem TEXT NOT NULL
) STRICT;

CREATE TABLE alert_rule (
  name TEXT NOT NULL,
  kind TEXT NOT NULL,
  job TEXT NOT NULL,
  threshold INTEGER NOT NULL,
  channels TEXT NOT NULL
) STRICT;

CREATE TABLE alert (
  id TEXT NOT NULL,
  rule_name TEXT NOT NULL,
  kind TEXT NOT NULL,
  subject TEXT NOT NULL,
  job_id TEXT NOT NULL,
  cause TEXT NOT NULL,
  fired_ms INTEGER NOT NULL,
  resolved_ms INTEGER NOT NULL
) STRICT;
