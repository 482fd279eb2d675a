//go:build databases

package sink

import (
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// TestPgBouncer writes and reads through PgBouncer, which gives each transaction another connection.
func TestPgBouncer(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		text      string
		guarantee plugin.Guarantee
	}{
		"Upsert": {generated + "primary_keys = [id]\n is_exactly_once = false", plugin.Idempotent},
		"Ledger": {generated + "is_exactly_once = true", plugin.Ledger},
		"Query":  {"query = \"insert into t (name, id) values (:name, :id)\"\n is_exactly_once = true", plugin.Ledger},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			plugintest.Sink(t, func(t *testing.T) plugintest.SinkCase {
				db := jdbctest.PostgresOf(t, "pgbouncer")
				if name == "Query" {
					jdbctest.Exec(t, db, "CREATE TABLE t (id BIGINT, name TEXT)")
				}
				return plugintest.SinkCase{Guarantee: c.guarantee,
					New:   func(t *testing.T) plugin.Sink { return mustSink(t, db, plugintest.Schema(), c.text) },
					Names: func(t *testing.T) []string { return jdbctest.Rows(t, db, "SELECT name FROM t") }}
			})
		})
	}
	t.Run("Source", func(t *testing.T) {
		t.Parallel()
		db := jdbctest.PostgresOf(t, "pgbouncer", jdbctest.PostgresSeries("t", "id int PRIMARY KEY, name text, at timestamptz", 2000, "i, 'n' || i, to_timestamp(i)")...)
		plugintest.Source(t, plugintest.SourceCase{Rows: 2000, New: func(t *testing.T) plugin.Source { return mustSource(t, db, "table_path = t\n split.size = 300") }})
		others := strings.Replace(db, "currentSchema", "ApplicationName", 1)
		jdbctest.WantRows(t, jdbctest.Rows(t, others, "SHOW search_path"), `"$user", public`) // of other clients
	})
}
