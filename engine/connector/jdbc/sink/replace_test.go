//go:build databases

package sink

import (
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// onEach runs a test with each kind of database. full creates one whose table t has old rows.
func onEach(t *testing.T, test func(t *testing.T, full func(t *testing.T) string)) {
	t.Helper()
	t.Parallel()
	for name, create := range map[string]func(testing.TB, ...string) string{"SQLite": jdbctest.SQLiteFile, "PostgreSQL": jdbctest.PostgresDB, "PostgreSQL 17": jdbctest.Postgres17,
		"MySQL":   func(t testing.TB, statements ...string) string { return jdbctest.MySQLDB(t, "mysql", statements...) },
		"MariaDB": func(t testing.TB, statements ...string) string { return jdbctest.MySQLDB(t, "mariadb", statements...) }} {
		t.Run(name, func(t *testing.T) {
			if name == "PostgreSQL 17" || name == "MariaDB" {
				seeds.Variation(t)
			}
			t.Parallel()
			test(t, func(t *testing.T) string {
				t.Helper()
				return create(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, name VARCHAR(50) NOT NULL, more INT DEFAULT 7)", "CREATE UNIQUE INDEX u ON t (name)",
					"INSERT INTO t VALUES (100, 'old', 1), (101, 'older', 1)")
			})
		})
	}
}

// noTraces checks that only the job's table is left.
func noTraces(t *testing.T, path string) {
	t.Helper()
	list := "SELECT name FROM sqlite_schema WHERE type = 'table' AND name LIKE '%seikan%' AND name <> 'seikan_ledger'"
	if strings.HasPrefix(path, "jdbc:postgresql:") {
		list = "SELECT relname FROM pg_class WHERE relnamespace = current_schema()::regnamespace AND relname LIKE '%seikan%' AND relname NOT LIKE 'seikan_ledger%'"
	}
	if strings.HasPrefix(path, "jdbc:mysql:") {
		list = "SELECT table_name FROM information_schema.tables WHERE table_schema = database() AND table_name LIKE '%seikan%' AND table_name <> 'seikan_ledger'"
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, list))
}

func TestOldRowsGoWithTheFirstCommit(t *testing.T) {
	onEach(t, func(t *testing.T, full func(t *testing.T) string) {
		for _, text := range []string{dropping, dropping + "is_exactly_once = true", dropping + "batch_size = 1", generated + "schema_save_mode = RECREATE_SCHEMA"} {
			path := full(t)
			s := mustSink(t, path, plugintest.Schema(), text)
			a, b := start(t, s, "1", 0, nil), start(t, s, "1", 1, nil)
			first := a.prepare(record.Checkpoint, 0, 2)
			jdbctest.WantRows(t, idsOf(t, path), "100 101")
			b.prepare(record.Checkpoint, 0, 0)
			a.commit(first)
			jdbctest.WantRows(t, idsOf(t, path), "1 2")
			a.commit(first)
			second := b.prepare(record.Checkpoint, 2, 4)
			a.commit(slices.Concat(first, second))
			a.commit(slices.Concat(b.prepare(record.CompletedPoint, 4, 5), a.prepare(record.CompletedPoint, 5, 6)))
			jdbctest.WantRows(t, idsOf(t, path), "1 2 3 4 5 6")
			a.commit(first)
			jdbctest.WantRows(t, idsOf(t, path), "1 2 3 4 5 6")
			noTraces(t, path)
		}
	})
}

func TestAFailedJobKeepsTheOldRows(t *testing.T) {
	onEach(t, func(t *testing.T, full func(t *testing.T) string) {
		for _, text := range []string{dropping, dropping + "is_exactly_once = true"} {
			path := full(t)
			s := mustSink(t, path, plugintest.Schema(), text+"\nbatch_size = 1")
			start(t, s, "1", 0, nil).prepare(record.Checkpoint, 0, 5) // the checkpoint is not recorded
			a := start(t, s, "1", 0, nil)                             // a restart, or the end of the job
			jdbctest.WantRows(t, idsOf(t, path), "100 101")
			noTraces(t, path)
			a.commit(a.prepare(record.CompletedPoint, 0, 3))
			jdbctest.WantRows(t, idsOf(t, path), "1 2 3")
			noTraces(t, path)
		}
	})
}

func TestARestoredJobPublishesWhatWasPrepared(t *testing.T) {
	onEach(t, func(t *testing.T, full func(t *testing.T) string) {
		path := full(t)
		s := mustSink(t, path, plugintest.Schema(), dropping+"is_exactly_once = true")
		a := start(t, s, "1", 0, nil)
		first := a.prepare(record.Checkpoint, 0, 2)
		a = start(t, s, "1", 0, first, a.state)
		jdbctest.WantRows(t, idsOf(t, path), "1 2")
		a.commit(a.prepare(record.CompletedPoint, 0, 3)) // the ledger has the first two
		jdbctest.WantRows(t, idsOf(t, path), "1 2 3")
		noTraces(t, path)
	})
}

