package sqltext

import (
	"testing"
)

func TestOnlyStatementsWithoutAConditionEmptyATable(t *testing.T) {
	for script, want := range map[string]bool{
		`truncate table s.t`:                true,
		`SELECT 1; DELETE FROM "t";`:        true,
		`DROP TABLE IF EXISTS a, t`:         true,
		`DELETE FROM t WHERE day < now()`:   false,
		`TRUNCATE other.t; TRUNCATE t.log`:  false,
		`DROP INDEX i ON t -- TRUNCATE t`:   false,
		`TRUNCATE log; UPDATE t SET n = 0;`: false,
	} {
		if got := Empties(Scan(script, PostgreSQL), "s", "t"); got != want {
			t.Errorf("%s empties s.t: got %t, want %t", script, got, want)
		}
	}
}
