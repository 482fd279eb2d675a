//go:build databases

package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/record"
)

func TestStringsThatAnArrayOfJSONParsesAreCounted(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE t (v jsonb[])")
	catalog := ""
	run := func(content record.Content) []report.Difference {
		in := jdbctest.SchemaOf("v array<string>")
		in.Catalog = catalog
		in.Columns[0].Content = content
		return writeAll(t, typedSink(t, true, db, in, generated), `+I|["{}", "1"]`, `+I|[" {}", "[1]", null]`, `+I|[]`)
	}
	if found := run(""); len(found) > 0 {
		t.Errorf("the strings of a file are reported as %+v", found)
	}
	catalog = "Postgres"
	if found := run(record.JSON); len(found) > 0 {
		t.Errorf("JSON values are reported as %+v", found)
	}
	reporttest.Remedy(t, report.ValuesChanged, run(""), func(d report.Difference) []report.Difference {
		wantDifference(t, d, "v", 1, "parsed as JSON")
		jdbctest.Exec(t, db, "DROP TABLE t", "CREATE TABLE t (v text[])")
		after := run("")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT v[2] FROM t WHERE v[1] = '{}'"), "1")
		return after
	})
}
