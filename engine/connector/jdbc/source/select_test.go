//go:build databases

package source

import (
	"fmt"
	"slices"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// TestPartsOfATable: what a split has can be read from a copy in any database, and so can the rows with some keys.
func TestPartsOfATable(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const columns = " (id BIGINT PRIMARY KEY, name VARCHAR(20), amount DECIMAL(20,0), day DATE)"
	create := []string{"CREATE TABLE t" + columns}
	for i := range 25 {
		create = append(create, fmt.Sprintf("INSERT INTO t VALUES (%d, 'n%d', %d, '2024-12-%02d')", i*2, i, i, i+1))
	}
	copies := map[string]string{"PostgreSQL": jdbctest.PostgresDB(t, create...), "MariaDB": jdbctest.MySQLDB(t, "mariadb", create...), "SQLite": jdbctest.SQLiteFile(t, create...)}
	for name, path := range copies {
		source := mustSource(t, path, "table_path = t").(plugin.Selector)
		divided := source.Divide(mustSource(t, path, "table_path = t").Tables()[0].Table(), 10)
		splits := jdbctest.SplitsOf(t, divided)
		if len(splits) < 2 {
			t.Fatalf("%s: %d splits", name, len(splits))
		}
		for _, split := range splits {
			want, err := jdbctest.ReadAll(t, divided, plugintest.Task(t, 1), split)
			if err != nil {
				t.Fatal(err)
			}
			part, ok := divided.PartOf(split)
			if !ok {
				t.Fatalf("%s: %s is no range", name, split.Data)
			}
			for other, path := range copies {
				if got := partOf(t, path, part); !slices.Equal(got, want) {
					t.Errorf("%+v of %s in %s: %q, not %q", part, name, other, got, want)
				}
			}
		}
		for column, c := range map[string]struct {
			values []string
			rows   int
		}{"id": {[]string{"4", "7", "48"}, 2}, "NAME": {[]string{"n1", "n'x\\"}, 1}, "amount": {[]string{"3", "99999999999999999999"}, 1}, "day": {[]string{"2024-12-02"}, 1}} {
			if got := partOf(t, path, plugin.RowSubset{Column: column, Values: c.values}); len(got) != c.rows {
				t.Errorf("%s: %s in %s: %q", name, column, c.values, got)
			}
		}
	}
}

func partOf(t *testing.T, path string, p plugin.RowSubset) []string {
	t.Helper()
	s := mustSource(t, path, "table_path = t")
	part, ok := s.(plugin.Selector).Select(s.Tables()[0].Table(), p)
	if !ok {
		t.Fatalf("%+v cannot be selected", p)
	}
	out, err := jdbctest.ReadAll(t, part, plugintest.Task(t, 1), jdbctest.SplitsOf(t, part)...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}
