//go:build databases

package sink

import (
	"regexp"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// as returns the URL for another user, whom it creates without any privilege but to use the schema.
func as(t testing.TB, db, user string) string {
	t.Helper()
	schema := db[strings.LastIndexByte(db, '=')+1:]
	user = schema + "_" + user
	jdbctest.Exec(t, db, "CREATE ROLE "+user+" LOGIN PASSWORD 'another'", "GRANT USAGE ON SCHEMA "+schema+" TO "+user)
	t.Cleanup(func() { jdbctest.Exec(t, db, "DROP OWNED BY "+user, "DROP ROLE "+user) })
	return regexp.MustCompile("user=[^&]*&password=[^&]*").ReplaceAllLiteralString(db, "user="+user+"&password=another")
}

func TestPostgresErrorsSayWhatToDo(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE orders (id int PRIMARY KEY, name text)", "CREATE TABLE t (\"ID\" int PRIMARY KEY, name text)")
	wrong := regexp.MustCompile("password=[^&]*").ReplaceAllLiteralString(db, "password=s3cret")
	_, err := openSource(t, wrong, "table_path = orders")
	jdbctest.WantError(t, err, "password authentication failed", "check the options user and password")
	if (!retry.IsPermanent(err) && !strings.Contains(err.Error(), "test.conf")) || strings.Contains(err.Error(), "s3cret") {
		t.Errorf("the job would try again, or the password is shown: %v", err)
	}
	_, err = openSource(t, strings.Replace(db, "/parts?", "/nowhere?", 1), "table_path = orders")
	jdbctest.WantError(t, err, "nowhere", "the url option names the database")
	_, err = openSource(t, db, "table_path = order")
	jdbctest.WantError(t, err, "table order not found", "did you mean orders?")
	_, err = openSource(t, db, "query = \"select * from orders where nme = 'a'\"")
	jdbctest.WantError(t, err, "query", "nme")

	_, err = openSource(t, db, "table_path = elsewhere.public.orders")
	jdbctest.WantError(t, err, "table_path")
	_, err = openSink(t, db, jdbctest.SchemaOf("id int"), generated+"database = elsewhere")
	jdbctest.WantError(t, err, "database", "not elsewhere")

	reader := as(t, db, "reader")
	s := mustSource(t, reader, "table_path = orders") // the catalog is open to everyone
	_, err = s.Enumerator(t.Context(), plugintest.Task(t, 1), nil)
	if err == nil {
		_, err = jdbctest.ReadAll(t, s, plugintest.Task(t, 1), plugin.Split{ID: "x", Table: "orders", Data: []byte("{}")})
	}
	jdbctest.WantError(t, err, "permission denied for table orders", "GRANT SELECT ON TABLE orders")
	schema := jdbctest.SchemaOf("id int", "name string")
	for text, want := range map[string]string{
		"generate_sink_sql = true\n table = orders\n enable_upsert = false": "GRANT INSERT ON TABLE orders",
		"generate_sink_sql = true\n table = created":                        "GRANT USAGE, CREATE ON SCHEMA",
	} {
		err = write(t, mustSink(t, reader, schema, text), plugintest.Task(t, 1), batch(t, schema, "+I|1|a"))
		jdbctest.WantError(t, err, "permission denied", want)
	}
	err = write(t, mustSink(t, db, schema, generated), plugintest.Task(t, 1), batch(t, schema, "+I|1|a"))
	jdbctest.WantError(t, err, "no column id", "same case", "field_ide")
}

func TestPostgresWithoutTemporaryTables(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE t (id int PRIMARY KEY, name text)", "INSERT INTO t VALUES (3, 'old')", "CREATE DATABASE "+"x"+strings.ReplaceAll(t.Name(), "/", ""))
	name := strings.ToLower("x" + t.Name())
	t.Cleanup(func() { jdbctest.Exec(t, db, "DROP DATABASE "+name) })
	other := strings.Replace(db, "/parts?", "/"+name+"?", 1)
	schema := db[strings.LastIndexByte(db, '=')+1:]
	jdbctest.Exec(t, other, "CREATE SCHEMA "+schema, "CREATE TABLE t (id int PRIMARY KEY, name text)", "INSERT INTO t VALUES (3, 'old')", "REVOKE TEMPORARY ON DATABASE "+name+" FROM PUBLIC")
	writer := as(t, other, "writer")
	jdbctest.Exec(t, other, "GRANT SELECT, INSERT, UPDATE ON t TO "+schema+"_writer")
	in := jdbctest.SchemaOf("id int", "name string")
	if err := write(t, mustSink(t, writer, in, generated+"primary_keys = [id]"), plugintest.Task(t, 1), batch(t, in, many(50, nil)...)); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, other, "SELECT count(*), count(*) FILTER (WHERE name = 'n3') FROM t"), "50|1")
	if err := write(t, mustSink(t, writer, in, generated+"primary_keys = [id]"), plugintest.Task(t, 1), batch(t, in, largeUpdates()...)); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, other, "SELECT count(*), min(length(name)) FROM t"), "64|102400")
}
