//go:build databases

package sink

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

func TestMySQLSink(t *testing.T) {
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
				db := jdbctest.MySQLDB(t, "mysql")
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

func TestMySQLSource(t *testing.T) {
	t.Parallel()
	var all []string
	for _, s := range [][]string{
		jdbctest.MySQLSeries("byid", "id int PRIMARY KEY, name text, at datetime", 900, "i, CONCAT('n', i), from_unixtime(i)"),
		jdbctest.MySQLSeries("bytext", "code varchar(20), v int", 500, "CASE WHEN i % 7 = 0 THEN NULL WHEN i % 2 = 1 THEN CONCAT('k', i DIV 10) ELSE CONCAT('K', i DIV 10) END, i"),
		jdbctest.MySQLSeries("byhash", "id binary(16) PRIMARY KEY, v int", 500, "UNHEX(MD5(i)), i"),
		jdbctest.MySQLSeries("byamount", "id decimal(30,2) PRIMARY KEY, v int", 500, "12345678901234567890 + i / 4.0, i"),
		jdbctest.MySQLSeries("byhuge", "id bigint unsigned PRIMARY KEY, v int", 500, "18446744073709551615 - i, i"),
		jdbctest.MySQLSeries("accents", "v int, word varchar(20) CHARACTER SET latin1", 300, "i, ELT(1 + i % 5, 'e', 'é', 'E', 'ë', 'f')"),
		jdbctest.MySQLSeries("pair", "a int, b varchar(20), c int, PRIMARY KEY (a, b)", 900, "i % 30, CONCAT('b', i), i"),
	} {
		all = append(all, s...)
	}
	db := jdbctest.MySQLDB(t, "mysql", all...)
	for name, c := range map[string]struct {
		text string
		rows int
	}{
		"PrimaryKeyInRanges": {"table_path = byid\n split.size = 200", 900},
		"Hashes":             {"table_path = byhash\n split.size = 100", 500},
		"Decimals":           {"table_path = byamount\n split.size = 100", 500},
		"Unsigned":           {"table_path = byhuge\n split.size = 100", 500},
		"PairKey":            {"table_path = pair\n split.size = 100", 900},
		"TextKeyWithNulls":   {"table_path = bytext\n partition_column = code\n split.size = 60", 500},
		"TextsThatLookEqual": {"table_path = accents\n partition_column = word", 300},
		"FixedRanges":        {"query = \"select * from byid where id % 2 = 0\"\n partition_column = id\n partition_num = 7", 450},
		"FixedTextHash":      {"query = \"select code, v from bytext\"\n partition_column = code\n partition_num = 4", 500},
		"QueryOfOneTable":    {"query = \"select name, id from byid;\"\n split.size = 400", 900},
		"SeveralTables":      {"table_list = [{table_path = byid}, {table_path = pair, query = \"select * from pair where a < 10\"}]", 1200},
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

func TestMySQLToSQLiteAndBack(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, jdbctest.MySQLSeries("t", "id int PRIMARY KEY, name varchar(20), amount numeric(10,2), at datetime(3), raw varbinary(20)", 1000,
			"i, CONCAT('n\\'\\\\', i), i / 8.0, from_unixtime(i), UNHEX(MD5(i))")...)
		want := read(t, db, "table_path = t")
		if len(want) != 1000 {
			t.Fatalf("%d rows", len(want))
		}
		file := t.TempDir() + "/copy.db"
		jdbctest.WantRows(t, copied(t, db, "table_path = t", file, "generate_sink_sql = true\n table = copy"), want...)
		jdbctest.WantRows(t, copied(t, file, "table_path = copy", db, "generate_sink_sql = true\n table = back\n is_exactly_once = true"), want...)
		jdbctest.WantRows(t, copied(t, db, "table_path = back", db, "generate_sink_sql = true\n table = again\n batch_size = 100"), want...)
	})
}

