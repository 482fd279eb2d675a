//go:build databases

package wholedatabase

import "testing"

func TestVerifyComparesTheOperatorsOfChecksBetweenEngines(t *testing.T) {
	t.Parallel()
	table := func(condition string) string {
		return "CREATE TABLE t (id int PRIMARY KEY, n int, m int, CONSTRAINT positive CHECK (" + condition + "))"
	}
	source := newDatabase(t, "postgres", table("n > 0 AND n <= m"))
	for condition, code := range map[string]int{"m >= n AND 0 < n": 0, "NOT (n <= 0 OR n > m)": 0, "n >= 0 AND n <= m": 1, "n > 0 AND m <= n": 1} {
		seikan(t, t.TempDir(), code, "verify", source.url, newDatabase(t, "mariadb", table(condition)).url, "--schema")
	}
}
