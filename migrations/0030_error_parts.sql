-- readable from: 5

-- JSON: an error with its parts. It repeats the text, because older programs replace the error of a row and leave this column alone.
ALTER TABLE job ADD COLUMN error_parts TEXT NOT NULL DEFAULT '';
ALTER TABLE job_run ADD COLUMN error_parts TEXT NOT NULL DEFAULT '';
ALTER TABLE pipeline ADD COLUMN error_parts TEXT NOT NULL DEFAULT '';
ALTER TABLE source_table ADD COLUMN error_parts TEXT NOT NULL DEFAULT '';
-- Only for the kind STATUS, whose detail is the job's error. Other events have the parts in their detail.
ALTER TABLE event ADD COLUMN error_parts TEXT NOT NULL DEFAULT '';
