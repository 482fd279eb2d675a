package jdbc

import (
	"testing"
)

func TestASnapshotThatCannotBeShared(t *testing.T) {
	t.Parallel()
	_, err := openSource(t, plain(t, "CREATE TABLE t (id INTEGER PRIMARY KEY)"), "table_path = t\n consistent_snapshot = true")
	wantError(t, err, "consistent_snapshot", "SQLite cannot share")
	values := options(t, sourceSpec(), "jdbc:mysql://db.example/shop", "table_path = t\n consistent_snapshot = true\n max_connections = 2")
	c, d, err := connectionOf(job(t), values, false)
	if err != nil {
		t.Fatal(err)
	}
	c.readers = 2
	wantError(t, canShare(d, c, values, 3), "max_connections", "each of the 3 readers")
}
