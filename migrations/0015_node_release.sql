-- readable from: 5

-- The release with which a master last saw each member, for the time in which the member is offline.
CREATE TABLE node_release (
  node_id TEXT PRIMARY KEY,
  name    TEXT NOT NULL
) STRICT;