func TestMySQLAppliesChangesByKey(t *testing.T) {
	t.Parallel()
	schema := jdbctest.SchemaOf("id int", "name string")
	schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		for _, text := range []string{generated, generated + "enable_upsert = false"} {
			jdbctest.Exec(t, db, "DROP TABLE IF EXISTS t")
			err := write(t, mustSink(t, db, schema, text), plugintest.Task(t, 1),
				batch(t, schema, "+I|1|a", "+I|2|b", "-U|1|a", "+U|1|A", "-D|2|b", "+I|3|c"))
			if err != nil {
				t.Fatal(err)
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT * FROM t ORDER BY id"), "1|A", "3|c")
		}
	})
}

func TestMySQLSetsBadRowsAside(t *testing.T) {
	t.Parallel()
	schema := jdbctest.SchemaOf("id int", "name string")
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		for _, n := range []int{8, 2500} { // by single statements, and by those with many rows
			jdbctest.Exec(t, db, "DROP TABLE IF EXISTS t", "CREATE TABLE t (id int PRIMARY KEY, name varchar(5) NOT NULL, CHECK (name <> 'no'))")
			task, bad := jdbctest.Tolerant(t)
			lines := many(n, map[int]string{2: "+I|2|far too long", 3: "+I|1|again", 4: "+I|4|∅", n - 2: "+I|60|no", n - 1: "+I|99999|too long, too"})
			if err := write(t, mustSink(t, db, schema, generated+"enable_upsert = false"), task, batch(t, schema, lines[:n/2]...), batch(t, schema, lines[n/2:]...)); err != nil {
				t.Fatal(err)
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*) FROM t"), fmt.Sprint(n-5))
			if len(*bad) != 5 {
				t.Fatalf("%d rows were refused: %v", len(*bad), *bad)
			}
			jdbctest.WantError(t, (*bad)[0].Err, "too long", "table t")
			if strings.Contains((*bad)[0].Err.Error(), "n1'") {
				t.Errorf("the error has other rows: %v", (*bad)[0].Err)
			}
		}
	})
}

func TestMySQLDoesNotReplaceAnotherRow(t *testing.T) {
	t.Parallel()
	schema := jdbctest.SchemaOf("id int", "name string")
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, name varchar(20) UNIQUE)", "INSERT INTO t VALUES (1, 'a'), (2, 'b')")
		task, bad := jdbctest.Tolerant(t)
		if err := write(t, mustSink(t, db, schema, generated+"primary_keys = [id]"), task, batch(t, schema, "+I|1|A", "+I|3|b", "+I|4|d")); err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT * FROM t ORDER BY id"), "1|A", "2|b", "4|d")
		if len(*bad) != 1 {
			t.Fatalf("%d rows were refused", len(*bad))
		}
		jdbctest.WantError(t, (*bad)[0].Err, "another row has the same value in a different unique key")
	})
}

// A table that others refer to, or that has triggers, keeps them.
func TestMySQLReplacesRowsOfConnectedTables(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, name varchar(20), twice int AS (id * 2) STORED)", "INSERT INTO t (id, name) VALUES (1, 'old'), (9, 'gone')",
			"CREATE TABLE part (t int, FOREIGN KEY (t) REFERENCES t (id))", "INSERT INTO part VALUES (1)", "CREATE TABLE log (id int)",
			"CREATE TRIGGER w AFTER INSERT ON t FOR EACH ROW INSERT INTO log VALUES (new.id)")
		s := mustSink(t, db, plugintest.Schema(), dropping)
		a := start(t, s, "1", 0, nil)
		first := a.prepare(record.Checkpoint, 0, 2)
		a.commit(first)
		a.commit(first)
		a.commit(a.prepare(record.CompletedPoint, 2, 3))
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id, twice FROM t ORDER BY id"), "1|2", "2|4", "3|6")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT t FROM part"), "1")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM log WHERE id > 1 ORDER BY id"), "2", "3")
		noTraces(t, db)
		again := mustSink(t, db, plugintest.Schema(), generated+"schema_save_mode = RECREATE_SCHEMA")
		b := start(t, again, "2", 0, nil)
		jdbctest.WantError(t, b.committer.Commit(t.Context(), b.prepare(record.CompletedPoint, 0, 1)), "foreign keys", savemode.DropData)
	})
}
