//go:build databases

package sink

import (
	"fmt"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
)

func TestPostgresInfinityAndNaNArriveInColumnsOfOtherTypes(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	db := jdbctest.PostgresDB(t)
	for i, c := range []struct{ from, to, a, b string }{
		{"numeric(5,2)", "numeric(8,1)", "NaN", "NaN"},
		{"numeric(30,2)", "float8", "NaN", "NaN"},
		{"numeric", "real", "Infinity", "NaN"},
		{"float8", "numeric", "-Infinity", "NaN"},
		{"timestamp", "timestamp(0)", "infinity", "-infinity"},
		{"timestamp", "date", "infinity", "-infinity"},
		{"timestamptz", "date", "infinity", "-infinity"},
		{"timestamptz", "timestamp(3)", "infinity", "-infinity"},
		{"timestamp", "timestamptz", "infinity", "-infinity"},
		{"date", "timestamptz", "infinity", "-infinity"},
	} {
		jdbctest.Exec(t, db, fmt.Sprintf("CREATE TABLE a%[1]d AS SELECT n, (ARRAY['%[4]s', '%[5]s'])[n %% 2 + 1]::%[2]s AS v FROM generate_series(1, %[6]d) n; CREATE TABLE b%[1]d (n int, v %[3]s)",
			i, c.from, c.to, c.a, c.b, minBulk))
		for _, run := range []struct{ condition, zone string }{{"n <= 2", ""}, {"true", ""}, {"true", "&options=-c%20TimeZone=Asia/Tokyo"}} { // statements, and COPY
			s := pgVerbatim(t, db, fmt.Sprintf("table_path = a%d\nwhere_condition = \"where %s\"", i, run.condition))
			rejected, _ := pgCopyTo(t, s, db+run.zone, fmt.Sprint("generate_sink_sql = true\ntable = b", i))
			jdbctest.WantRows(t, rejected)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, fmt.Sprintf("SELECT count(*) FROM a%[1]d a JOIN b%[1]d b ON a.n = b.n AND a.v::text = b.v::text", i)), fmt.Sprint(2+2*minBulk))
	}
}
