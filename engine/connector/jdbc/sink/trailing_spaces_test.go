//go:build databases

package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
)

func TestTrailingSpacesThatACharColumnLosesAreCounted(t *testing.T) {
	t.Parallel()
	const table = "CREATE TABLE t (v char(3))"
	for db, lost := range map[string]int64{jdbctest.PostgresDB(t, table): 1, jdbctest.MySQLDB(t, "mysql", table): 2} {
		padded := jdbctest.SchemaOf("v string")
		padded.Columns[0].Source = "character(3)"
		if found := writeAll(t, typedSink(t, true, db, padded, generated), "+I|a  "); len(found) > 0 {
			t.Errorf("the padding of the source is reported as %+v", found)
		}
		run := func() []report.Difference {
			return writeAll(t, typedSink(t, true, db, jdbctest.SchemaOf("v string"), generated), "+I|a", "+I| b", "+I|c ", "+I|dd ", "+I|∅")
		}
		reporttest.Remedy(t, report.ValuesChanged, run(), func(d report.Difference) []report.Difference {
			wantDifference(t, d, "v", lost, "end in spaces")
			jdbctest.Exec(t, db, "DROP TABLE t", "CREATE TABLE t (v varchar(3))")
			after := run()
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT concat(v, '.') FROM t WHERE v LIKE 'c%'"), "c .")
			return after
		})
	}
}
