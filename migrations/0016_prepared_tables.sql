-- readable from: 5
-- The definitions of a source's tables with which a job has begun to prepare their targets. A job that starts again before a checkpoint
-- has these tables finds here what has changed since. definitions is compressed JSON, and digest identifies it.
CREATE TABLE prepared_tables (
  job_id      TEXT NOT NULL REFERENCES job (id) ON DELETE CASCADE,
  pipeline_id INTEGER NOT NULL,
  digest      TEXT NOT NULL,
  definitions BLOB NOT NULL,
  PRIMARY KEY (job_id, pipeline_id, digest)
) STRICT;
