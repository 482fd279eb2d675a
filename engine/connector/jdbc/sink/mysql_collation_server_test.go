//go:build databases

package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

const keyCollation = "SELECT collation_name FROM information_schema.columns WHERE table_schema = DATABASE() AND column_name = 'k' AND table_name = "

func TestCreatedColumnsKeepTheirCollation(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ from, to, collation, want string }{
		{"mysql", "mysql", "utf8mb4_bin", "utf8mb4_bin"},
		{"mysql", "mysql", "utf8mb4_0900_as_cs", "utf8mb4_0900_as_cs"},
		{"mysql", "mariadb", "latin1_general_cs", "latin1_general_cs"},
		{"mysql", "mariadb", "utf8mb4_0900_as_cs", "utf8mb4_uca1400_nopad_as_cs"},
		{"mysql", "mariadb", "utf8mb4_0900_ai_ci", "utf8mb4_uca1400_nopad_ai_ci"},
		{"mysql", "mariadb", "utf8mb4_0900_bin", "utf8mb4_nopad_bin"},
		{"mariadb", "mysql", "utf8mb4_uca1400_ai_ci", "utf8mb4_unicode_520_ci"},
		{"mariadb", "mariadb", "utf8mb4_uca1400_as_cs", "utf8mb4_uca1400_as_cs"},
		{"mariadb", "mysql", "utf8mb4_general_ci", "utf8mb4_general_ci"},
		{"mariadb", "mysql", "utf8mb4_uca1400_nopad_as_cs", "utf8mb4_0900_as_cs"},
	} {
		t.Run(c.from+" to "+c.to+" "+c.collation, func(t *testing.T) {
			t.Parallel()
			from := jdbctest.MySQLDB(t, c.from, "CREATE TABLE t (k varchar(20) PRIMARY KEY, v int, note text, e enum('a','b')) COLLATE "+c.collation,
				"INSERT IGNORE INTO t (k, v) VALUES ('ab', 1), ('aB', 2), ('ab ', 3), ('áb', 4), ('ß', 5), ('ss', 6)")
			to := jdbctest.MySQLDB(t, c.to)
			copied(t, from, "table_path = t", to, "generate_sink_sql = true\n table = copy")
			jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT k, v FROM copy ORDER BY v"), jdbctest.Rows(t, from, "SELECT k, v FROM t ORDER BY v")...)
			jdbctest.WantRows(t, jdbctest.Rows(t, to, keyCollation+"'copy'"), c.want)
			const lookups = "SELECT CONCAT(k = 'AB', k = 'àb', k = 'ab  ', k = 'ss') FROM "
			jdbctest.WantRows(t, jdbctest.Rows(t, to, lookups+"copy ORDER BY v"), jdbctest.Rows(t, from, lookups+"t ORDER BY v")...)
			jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT DISTINCT collation_name FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 'copy' AND column_name <> 'v'"), c.want)
		})
	}
}

func TestKeysFromOtherDatabasesKeepTrailingSpaces(t *testing.T) {
	t.Parallel()
	schema := jdbctest.SchemaOf("k string", "v int")
	schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"k"}}
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		if err := write(t, mustSink(t, db, schema, generated), plugintest.Task(t, 1), batch(t, schema, "+I|a|1", "+I|a |2", "+I|a  |3", "-D|a  |3")); err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT v FROM t ORDER BY v"), "1", "2")
	})
}

// MODIFY COLUMN resets a collation that it does not repeat.
func TestAlteredColumnsKeepOrFollowTheirCollation(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE source (k varchar(20) COLLATE latin1_bin PRIMARY KEY)")
		schema := mustSource(t, db, "table_path = source").Tables()[0]
		s := mustSink(t, db, schema, "generate_sink_sql = true\n table = t")
		task := plugintest.Task(t, 1)
		if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), task); err != nil {
			t.Fatal(err)
		}
		w, err := plugin.OpenWriter(t.Context(), s, task, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		for _, step := range []struct{ source, collation, want string }{
			{"varchar(30)", "", "latin1_bin"},
			{"varchar(30)", "utf8mb4_bin", "utf8mb4_bin"},
			{"varchar(40)", "ascii_general_ci", "utf8mb4_bin"},
		} {
			c := schema.Columns[0]
			c.Source, c.Collation = step.source, step.collation
			change := &record.SchemaChange{Before: schema, After: schema.WithColumns([]record.Column{c}), Changes: []record.ColumnChange{{Kind: record.ModifyColumn, OldName: "k", Column: c}}}
			if err := w.(plugin.SchemaChanger).ChangeSchema(t.Context(), 0, change); err != nil {
				t.Fatal(err)
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, db, keyCollation+"'t' AND column_type = '"+step.source+"'"), step.want)
		}
	})
}

func TestAStreamReportsTheNearestCollationOfItsKey(t *testing.T) {
	t.Parallel()
	from := jdbctest.MySQLDB(t, "mysql", "CREATE TABLE t (k varchar(9) COLLATE utf8mb4_0900_ai_ci, same varchar(9) COLLATE utf8mb4_general_ci, PRIMARY KEY (k, same))")
	s := mustSink(t, jdbctest.MySQLDB(t, "mariadb"), mustSource(t, from, "table_path = t").Tables()[0], "generate_sink_sql = true\n table = t")
	s.(*sink).block.streaming = true
	task := plugintest.Task(t, 1)
	task.Differences = new(report.Set)
	if err := write(t, s, task); err != nil {
		t.Fatal(err)
	}
	if found := task.Differences.List(); len(found) != 1 || found[0].Code != report.KeysMayMerge || found[0].Column != "k" {
		t.Errorf("the report has %+v", found)
	}
}

func TestASimilarCollationIgnoresCaseButMergesNoKeys(t *testing.T) {
	t.Parallel()
	from := jdbctest.MySQLDB(t, "mariadb", `CREATE TABLE t (k varchar(9) PRIMARY KEY, u varchar(9) UNIQUE,
		p varchar(9) COLLATE utf8mb4_uca1400_persian_ai_ci UNIQUE) COLLATE utf8mb4_general_nopad_ci`,
		"INSERT INTO t VALUES ('ß', 'a', 'a'), ('ss', 'b', 'b')")
	to := jdbctest.MySQLDB(t, "mysql")
	copied(t, from, "table_path = t", to, "generate_sink_sql = true\n table = t")
	jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT CONCAT(k, u = 'Á', p = 'Á') FROM t ORDER BY u"), "ß11", "ss00")
}
