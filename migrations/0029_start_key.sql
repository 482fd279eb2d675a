-- readable from: 5

-- The keys with which callers have started jobs. A key may outlive the row of its job; finished then says how the job has ended.
CREATE TABLE start_key (
  job       TEXT NOT NULL,
  key       TEXT NOT NULL,
  variables TEXT NOT NULL,
  job_id    TEXT NOT NULL,
  used_ms   INTEGER NOT NULL,
  finished  INTEGER NOT NULL,
  PRIMARY KEY (job, key)
) STRICT;
CREATE INDEX start_key_of_job ON start_key(job_id);
CREATE INDEX start_key_by_age ON start_key(used_ms);
