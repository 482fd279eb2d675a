-- readable from: 5

-- The change.Approval with which the newest run of a job was started, as JSON. It is empty if the run has none.
ALTER TABLE job ADD COLUMN approval TEXT NOT NULL DEFAULT '';

-- 1 if the job neither uses nor moves cursors and lists of delivered files, as a backfill does not.
ALTER TABLE job ADD COLUMN no_cursors INTEGER NOT NULL DEFAULT 0;
