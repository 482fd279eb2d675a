-- readable from: 5

-- A row of schedule is a saved job with its current version. times is empty unless a schedule starts it. after_failure is resume or
-- restart, and empty for the default. request is what the master has yet to do, and requested_by its actor as JSON.
ALTER TABLE schedule ADD COLUMN continuous INTEGER NOT NULL DEFAULT 0;
ALTER TABLE schedule ADD COLUMN after_failure TEXT NOT NULL DEFAULT '';
ALTER TABLE schedule ADD COLUMN file_version INTEGER NOT NULL DEFAULT 1;
ALTER TABLE schedule ADD COLUMN run_version INTEGER NOT NULL DEFAULT 1;
ALTER TABLE schedule ADD COLUMN request TEXT NOT NULL DEFAULT '';
ALTER TABLE schedule ADD COLUMN requested_by TEXT NOT NULL DEFAULT '';
-- verify is the cron expression of comparisons, of which those until verified_ms are done.
ALTER TABLE schedule ADD COLUMN verify TEXT NOT NULL DEFAULT '';
ALTER TABLE schedule ADD COLUMN verified_ms INTEGER;

-- The last comparison of each table of a saved job. difference is empty if its targets were equal.
CREATE TABLE table_check (
  job_name TEXT NOT NULL,
  name TEXT NOT NULL,
  checked_ms INTEGER NOT NULL,
  equal_ms INTEGER,
  difference TEXT NOT NULL,
  PRIMARY KEY (job_name, name)
) STRICT;

-- The earlier versions of saved jobs.
CREATE TABLE job_version (
  name TEXT NOT NULL,
  version INTEGER NOT NULL,
  job_json TEXT NOT NULL,
  owner TEXT NOT NULL,
  changed_ms INTEGER NOT NULL,
  PRIMARY KEY (name, version)
) STRICT;

-- Named connections. sealed has all options, encrypted; shown has them as JSON with secrets masked. problem is why the last test failed.
CREATE TABLE connection (
  name TEXT PRIMARY KEY,
  plugin TEXT NOT NULL,
  shown TEXT NOT NULL,
  sealed TEXT NOT NULL,
  owner TEXT NOT NULL,
  changed_ms INTEGER NOT NULL,
  tested_ms INTEGER,
  problem TEXT NOT NULL
) STRICT;

-- Where alerts are sent. shown and sealed are as in connection. problem is why the last delivery failed.
CREATE TABLE alert_channel (
  name TEXT PRIMARY KEY,
  kind TEXT NOT NULL,
  shown TEXT NOT NULL,
  sealed TEXT NOT NULL,
  sent_ms INTEGER,
  problem TEXT NOT NULL
) STRICT;

-- An empty job stands for all jobs. channels is a JSON array of names; an empty one stands for all channels.
CREATE TABLE alert_rule (
  name TEXT PRIMARY KEY,
  kind TEXT NOT NULL,
  job TEXT NOT NULL,
  threshold INTEGER NOT NULL,
  channels TEXT NOT NULL,
  changed_ms INTEGER NOT NULL
) STRICT;

-- subject is the name of a job or the address of a node. progress is how many rows the job had processed when the alert fired.
CREATE TABLE alert (
  id TEXT PRIMARY KEY,
  rule TEXT NOT NULL,
  kind TEXT NOT NULL,
  subject TEXT NOT NULL,
  job_id TEXT NOT NULL,
  cause TEXT NOT NULL,
  progress INTEGER NOT NULL,
  fired_ms INTEGER NOT NULL,
  resolved_ms INTEGER
) STRICT;
CREATE INDEX alert_by_end ON alert (resolved_ms);

-- Messages that are not delivered yet, written in one transaction with their alerts.
CREATE TABLE alert_message (
  seq INTEGER PRIMARY KEY,
  id TEXT NOT NULL,
  channel TEXT NOT NULL,
  body TEXT NOT NULL,
  queued_ms INTEGER NOT NULL
) STRICT;
CREATE INDEX alert_message_by_channel ON alert_message (channel, seq);

-- One row: the last event that the rules have seen, and a JSON object with the last success of each job that a rule watches.
CREATE TABLE alert_cursor (
  one INTEGER PRIMARY KEY CHECK (one = 1),
  event_id INTEGER NOT NULL,
  successes TEXT NOT NULL,
  version INTEGER NOT NULL
) STRICT;
