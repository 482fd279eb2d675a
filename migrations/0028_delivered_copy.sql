-- readable from: 5

-- Copies of the objects in which the checkpoint storage keeps cursors and lists of delivered files, so that backups include them.
-- The pieces of an object are written from the last to the first: it exists once it has piece 0.
CREATE TABLE delivered_copy (
  name  TEXT NOT NULL,
  piece INTEGER NOT NULL,
  data  BLOB NOT NULL,
  PRIMARY KEY (name, piece)
) STRICT;
