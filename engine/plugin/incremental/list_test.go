package incremental

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	store "seikan/db/local"
	"seikan/db/state"
	blobs "seikan/storage/local"
)

// job has runs of the same job, which share a state and a storage.
type job struct {
	t    *testing.T
	list List
}

func newJob(t *testing.T) *job {
	t.Helper()
	t.Parallel()
	dir := t.TempDir()
	s, err := store.Open(filepath.Join(dir, "state.db"), store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	b, err := blobs.Open(filepath.Join(dir, "blobs"))
	if err != nil {
		t.Fatal(err)
	}
	return &job{t, List{Jobs: state.New(s, time.Now, state.RandomID), Blobs: b, Log: slog.New(slog.DiscardHandler), Pipeline: 1, Now: time.Now}}
}

func (j *job) run(id, name string) *List {
	j.t.Helper()
	if _, err := j.list.Jobs.CreateJob(j.t.Context(), state.Submit{ID: id, Name: name, Mode: "BATCH", Text: "{}", TextFormat: "json"}, id); err != nil {
		j.t.Fatal(err)
	}
	l := j.list
	l.JobID = id
	return &l
}

func (j *job) ends(l *List, with state.Status) {
	j.t.Helper()
	ctx := j.t.Context()
	if with == state.Finished {
		if err := l.Finish(ctx); err != nil {
			j.t.Fatal(err)
		}
	}
	for _, s := range []state.Status{state.Created, state.Pending, state.Running} {
		if _, err := l.Jobs.Move(ctx, l.JobID, state.Move{To: s}); err != nil {
			j.t.Fatal(err)
		}
	}
	if with == state.Failed {
		if _, err := l.Jobs.Move(ctx, l.JobID, state.Move{To: state.Failing}); err != nil {
			j.t.Fatal(err)
		}
	}
	if _, err := l.Jobs.FinishJob(ctx, l.JobID, with, "", "{}"); err != nil {
		j.t.Fatal(err)
	}
}

func (j *job) claims(l *List, wanted ...string) string {
	j.t.Helper()
	items := map[string]string{}
	for _, w := range wanted {
		items[w] = "1"
	}
	got, err := l.Claim(j.t.Context(), items)
	if err != nil {
		j.t.Fatal(err)
	}
	return strings.Join(slices.Sorted(maps.Keys(got)), " ")
}

func (j *job) knows(l *List) string {
	j.t.Helper()
	if _, err := l.Known(j.t.Context()); err != nil {
		j.t.Fatal(err)
	}
	return strings.Join(slices.Sorted(maps.Keys(l.known)), " ")
}

func TestRunsOfAJobShareTheList(t *testing.T) {
	j := newJob(t)
	first := j.run("1", "sales")
	if got := j.claims(first, "a", "b\n\\"); got != "a b\n\\" {
		t.Errorf("first claims %q", got)
	}
	second := j.run("2", "sales")
	if got := j.claims(second, "a", "c"); got != "c" {
		t.Errorf("a run that reads at the same time claims %q", got)
	}
	if got := j.claims(j.run("3", "other"), "a"); got != "a" {
		t.Errorf("another job claims %q", got)
	}
	j.ends(first, state.Finished)
	if err := first.Finish(t.Context()); err != nil {
		t.Errorf("again: %v", err)
	}
	j.ends(second, state.Failed) // before it wrote anything
	third := j.run("4", "sales")
	if got := j.knows(third); got != "a b\n\\" {
		t.Errorf("known %q", got)
	}
	if got := j.claims(third, "c", "d"); got != "c d" {
		t.Errorf("after a failure %q", got)
	}
	if _, err := Forget(t.Context(), j.list.Jobs, j.list.Blobs, "sales", ""); !errors.Is(err, state.ErrConflict) {
		t.Errorf("forgotten during a run: %v", err)
	}
	j.ends(third, state.Finished)
	if found, err := Forget(t.Context(), j.list.Jobs, j.list.Blobs, "sales", ""); err != nil || !found {
		t.Errorf("forget: %v, %v", found, err)
	}
	if got := j.knows(j.run("5", "sales")); got != "" {
		t.Errorf("known after forgetting: %q", got)
	}
}

// TestPartsAreMerged: a job that runs every minute must not have to read half a million objects.
func TestPartsAreMerged(t *testing.T) {
	j := newJob(t)
	const runs = 2*maxParts + 3
	for i := range runs {
		l := j.run(fmt.Sprint(i+1), "sales")
		j.claims(l, fmt.Sprint("file", i))
		j.ends(l, state.Finished)
	}
	names, err := list(t.Context(), j.list.Blobs, Root)
	if err != nil || len(names) > maxParts {
		t.Errorf("%d objects, %v", len(names), err)
	}
	if got := strings.Count(j.knows(j.run("99", "sales")), "file"); got != runs {
		t.Errorf("%d files known, not %d", got, runs)
	}
}

func TestJudge(t *testing.T) {
	t.Parallel()
	in := func(s state.Status) state.Job { return state.Job{Status: s} }
	for name, c := range map[string]struct {
		run  run
		want verdict
	}{
		"expired":                          {run{}, ignore},
		"finished":                         {run{known: true, job: in(state.Finished), committed: true}, ignore},
		"running, claimed before":          {run{known: true, job: in(state.Running), claimOrder: 4}, busy},
		"running, claimed after":           {run{known: true, job: in(state.Running), claimOrder: 6}, ignore},
		"running, claim not recorded":      {run{known: true, job: in(state.Running)}, ignore},
		"failed without a trace":           {run{known: true, job: in(state.Failed), claimOrder: 4}, ignore},
		"failed, rows are in the target":   {run{known: true, job: in(state.Failed), claimOrder: 4, direct: true}, unfinished},
		"failed after a checkpoint":        {run{known: true, job: in(state.Failed), claimOrder: 4, committed: true}, unfinished},
		"savepoint":                        {run{known: true, job: in(state.SavepointDone), claimOrder: 4, committed: true}, unfinished},
		"canceled before its first commit": {run{known: true, job: in(state.Canceled), claimOrder: 4}, ignore},
	} {
		if got := verdictOn(c.run, 5); got != c.want {
			t.Errorf("%s: %v, not %v", name, got, c.want)
		}
	}
}

// BenchmarkKnown reads a list of 100,000 files.
func BenchmarkKnown(b *testing.B) {
	s, err := blobs.Open(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	all := items{}
	for i := range 100_000 {
		all[fmt.Sprintf("default|/data/exports/2024/05/31/orders-%08d.csv", i)] = item{"123456 1717171717171717171", 1717171717171}
	}
	if err := write(context.Background(), s, "x", all); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if got, err := read(context.Background(), s, "x"); err != nil || len(got) != len(all) {
			b.Fatal(len(got), err)
		}
	}
}
