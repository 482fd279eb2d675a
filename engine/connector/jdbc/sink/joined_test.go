//go:build databases

package sink

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/ledger"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// manyTables is a sink of tables t0, t1 and so on, with the columns of plugintest.Schema.
type manyTables struct {
	*testing.T
	*joined
	db string
}

func onEachDatabase(t *testing.T, test func(t *testing.T, db string)) {
	t.Parallel()
	for name, create := range map[string]func(t testing.TB) string{
		"SQLite":     func(t testing.TB) string { return jdbctest.SQLiteFile(t) },
		"PostgreSQL": func(t testing.TB) string { return jdbctest.PostgresDB(t) },
		"MySQL":      func(t testing.TB) string { return jdbctest.MySQLDB(t, "mysql") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, create(t))
		})
	}
}

// prepareMany creates n tables.
func prepareMany(t *testing.T, db string, n int, text string) manyTables {
	t.Helper()
	var sinks []plugin.Sink
	var all []int
	for i := range n {
		in := jdbctest.SchemaOf("id bigint", "name string")
		in.Path.Table = fmt.Sprint("t", i)
		sinks = append(sinks, mustSink(t, db, in, "generate_sink_sql = true\nis_exactly_once = true\n"+text))
		all = append(all, i)
	}
	m := manyTables{t, sinks[0].Join(sinks).(*joined), db}
	m.must(m.PrepareTables(t.Context(), plugintest.Task(t, 1), all, func() error { return nil }))
	return m
}

func (m manyTables) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

func (m manyTables) writer(task plugin.Task) resumer {
	m.Helper()
	w, err := m.Writer(m.Context(), task, make([][]plugin.State, len(m.tables)))
	m.must(err)
	m.Cleanup(func() { w.Close() })
	return w.(resumer)
}

// put writes the rows of a split from one position to another.
func (m manyTables) put(w resumer, table int, split string, from, to int64) {
	m.Helper()
	b := plugintest.Batch(m.tables[table].Input, split, from, to)
	defer b.Release()
	m.must(w.Write(m.Context(), table, b))
}

func (m manyTables) prepare(w resumer) []plugin.Prepared {
	m.Helper()
	prepared, err := w.Prepare(m.Context(), record.Barrier{Kind: record.Checkpoint})
	m.must(err)
	return prepared
}

func (m manyTables) resumesAt(w resumer, table int, split string, want int64) {
	m.Helper()
	at, _, err := w.Resume(m.Context(), table, split)
	m.must(err)
	if at.Rows != want {
		m.Errorf("split %s resumes at %d, want %d", split, at.Rows, want)
	}
}

// counts checks the number of rows of the first tables.
func (m manyTables) counts(want ...string) {
	m.Helper()
	var got []string
	for i := range want {
		got = append(got, jdbctest.Rows(m, m.db, fmt.Sprint("SELECT COUNT(*) FROM t", i))...)
	}
	jdbctest.WantRows(m, got, want...)
}

// TestTablesOfOneSplitResumeExactly kills a writer whose tables got different parts of a split. (P2, P10)
func TestTablesOfOneSplitResumeExactly(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, db string) {
		m := prepareMany(t, db, 3, "")
		play := func(w resumer) {
			m.put(w, 0, "log", 0, 10)
			m.must(w.Write(t.Context(), plugin.AllTables, &record.Batch{Split: "log", From: record.Position{Rows: 10}, To: record.Position{Rows: 12}}))
			m.put(w, 1, "log", 12, 15)
			m.put(w, 0, "log", 15, 20)
		}
		old := m.writer(plugintest.Task(t, 1))
		m.resumesAt(old, plugin.AllTables, "log", 0)
		play(old)
		m.prepare(old)
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT table_name, position_rows FROM seikan_ledger WHERE split_id = 'log' ORDER BY position_rows"), "*|12", "db.t1|15", "db.t0|20")
		m.put(old, 2, "log", 20, 25) // the first rows of a table, which has no ledger row to be fenced by
		m.resumesAt(old, 2, "own", 0)

		next := m.writer(plugintest.Task(t, 2))
		m.resumesAt(next, plugin.AllTables, "log", 12)
		if held := next.StoredRows("log"); held[0] != 15 || held[1] != 3 || held[2] != 0 {
			t.Errorf("held rows: %v", held)
		}
		if _, err := old.Prepare(t.Context(), record.Barrier{}); err == nil {
			t.Error("the old attempt has committed")
		}
		play(next)
		m.put(next, 2, "log", 20, 25)
		m.prepare(next)
		m.counts("15", "3", "5")
	})
}

// A first attempt does not look up most of its splits, and must be fenced anyway.
func TestASplitThatWasNotLookedUpIsFenced(t *testing.T) {
	t.Parallel()
	m := prepareMany(t, jdbctest.SQLiteFile(t), 2, "")
	old := m.writer(plugintest.Task(t, 1))
	m.resumesAt(old, 0, "first", 0)
	m.resumesAt(old, 1, "second", 0)
	m.put(old, 1, "second", 0, 5)
	m.resumesAt(m.writer(plugintest.Task(t, 2)), 1, "second", 0)
	if _, err := old.Prepare(t.Context(), record.Barrier{}); !errors.Is(err, ledger.ErrFenced) {
		t.Errorf("the old attempt: %v", err)
	}
	m.counts("0", "0")
}

