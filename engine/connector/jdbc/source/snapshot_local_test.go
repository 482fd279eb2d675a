package source

import (
	"testing"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/jdbctest"
)

func TestASnapshotThatCannotBeShared(t *testing.T) {
	t.Parallel()
	_, err := openSource(t, jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY)"), "table_path = t\n consistent_snapshot = true")
	jdbctest.WantError(t, err, "consistent_snapshot", "SQLite cannot share")
	values := jdbctest.Options(t, Spec(), "jdbc:mysql://db.example/shop", "table_path = t\n consistent_snapshot = true\n max_connections = 2")
	c, d, err := connection.Parse(jdbctest.Job(t), values, false)
	if err != nil {
		t.Fatal(err)
	}
	c.Readers = 2
	jdbctest.WantError(t, canShare(d, c, values, 3), "max_connections", "each of the 3 readers")
}
