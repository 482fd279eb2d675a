package history

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/runtime/rpc"
)

// shown lists samples as vertex, table, rows and ratios.
func shown(m views.Measures) string {
	var out []string
	for _, s := range m.Jobs {
		in, rows := int64(-1), int64(-1)
		if s.RowsIn != nil {
			in = *s.RowsIn
		}
		if s.RowsOut != nil {
			rows = *s.RowsOut
		}
		out = append(out, fmt.Sprintf("%d %s in %d out %d busy %d blocked %d", s.Vertex, s.Table, in, rows, s.Busy, s.Backpressured))
	}
	slices.Sort(out)
	return strings.Join(out, "\n")
}

func TestSamplesAreWhatTasksDidSinceTheLastOne(t *testing.T) {
	t.Parallel()
	s := &Sampler{Node: "n1", Tables: func(string) map[int64][]string { return map[int64][]string{2: {"a", "b"}, 3: {"a"}} }}
	key := rpc.TaskKey{JobID: "7", Pipeline: 1, Attempt: 1, Role: rpc.Subtask}
	report := func(n int64) rpc.TaskReport {
		return rpc.TaskReport{TaskKey: key, State: rpc.Running, Slots: 1,
			Counters: map[string]int64{"SourceReceivedCount#a": 10 * n, "SourceReceivedBytes#a": 100 * n, "SourceReceivedCount#b": n, "SourceReceivedBytes#b": 9 * n,
				"SinkWriteCount#a": 20 * n, "SinkWriteCount#b": n, "SinkWriteBytes#b": 9 * n, "DirtyCount#b": n},
			Load: []rpc.Load{{Vertex: 1, Busy: 100 * n, Backpressured: 400 * n, Elapsed: 1000 * n, RowsOut: 11 * n},
				{Vertex: 2, Busy: 900 * n, Elapsed: 1000 * n, RowsIn: 11 * n, RowsOut: n, Queue: 1, QueueLimit: 2, Lag: n},
				{Vertex: 3, Elapsed: 1000 * n, RowsIn: 10 * n, RowsOut: 10 * n, QueueLimit: 2, Lag: -1}}}
	}
	at := time.Date(2026, 3, 1, 12, 0, 50, 0, time.UTC)
	var first, second views.Batch
	s.Sample([]rpc.TaskReport{report(1)}, views.Usage{}, at, at.Add(step), false, &first)
	s.Ended(report(3), at.Add(7*time.Second)) // it ended before the next sample
	s.Sample(nil, views.Usage{}, at.Add(step), at.Add(2*step), true, &second)

	// Both sinks write a, so only b can be told apart.
	want := "1 a in -1 out 20 busy 100 blocked 400\n1 b in -1 out 2 busy 100 blocked 400\n2 b in 22 out 2 busy 900 blocked 0\n3  in 20 out 20 busy 0 blocked 0"
	if got := shown(second.Measures[0]); got != want {
		t.Errorf("between the samples:\n%s\nwant:\n%s", got, want)
	}
	want = "1 a in -1 out 30 busy 100 blocked 400\n1 b in -1 out 3 busy 100 blocked 400\n2 b in 33 out 3 busy 900 blocked 0\n3  in 30 out 30 busy 0 blocked 0"
	if got := shown(second.Measures[1]); got != want || !second.Measures[1].Minute {
		t.Errorf("in the minute:\n%s\nwant:\n%s", got, want)
	}
	if len(first.Tasks) != 1 || first.Tasks[0].FinishMS != 0 || len(second.Tasks) != 1 || second.Tasks[0].FinishMS != at.Add(7*time.Second).UnixMilli() {
		t.Errorf("tasks are %+v, then %+v", first.Tasks, second.Tasks)
	}
}

func TestTheJournalGivesEachEntryOnce(t *testing.T) {
	t.Parallel()
	j := &Journal{Life: "a"}
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for i := range int64(3) {
		j.add(views.Batch{Tasks: []views.Task{{Attempt: i}}}, now.Add(time.Duration(i)*time.Minute))
	}
	all := j.Since(Cursor{})
	if len(all.Batches) != 3 || all.Last != 3 {
		t.Errorf("a new node gets %+v", all)
	}
	if again := j.Since(Cursor{Life: "a", After: all.Last}); len(again.Batches) != 0 || again.Last != 3 {
		t.Errorf("then it gets %+v", again)
	}
	j.add(views.Batch{}, now.Add(journalKept+90*time.Second)) // the first two are too old by then
	j.trim(3, now.Add(journalKept+90*time.Second))
	if next := j.Since(Cursor{Life: "a", After: 1}); len(next.Batches) != 2 || next.Last != 4 {
		t.Errorf("after a while it gets %+v", next)
	}
	if other := j.Since(Cursor{Life: "before a restart", After: 1000}); len(other.Batches) != 2 {
		t.Errorf("after a restart it gets %+v", other)
	}
}

func TestAFullDiskPausesTheHistory(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 1)
	full := errors.New("the disk is full")
	k := &Keeper{Copy: c.Copy, Log: c.Log, Now: c.Now, Kept: time.Hour, MetricsKept: time.Hour, Room: func() error { return full },
		Nodes: func() []views.Node { return nil }, Self: func() views.Node { return views.Node{} }}
	if err := k.Pass(t.Context()); !errors.Is(err, full) {
		t.Errorf("it says %v", err)
	}
	c.expect("SELECT count(*) FROM job_runs", "0")
	full = nil
	if err := k.Pass(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.expect("SELECT count(*) FROM job_runs", "1")
}

func TestCheckpointsThatAreDeletedAtTheEndOfAJobStayInTheHistory(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 1)
	c.pass()
	s := &Sampler{Node: "n1"}
	now := time.Now()
	s.Dropped([]state.Checkpoint{{Key: state.Key{JobID: "0", PipelineID: 1, ID: 1}, Status: state.CheckpointAborted, Triggered: now, Completed: now}})
	for range 2 { // a sample has them only once
		var b views.Batch
		s.Sample(nil, views.Usage{}, now, now, false, &b)
		if err := c.To.Put(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		c.expect("SELECT run_id, checkpoint_id, status FROM checkpoints", "0-1 1 COMPLETED")
		if s.gone != nil {
			t.Error("the checkpoint is sent again")
		}
	}
}
