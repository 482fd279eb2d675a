//go:build databases

package sink

import (
	"fmt"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
)

func TestRoundedValuesOfACustomQueryAreCounted(t *testing.T) {
	t.Parallel()
	const table = "CREATE TABLE t (id bigint, v decimal(9,1), wide decimal(9,2))"
	const merge = "merge into t using %s on t.id = s.id when matched then update set v = s.n when not matched then insert (id) values (s.id)"
	pg := jdbctest.PostgresDB(t, table, "INSERT INTO t (id) VALUES (1), (2)")
	my := jdbctest.MySQLDB(t, "mariadb", table)
	for _, c := range []struct {
		db, query string
		rounds    bool
	}{
		{pg, "update t set v = :v where id = :id", true},
		{pg, "update t set wide = :v where id = :id and v <> :v", false},
		{pg, "update t set v = round(:v::numeric, 1) where id = :id", false},
		{pg, fmt.Sprintf(merge, "(values (?::bigint, ?::numeric)) s (id, n)"), true},
		{pg, fmt.Sprintf(merge, "(select ?::bigint as id, ?::numeric as n) s"), true},
		{pg, "insert into t (id, wide, v) select :id::bigint, 0, :v::numeric where true", true},
		{my, "insert into t values (?, ?, 0)", true},
		{my, "insert into t values (?, 0, ?)", false},
		{my, "insert into t set id = ?, v = ?", true},
	} {
		found := writeDifferences(t, c.db, "decimal(9,2)", fmt.Sprintf("query = %q", c.query), "+I|1|1.25", "+I|2|1.5")
		isCounted := len(found) == 1 && found[0].Code == report.ValuesRounded && found[0].Count == 1
		if isCounted != c.rounds || (!c.rounds && len(found) > 0) {
			t.Errorf("%s: %+v", c.query, found)
		}
	}
}
