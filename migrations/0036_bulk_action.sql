-- readable from: 5

-- What actions on several saved jobs have done, so that a client that has missed the answer can repeat its request. id is chosen by
-- the client. An action has a row for each of its writes, and result is JSON. Rows go after a day.
CREATE TABLE bulk_action (
  id     TEXT NOT NULL,
  action TEXT NOT NULL,
  actor  TEXT NOT NULL,
  at_ms  INTEGER NOT NULL,
  result TEXT NOT NULL
) STRICT;

CREATE INDEX bulk_action_by_id ON bulk_action (id);
CREATE INDEX bulk_action_by_time ON bulk_action (at_ms);
