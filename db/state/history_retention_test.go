package state

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"seikan/db"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
)

func TestExpiryDependsOnAgeAndNumber(t *testing.T) {
	t.Parallel()
	p := RetentionPolicy{Expire: time.Hour, MaxJobs: 10, MaxEvents: 100}
	now := start.Add(24 * time.Hour)
	old, late := now.Add(-time.Hour), now.Add(-time.Minute)
	for name, c := range map[string]struct {
		h    HistorySize
		want Expired
	}{
		"nothing there":         {HistorySize{}, Expired{Jobs: old, Runs: old, Events: old}},
		"within the numbers":    {HistorySize{LastEvent: 100}, Expired{Jobs: old, Runs: old, Events: old}},
		"too many jobs":         {HistorySize{JobsFrom: late}, Expired{Jobs: late, Runs: old, Events: old}},
		"too many runs":         {HistorySize{RunsFrom: late}, Expired{Jobs: old, Runs: late, Events: old}},
		"too many, and all old": {HistorySize{RunsFrom: start}, Expired{Jobs: old, Runs: old, Events: old}},
		"too many events":       {HistorySize{LastEvent: 130}, Expired{Jobs: old, Runs: old, Events: old, Event: 30}},
	} {
		if got := p.Expired(c.h, now); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestRestorableJobsAreRetained(t *testing.T) {
	t.Parallel()
	p := RetentionPolicy{Expire: time.Hour, Restorable: 10 * time.Hour}
	now := start.Add(24 * time.Hour)
	for _, c := range []struct {
		job  EndedJob
		age  time.Duration
		want bool
	}{
		{EndedJob{Status: Finished}, 2 * time.Hour, false},
		{EndedJob{Status: Failed}, 2 * time.Hour, false},
		{EndedJob{Status: Failed, Checkpoint: true}, 2 * time.Hour, true},
		{EndedJob{Status: Failed, Checkpoint: true}, 10 * time.Hour, false},
		{EndedJob{Status: Finished, Checkpoint: true}, 2 * time.Hour, false},
		{EndedJob{Status: SavepointDone, Savepoint: true, Checkpoint: true}, 24000 * time.Hour, true},
		{EndedJob{Status: Failed, Savepoint: true, Checkpoint: true}, 24000 * time.Hour, true},
	} {
		c.job.Finished = now.Add(-c.age)
		if got := p.Retains(c.job, now); got != c.want {
			t.Errorf("%+v of %v is kept: %v", c.job, c.age, got)
		}
	}
}

// finished runs jobs to their end, one after the other.
func finished(t *testing.T, j *Jobs, ids ...string) {
	t.Helper()
	for _, id := range ids {
		running(t, j, id)
		must[Job](t)(j.SetStatus(t.Context(), id, nil, Finished))
	}
}

func everything() Expired {
	late := start.Add(time.Hour)
	return Expired{Jobs: late, Runs: late, Events: late}
}

func TestNewestEventIsKeptForItsID(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	finished(t, j, "1")
	all := must[[]Event](t)(j.Events(ctx, "1", 0, 100))
	var kept []Event
	for range 10 {
		b := must[Batch](t)(j.NextBatch(ctx, ArchiveEvents, everything(), 2))
		if b.Rows == 0 {
			break
		}
		kept = append(kept, must[[]Event](t)(j.BatchEvents(ctx, b.ID, 0, 100))...)
		ok(t, j.DropBatch(ctx, b))
	}
	left := must[[]Event](t)(j.Events(ctx, "1", 0, 100))
	if len(left) != 1 || !slices.Equal(append(kept, left...), all) {
		t.Errorf("%+v was archived, %+v is left, of %+v", kept, left, all)
	}
}

func TestExcessEventsExpireAtAnyAge(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	finished(t, j, "1", "2")
	p := RetentionPolicy{Expire: 1000 * time.Hour, MaxEvents: 3}
	d := p.Expired(must[HistorySize](t)(j.HistorySize(ctx, p)), start)
	b := must[Batch](t)(j.NextBatch(ctx, ArchiveEvents, d, 100))
	ok(t, j.DropBatch(ctx, b))
	if h := must[HistorySize](t)(j.HistorySize(ctx, p)); h.Events != 3 {
		t.Errorf("%d events are left: %+v", h.Events, h)
	}
}

func TestExcessJobsExpireOldestFirst(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	finished(t, j, "1", "2", "3", "4", "5")
	p := RetentionPolicy{Expire: 1000 * time.Hour, MaxJobs: 2}
	h := must[HistorySize](t)(j.HistorySize(ctx, p))
	d := p.Expired(h, start)
	if fourth := must[Job](t)(j.Job(ctx, "4")); h.Jobs != 5 || h.Runs != 5 || !d.Runs.Equal(fourth.Finished) || !d.Jobs.Equal(fourth.Finished) {
		t.Fatalf("%+v makes %+v", h, d)
	}
	if early := must[[]EndedJob](t)(j.EndedJobs(ctx, d.Jobs, EndedJob{}, 10)); len(early) != 0 {
		t.Errorf("jobs whose runs are not archived would go: %+v", early)
	}
	ok(t, j.DropBatch(ctx, must[Batch](t)(j.NextBatch(ctx, ArchiveRuns, d, 100))))
	ended := must[[]EndedJob](t)(j.EndedJobs(ctx, d.Jobs, EndedJob{}, 2))
	ended = append(ended, must[[]EndedJob](t)(j.EndedJobs(ctx, d.Jobs, ended[1], 2))...)
	ok(t, j.DeleteJobs(ctx, ended))
	if n := must[map[Status]int](t)(j.Count(ctx)); len(ended) != 3 || n[Finished] != 2 {
		t.Errorf("%+v were dropped, %v are left", ended, n)
	}
}

func TestDeletedJobsLeaveNoRows(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	point := func(id string, kind Kind) {
		p := must[Pipeline](t)(j.StartAttempt(ctx, id, 1))
		c := must[Checkpoint](t)(j.BeginCheckpoint(ctx, id, 1, p.Attempt, kind, 0))
		ok(t, j.CompleteCheckpoint(ctx, c.Key, Manifest{Name: "m"}))
		ok(t, j.AcknowledgeCommits(ctx, c.Key))
	}
	for id, kind := range map[string]Kind{"1": Periodic, "2": Savepoint, "3": Periodic} {
		running(t, j, id)
		point(id, kind)
		ok(t, j.MarkSaveMode(ctx, id, notekey.Prepared(0, "Jdbc"), "t"))
		ok(t, j.AddPrepared(ctx, id, 1, []byte{0}))
		ok(t, j.SaveReport(ctx, id, 1, 1, report.Report{}))
		must[Job](t)(j.SetStatus(ctx, id, nil, Finished))
	}
	ok(t, j.DropBatch(ctx, must[Batch](t)(j.NextBatch(ctx, ArchiveRuns, everything(), 100))))
	ended := must[[]EndedJob](t)(j.EndedJobs(ctx, everything().Jobs, EndedJob{}, 10))
	must[Job](t)(j.Restart(ctx, submit("3"), "again")) // meanwhile
	ok(t, j.DeleteJobs(ctx, ended))
	_, err := j.Job(ctx, "1")
	want(t, err, ErrNotFound)
	for _, table := range []string{"pipeline", "checkpoint", "save_mode", "prepared_tables", "run_report", "save_mode_differences"} {
		rows, err := j.query(ctx, "SELECT count(*) FROM "+table+" WHERE job_id = '1'")
		if err != nil || rows[0].number() != 0 {
			t.Errorf("%s has rows of a job that is gone (%v)", table, err)
		}
	}
	for id, status := range map[string]Status{"2": Finished, "3": Initializing} {
		if job := must[Job](t)(j.Job(ctx, id)); job.Status != status {
			t.Errorf("job %s is %s", id, job.Status)
		}
	}
}

func TestAbortedCheckpointsAreLimited(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	running(t, j, "1")
	p := must[Pipeline](t)(j.StartAttempt(ctx, "1", 1))
	abort := func() {
		c := must[Checkpoint](t)(j.BeginCheckpoint(ctx, "1", 1, p.Attempt, Periodic, 0))
		ok(t, j.AbortCheckpoint(ctx, c.Key, "late"))
	}
	for range keptAborted + 5 {
		abort()
	}
	if more := must[bool](t)(j.PruneAborted(ctx, start, 3)); !more {
		t.Error("five were too many, three are gone, and there are no more")
	}
	if more := must[bool](t)(j.PruneAborted(ctx, start, 3)); more {
		t.Error("there are more")
	}
	if left := must[[]Checkpoint](t)(j.Checkpoints(ctx, "1", 100)); len(left) != keptAborted || left[0].ID != keptAborted+5 {
		t.Errorf("%d rows are left", len(left))
	}
	must[bool](t)(j.PruneAborted(ctx, start.Add(time.Hour), 100)) // nothing has been completed since
	c := must[Checkpoint](t)(j.BeginCheckpoint(ctx, "1", 1, p.Attempt, Periodic, 0))
	ok(t, j.CompleteCheckpoint(ctx, c.Key, Manifest{Name: "m"}))
	abort()
	if n := len(must[[]Checkpoint](t)(j.Checkpoints(ctx, "1", 100))); n != keptAborted+2 {
		t.Errorf("%d rows are left", n)
	}
	must[bool](t)(j.PruneAborted(ctx, start.Add(time.Hour), 100))
	if left := must[[]Checkpoint](t)(j.Checkpoints(ctx, "1", 100)); len(left) != 2 {
		t.Errorf("%d rows are left", len(left))
	}
}

// Without the row, the manifest would never be deleted.
func TestAbortedCheckpointWithManifestIsKept(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	running(t, j, "1")
	p := must[Pipeline](t)(j.StartAttempt(ctx, "1", 1))
	for range keptAborted + 5 {
		c := must[Checkpoint](t)(j.BeginCheckpoint(ctx, "1", 1, p.Attempt, Periodic, 0))
		ok(t, j.CompleteCheckpoint(ctx, c.Key, Manifest{Name: "m"}))
		ok(t, j.AcknowledgeCommits(ctx, c.Key))
	}
	must[Job](t)(j.SetStatus(ctx, "1", nil, Finished))
	ok(t, j.DiscardCheckpoints(ctx, "1", Finished))
	if more := must[bool](t)(j.PruneAborted(ctx, start.Add(time.Hour), 100)); more {
		t.Error("there are more")
	}
	left := must[[]Checkpoint](t)(j.Checkpoints(ctx, "1", 100))
	if len(left) != keptAborted+5 || left[0].Status != CheckpointAborted {
		t.Errorf("%d rows are left, want all", len(left))
	}
}

func TestEndedJobsAreOrderedByEndTime(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	finished(t, j, "5", "3", "9", "1")
	running(t, j, "7")
	var order []string
	for last := (Job{}); ; {
		page := must[[]Job](t)(j.EndedAfter(ctx, Filter{Statuses: []Status{Finished, Failed}}, last, 3))
		if len(page) == 0 {
			break
		}
		for _, last = range page {
			order = append(order, last.ID)
		}
	}
	if !slices.Equal(order, []string{"5", "3", "9", "1"}) {
		t.Errorf("order is %q", order)
	}
	if none := must[[]Job](t)(j.EndedAfter(ctx, Filter{Statuses: []Status{Canceled}}, Job{}, 3)); len(none) != 0 {
		t.Errorf("canceled: %+v", none)
	}
}

// watched records the queries of a store.
type watched struct {
	db.Store
	mu   sync.Mutex
	seen []db.Statement
}

func (w *watched) Query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	w.mu.Lock()
	w.seen = append(w.seen, s)
	w.mu.Unlock()
	return w.Store.Query(ctx, s)
}

// What the master reads in each step, and what the console reads, must not take longer with a long
// history.
func TestMasterQueriesDoNotScanAllJobs(t *testing.T) {
	t.Parallel()
	w, ctx := &watched{Store: newStore(t)}, t.Context()
	j := New(w, ticking(), counting("op-")).WithPause(noPause)
	finished(t, j, "1")
	running(t, j, "2")
	w.seen = nil
	_, _, err := j.Jobs(ctx, Live(), "", 1000)
	ok(t, err)
	if live := must[[]*LiveJob](t)(j.Watch().Read(ctx)); len(live) != 1 {
		t.Errorf("live are %v", live)
	}
	must[map[Status]int](t)(j.Count(ctx))
	must[[]Job](t)(j.EndedAfter(ctx, Filter{Statuses: []Status{Failed}}, Job{}, 10))
	must[[]Job](t)(j.EndedAfter(ctx, Filter{Statuses: []Status{Failed, Finished}}, Job{}, 10))
	must[HistorySize](t)(j.HistorySize(ctx, RetentionPolicy{MaxJobs: 1}))
	for _, s := range w.seen {
		plan, err := w.Store.Query(ctx, db.S("EXPLAIN QUERY PLAN "+s.SQL, s.Args...))
		ok(t, err)
		for _, row := range plan.Values {
			step, _ := row[3].(string)
			if strings.Contains(step, "TEMP B-TREE") && strings.Contains(s.SQL, "finish_ms, id) >") {
				t.Errorf("%s is sorted: %s", s.SQL, step)
			}
			if strings.HasPrefix(step, "SCAN") && !strings.Contains(step, "COVERING INDEX") && !strings.Contains(step, "CONSTANT") && !scansIDs(step) {
				t.Errorf("%s: %s", s.SQL, step)
			}
		}
	}
}
