package state

import (
	"strings"
	"testing"

	"seikan/db"
	"seikan/engine/foundation/advice"
)

func TestACleanupKeepsThePartsOfItsProblem(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	c := Cleanup{ID: "1", Job: "a", Kind: CleanupTable, Status: CleanupWaiting, Detail: `{"table":"t"}`}
	ok(t, j.do(ctx, "add a cleanup", func() ([]db.Statement, error) { return j.addCleanups(ctx, []Cleanup{c}), nil }))
	c = must[[]Cleanup](t)(j.Cleanups(ctx))[0]
	problem := advice.New("job %s reads the data", "b")
	c.Problem, c.ProblemParts = problem.Error(), advice.Pack(problem)
	ok(t, j.UpdateCleanup(ctx, &c))
	got := must[[]Cleanup](t)(j.Cleanups(ctx))[0]
	if got.ProblemParts.In(got.Problem).Text != problem.Text || !strings.Contains(got.Detail, `"table":"t"`) {
		t.Errorf("the cleanup is %+v", got)
	}
}
