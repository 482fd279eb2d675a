//go:build databases

package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/postgres"
	"seikan/engine/record"
)

func TestEachOfSeveralTablesGetsItsOwnBulkWriter(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE plain (id int)", "CREATE VIEW viewed AS SELECT * FROM plain", "CREATE TABLE other (code int)",
		"CREATE TABLE ruled (id int)", "CREATE RULE r AS ON INSERT TO ruled DO INSTEAD NOTHING", "CREATE TABLE last (id bigint)")
	conn, err := jdbctest.Pool(t, db).Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	d := postgres.New(&jdbcurl.Target{Product: jdbcurl.PostgreSQL})
	input := &record.Schema{Columns: []record.Column{{Name: "id", Type: record.Of(record.Int)}}}
	var targets []*dialect.Target
	for _, name := range []string{"viewed", "plain", "missing", "other", "ruled", "last"} {
		targets = append(targets, &dialect.Target{Dialect: d, Input: input, Path: record.TablePath{Table: name}, Columns: []string{"id"}})
	}
	tables, err := d.Abilities().QuickCatalog.BulkAll(t.Context(), conn, targets)
	if err != nil {
		t.Fatal(err)
	}
	for i, target := range targets {
		name := target.Path.Table
		if want := name == "plain" || name == "last"; (tables[i] != nil) != want {
			t.Errorf("table %s has a bulk writer: %t, want %t", name, !want, want)
		}
	}
}

func TestAConnectionRemembersOnlyBuiltInTypes(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t)
	conn, err := jdbctest.Pool(t, db).Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	d := postgres.New(&jdbcurl.Target{Product: jdbcurl.PostgreSQL}).Abilities().NativeDeclarer
	columns := make([]record.Column, 2)
	columns[0].Source = "numeric(12,2)"
	columns[1].Source = "mood"
	for _, step := range [][2]string{{"SELECT 1", "text"}, {"CREATE TYPE mood AS ENUM ()", "mood"}, {"DROP TYPE mood", "text"}} {
		jdbctest.Exec(t, db, step[0])
		types, err := d.DeclareNative(t.Context(), conn, columns, func(_, _, _ string) {})
		if err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, types, "numeric(12,2)", step[1])
	}
}
