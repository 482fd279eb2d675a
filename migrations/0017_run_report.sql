-- readable from: 5
-- The report of each pipeline of a run, as compressed JSON. codes lists those of its differences, separated by spaces. change is
-- the seq of the op that wrote the row last, by which readers find what has changed.
CREATE TABLE run_report (
  job_id      TEXT NOT NULL REFERENCES job (id) ON DELETE CASCADE,
  run_no      INTEGER NOT NULL,
  pipeline_id INTEGER NOT NULL,
  change      INTEGER NOT NULL,
  codes       TEXT NOT NULL,
  report      BLOB NOT NULL,
  PRIMARY KEY (job_id, run_no, pipeline_id)
) STRICT;

CREATE INDEX run_report_by_change ON run_report (change);

-- The differences that the save modes of a pipeline have found, as compressed JSON. Save modes run once, so every run of the job
-- reports them. digest identifies a list.
CREATE TABLE save_mode_differences (
  job_id      TEXT NOT NULL REFERENCES job (id) ON DELETE CASCADE,
  pipeline_id INTEGER NOT NULL,
  digest      TEXT NOT NULL,
  differences BLOB NOT NULL,
  PRIMARY KEY (job_id, pipeline_id, digest)
) STRICT;
