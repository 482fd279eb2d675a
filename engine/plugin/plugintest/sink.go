package plugintest

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// SinkCase is a sink and a way to see what it holds.
type SinkCase struct {
	// New makes a sink for Schema() over the target of this test; called again it is a new
	// process over the same target.
	New func(t *testing.T) plugin.Sink
	// Names returns the second column of every row in the target.
	Names     func(t *testing.T) []string
	Guarantee plugin.Guarantee
}

// Sink runs the suite for sinks. Each part has its own target, by t's name.
func Sink(t *testing.T, c func(t *testing.T) SinkCase) {
	t.Run("RowsArriveOnceAfterTheFinalBarrier", func(t *testing.T) { rowsArrive(t, c(t)) })
	t.Run("ABarrierWithoutRowsIsFine", func(t *testing.T) { barrierWithoutRows(t, c(t)) })
	t.Run("CommitMayBeRepeated", func(t *testing.T) { repeatedCommit(t, c(t)) })
	t.Run("SeveralCheckpointsAddUp", func(t *testing.T) { severalCheckpoints(t, c(t)) })
	switch c(t).Guarantee {
	case plugin.TwoPhaseCommit:
		t.Run("NothingShowsBeforeCommit", func(t *testing.T) { hiddenUntilCommit(t, c(t)) })
		t.Run("PreparedWorkSurvivesACrash", func(t *testing.T) { preparedWorkIsRecovered(t, c(t)) })
		t.Run("UnpreparedWorkIsClearedAway", func(t *testing.T) { unpreparedWorkIsCleared(t, c(t)) })
		t.Run("ALateCommitOfAnOldAttemptHasNoEffect", func(t *testing.T) { lateCommit(t, c(t)) })
	case plugin.Ledger:
		t.Run("TheLedgerTellsWhereToGoOn", func(t *testing.T) { ledgerResumes(t, c(t)) })
		t.Run("AnOlderAttemptIsFenced", func(t *testing.T) { olderAttemptIsFenced(t, c(t)) })
	}
}

// Prepare prepares a writer of one table, such as that of plugin.OpenWriter, and returns the entry of this table.
func Prepare(ctx context.Context, w plugin.Writer, barrier record.Barrier) (plugin.Prepared, error) {
	tables, err := w.Prepare(ctx, barrier)
	if err != nil {
		return plugin.Prepared{}, err
	}
	if len(tables) != 1 {
		return plugin.Prepared{}, fmt.Errorf("the writer of one table returned %d entries", len(tables))
	}
	return tables[0], nil
}

const split = "conformance-split"

var (
	periodic = record.Barrier{Checkpoint: 1, Kind: record.Checkpoint}
	final    = record.Barrier{Checkpoint: 2, Kind: record.CompletedPoint}
)

// run is one attempt on a sink.
type run struct {
	t         *testing.T
	task      plugin.Task
	writer    plugin.Writer
	committer plugin.Committer
}

// begin starts an attempt: prepare the table at the first, recover, open a writer.
func begin(t *testing.T, c SinkCase, attempt int64, pending []plugin.State, states ...plugin.State) *run {
	t.Helper()
	r := &run{t: t, task: Task(t, attempt)}
	s := c.New(t)
	if p := plugin.ResolveSink(s).TablePreparer; p != nil && attempt == 1 {
		r.must("prepare the table", p.PrepareTable(t.Context(), r.task))
	}
	var err error
	r.committer, err = s.Committer(t.Context(), r.task)
	r.must("committer", err)
	if r.committer != nil {
		r.must("recover", r.committer.Recover(t.Context(), pending))
	}
	r.writer, err = plugin.OpenWriter(t.Context(), s, r.task, states)
	r.must("writer", err)
	if k := plugin.ResolveWriter(r.writer).Resumer; k != nil {
		_, _, err := k.Resume(t.Context(), 0, split)
		r.must("resume", err)
	}
	return r
}

func (r *run) must(what string, err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatalf("%s: %v", what, err)
	}
}

func (r *run) write(from, to int64) {
	r.t.Helper()
	b := Batch(Schema(), split, from, to)
	defer b.Release()
	r.must("write", r.writer.Write(r.t.Context(), 0, b))
}

func (r *run) prepare(b record.Barrier) plugin.Prepared {
	r.t.Helper()
	p, err := Prepare(r.t.Context(), r.writer, b)
	r.must("prepare", err)
	return p
}

func (r *run) commit(states []plugin.State) {
	r.t.Helper()
	if r.committer != nil {
		r.must("commit", r.committer.Commit(r.t.Context(), states))
	}
}

func (r *run) close() {
	r.t.Helper()
	r.must("close writer", r.writer.Close())
	if r.committer != nil {
		r.must("close committer", r.committer.Close())
	}
}

// expectRows checks that the target has rows 1 to n, each once.
func expectRows(t *testing.T, c SinkCase, n int) {
	t.Helper()
	got := c.Names(t)
	want := make([]string, n)
	for i := range want {
		want[i] = fmt.Sprintf("name %d", i+1)
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Fatalf("the target has %d rows %.200v, want %d", len(got), got, n)
	}
}

