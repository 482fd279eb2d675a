package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestBatchIsStableAcrossNodes(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	finished(t, j, "1", "2", "3")
	first := must[Batch](t)(j.NextBatch(ctx, ArchiveRuns, everything(), 2))
	finished(t, j, "0") // more has expired meanwhile
	again := must[Batch](t)(j.NextBatch(ctx, ArchiveRuns, everything(), 100))
	if first != again || first.Rows != 2 || first.ID == "" || first.First.IsZero() {
		t.Fatalf("the batch is %+v and then %+v", first, again)
	}
	runs := must[[]ArchivedRun](t)(j.BatchRuns(ctx, first.ID, 0, 100))
	if len(runs) != 2 || runs[0].JobID != "1" || runs[1].JobID != "2" || runs[0].Text == "" {
		t.Errorf("the batch holds %+v", runs)
	}
	if rest := must[[]ArchivedRun](t)(j.BatchRuns(ctx, first.ID, 1, 100)); len(rest) != 1 || rest[0].JobID != "2" {
		t.Errorf("after the first row: %+v", rest)
	}
	wrong := first
	wrong.Rows = 3
	want(t, j.DropBatch(ctx, wrong), ErrConflict)
	ok(t, j.DropBatch(ctx, first))
	ok(t, j.DropBatch(ctx, first))
	next := must[Batch](t)(j.NextBatch(ctx, ArchiveRuns, everything(), 100))
	ok(t, j.DropBatch(ctx, first)) // late: there is another batch
	runs = must[[]ArchivedRun](t)(j.BatchRuns(ctx, next.ID, 0, 100))
	if next.Rows != 2 || len(runs) != 2 || runs[0].JobID != "3" || runs[1].JobID != "0" {
		t.Errorf("the next batch is %+v: %+v", next, runs)
	}
	if len(must[[]Run](t)(j.Runs(ctx, "1")))+len(must[[]Run](t)(j.Runs(ctx, "2"))) != 0 {
		t.Error("runs that were dropped are there")
	}
}

func TestBatchContainsOnlyExpiredRuns(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	finished(t, j, "1", "2")
	end := must[Job](t)(j.Job(ctx, "2")).Finished
	b := must[Batch](t)(j.NextBatch(ctx, ArchiveRuns, Expired{Runs: end}, 100))
	if runs := must[[]ArchivedRun](t)(j.BatchRuns(ctx, b.ID, 0, 9)); len(runs) != 1 || runs[0].JobID != "1" {
		t.Errorf("batch %+v: %+v", b, runs)
	}
	before := must[int64](t)(j.Changes(ctx))
	if none := must[Batch](t)(j.NextBatch(ctx, ArchiveEvents, Expired{Events: start}, 100)); none.Rows != 0 {
		t.Errorf("events: %+v", none)
	}
	ok(t, j.DropBatch(ctx, b))
	if none := must[Batch](t)(j.NextBatch(ctx, ArchiveRuns, Expired{Runs: end}, 100)); none.Rows != 0 {
		t.Errorf("runs: %+v", none)
	}
	if after := must[int64](t)(j.Changes(ctx)); after != before+1 {
		t.Errorf("%d writes for nothing", after-before-1)
	}
}

// A batch is archived in memory, so its size in bytes, not characters, is limited.
func TestBatchOfLargeTextsIsSmall(t *testing.T) {
	t.Parallel()
	for letter, text := range map[string]string{"of one byte": strings.Repeat("x", 3<<20), "of two bytes": strings.Repeat("é", 3<<19)} {
		j, ctx := newJobs(t), t.Context()
		for i := range 4 {
			s := submit(fmt.Sprint(i))
			s.Text = text
			must[Job](t)(j.CreateJob(ctx, s, "s"+s.ID))
			for _, to := range []Status{Canceling, Canceled} {
				must[Job](t)(j.SetStatus(ctx, s.ID, nil, to))
			}
		}
		if b := must[Batch](t)(j.NextBatch(ctx, ArchiveRuns, everything(), 100)); b.Rows != 2 {
			t.Errorf("%d runs of 3 MiB, in letters %s, are in a batch", b.Rows, letter)
		}
	}
}

func TestBatchOfLargeEventsIsSmall(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	finished(t, j, "1")
	for _, size := range []int{9 << 20, 3 << 20, 3 << 20, 3 << 20, 1} {
		ok(t, j.AddEvent(ctx, "1", "LARGE", "large", strings.Repeat("x", size)))
	}
	var rows []int64
	for range 10 {
		b := must[Batch](t)(j.NextBatch(ctx, ArchiveEvents, everything(), 100))
		if b.Rows == 0 {
			break
		}
		rows = append(rows, b.Rows)
		ok(t, j.DropBatch(ctx, b))
	}
	if want := []int64{6, 1, 2, 1}; !slices.Equal(rows, want) { // the first are small, the one after is too large for any batch
		t.Errorf("batches have %v events, want %v", rows, want)
	}
}
