-- readable from: 5

-- The members of a cluster in which not every node holds a replica. Raft's configuration says which of them hold one.
-- The first row raises readable_from to 25, because older programs would overlook the others.
CREATE TABLE member (
  node_id TEXT PRIMARY KEY,
  addr    TEXT NOT NULL
) STRICT;
