package sink

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

const dropping = generated + "data_save_mode = DROP_DATA\n"

// run is a writer and a committer of a job.
type run struct {
	t         *testing.T
	task      plugin.Task
	writer    plugin.Writer
	committer plugin.Committer
	state     plugin.State
	at        int64
}

func start(t *testing.T, s plugin.Sink, job string, subtask int, pending []plugin.State, states ...plugin.State) *run {
	t.Helper()
	r := &run{t: t, task: plugintest.Task(t, 1)}
	r.task.JobID = job
	r.task.RunID = "run " + job
	r.task.Subtask = subtask
	if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), r.task); err != nil {
		t.Fatal(err)
	}
	var err error
	if r.committer, err = s.Committer(t.Context(), r.task); err != nil {
		t.Fatal(err)
	}
	if subtask == 0 {
		if err := r.committer.Recover(t.Context(), pending); err != nil {
			t.Fatal(err)
		}
	}
	if r.writer, err = plugin.OpenWriter(t.Context(), s, r.task, states); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.writer.Close() })
	return r
}

func (r *run) prepare(kind record.BarrierKind, from, to int64) []plugin.State {
	r.t.Helper()
	b := plugintest.Batch(plugintest.Schema(), "s", from, to)
	defer b.Release()
	if err := r.writer.Write(r.t.Context(), 0, b); err != nil {
		r.t.Fatal(err)
	}
	r.at++
	p, err := plugintest.Prepare(r.t.Context(), r.writer, record.Barrier{Checkpoint: r.at, Kind: kind})
	if err != nil {
		r.t.Fatal(err)
	}
	r.state = p.Writer
	return p.Commits
}

func (r *run) commit(states []plugin.State) {
	r.t.Helper()
	if err := r.committer.Commit(r.t.Context(), states); err != nil {
		r.t.Fatal(err)
	}
}

// idsOf returns the keys of table t.
func idsOf(t *testing.T, path string) []string {
	t.Helper()
	if strings.HasPrefix(path, "jdbc:mysql:") {
		return jdbctest.Rows(t, path, "SELECT group_concat(id ORDER BY id SEPARATOR ' ') FROM t")
	}
	return jdbctest.Rows(t, path, "SELECT string_agg(id || '', ' ' ORDER BY id) FROM t")
}

func full(t *testing.T) string {
	t.Helper()
	return jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT NOT NULL, more INT DEFAULT 7)", "CREATE UNIQUE INDEX u ON t (name)",
		"CREATE VIEW v AS SELECT id FROM t", "INSERT INTO t VALUES (100, 'old', 1), (101, 'older', 1)")
}

// A job that an earlier version began had its old rows deleted at its start.
func TestAJobOfAnEarlierVersionKeepsItsRows(t *testing.T) {
	t.Parallel()
	path := full(t)
	a := start(t, mustSink(t, path, plugintest.Schema(), dropping), "1", 0, nil, plugin.State{})
	a.commit(a.prepare(record.CompletedPoint, 0, 1))
	jdbctest.WantRows(t, idsOf(t, path), "1 100 101")
}

func TestIndexesAndTriggersStay(t *testing.T) {
	t.Parallel()
	for _, trigger := range []string{"", "CREATE TRIGGER w AFTER INSERT ON t BEGIN INSERT INTO log VALUES (new.id); END"} {
		path := full(t)
		jdbctest.Exec(t, path, "CREATE INDEX i ON t (more)", "CREATE TABLE log (id INT)", trigger)
		const all = "SELECT type || ' ' || name FROM sqlite_schema ORDER BY 1"
		before := jdbctest.Rows(t, path, all)
		if err := write(t, mustSink(t, path, plugintest.Schema(), dropping), plugintest.Task(t, 1), plugintest.Batch(plugintest.Schema(), "s", 0, 2)); err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, path, all), before...)
		jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT group_concat(id || ' ' || more) FROM v JOIN t USING (id)"), "1 7,2 7")
		logged := "0"
		if trigger != "" {
			logged = "2"
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT count(*) FROM log"), logged)
	}
}

func TestTablesOfAllKindsAreReplaced(t *testing.T) {
	t.Parallel()
	for i, ddl := range []string{
		`CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT)`, "create table `t`(id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT)", `CREATE TABLE [t] (id INTEGER, name TEXT, PRIMARY KEY (id)) WITHOUT ROWID`,
		`CREATE TABLE "t" (id INTEGER PRIMARY KEY, name TEXT, twice INT GENERATED ALWAYS AS (id * 2) STORED)`, `CREATE TABLE IF NOT EXISTS main.t(id INTEGER PRIMARY KEY, name TEXT, CHECK (id > 0)) STRICT`,
	} {
		path := jdbctest.SQLiteFile(t, ddl, "INSERT INTO t (id, name) VALUES (100, 'old')")
		if err := write(t, mustSink(t, path, plugintest.Schema(), dropping), plugintest.Task(t, 1), plugintest.Batch(plugintest.Schema(), "s", 0, 2)); err != nil {
			t.Fatalf("%d: %v", i, err)
		}
		jdbctest.WantRows(t, idsOf(t, path), "1 2")
		if now := jdbctest.Rows(t, path, "SELECT sql FROM sqlite_schema WHERE name = 't'"); !strings.Contains(fmt.Sprint(now), strings.SplitN(ddl, "(", 2)[1]) {
			t.Errorf("the table is now %v", now)
		}
	}
}
