package state

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestFeedReturnsEachChangeOnce(t *testing.T) {
	t.Parallel()
	ctx, j := t.Context(), newJobs(t)
	for _, id := range []string{"1", "2", "3"} {
		running(t, j, id)
	}
	f := j.Feed()
	want := func(ids string) func(JobChanges, error) JobChanges {
		return func(changes JobChanges, err error) JobChanges {
			t.Helper()
			if got := strings.Join(slices.Sorted(maps.Keys(changes)), ""); err != nil || got != ids {
				t.Fatalf("the changed jobs are %q, want %q: %v", got, ids, err)
			}
			return changes
		}
	}
	want("123")(f.Next(ctx, nil))
	want("")(f.Next(ctx, []string{"1"}))
	running(t, j, "4")
	must[Job](t)(j.SetDesired(ctx, "3", WantCancel))
	if got := want("34")(f.Next(ctx, []string{"1"}))["3"]; got.Job.Desired != WantCancel {
		t.Errorf("the canceled job is %+v", got)
	}
	for _, id := range []string{"1", "2"} {
		must[Pipeline](t)(j.PlaceAttempt(ctx, id, 7, 0, "{}", 0))
	}
	want("1")(f.Next(ctx, []string{"1"}))
	want("2")(f.Audit(ctx))
	must[Job](t)(j.FinishJob(ctx, "4", Finished, "", "{}"))
	if got := want("4")(f.Next(ctx, nil))["4"]; got != nil {
		t.Errorf("the finished job is %+v", got)
	}
	want("")(f.Audit(ctx))
}