// If the process dies when everything is committed, the restored job starts its writers once more.
func TestACompletedJobMayBeRestored(t *testing.T) {
	onEach(t, func(t *testing.T, full func(t *testing.T) string) {
		for _, checkpoint := range []bool{false, true} {
			path := full(t)
			s := mustSink(t, path, plugintest.Schema(), dropping)
			a := start(t, s, "1", 0, nil)
			if checkpoint {
				a.commit(a.prepare(record.Checkpoint, 2, 4))
			}
			last := a.prepare(record.CompletedPoint, 0, 2)
			a.commit(last)
			want := idsOf(t, path)
			for _, pending := range [][]plugin.State{last, nil} {
				a = start(t, s, "1", 0, pending, a.state)
				a.commit(a.prepare(record.CompletedPoint, 0, 0))
				jdbctest.WantRows(t, idsOf(t, path), want...)
				noTraces(t, path)
			}
		}
	})
}

func TestWithoutRowsTheTableIsEmptyInTheEnd(t *testing.T) {
	onEach(t, func(t *testing.T, full func(t *testing.T) string) {
		path := full(t)
		a := start(t, mustSink(t, path, plugintest.Schema(), dropping), "1", 0, nil)
		a.commit(a.prepare(record.Checkpoint, 0, 0))
		last := a.prepare(record.CompletedPoint, 0, 0)
		jdbctest.WantRows(t, idsOf(t, path), "100 101")
		a.commit(last)
		jdbctest.WantRows(t, idsOf(t, path), "∅")
		noTraces(t, path)
	})
}

func TestOfOverlappingRunsTheLaterReplacesAllRows(t *testing.T) {
	onEach(t, func(t *testing.T, full func(t *testing.T) string) {
		path := full(t)
		s := mustSink(t, path, plugintest.Schema(), dropping+"batch_size = 1")
		a, b := start(t, s, "1", 0, nil), start(t, s, "2", 0, nil)
		x := a.prepare(record.CompletedPoint, 0, 5)
		y := b.prepare(record.CompletedPoint, 5, 8)
		a.commit(x)
		b.commit(y)
		jdbctest.WantRows(t, idsOf(t, path), "6 7 8")
		noTraces(t, path)

		a, b = start(t, s, "3", 0, nil), start(t, s, "4", 0, nil)
		a.commit(a.prepare(record.Checkpoint, 0, 2))
		a.prepare(record.Checkpoint, 2, 3)
		b.commit(b.prepare(record.CompletedPoint, 5, 8))
		more := plugintest.Batch(plugintest.Schema(), "s", 3, 4)
		defer more.Release()
		jdbctest.WantError(t, a.writer.Write(t.Context(), 0, more), "another job has replaced", "job (3)")
		jdbctest.WantRows(t, idsOf(t, path), "6 7 8")
	})
}

func TestARestoreWithAnotherTargetIsRefused(t *testing.T) {
	t.Parallel()
	path := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT)", "INSERT INTO t VALUES (100, 'old')")
	s := mustSink(t, path, plugintest.Schema(), dropping)
	r := start(t, s, "1", 0, nil)
	r.commit(r.prepare(record.Checkpoint, 0, 2))
	edited := mustSink(t, path, plugintest.Schema(), dropping+"table = other")
	_, err := plugin.OpenWriter(t.Context(), edited, r.task, []plugin.State{r.state})
	jdbctest.WantError(t, err, `began to replace "t"`, `writes to "other"`)
}

func TestSinksOfAJobReplaceATableOnce(t *testing.T) {
	onEach(t, func(t *testing.T, full func(t *testing.T) string) {
		for _, other := range []string{dropping, generated} {
			path := full(t)
			one := mustSink(t, path, plugintest.Schema(), dropping)
			two := mustSink(t, path, plugintest.Schema(), other)
			for _, s := range []plugin.Sink{one, two} {
				s.(plugin.SharedTargetSink).ShareTarget([]plugin.Sink{one, two})
			}
			a, b := start(t, one, "1", 0, nil), start(t, two, "1", 0, nil)
			b.committer = committer{two.(*sink), b.task}
			second := b.committer.(committer)
			second.task.Pipeline = 2
			a.commit(a.prepare(record.CompletedPoint, 0, 2))
			if err := second.Commit(t.Context(), b.prepare(record.CompletedPoint, 2, 4)); err != nil {
				t.Fatal(err)
			}
			jdbctest.WantRows(t, idsOf(t, path), "1 2 3 4")
			noTraces(t, path)
		}
	})
}
