//go:build databases

package source

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/postgres"
)

// TestRangesOfScatteredRowsAreLarge: each range would read most pages of the table.
func TestRangesOfScatteredRowsAreLarge(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, append(jdbctest.PostgresSeries("t", "id int PRIMARY KEY, code uuid", 5000, "i, md5(i::text)::uuid"), "ANALYZE t")...)
	conn, err := jdbctest.Pool(t, db).Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for column, want := range map[string]int64{"id": 100000, "code": 500000} {
		s := mustSource(t, db, "table_path = t\n partition_column = "+column).(*Source)
		p := planner{dialect: postgres.New(&jdbcurl.Target{Product: jdbcurl.PostgreSQL}), conn: conn, table: s.tables[0], options: splitting{parallelism: 2}}
		if size, err := p.size(t.Context(), 1000000); err != nil || size != want {
			t.Errorf("ranges by %s have %d rows, want %d (%v)", column, size, want, err)
		}
	}
}
