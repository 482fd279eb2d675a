package incremental

import (
	"errors"
	"slices"
	"testing"

	"seikan/db/state"
)

func TestResetWaitsForAllRunsAndIsAudited(t *testing.T) {
	j := newJob(t)
	ctx := state.WithActor(t.Context(), state.Actor{Name: "ana"})
	reset := func() (bool, error) { return Reset(ctx, j.list.Jobs, j.list.Blobs, "1") }
	audited := func() bool {
		events, err := j.list.Jobs.Events(ctx, "1", 0, 100)
		j.check(err)
		return slices.ContainsFunc(events, func(e state.Event) bool { return e.Message == state.CursorsReset })
	}
	first := j.run("1", "sales")
	j.claims(first, "a")
	j.ends(first, state.Finished)

	second := j.run("2", "sales")
	if _, err := reset(); !errors.Is(err, state.ErrConflict) || audited() {
		t.Errorf("during another run: %v", err)
	}
	j.ends(second, state.Finished)
	if found, err := reset(); !found || err != nil || !audited() {
		t.Errorf("after the run: %t, %v", found, err)
	}
	if found, err := reset(); found || err != nil {
		t.Errorf("again: %t, %v", found, err)
	}
	if got := j.knows(j.run("3", "sales")); got != "" {
		t.Errorf("the next run knows %q", got)
	}
}
