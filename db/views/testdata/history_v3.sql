-- A history file of version 2. Generated once; never change it.
PRAGMA user_version = 2;
BEGIN TRANSACTION;
CREATE TABLE mark (
  name  TEXT PRIMARY KEY,
  value INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO mark VALUES('as_of_ms',1767225660000);
INSERT INTO mark VALUES('days_until',1798070400000);
INSERT INTO mark VALUES('event',2);
CREATE TABLE config (
  n          INTEGER PRIMARY KEY,
  sha256     TEXT NOT NULL UNIQUE,
  format     TEXT NOT NULL,
  masked     TEXT NOT NULL,
  created_ms INTEGER NOT NULL
) STRICT;
INSERT INTO config VALUES(1,'12d073a295209448d7b92966e2ffbeacb645e0c0089eda08554c4d64f593ea7c','json','{"env":{"job.name":"orders"}}',1767225600000);
CREATE TABLE graph (
  n              INTEGER PRIMARY KEY,
  sha256         TEXT NOT NULL UNIQUE,
  source_plugins TEXT NOT NULL,
  sink_plugins   TEXT NOT NULL,
  pipelines      INTEGER NOT NULL,
  parallelism    INTEGER NOT NULL,
  tasks          INTEGER NOT NULL,
  tags_json      TEXT NOT NULL
) STRICT;
INSERT INTO graph VALUES(1,'c8386592e5e8b5f2b6d1627e89b5f7563750b996d4db191b6ee28daf32c951f1','Jdbc','LocalFile',1,1,2,'{"zone":"a"}');
CREATE TABLE graph_vertex (
  graph       INTEGER NOT NULL,
  vertex      INTEGER NOT NULL,
  pipeline    INTEGER NOT NULL,
  kind        TEXT NOT NULL,
  plugin      TEXT NOT NULL,
  name        TEXT NOT NULL,
  parallelism INTEGER NOT NULL,
  tables_json TEXT NOT NULL,
  PRIMARY KEY (graph, vertex)
) STRICT, WITHOUT ROWID;
INSERT INTO graph_vertex VALUES(1,1,1,'source','Jdbc','pipeline-1 [Source[0]-Jdbc]',1,'["shop.orders"]');
INSERT INTO graph_vertex VALUES(1,2,1,'sink','LocalFile','pipeline-1 [Sink[0]-LocalFile]',1,'["shop.orders"]');
CREATE TABLE graph_edge (
  graph    INTEGER NOT NULL,
  from_v   INTEGER NOT NULL,
  to_v     INTEGER NOT NULL,
  pipeline INTEGER NOT NULL,
  queue    INTEGER,
  PRIMARY KEY (graph, from_v, to_v)
) STRICT, WITHOUT ROWID;
INSERT INTO graph_edge VALUES(1,1,2,1,NULL);
CREATE TABLE run (
  n             INTEGER PRIMARY KEY,
  run_id        TEXT NOT NULL UNIQUE,
  job_id        TEXT NOT NULL,
  start_no      INTEGER NOT NULL,
  job_key       TEXT NOT NULL,
  run_no        INTEGER NOT NULL,
  latest        INTEGER NOT NULL,
  name          TEXT NOT NULL,
  mode          TEXT NOT NULL,
  status        TEXT NOT NULL,
  restored_from TEXT NOT NULL,
  submit_ms     INTEGER NOT NULL,
  start_ms      INTEGER,
  finish_ms     INTEGER,
  submitted_by  TEXT NOT NULL,
  client        TEXT NOT NULL,
  version       TEXT NOT NULL,
  master        TEXT NOT NULL,
  config        INTEGER,
  graph         INTEGER,
  restarts      INTEGER NOT NULL,
  source_rows   INTEGER NOT NULL,
  sink_rows     INTEGER NOT NULL,
  source_bytes  INTEGER NOT NULL,
  sink_bytes    INTEGER NOT NULL,
  rejected_rows INTEGER NOT NULL,
  source_rows_before  INTEGER NOT NULL,
  sink_rows_before    INTEGER NOT NULL,
  source_bytes_before INTEGER NOT NULL,
  sink_bytes_before   INTEGER NOT NULL,
  error         TEXT NOT NULL,
  stop_reason   TEXT NOT NULL
, cause INTEGER) STRICT;
INSERT INTO run VALUES(1,'7-1','7',1,'orders',1,1,'orders','STREAMING','RUNNING','',1767225600000,1767225600100,NULL,'ann','console','','n1',1,1,0,0,0,0,0,0,0,0,0,0,'','',NULL);
INSERT INTO run VALUES(2,'8-1','8',1,'orders',2,1,'orders','BATCH','FAILED','',1767225600001,1767225600200,1767225600900,'','','','',1,1,0,10,9,100,90,1,0,0,0,0,'pipeline 1: disk full','',2);
CREATE TABLE pipeline (
  run       INTEGER NOT NULL,
  pipeline  INTEGER NOT NULL,
  status    TEXT NOT NULL,
  attempt   INTEGER NOT NULL,
  restores  INTEGER NOT NULL,
  start_ms  INTEGER,
  finish_ms INTEGER,
  error     TEXT NOT NULL,
  PRIMARY KEY (run, pipeline)
) STRICT, WITHOUT ROWID;
INSERT INTO pipeline VALUES(1,1,'RUNNING',1,0,1767225600100,NULL,'');
INSERT INTO pipeline VALUES(2,1,'FAILED',1,0,1767225600200,1767225600900,'disk full');
CREATE TABLE task (
  run         INTEGER NOT NULL,
  pipeline    INTEGER NOT NULL,
  attempt     INTEGER NOT NULL,
  role        TEXT NOT NULL,
  subtask     INTEGER NOT NULL,
  node        TEXT NOT NULL,
  slots       INTEGER NOT NULL,
  status      TEXT NOT NULL,
  schedule_ms INTEGER,
  start_ms    INTEGER,
  finish_ms   INTEGER,
  error       TEXT NOT NULL,
  PRIMARY KEY (run, pipeline, attempt, role, subtask)
) STRICT, WITHOUT ROWID;
INSERT INTO task VALUES(1,1,1,'chain',0,'n1',1,'RUNNING',NULL,1767225600100,NULL,'');
CREATE TABLE task_load (
  run              INTEGER NOT NULL,
  pipeline         INTEGER NOT NULL,
  attempt          INTEGER NOT NULL,
  subtask          INTEGER NOT NULL,
  vertex           INTEGER NOT NULL,
  rows_in          INTEGER NOT NULL,
  rows_out         INTEGER NOT NULL,
  bytes_in         INTEGER,
  bytes_out        INTEGER,
  busy_ms          INTEGER NOT NULL,
  backpressured_ms INTEGER NOT NULL,
  elapsed_ms       INTEGER NOT NULL,
  PRIMARY KEY (run, pipeline, attempt, subtask, vertex)
) STRICT, WITHOUT ROWID;
INSERT INTO task_load VALUES(1,1,1,0,1,0,50,NULL,NULL,20,0,1000);
INSERT INTO task_load VALUES(1,1,1,0,2,50,50,NULL,500,700,0,1000);
CREATE TABLE table_stat (
  run           INTEGER NOT NULL,
  side          TEXT NOT NULL,
  table_path    TEXT NOT NULL,
  rows          INTEGER NOT NULL,
  bytes         INTEGER NOT NULL,
  rejected_rows INTEGER NOT NULL,
  rows_before   INTEGER NOT NULL,
  bytes_before  INTEGER NOT NULL,
  PRIMARY KEY (run, side, table_path)
) STRICT, WITHOUT ROWID;
INSERT INTO table_stat VALUES(2,'sink','shop.orders',9,90,1,0,0);
INSERT INTO table_stat VALUES(2,'source','shop.orders',10,100,0,0,0);
CREATE TABLE checkpoint (
  run         INTEGER NOT NULL,
  pipeline    INTEGER NOT NULL,
  id          INTEGER NOT NULL,
  kind        TEXT NOT NULL,
  status      TEXT NOT NULL,
  attempt     INTEGER NOT NULL,
  trigger_ms  INTEGER NOT NULL,
  complete_ms INTEGER,
  bytes       INTEGER NOT NULL,
  tasks_total INTEGER,
  tasks_acked INTEGER,
  manifest    TEXT NOT NULL,
  error       TEXT NOT NULL,
  PRIMARY KEY (run, pipeline, id)
) STRICT, WITHOUT ROWID;
INSERT INTO checkpoint VALUES(1,1,1,'CHECKPOINT','COMPLETED',1,1767225610000,1767225610050,800,NULL,NULL,'seikan/7/1/000000000001-1.manifest','');
CREATE TABLE exception (
  n           INTEGER PRIMARY KEY,
  run         INTEGER NOT NULL,
  at_ms       INTEGER NOT NULL,
  pipeline    INTEGER,
  vertex      INTEGER,
  subtask     INTEGER,
  node        TEXT NOT NULL,
  code        TEXT NOT NULL,
  class       TEXT NOT NULL,
  message     TEXT NOT NULL,
  root_cause  TEXT NOT NULL,
  fingerprint TEXT NOT NULL,
  is_root     INTEGER NOT NULL,
  stack       TEXT NOT NULL,
  line        INTEGER
) STRICT;
INSERT INTO exception VALUES(2,2,1767225600890,1,2,0,'n1','','','Sink[0]-LocalFile: disk full','disk full','0123456789abcdef',1,'',NULL);
CREATE TABLE event (
  n          INTEGER PRIMARY KEY,
  at_ms      INTEGER NOT NULL,
  severity   TEXT NOT NULL,
  type       TEXT NOT NULL,
  actor      TEXT NOT NULL,
  client     TEXT NOT NULL,
  client_ip  TEXT NOT NULL,
  job_id     TEXT NOT NULL,
  start_no   INTEGER NOT NULL,
  node       TEXT NOT NULL,
  message    TEXT NOT NULL,
  attrs_json TEXT NOT NULL
) STRICT;
INSERT INTO event VALUES(1,1767225600000,'info','job_submitted','ann','console','10.0.0.9','7',1,'','','{}');
INSERT INTO event VALUES(2,1767225600900,'error','job_failed','','','','8',1,'','disk full','{}');
CREATE TABLE table_name (
  n    INTEGER PRIMARY KEY,
  name TEXT NOT NULL UNIQUE
) STRICT;
INSERT INTO table_name VALUES(1,'shop.orders');
CREATE TABLE node (
  n          INTEGER PRIMARY KEY,
  node_id    TEXT NOT NULL UNIQUE,
  addr       TEXT NOT NULL,
  http_addr  TEXT NOT NULL,
  role       TEXT NOT NULL,
  state      TEXT NOT NULL,
  is_leader  INTEGER NOT NULL,
  version    TEXT NOT NULL,
  os         TEXT NOT NULL,
  arch       TEXT NOT NULL,
  cpu_cores  INTEGER,
  mem_total  INTEGER,
  slots      INTEGER,
  tags_json  TEXT NOT NULL,
  first_ms   INTEGER,
  last_ms    INTEGER
) STRICT;
INSERT INTO node VALUES(1,'n1','10.0.0.1:5801','10.0.0.1:8080','master_and_worker','online',1,'1.0.0','linux','amd64',4,8589934592,0,'{}',1767225600000,1767225600000);
CREATE TABLE node_metric_1m (
  at         INTEGER NOT NULL,
  node       INTEGER NOT NULL,
  cpu        INTEGER,
  mem_used   INTEGER,
  heap       INTEGER,
  goroutines INTEGER,
  open_files INTEGER,
  disk_free  INTEGER,
  slots_used INTEGER,
  rows_in    INTEGER,
  rows_out   INTEGER,
  PRIMARY KEY (at, node)
) STRICT, WITHOUT ROWID;
INSERT INTO node_metric_1m VALUES(1767225600000,1,100,1073741824,0,0,NULL,0,1,50,50);
CREATE TABLE node_metric_5s (
  at         INTEGER NOT NULL,
  node       INTEGER NOT NULL,
  cpu        INTEGER,
  mem_used   INTEGER,
  heap       INTEGER,
  goroutines INTEGER,
  open_files INTEGER,
  disk_free  INTEGER,
  slots_used INTEGER,
  rows_in    INTEGER,
  rows_out   INTEGER,
  PRIMARY KEY (at, node)
) STRICT, WITHOUT ROWID;
INSERT INTO node_metric_5s VALUES(1767225600000,1,100,0,0,0,NULL,0,0,0,0);
CREATE TABLE day (
  date_utc TEXT NOT NULL,
  job_key  TEXT NOT NULL,
  job_id   TEXT NOT NULL,
  name     TEXT NOT NULL,
  runs     INTEGER NOT NULL,
  ok       INTEGER NOT NULL,
  failed   INTEGER NOT NULL,
  canceled INTEGER NOT NULL,
  p50      INTEGER NOT NULL,
  p95      INTEGER NOT NULL,
  rows     INTEGER NOT NULL,
  bytes    INTEGER NOT NULL,
  PRIMARY KEY (date_utc, job_key)
) STRICT, WITHOUT ROWID;
INSERT INTO day VALUES('2026-01-01','orders','8','orders',1,0,1,0,700,700,9,90);
CREATE TABLE moment (
  at   INTEGER PRIMARY KEY,
  text TEXT NOT NULL UNIQUE
) STRICT;
INSERT INTO moment VALUES(1767225600000,'2026-01-01 00:00:00.000');
CREATE TABLE series (
  n        INTEGER PRIMARY KEY,
  run      INTEGER NOT NULL,
  node     INTEGER NOT NULL,
  pipeline INTEGER NOT NULL,
  vertex   INTEGER NOT NULL,
  tab      INTEGER NOT NULL,
  UNIQUE (run, node, pipeline, vertex, tab)
) STRICT;
INSERT INTO series VALUES(1,1,1,1,2,1);
CREATE TABLE sample_1m (
  at            INTEGER NOT NULL,
  series        INTEGER NOT NULL,
  rows_in       INTEGER,
  rows_out      INTEGER,
  bytes_in      INTEGER,
  bytes_out     INTEGER,
  busy          INTEGER,
  backpressured INTEGER,
  queue         INTEGER,
  lag_p50       INTEGER,
  lag_p95       INTEGER,
  per_row       INTEGER,
  PRIMARY KEY (at, series)
) STRICT, WITHOUT ROWID;
INSERT INTO sample_1m VALUES(1767225600000,1,50,50,NULL,500,700,0,10,3,9,2000);
CREATE TABLE sample_5s (
  at            INTEGER NOT NULL,
  series        INTEGER NOT NULL,
  rows_in       INTEGER,
  rows_out      INTEGER,
  bytes_in      INTEGER,
  bytes_out     INTEGER,
  busy          INTEGER,
  backpressured INTEGER,
  queue         INTEGER,
  lag_p50       INTEGER,
  lag_p95       INTEGER,
  per_row       INTEGER,
  PRIMARY KEY (at, series)
) STRICT, WITHOUT ROWID;
INSERT INTO sample_5s VALUES(1767225600000,1,NULL,50,NULL,NULL,0,0,NULL,NULL,NULL,NULL);
CREATE INDEX run_by_job ON run (job_id, start_no);
CREATE INDEX run_by_submit ON run (submit_ms);
CREATE INDEX exception_by_run ON exception (run, at_ms);
CREATE INDEX event_by_time ON event (at_ms, n);
CREATE INDEX run_by_key ON run (job_key, submit_ms, status);
CREATE INDEX run_by_finish ON run (finish_ms, status);
CREATE INDEX run_by_status ON run (status, finish_ms);
CREATE INDEX run_restarted ON run (submit_ms) WHERE restarts > 0;
CREATE INDEX run_by_submit_text ON run (CAST(strftime('%Y-%m-%d %H:%M:%f', submit_ms / 1000.0, 'unixepoch') AS TEXT));
CREATE INDEX run_by_finish_text ON run (CAST(strftime('%Y-%m-%d %H:%M:%f', finish_ms / 1000.0, 'unixepoch') AS TEXT));
CREATE INDEX event_by_time_text ON event (CAST(strftime('%Y-%m-%d %H:%M:%f', at_ms / 1000.0, 'unixepoch') AS TEXT));
CREATE INDEX checkpoint_by_time ON checkpoint (trigger_ms);
CREATE INDEX event_by_job ON event (job_id, n);
CREATE INDEX event_by_node ON event (node, n);
CREATE INDEX event_by_type ON event (type, at_ms);
CREATE INDEX sample_1m_by_series ON sample_1m (series, at);
CREATE INDEX sample_5s_by_series ON sample_5s (series, at);
COMMIT;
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

INSERT INTO checkpoint_day VALUES (1, 1, '2026-01-01', 2, 14, 8, 200, 101);
INSERT INTO graph_route VALUES (1, 0, 'a', 'a', 'Jdbc', 'shop', 'postgresql://db:5432/shop', 'public.a', 'LocalFile', '', '', '/data/a');
INSERT INTO saved_job VALUES ('orders', 'schedule', '@daily', 'UTC', 0, 1, 'etl', 1767225600000, 1767312000000, '7', 0, '');
INSERT INTO saved_version VALUES ('orders', 1, 'etl', 1767225600000);
INSERT INTO saved_connection VALUES ('shop', 'Jdbc', 'jdbc:postgresql://db/shop', '["orders"]', 'etl', 1767225600000, 1767225600000, '');
INSERT INTO alert_channel VALUES ('team', 'slack', 0, '');
INSERT INTO alert_rule VALUES ('failed', 'failed', '', 0, '[]');
INSERT INTO alert VALUES ('a', 'failed', 'failed', 'orders', '8', 'timeout', 1767225600000, 0);
PRAGMA user_version = 3;
