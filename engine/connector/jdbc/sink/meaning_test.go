package sink

import (
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/generic"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/connector/jdbc/postgres"
	"seikan/engine/connector/jdbc/sqlite"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
)

func TestTablesOfTypesAreConsistent(t *testing.T) {
	t.Parallel()
	for _, types := range append(generic.Types(), postgres.Types, postgres.CockroachTypes, postgres.RedshiftTypes,
		mysql.Types, mysql.DorisTypes, mysql.StarRocksTypes, sqlite.Types) {
		if err := types.Validate(); err != nil {
			t.Error(err)
		}
	}
}

func TestRepeatedKeysOfJSONObjects(t *testing.T) {
	t.Parallel()
	for document, distinct := range map[string]bool{
		`{"a":1,"b":{"a":2},"c":[{"a":1},{"a":1}]}`: true,
		`{"a":"\"a\":{","b":"}"}`:                   true,
		`["a","a"]`:                                 true,
		`{"a":1,"b":{},"a":2}`:                      false,
		`[{"x":{"a" :1,"\u0061":2}}]`:               false,
	} {
		if got := hasDistinctKeys([]byte(document)); got != distinct {
			t.Errorf("%s: distinct is %t", document, got)
		}
	}
}

func TestNumbersInAnExistingTextColumnAreADifference(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER, v TEXT)")
	if found := writeDifferences(t, db, "date", generated, "+I|1|2024-02-29"); len(found) > 0 {
		t.Errorf("SQLite keeps dates as text, but the differences are %+v", found)
	}
	run := func() []report.Difference { return writeDifferences(t, db, "decimal(6,2)", generated, "+I|1|9.55") }
	reporttest.Remedy(t, report.TypePoorer, run(), func(d report.Difference) []report.Difference {
		if !strings.Contains(d.Remedy, "DECIMAL(6,2)") {
			t.Errorf("the remedy is %q", d.Remedy)
		}
		jdbctest.Exec(t, db, "DROP TABLE t", "CREATE TABLE t (id INTEGER, v DECIMAL(6,2))")
		after := run()
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*) FROM t WHERE v > 100"), "0")
		return after
	})
}
