-- readable from: 5

-- JSON: the parts of the cause, and what the alert awaits. Empty if an older program has written the row.
ALTER TABLE alert ADD COLUMN detail TEXT NOT NULL DEFAULT '';
