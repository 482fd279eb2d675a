//go:build databases

package sink

import (
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestPostgresSink(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		text      string
		guarantee plugin.Guarantee
	}{
		"Insert": {generated + "enable_upsert = false", plugin.AtLeastOnce},
		"Upsert": {generated + "primary_keys = [id]", plugin.Idempotent},
		"Ledger": {generated + "is_exactly_once = true", plugin.Ledger},
		"Query":  {"query = \"insert into t (name, id) values (:name, :id)\"\n is_exactly_once = true", plugin.Ledger},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			plugintest.Sink(t, func(t *testing.T) plugintest.SinkCase {
				db := jdbctest.PostgresDB(t)
				if name == "Query" {
					jdbctest.Exec(t, db, "CREATE TABLE t (id BIGINT, name TEXT)")
				}
				return plugintest.SinkCase{Guarantee: c.guarantee,
					New:   func(t *testing.T) plugin.Sink { return mustSink(t, db, plugintest.Schema(), c.text) },
					Names: func(t *testing.T) []string { return jdbctest.Rows(t, db, "SELECT name FROM t") }}
			})
		})
	}
}

func TestPostgresSource(t *testing.T) {
	t.Parallel()
	var all []string
	for _, s := range [][]string{
		jdbctest.PostgresSeries("byid", "id int PRIMARY KEY, name text, at timestamp", 5000, "i, 'n' || i, to_timestamp(i)"),
		jdbctest.PostgresSeries("bytext", "code text, v int", 500, "CASE WHEN i % 7 = 0 THEN NULL WHEN i % 2 = 1 THEN 'k' || (i / 10) ELSE 'K' || (i / 10) END, i"),
		jdbctest.PostgresSeries("byuuid", "id uuid PRIMARY KEY, v int", 500, "md5(i::text)::uuid, i"),
		jdbctest.PostgresSeries("byamount", "id numeric(10,2) PRIMARY KEY, v int", 500, "i / 4.0, i"),
		jdbctest.PostgresSeries("pair", "a int, b text, c int, PRIMARY KEY (a, b)", 900, "i % 30, 'b' || i, i"),
	} {
		all = append(all, s...)
	}
	db := jdbctest.PostgresDB(t, all...)
	for name, c := range map[string]struct {
		text string
		rows int
	}{
		"PrimaryKeyInRanges": {"table_path = byid\n split.size = 700", 5000},
		"UUIDs":              {"table_path = byuuid\n split.size = 100", 500},
		"Decimals":           {"table_path = byamount\n split.size = 100", 500},
		"PairKey":            {"table_path = pair\n split.size = 100", 900},
		"TextKeyWithNulls":   {"table_path = bytext\n partition_column = code\n split.size = 60", 500},
		"FixedRanges":        {"query = \"select * from byid where id % 2 = 0\"\n partition_column = id\n partition_num = 7", 2500},
		"FixedTextHash":      {"query = \"select code, v from bytext\"\n partition_column = code\n partition_num = 4", 500},
		"QueryOfOneTable":    {"query = \"select name, id from byid;\"\n split.size = 900", 5000},
		"SeveralTables":      {"table_list = [{table_path = byid}, {table_path = pair, query = \"select * from pair where a < 10\"}]", 5300},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			plugintest.Source(t, plugintest.SourceCase{Rows: c.rows,
				New: func(t *testing.T) plugin.Source { return mustSource(t, db, c.text) }})
			if got := jdbctest.Distinct(read(t, db, c.text)); len(got) != c.rows {
				t.Fatalf("%d distinct rows, want %d", len(got), c.rows)
			}
		})
	}
}

// copied copies a table with the job's own options on both sides, and returns the rows of the target.
func copied(t *testing.T, from, source, to, sink string) []string {
	t.Helper()
	s := mustSource(t, from, source)
	schema := s.Tables()[0]
	r, err := s.Reader(t.Context(), plugintest.Task(t, 1))
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	var batches []*record.Batch
	for _, split := range jdbctest.SplitsOf(t, s) {
		if err := r.Add(t.Context(), split); err != nil {
			t.Fatal(err)
		}
		for done := false; !done; {
			e, err := r.Poll(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if e.Batch != nil {
				done = e.Batch.To.Done
				batches = append(batches, e.Batch)
			}
		}
	}
	if err := write(t, mustSink(t, to, schema, sink), plugintest.Task(t, 1), batches...); err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(sink, "table = ")
	return read(t, to, "table_path = "+strings.Fields(table)[0])
}

func TestPostgresToSQLiteAndBack(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, jdbctest.PostgresSeries("t", "id int PRIMARY KEY, name varchar(20), amount numeric(10,2), at timestamptz, raw bytea", 1000,
		"i, 'n' || i, i / 8.0, to_timestamp(i), decode(md5(i::text), 'hex')")...)
	want := read(t, db, "table_path = t")
	if len(want) != 1000 {
		t.Fatalf("%d rows", len(want))
	}
	file := t.TempDir() + "/copy.db"
	jdbctest.WantRows(t, copied(t, db, "table_path = t", file, "generate_sink_sql = true\n table = copy"), want...)
	jdbctest.WantRows(t, copied(t, file, "table_path = copy", db, "generate_sink_sql = true\n table = back\n is_exactly_once = true"), want...)
	jdbctest.WantRows(t, copied(t, db, "table_path = back", db, "generate_sink_sql = true\n table = again\n batch_size = 100"), want...)
}

func TestPostgresAppliesChangesByKey(t *testing.T) {
	t.Parallel()
	schema := jdbctest.SchemaOf("id int", "name string")
	schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	db := jdbctest.PostgresDB(t)
	for _, text := range []string{generated, generated + "enable_upsert = false"} {
		jdbctest.Exec(t, db, "DROP TABLE IF EXISTS t")
		err := write(t, mustSink(t, db, schema, text), plugintest.Task(t, 1),
			batch(t, schema, "+I|1|a", "+I|2|b", "-U|1|a", "+U|1|A", "-D|2|b", "+I|3|c"))
		if err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT * FROM t ORDER BY id"), "1|A", "3|c")
	}
}

func TestPostgresSetsBadRowsAside(t *testing.T) {
	t.Parallel()
	schema := jdbctest.SchemaOf("id int", "name string")
	db := jdbctest.PostgresDB(t, "CREATE TABLE t (id int PRIMARY KEY, name varchar(3) NOT NULL)")
	task, bad := jdbctest.Tolerant(t)
	err := write(t, mustSink(t, db, schema, generated+"enable_upsert = false"), task,
		batch(t, schema, "+I|1|a", "+I|2|long", "+I|3|c", "+I|1|again", "+I|4|∅", "+I|5|a\x00b", "+I|6|f"))
	if err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT * FROM t ORDER BY id"), "1|a", "3|c", "6|f")
	if len(*bad) != 4 {
		t.Fatalf("%d rows were refused: %v", len(*bad), *bad)
	}
	jdbctest.WantError(t, (*bad)[0].Err, "too long", "table t")
}
