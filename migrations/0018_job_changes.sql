-- readable from: 5

-- The change.Approval with which the newest run of a job was started, as JSON. It is empty if the run has none.
ALTER TABLE job ADD COLUMN approval TEXT NOT NULL DEFAULT '';
