package state

import (
	"context"
	"regexp"
	"slices"
	"testing"
	"time"

	"seikan/db"
)

// walk matches the steps of a query plan that visit all jobs, all of a status, or a whole table that grows with them.
var walk = regexp.MustCompile(`^SCAN (job|job_run|pipeline|p|checkpoint|c|event|run_group|run_report|op)\b|\(status=\?\)`)

// planChecker fails the test for each statement with such a step.
type planChecker struct {
	db.Store
	t *testing.T
}

var probe = regexp.MustCompile(`LIMIT 0$`)

func (p planChecker) check(ctx context.Context, s db.Statement) {
	plan := must[*db.Rows](p.t)(p.Store.Query(ctx, db.S("EXPLAIN QUERY PLAN "+s.SQL, s.Args...)))
	for _, step := range plan.Values {
		if walk.MatchString(step[3].(string)) && !probe.MatchString(s.SQL) {
			p.t.Errorf("%s in: %s", step[3], s.SQL)
		}
	}
}

func (p planChecker) Query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	p.check(ctx, s)
	return p.Store.Query(ctx, s)
}

func (p planChecker) Write(ctx context.Context, all ...db.Statement) (db.Result, error) {
	for _, s := range all {
		p.check(ctx, s)
	}
	return p.Store.Write(ctx, all...)
}

func TestTheLifeOfAJobWalksNoOtherJobs(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	j := New(planChecker{newStore(t), t}, ticking(), counting("op-"))
	s := submit("1")
	s.Group = RunGroup{Name: "sales", Job: s.Name, Claims: true}
	s.Node = "n:5801"
	_, seen, err := j.StartedSince(ctx, StartMark{nextEvent: 1})
	ok(t, err)
	s.Seen = seen
	must[Job](t)(j.CreateJob(ctx, s, "submit"))
	must[Job](t)(j.Move(ctx, "1", Move{Via: []Status{Created, Pending}, To: Running}))
	p := must[Pipeline](t)(j.PlaceAttempt(ctx, "1", 1, 0, "{}", 0))
	p.Status = PipelineRunning
	must[Pipeline](t)(j.SavePipeline(ctx, p))
	must[Job](t)(j.SetDesired(ctx, "1", WantCancel))
	must[Job](t)(j.Move(ctx, "1", Move{Via: []Status{Canceling}, To: Canceled}))
	must[[]string](t)(j.EndedWithCheckpoints(ctx, start, "", 10))
	ok(t, j.EndedOutlines(ctx, must[[]string](t)(j.EndedIDs(ctx, start)), func(Job) {}))
	must[Job](t)(j.Restart(ctx, submit("1"), "restart"))
}

func TestGroupsOfRunsAreRenewedAndExpireOnceAnHour(t *testing.T) {
	t.Parallel()
	ctx, store := t.Context(), newStore(t)
	now := start
	j := New(store, func() time.Time { return now }, counting("op-"))
	submitAndWant := func(id string, old ...string) {
		t.Helper()
		s := submit(id)
		s.Group = RunGroup{Name: "sales"}
		must[Job](t)(j.CreateJob(ctx, s, "submit "+id))
		got := must[[]string](t)(list(ctx, j, (*row).text, "SELECT job_id FROM run_group WHERE since_ms = 1 ORDER BY 1"))
		if !slices.Equal(got, old) {
			t.Errorf("after submit %s, the old rows are %v, want %v", id, got, old)
		}
	}
	submitAndWant("1")
	running(t, j, "live")
	must[db.Result](t)(store.Write(ctx, db.S("INSERT INTO run_group VALUES ('gone', '', 'sales', 1), ('live', '', 'sales', 1)")))
	submitAndWant("2", "gone", "live")
	now = now.Add(time.Hour)
	submitAndWant("3")
	if kept := must[[]string](t)(list(ctx, j, (*row).text, "SELECT job_id FROM run_group WHERE job_id > 'a'")); !slices.Equal(kept, []string{"live"}) {
		t.Errorf("kept %v", kept)
	}
}
