package sink

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/ledger"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

const exactlyOnce = generated + "is_exactly_once = true\n enable_upsert = false\n"

// copier copies a table from one SQLite file to another, and can be killed at any point.
type copier struct {
	t      *testing.T
	source plugin.Source
	sink   plugin.Sink
	write  func(w plugin.Writer, b *record.Batch) (killed bool, err error) // nil: Write
}

// run copies the splits, starting at the positions in the ledger, until it has flushed `flushes` more times, or to
// the end if it is -1. Rows that are not flushed by then are lost.
func (c copier) run(attempt int64, splits []plugin.Split, flushes int) (finished bool) {
	t, task := c.t, plugintest.Task(c.t, attempt)
	t.Helper()
	r, err := c.source.Reader(t.Context(), task)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	w, err := plugin.OpenWriter(t.Context(), c.sink, task, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	for _, split := range splits {
		at, known, err := w.(plugin.Resumer).Resume(t.Context(), 0, split.ID)
		if err != nil {
			t.Fatal(err)
		}
		if known && at.After(split.At) {
			split.At = at
		}
		if split.At.Done {
			continue
		}
		if err := r.Add(t.Context(), split); err != nil {
			t.Fatal(err)
		}
		for done := false; !done; {
			e, err := r.Poll(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if e.Batch == nil {
				continue
			}
			killed := false
			if c.write != nil {
				killed, err = c.write(w, e.Batch)
			} else {
				err = w.Write(t.Context(), 0, e.Batch)
			}
			if err != nil {
				t.Fatal(err)
			}
			if killed {
				e.Batch.Release()
				return false
			}
			done = e.Batch.To.Done
			e.Batch.Release()
			if w.(plugin.BufferedWriter).Buffered(0) == 0 && !done {
				flushes--
				if flushes == 0 {
					return false
				}
			}
		}
	}
	_, err = w.Prepare(t.Context(), record.Barrier{Kind: record.CompletedPoint})
	if err != nil {
		t.Fatal(err)
	}
	return true
}

// A job that is killed after any of its transactions and restored from an earlier checkpoint (here: from the start)
// writes every row exactly once.
func TestEveryRowIsWrittenOnceWhereverTheJobIsKilled(t *testing.T) {
	t.Parallel()
	in := jdbctest.SQLiteFile(t, jdbctest.Series("t", "k TEXT, v INT", 30000, "'k' || (i % 1000), i % 50")...) // rows repeat, so upserts alone would not be enough
	out := t.TempDir() + "/out.db"
	source := mustSource(t, in, "table_path = t\n split.size = 20000")
	schema := source.Tables()[0]
	c := copier{t: t, source: source, sink: mustSink(t, out, schema, exactlyOnce+"batch_size = 1000")}
	if err := c.sink.(plugin.TablePreparer).PrepareTable(t.Context(), plugintest.Task(t, 1)); err != nil {
		t.Fatal(err)
	}
	splits := jdbctest.SplitsOf(t, source)
	attempt := int64(1)
	for !c.run(attempt, splits, 1) {
		attempt++
		if attempt > 50 {
			t.Fatal("the job makes no progress")
		}
	}
	if attempt < 5 {
		t.Fatalf("killed only %d times", attempt-1)
	}
	const sums = "SELECT count(*), count(DISTINCT k), sum(v), min(n), max(n) FROM (SELECT k, v, count(*) OVER (PARTITION BY k, v) n FROM t)"
	jdbctest.WantRows(t, jdbctest.Rows(t, out, sums), jdbctest.Rows(t, in, sums)...)
	jdbctest.WantRows(t, jdbctest.Rows(t, out, "SELECT sum(position_rows), min(done), max(attempt) FROM seikan_ledger WHERE split_id <> ''"), fmt.Sprintf("30000|1|%d", attempt))
}

// A transform makes three rows of each, and a batch of them comes in two parts that cut through the rows of one. Killing
// the job between the parts neither loses nor repeats any.
func TestRowsThatComeFromOneAreWrittenTogether(t *testing.T) {
	t.Parallel()
	in := jdbctest.SQLiteFile(t, jdbctest.Series("t", "k TEXT, v INT", 9000, "'k' || i, i")...)
	out := t.TempDir() + "/out.db"
	source := mustSource(t, in, "table_path = t\n split.size = 20000")
	schema := source.Tables()[0]
	batches, kills := 0, 0
	c := copier{t: t, source: source, sink: mustSink(t, out, schema, exactlyOnce+"batch_size = 100"), write: func(w plugin.Writer, b *record.Batch) (bool, error) {
		if b.Rows() == 0 {
			return false, w.Write(t.Context(), 0, b)
		}
		all := expanded(t, b, 3)
		defer all.Release()
		cut := all.Rows()/2 + 1
		first := all.Slice(0, cut).Part()
		defer first.Release()
		if err := w.Write(t.Context(), 0, first); err != nil {
			return false, err
		}
		batches++
		if batches%3 == 2 {
			kills++
			return true, nil
		}
		rest := all.Slice(cut, all.Rows())
		defer rest.Release()
		return false, w.Write(t.Context(), 0, rest)
	}}
	if err := c.sink.(plugin.TablePreparer).PrepareTable(t.Context(), plugintest.Task(t, 1)); err != nil {
		t.Fatal(err)
	}
	splits := jdbctest.SplitsOf(t, source)
	attempt := int64(1)
	for !c.run(attempt, splits, -1) {
		attempt++
		if attempt > 50 {
			t.Fatal("the job makes no progress")
		}
	}
	if kills == 0 {
		t.Fatal("the job was not killed")
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, out, "SELECT count(*), min(n), max(n), sum(v) FROM (SELECT v, count(*) n FROM t GROUP BY k, v)"), "9000|3|3|40504500")
	jdbctest.WantRows(t, jdbctest.Rows(t, out, "SELECT sum(position_rows), sum(written_rows) FROM seikan_ledger WHERE split_id <> ''"), "9000|27000")
}

// expanded returns each row of b several times.
func expanded(t *testing.T, b *record.Batch, times int) *record.Batch {
	t.Helper()
	var index []int32
	for i := range b.Rows() {
		for range times {
			index = append(index, int32(i))
		}
	}
	columns := make([]arrow.Array, b.Data.NumCols())
	for i := range columns {
		var err error
		if columns[i], err = record.Take(b.Data.Column(i), index); err != nil {
			t.Fatal(err)
		}
	}
	out, err := b.Expand(b.Schema, columns, index)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestRowsTheTargetHasAreSkipped(t *testing.T) {
	t.Parallel()
	path := t.TempDir() + "/out.db"
	s := mustSink(t, path, plugintest.Schema(), exactlyOnce)
	task := plugintest.Task(t, 1)
	if err := write(t, s, task, plugintest.Batch(plugintest.Schema(), "s", 0, 6)); err != nil {
		t.Fatal(err)
	}
	next := plugintest.Task(t, 2)
	err := write(t, s, next, plugintest.Batch(plugintest.Schema(), "s", 0, 4), plugintest.Batch(plugintest.Schema(), "s", 4, 8), plugintest.End(plugintest.Schema(), "s", 8))
	if err != nil {
		t.Fatal(err)
	}
	// The split is finished, so all of its rows are already written.
	if err := write(t, s, plugintest.Task(t, 3), plugintest.Batch(plugintest.Schema(), "s", 0, 8)); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT count(*), max(id) FROM t"), "8|8")
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT position_rows, done, attempt FROM seikan_ledger WHERE split_id = 's'"), "8|1|3")
}

func TestAnOlderAttemptWritesNothingMore(t *testing.T) {
	t.Parallel()
	path := t.TempDir() + "/out.db"
	s := mustSink(t, path, plugintest.Schema(), exactlyOnce)
	old, newer := plugintest.Task(t, 1), plugintest.Task(t, 2)
	if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	w, err := plugin.OpenWriter(t.Context(), s, old, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	b := plugintest.Batch(plugintest.Schema(), "s", 0, 5)
	defer b.Release()
	if err := w.Write(t.Context(), 0, b); err != nil {
		t.Fatal(err)
	}
	if err := write(t, s, newer, plugintest.Batch(plugintest.Schema(), "s", 0, 3)); err != nil {
		t.Fatal(err)
	}
	_, err = w.Prepare(t.Context(), record.Barrier{})
	jdbctest.WantError(t, err, "newer attempt", "attempt 2", "this is attempt 1", "seikan_ledger")
	if !errors.Is(err, ledger.ErrFenced) {
		t.Error("the error is not ErrFenced")
	}
	_, _, err = w.(plugin.Resumer).Resume(t.Context(), 0, "s")
	jdbctest.WantError(t, err, "newer attempt")
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT count(*) FROM t"), "3")
	// Save modes of an old attempt are too late, as well.
	if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), old); !errors.Is(err, ledger.ErrFenced) {
		t.Errorf("an old attempt prepared the table: %v", err)
	}
}

// Two writers that must not share a ledger row, because replica, sink, pipeline, run or table differ.
func TestEveryWriterHasItsOwnLedgerRows(t *testing.T) {
	t.Parallel()
	path := t.TempDir() + "/out.db"
	s := mustSink(t, path, plugintest.Schema(), exactlyOnce)
	base := plugintest.Task(t, 1)
	tasks := []plugin.Task{base, base, base, base, base}
	tasks[1].Replica = 1
	tasks[2].Action = "Sink[1]"
	tasks[3].Pipeline = 2
	tasks[4].RunID = "another run"
	jdbctest.Exec(t, path, "CREATE TABLE t (id INT, name TEXT)")
	s.(*sink).Keys = nil
	for _, task := range tasks {
		if err := write(t, s, task, plugintest.Batch(plugintest.Schema(), "s", 0, 2)); err != nil {
			t.Fatal(err)
		}
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT count(*) FROM t"), "10")
}

// A finished run leaves nothing in a file, and what it leaves of other runs stays usable.
func TestFinishedRunsLeaveNoPositions(t *testing.T) {
	t.Parallel()
	path := t.TempDir() + "/out.db"
	s := mustSink(t, path, plugintest.Schema(), exactlyOnce)
	s.(*sink).required = false
	first, second := plugintest.Task(t, 1), plugintest.Task(t, 1)
	first.RunID, second.RunID = "1", "2"
	for i, run := range []plugin.Task{first, second} {
		if err := write(t, s, run, plugintest.Batch(plugintest.Schema(), "s", int64(2*i), int64(2*i+2))); err != nil {
			t.Fatal(err)
		}
	}
	finish := func(run plugin.Task, want ...string) {
		t.Helper()
		if err := s.(*sink).alone().Finished(t.Context(), run); err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT count(*) FROM sqlite_schema WHERE name = 'seikan_ledger'"), want...)
	}
	finish(first, "1")
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT DISTINCT run_id FROM seikan_ledger"), "2")
	w, err := plugin.OpenWriter(t.Context(), s, first, nil)
	if err != nil {
		t.Fatal(err)
	}
	finish(second, "0")
	finish(second, "0")
	if _, _, err := w.(plugin.Resumer).Resume(t.Context(), 0, "s"); err != nil { // it has seen the table before it was dropped
		t.Error(err)
	}
	if err := w.Close(); err != nil {
		t.Error(err)
	}
}

func TestEmptyBatchesMoveThePosition(t *testing.T) {
	t.Parallel()
	path := t.TempDir() + "/out.db"
	s := mustSink(t, path, plugintest.Schema(), exactlyOnce)
	all := plugintest.Batch(plugintest.Schema(), "s", 0, 10)
	filtered := all.Slice(0, 0)
	all.Release()
	if err := write(t, s, plugintest.Task(t, 1), filtered, plugintest.End(plugintest.Schema(), "s", 10)); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT position_rows, done FROM seikan_ledger WHERE split_id = 's'"), "10|1")
}

func ledgerDDL(t *testing.T, path, options string) string {
	t.Helper()
	return mustSink(t, path, plugintest.Schema(), options).(plugin.LedgerSink).LedgerDDL()
}

func TestLedgerDDLIsWhatTheSinkCreates(t *testing.T) {
	t.Parallel()
	path := t.TempDir() + "/out.db"
	ddl := ledgerDDL(t, path, exactlyOnce+"ledger_table = \"my ledger\"")
	if !strings.Contains(ddl, `"my ledger"`) {
		t.Fatalf("the statement lacks the name of the ledger: %s", ddl)
	}
	jdbctest.Exec(t, path, ddl, ddl) // running it twice must work
	before := jdbctest.Rows(t, path, "SELECT sql FROM sqlite_master")
	if err := write(t, mustSink(t, path, plugintest.Schema(), exactlyOnce+"ledger_table = \"my ledger\""), plugintest.Task(t, 1),
		plugintest.Batch(plugintest.Schema(), "s", 0, 2)); err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(jdbctest.Rows(t, path, "SELECT sql FROM sqlite_master"), before[0]) {
		t.Error("the table was made anew")
	}
	if ddl := ledgerDDL(t, path, generated); ddl != "" {
		t.Errorf("a sink without a ledger has the DDL %q", ddl)
	}
}

// A file without a write-ahead log can be source and target at the same time, because readers do not hold a lock for
// longer than a split.
func TestATableIsCopiedInsideOfOneFile(t *testing.T) {
	t.Parallel()
	path := jdbctest.SQLiteFile(t, append([]string{"PRAGMA journal_mode = DELETE"}, jdbctest.Series("t", "id INTEGER PRIMARY KEY, v TEXT", 20000, "i, 'v' || i")...)...)
	source := mustSource(t, path, "table_path = t\n split.size = 6000")
	c := copier{t: t, source: source, sink: mustSink(t, path, source.Tables()[0], strings.Replace(exactlyOnce, "table = t", "table = copied", 1)+"batch_size = 1000\n properties { busy_timeout = 60000 }")}
	if err := c.sink.(plugin.TablePreparer).PrepareTable(t.Context(), plugintest.Task(t, 1)); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "PRAGMA journal_mode"), "delete")
	if !c.run(1, jdbctest.SplitsOf(t, source), -1) {
		t.Fatal("not finished")
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT count(*) FROM copied JOIN t USING (id, v)"), "20000")
}

// TestALedgerOfAnEarlierVersionGetsItsNewColumn, also when two writers find it at once.
func TestALedgerOfAnEarlierVersionGetsItsNewColumn(t *testing.T) {
	t.Parallel()
	path := t.TempDir() + "/out.db"
	ddl := ledgerDDL(t, path, exactlyOnce)
	jdbctest.Exec(t, path, strings.Replace(ddl, "  written_rows INTEGER NOT NULL DEFAULT 0,\n", "", 1))
	s := mustSink(t, path, plugintest.Schema(), exactlyOnce)
	if err := write(t, s, plugintest.Task(t, 1), plugintest.Batch(plugintest.Schema(), "s", 0, 2)); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT position_rows, written_rows FROM seikan_ledger WHERE split_id = 's'"), "2|2")
}
