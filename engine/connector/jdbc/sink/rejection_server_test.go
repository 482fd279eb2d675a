//go:build databases

package sink

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/plugintest"
)

// forViewers returns the error of a writer as a user gets it who may not see rows.
func forViewers(err error) error { return advice.Of(advice.WhileHandlingRows(err)).WithoutRows() }

func TestAFailureNamesItsRow(t *testing.T) {
	t.Parallel()
	t.Run("sqlite", func(t *testing.T) { namesItsRow(t, jdbctest.SQLiteFile(t)) })
	t.Run("postgres", func(t *testing.T) { namesItsRow(t, jdbctest.PostgresDB(t)) })
	jdbctest.OnMySQL(t, namesItsRow)
}

func namesItsRow(t *testing.T, db string) {
	jdbctest.Exec(t, db, "CREATE TABLE people (id int PRIMARY KEY, name varchar(5) NOT NULL UNIQUE CHECK (length(name) <= 5))")
	in := jdbctest.SchemaOf("id int", "name string")
	for _, mode := range []string{"enable_upsert = false", "primary_keys = [id]", "data_save_mode = DROP_DATA"} {
		for value, shown := range map[string]string{"far too much": `"far too much"`, "∅": "NULL", "n17": `"n17"`} {
			t.Run(fmt.Sprint(mode, "/", value), func(t *testing.T) {
				s := mustSink(t, db, in, "generate_sink_sql = true\n table = people\n"+mode)
				err := write(t, s, plugintest.Task(t, 1), batch(t, in, many(50, map[int]string{30: "+I|987654|" + value})...))
				jdbctest.WantError(t, err, "people: ", "key id = 987654", "column name", shown+")")
				if strings.Contains(err.Error(), "seikan_") || strings.Count(err.Error(), "writing table") != 1 {
					t.Errorf("the table is not named once, by the user's name: %v", err)
				}
				public := forViewers(err)
				jdbctest.WantError(t, public, "people: ", "rejected the row", "column name")
				if strings.Contains(public.Error(), value) || strings.Contains(public.Error(), "987654") {
					t.Errorf("viewers see the row: %v", public)
				}
			})
		}
	}
}

func TestANULCharacterNamesItsRowAndTheOption(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t)
	jdbctest.Exec(t, db, "CREATE TABLE people (id int PRIMARY KEY, name text)")
	in := jdbctest.SchemaOf("id int", "name string")
	s := mustSink(t, db, in, "generate_sink_sql = true\n table = people")
	err := write(t, s, plugintest.Task(t, 1), batch(t, in, many(50, map[int]string{30: "+I|987654|a\x00b"})...))
	jdbctest.WantError(t, err, "key id = 987654", "remove_nul_characters = true")
}

func TestViewersReadWhyAWriteIsDenied(t *testing.T) {
	t.Parallel()
	const create = "CREATE TABLE t (id int PRIMARY KEY, name text)"
	failure := func(t *testing.T, db string) error {
		in := jdbctest.SchemaOf("id int", "name string")
		s := mustSink(t, db, in, generated+"primary_keys = [id]")
		public := forViewers(write(t, s, plugintest.Task(t, 1), batch(t, in, many(50, map[int]string{0: "+I|0|private"})...)))
		if strings.Contains(public.Error(), "private") {
			t.Errorf("viewers see the row: %v", public)
		}
		return public
	}
	t.Run("postgres", func(t *testing.T) {
		db := jdbctest.PostgresDB(t, create)
		jdbctest.WantError(t, failure(t, as(t, db, "reader")), "writing table", "permission denied for table t", "needs GRANT")
		jdbctest.Exec(t, db, "CREATE FUNCTION deny() RETURNS trigger LANGUAGE plpgsql AS "+
			"'BEGIN RAISE insufficient_privilege USING MESSAGE = NEW.name; END'",
			"CREATE TRIGGER deny BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION deny()", "ALTER TABLE t ENABLE ALWAYS TRIGGER deny")
		jdbctest.WantError(t, failure(t, db), "writing table", "withheld")
	})
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		address, _, _ := strings.Cut(db, "?")
		user := address[strings.LastIndexByte(address, '/')+1:]
		jdbctest.Exec(t, db, create, "CREATE USER "+user+" IDENTIFIED BY 'another'", "GRANT SELECT ON t TO "+user)
		t.Cleanup(func() { jdbctest.Exec(t, db, "DROP USER "+user) })
		jdbctest.WantError(t, failure(t, address+"?user="+user+"&password=another"), "writing table", "command denied", "needs GRANT")
	})
}

func TestAConstraintOfPostgreSQLNamesItsValue(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE names (name text PRIMARY KEY)")
	in := jdbctest.SchemaOf("id int", "name string")
	for _, c := range []struct{ constraint, mode, want string }{
		{"CONSTRAINT picky CHECK (name <> 'private')", "", `column name = "private"`},
		{"CONSTRAINT picky CHECK (name <> 'private')", "data_save_mode = DROP_DATA", `column name = "private"`},
		{"REFERENCES names DEFERRABLE INITIALLY DEFERRED", "single_transaction = true", "Key (name)=(private)"},
		{"REFERENCES names DEFERRABLE INITIALLY DEFERRED", "", "private"},
		{"REFERENCES names", "data_save_mode = DROP_DATA", "private"},
	} {
		jdbctest.Exec(t, db, "DROP TABLE IF EXISTS t", "CREATE TABLE t (id int, name text "+c.constraint+")", "INSERT INTO t VALUES (0)")
		err := write(t, mustSink(t, db, in, generated+c.mode), plugintest.Task(t, 1), batch(t, in, "+I|1|private"))
		jdbctest.WantError(t, err, c.want)
		if public := forViewers(err); strings.Contains(public.Error(), "private") {
			t.Errorf("viewers see the row: %v", public)
		}
	}
}