func rowsArrive(t *testing.T, c SinkCase) {
	r := begin(t, c, 1, nil)
	r.write(0, 10)
	r.write(10, 11)
	r.must("progress", r.writer.Write(t.Context(), plugin.AllTables, End(nil, split, 11)))
	r.commit(r.prepare(final).Commits)
	r.close()
	expectRows(t, c, 11)
}

func barrierWithoutRows(t *testing.T, c SinkCase) {
	r := begin(t, c, 1, nil)
	r.commit(r.prepare(periodic).Commits)
	r.commit(r.prepare(final).Commits)
	r.close()
	expectRows(t, c, 0)
}

func repeatedCommit(t *testing.T, c SinkCase) {
	r := begin(t, c, 1, nil)
	r.write(0, 5)
	p := r.prepare(final)
	r.commit(p.Commits)
	r.commit(p.Commits)
	r.commit(slices.Concat(p.Commits, p.Commits))
	r.close()
	expectRows(t, c, 5)
}

func severalCheckpoints(t *testing.T, c SinkCase) {
	r := begin(t, c, 1, nil)
	r.write(0, 5)
	p1 := r.prepare(periodic)
	r.write(5, 9)
	r.commit(p1.Commits)
	p2 := r.prepare(final)
	r.commit(slices.Concat(p1.Commits, p2.Commits)) // an acknowledgement of the first got lost
	r.close()
	expectRows(t, c, 9)
}

func hiddenUntilCommit(t *testing.T, c SinkCase) {
	r := begin(t, c, 1, nil)
	r.write(0, 5)
	expectRows(t, c, 0)
	p := r.prepare(periodic)
	expectRows(t, c, 0)
	r.commit(p.Commits)
	expectRows(t, c, 5)
	r.close()
}

func preparedWorkIsRecovered(t *testing.T, c SinkCase) {
	r := begin(t, c, 1, nil)
	r.write(0, 5)
	p := r.prepare(periodic)
	r.write(5, 7) // lost with the crash; the source gives them again
	next := begin(t, c, 2, p.Commits, p.Writer)
	expectRows(t, c, 5)
	next.write(5, 9)
	next.commit(next.prepare(final).Commits)
	next.close()
	expectRows(t, c, 9)
}

func unpreparedWorkIsCleared(t *testing.T, c SinkCase) {
	r := begin(t, c, 1, nil)
	r.write(0, 5)
	r.prepare(periodic) // its checkpoint was never recorded
	next := begin(t, c, 2, nil)
	next.write(0, 5)
	next.commit(next.prepare(final).Commits)
	next.close()
	expectRows(t, c, 5)
}

func lateCommit(t *testing.T, c SinkCase) {
	r := begin(t, c, 1, nil)
	r.write(0, 5)
	p := r.prepare(periodic)
	next := begin(t, c, 2, nil)
	next.write(0, 5)
	done := next.prepare(final)
	next.commit(done.Commits)
	if r.committer != nil {
		_ = r.committer.Commit(t.Context(), p.Commits) // may fail; must not add rows
	}
	next.close()
	expectRows(t, c, 5)
}

func ledgerResumes(t *testing.T, c SinkCase) {
	r := begin(t, c, 1, nil)
	r.write(0, 5)
	r.prepare(periodic)
	next := begin(t, c, 2, nil)
	at, known, err := plugin.ResolveWriter(next.writer).Resumer.Resume(t.Context(), 0, split)
	next.must("resume", err)
	if !known || at.Rows != 5 {
		t.Fatalf("the ledger says %v (known %v), want row 5", at, known)
	}
	k := plugin.ResolveWriter(next.writer).Resumer
	if n := k.StoredRows(split)[0]; n != 5 {
		t.Fatalf("the ledger holds %d rows, want 5", n)
	}
	next.write(3, 9) // a reader may begin earlier; rows at or before the position are dropped
	if n := k.NewRows(); n != 4 {
		t.Fatalf("the writer took %d rows, want 4", n)
	}
	next.prepare(periodic)
	if n := k.StoredRows(split)[0]; n != 9 {
		t.Fatalf("the ledger holds %d rows, want 9", n)
	}
	next.must("end", next.writer.Write(t.Context(), plugin.AllTables, End(nil, split, 9)))
	next.prepare(final)
	third := begin(t, c, 3, nil)
	at, known, err = plugin.ResolveWriter(third.writer).Resumer.Resume(t.Context(), 0, split)
	third.must("resume", err)
	if n := plugin.ResolveWriter(third.writer).Resumer.StoredRows(split)[0]; !known || at.Rows != 9 || !at.Done || n != 9 {
		t.Fatalf("the ledger says %+v (known %v, %d rows), want row 9, done", at, known, n)
	}
	third.close()
	expectRows(t, c, 9)
}

func olderAttemptIsFenced(t *testing.T, c SinkCase) {
	r := begin(t, c, 1, nil)
	r.write(0, 5)
	next := begin(t, c, 2, nil)
	next.write(0, 5)
	next.prepare(final)
	_, err := r.writer.Prepare(t.Context(), periodic)
	if err == nil {
		t.Fatal("an attempt whose split was taken over prepared its rows all the same")
	}
	next.close()
	expectRows(t, c, 5)
}
