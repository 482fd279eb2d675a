//go:build databases

package sink

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

const upsertByID = "primary_keys = [id], data_save_mode = UPSERT_DATA"

// prepareAgain applies the save modes in a new run.
func (m manyTables) prepareAgain(run string) (plugin.Task, error) {
	task, _ := jdbctest.Tolerant(m)
	task.RunID = run
	all := make([]int, len(m.tables))
	for i := range all {
		all[i] = i
	}
	return task, m.PrepareTables(m.Context(), task, all, func() error { return nil })
}

func TestExistingTablesShareRoundTrips(t *testing.T) {
	seeds.Variation(t)
	onPipeliningServers(t, func(t *testing.T, db string) {
		const tables = 50
		far, trips := jdbctest.CountRoundTrips(t, db)
		m := prepareMany(t, far, tables, upsertByID)
		for _, s := range m.tables {
			s.NotNull = true // as with a primary key in the source
		}
		for _, run := range []string{"empty", "filled"} {
			trips.Store(0)
			task, err := m.prepareAgain(run)
			m.must(err)
			w := m.writer(task)
			m.resumesAt(w, plugin.AllTables, "all", 0)
			for table := range tables {
				m.put(w, table, "all", int64(table)*minBulk, int64(table+1)*minBulk)
			}
			m.prepare(w)
			if got := trips.Load(); got > tables*3/2 {
				t.Errorf("%d %s tables took %d round trips, including two logins", tables, run, got)
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT COUNT(*), MAX(name) FROM t7"), "16|name 128")
			jdbctest.Exec(t, db, "UPDATE t7 SET name = 'old'", "DELETE FROM t7 WHERE id = 120")
		}
	})
}

func TestKnownKeysInSeveralTablesAreReplaced(t *testing.T) {
	t.Parallel()
	labels := "'old'"
	for i := range 20 {
		labels += fmt.Sprintf(", 'name %d'", i+1)
	}
	for name, c := range map[string]struct {
		column          string
		times, rejected int
	}{
		"arrays":          {"text", 1, 0},
		"temporary table": {"label", 1, 0},
		"repeated keys":   {"text", 2, 0},
		"refused row":     {"text CHECK (name <> 'name 5')", 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			db := jdbctest.PostgresDB(t, "CREATE TYPE label AS ENUM ("+labels+")",
				"CREATE TABLE t1 (id bigint PRIMARY KEY, name "+c.column+")", "INSERT INTO t1 VALUES (2, 'old'), (99, 'old')")
			m := prepareMany(t, db, 3, "primary_keys = [id]")
			task, rejected := jdbctest.Tolerant(t)
			w := m.writer(task)
			for i := range 3 * c.times {
				m.put(w, i%3, fmt.Sprint(i), 0, 20)
			}
			m.prepare(w)
			if len(*rejected) != c.rejected {
				t.Errorf("rejected %v, want %d rows", *rejected, c.rejected)
			}
			m.counts("20", fmt.Sprint(21-c.rejected), "20")
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM t1 WHERE name::text <> 'name ' || id"), "99")
		})
	}
}

func TestRowsWithoutAKeyAreFoundAmongManyTables(t *testing.T) {
	onPipeliningServers(t, func(t *testing.T, db string) {
		m := prepareMany(t, db, 4, "data_save_mode = UPSERT_DATA")
		jdbctest.Exec(t, db, "INSERT INTO t2 VALUES (1, 'old')")
		_, err := m.prepareAgain("second")
		jdbctest.WantError(t, err, "t2 has rows")
	})
}

func TestAnUnreadableTableIsNamedAmongMany(t *testing.T) {
	t.Parallel()
	m := prepareMany(t, jdbctest.PostgresDB(t), 4, "data_save_mode = UPSERT_DATA")
	jdbctest.Exec(t, m.db, "DROP TABLE t2", "CREATE VIEW t2 AS SELECT * FROM t1 WHERE 1 / 0 = 1")
	_, err := m.prepareAgain("second")
	jdbctest.WantError(t, err, "prepare table", "t2:", "division by zero")
}

func TestADiscardingTableIsNamedAmongMany(t *testing.T) {
	t.Parallel()
	m := prepareMany(t, jdbctest.PostgresDB(t), 4, "")
	jdbctest.Exec(t, m.db, "DROP TABLE t0", "INSERT INTO t2 VALUES (1, 'old')",
		"CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$",
		"CREATE TRIGGER skips BEFORE INSERT ON t2 FOR EACH ROW EXECUTE FUNCTION skip()")
	task, err := m.prepareAgain("second")
	m.must(err)
	var got []string
	for _, d := range task.Differences.List() {
		if d.Code == report.TargetDiscards {
			got = append(got, strings.TrimPrefix(d.Table, "db."))
		}
	}
	jdbctest.WantRows(t, got, "t2")
}
