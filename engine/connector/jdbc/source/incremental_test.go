package source

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// earlier is what the runs of a job have delivered.
type earlier struct {
	known, mine map[string]string
	taken       bool            // another run gets everything
	overwrites  bool            // the target has a key
	log         strings.Builder // the warnings of the last run
	differences *report.Set     // of the last run
	notes       runNotes        // of the last run
	mixed       bool            // the cluster has a node of 0.5.0
	meanwhile   func()          // runs between the planning and the reading; may be nil
	empty       []string        // the columns that are null in all rows of the target
}

type withEmptyColumns struct {
	plugin.Targets
	columns []string
}

func (w withEmptyColumns) EmptyColumns(context.Context, string) []string { return w.columns }

type runNotes map[notekey.Key]string

func (n runNotes) Get(_ context.Context, key notekey.Key) (string, error) { return n[key], nil }

func (n runNotes) Set(_ context.Context, key notekey.Key, text string) error {
	n[key] = text
	return nil
}

func (*earlier) Scope(string) string { return "" }

func (*earlier) Place(_, now string) string { return now }

func (e *earlier) Known(context.Context) (func(string) (string, bool), error) {
	return func(key string) (string, bool) {
		v, known := e.known[key]
		return v, known
	}, nil
}

func (e *earlier) Claim(_ context.Context, items map[string]string) (map[string]string, error) {
	e.mine = items
	if e.taken {
		e.mine = nil
	}
	return e.mine, nil
}

func (e *earlier) Claimed(context.Context) (map[string]string, error) { return e.mine, nil }

func (e *earlier) finish() {
	if e.known == nil {
		e.known = map[string]string{}
	}
	for key, version := range e.mine {
		e.known[key] = cmp.Or(e.notes[notekey.Revised(key)], version)
	}
	e.mine = nil
}

// run reads what a run of the job would read, and returns the first column of the rows in order. With halfway, it starts again from the
// state after the first split.
func (e *earlier) run(t *testing.T, db, options string, halfway bool) string {
	t.Helper()
	s := mustSource(t, db, options)
	s.(*Source).settles = !e.mixed
	task := plugintest.Task(t, 1)
	task = task.WithTargets(withEmptyColumns{task.Targets(), e.empty})
	e.log.Reset()
	task.History = e
	e.differences = new(report.Set)
	task.Differences = e.differences
	e.notes = runNotes{}
	task.Notes = e.notes
	task.Overwrites = e.overwrites
	task.Log = slog.New(slog.NewTextHandler(&e.log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	var splits []plugin.Split
	var state *plugin.State
	for done := false; !done; {
		found, err := s.Enumerator(t.Context(), task, state)
		if err != nil {
			t.Fatal(err)
		}
		for !done {
			d, err := found.Discover(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			splits, done = append(splits, d.Splits...), d.Done
			if halfway {
				halfway = false
				now, err := found.Snapshot()
				if err != nil {
					t.Fatal(err)
				}
				state = &now
				break
			}
		}
		if err := found.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if e.meanwhile != nil {
		e.meanwhile()
	}
	rows, err := jdbctest.ReadAll(t, s, task, splits...)
	if err != nil {
		t.Fatal(err)
	}
	for i, row := range rows {
		rows[i] = strings.Split(row, "|")[1]
	}
	slices.Sort(rows)
	return strings.Join(rows, " ")
}

func TestAResumedRunReadsUpToTheSameRow(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, slices.Concat(jdbctest.Series("a", "id INTEGER PRIMARY KEY, v INT", 3, "i, i"), jdbctest.Series("b", "id INTEGER PRIMARY KEY, v INT", 3, "i + 10, i"))...)
	const options = "table_list = [{ table_path = a, incremental_column = v }, { table_path = b, incremental_column = v }]"
	job := &earlier{}
	if got := job.run(t, db, options, true); got != "1 11 12 13 2 3" {
		t.Errorf("the run reads %s", got)
	}
	job.finish()
	jdbctest.Exec(t, db, "INSERT INTO b VALUES (14, 4)")
	if got := job.run(t, db, options, true); got != "14" {
		t.Errorf("the next run reads %s", got)
	}
}

func TestIncrementalColumnsMustGrow(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, data BLOB, name TEXT)")
	for options, want := range map[string]string{
		"incremental_column = when":                          "no column",
		"incremental_column = data":                          "a time, a date or a number",
		"incremental_column = name, incremental_overlap = 5": "is a string",
		"incremental_column = id, partition_column = id":     "already determines",
	} {
		_, err := openSource(t, db, "table_path = t, "+options)
		jdbctest.WantError(t, err, want)
	}
}

// expect runs the job on table t to its end, and checks the rows and a part of the warning, which is "" for none.
func (e *earlier) expect(t *testing.T, db, rows, warning string) {
	t.Helper()
	e.expectWith(t, db, "table_path = t, incremental_column = v", rows, warning)
}

func (e *earlier) expectWith(t *testing.T, db, options, rows, warning string) {
	t.Helper()
	got := e.run(t, db, options, true)
	if log := e.log.String(); got != rows || !strings.Contains(log, warning) || (warning == "" && log != "") {
		t.Errorf("the run reads %q and warns %q, want %q and %q", got, log, rows, warning)
	}
	e.finish()
}

func TestEachDatabaseHasItsOwnGreatestValue(t *testing.T) {
	t.Parallel()
	a := jdbctest.SQLiteFile(t, "CREATE TABLE t (v INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (500)")
	b := jdbctest.SQLiteFile(t, "CREATE TABLE t (v INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1), (2)")
	job := &earlier{known: map[string]string{"column|t|v": `["i","500"]`}} // as a release of format 2 stores it
	job.expect(t, a, "", "did not record which database")
	job.expect(t, b, "1 2", "another database")
	jdbctest.Exec(t, a, "INSERT INTO t VALUES (501)")
	jdbctest.Exec(t, b, "INSERT INTO t VALUES (3)")
	job.expect(t, b, "3", "")
	job.expect(t, a, "501", "")
}

func TestOnlyFurtherNullsAreObserved(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v INT)", "INSERT INTO t VALUES (1, NULL), (2, 5)")
	job := &earlier{}
	job.expect(t, db, "1 2", "")
	for _, want := range []report.Origin{report.Predicted, report.Observed, report.Observed} {
		job.expect(t, db, "", "null in the incremental column")
		if found := job.differences.List(); len(found) != 1 || found[0].Origin != want {
			t.Errorf("got %+v, want the origin %q", found, want)
		}
		jdbctest.Exec(t, db, "INSERT OR IGNORE INTO t VALUES (3, NULL)")
	}
}

func TestTheFirstRunReadsNullsAndLaterRunsReportThem(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v INT)")
	job := &earlier{}
	job.expect(t, db, "", "")
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (1, NULL), (2, NULL)")
	job.expect(t, db, "1 2", "")
	job.expect(t, db, "", "null in the incremental column")
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (3, 7), (4, NULL)")
	job.expect(t, db, "3", "null in the incremental column")
	jdbctest.Exec(t, db, "UPDATE t SET v = 8 WHERE v IS NULL")
	job.expect(t, db, "1 2 4", "")
}