// A release of format 2 has a writer for each table. It keeps a row for each table and split, and no shared row.
func TestLedgerRowsOfSeparateWritersResume(t *testing.T) {
	t.Parallel()
	m := prepareMany(t, jdbctest.SQLiteFile(t), 2, "")
	task := plugintest.Task(t, 2)
	for table, position := range []int{20, 15} {
		jdbctest.Exec(t, m.db, fmt.Sprintf(`INSERT INTO seikan_ledger (run_id, pipeline, sink, table_name, replica, split_id, position_rows, token, done, attempt, session, written_rows)
			VALUES ('%s', %d, '%s', 'db.t%d', 0, 'log', %d, NULL, 0, 1, 'host:1', 7)`, task.RunID, task.Pipeline, task.Action, table, position))
	}
	w := m.writer(task)
	m.resumesAt(w, plugin.AllTables, "log", 15)
	m.put(w, 0, "log", 15, 22)
	m.put(w, 1, "log", 22, 25)
	m.prepare(w)
	m.counts("2", "3")
	jdbctest.WantRows(t, jdbctest.Rows(t, m.db, "SELECT table_name, position_rows, written_rows, attempt FROM seikan_ledger WHERE split_id = 'log' AND table_name <> '*' ORDER BY 1"), "db.t0|22|9|2", "db.t1|25|10|2")
}

// Each table finds existing keys and a refused row, so it is written several times within the shared transaction.
func TestATableIsRepeatedWithoutTheOthers(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, db string) {
		const n = 14 // more than dialect.MaxRaces, and than the temporary tables that a session keeps
		for i := range n {
			jdbctest.Exec(t, db, fmt.Sprintf("CREATE TABLE t%d (id BIGINT PRIMARY KEY, name VARCHAR(20) CHECK (name <> 'name 7'))", i), fmt.Sprintf("INSERT INTO t%d VALUES (3, 'old')", i))
		}
		m := prepareMany(t, db, n, "primary_keys = [id]")
		task, rejected := jdbctest.Tolerant(t)
		w := m.writer(task)
		for round := range int64(2) {
			for i := range n {
				m.put(w, i, fmt.Sprint("s", i), 20*round, 20*round+20)
			}
			m.prepare(w)
		}
		for i := range n {
			jdbctest.WantRows(t, jdbctest.Rows(t, db, fmt.Sprintf("SELECT COUNT(*) FROM t%d WHERE name <> 'old'", i)), "39")
		}
		if len(*rejected) != n || (*rejected)[n-1].Table != fmt.Sprint("db.t", n-1) {
			t.Errorf("rejected: %v", *rejected)
		}
	})
}

// Creating a staging table ends a transaction in MySQL. It must not commit the rows of another table without their position.
func TestStagedTablesShareATransaction(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t1 (id BIGINT, name VARCHAR(20))", "INSERT INTO t1 VALUES (99, 'old')")
		m := prepareMany(t, db, 2, "data_save_mode = DROP_DATA")
		task := plugintest.Task(t, 1)
		w := m.writer(task)
		m.put(w, 0, "a", 0, 4)
		m.put(w, 1, "b", 0, 6)
		prepared := m.prepare(w)
		m.counts("0", "1")
		for i, s := range m.tables {
			c, err := s.Committer(t.Context(), task)
			m.must(err)
			m.must(c.Commit(t.Context(), prepared[i].Commits))
		}
		m.counts("4", "6")
	})
}

func TestOpenTablesAreLimited(t *testing.T) {
	t.Parallel()
	m := prepareMany(t, jdbctest.SQLiteFile(t), 2*maxOpenTables, "")
	w := m.writer(plugintest.Task(t, 1))
	for round := range int64(2) {
		for i := range m.tables {
			from := 3 * (round*int64(len(m.tables)) + int64(i))
			m.put(w, i, "log", from, from+3)
			if len(w.open) > maxOpenTables || len(w.waiting) > tablesPerTransaction {
				t.Fatalf("%d tables are open, and %d in the transaction", len(w.open), len(w.waiting))
			}
		}
	}
	m.prepare(w)
	m.counts("6", "6")
	jdbctest.WantRows(t, jdbctest.Rows(t, m.db, "SELECT SUM(written_rows) FROM seikan_ledger"), fmt.Sprint(6*len(m.tables)))
}

func TestAWriterReconnectsAfterTheServerClosedItsIdleSession(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, db string) {
		m := prepareMany(t, db, 2, "")
		if m.first.c.Target == nil {
			return // a file has no session
		}
		w := m.writer(plugintest.Task(t, 1))
		m.put(w, 0, "s", 0, 3)
		m.prepare(w)
		id, err := w.d.Session(t.Context(), w.conn)
		m.must(err)
		kill := "SELECT pg_terminate_backend(" + id + ")"
		left := "SELECT COUNT(*) FROM pg_stat_activity WHERE pid = " + id
		if m.first.c.Target.Product.MySQLProtocol() {
			kill = "KILL " + id
			left = "SELECT COUNT(*) FROM information_schema.processlist WHERE id = " + id
		}
		jdbctest.Exec(t, db, kill)
		wait.For(t, "the session has ended", func() bool { return jdbctest.Rows(t, db, left)[0] == "0" })
		w.lastUsed = time.Time{}
		m.put(w, 0, "s", 3, 5)
		m.put(w, 1, "s", 5, 9)
		m.prepare(w)
		m.counts("5", "4")
	})
}
