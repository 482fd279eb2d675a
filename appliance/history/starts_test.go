package history

import (
	"encoding/json"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/plan"
)

func (c *copied) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// advance stores a saved job with a step.
func (c *copied) advance(name string, step state.Step, run *state.Submit) {
	c.t.Helper()
	s, err := c.Jobs.SavedJob(c.t.Context(), name)
	c.must(err)
	s.Step = step
	c.must(c.Jobs.AdvanceSavedJob(c.t.Context(), s, run))
}

func TestPlannedAndSkippedStartsAreCopied(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 1)
	at := func(hour int) time.Time { return time.Date(2026, 3, 1, hour, 0, 0, 0, time.UTC) }
	c.must(c.Jobs.SaveSchedule(t.Context(), state.SavedJob{Name: "orders", Times: "0 * * * *", Job: "{}"}))
	c.advance("orders", state.Step{Planned: at(7)}, nil)
	late := state.Step{Planned: at(11)}
	late.Skip(state.Skip{Reason: state.SkipMissed, First: at(8), Last: at(10), Count: 3})
	c.advance("orders", late, &state.Submit{ID: "7", Name: "orders", Mode: "BATCH", Text: "{}", TextFormat: "json"})
	c.pass()
	c.expect("SELECT run_id, planned_at, delay_ms / 60000 FROM job_runs ORDER BY run_id", "0-1 <nil> <nil>", "7-1 2026-03-01 11:00:00.000 60")
	c.expect("SELECT job_key, reason, start_count, time(first_planned_at), time(last_planned_at) FROM skipped_starts ORDER BY first_planned_ms",
		"orders refused 1 07:00:00 07:00:00", "orders missed 3 08:00:00 10:00:00")
}

func TestAFailedRunHasItsCauseOrUnknown(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 1)
	c.past.ended("1", state.Failed)
	causes := map[string]state.Cause{"2": {}, "3": {Code: "table_missing", Side: "source", Connection: "shop", Table: "public.a"}}
	for id, cause := range causes {
		_, err := c.Jobs.CreateJob(t.Context(), state.Submit{ID: id, Mode: "BATCH", Text: "{}", TextFormat: "json"}, "s"+id)
		c.must(err)
		c.must(c.Jobs.AddFailure(t.Context(), id, "error[CFG-040]: gone", state.Failure{Cause: cause}))
		for _, to := range []state.Status{state.Failing, state.Failed} {
			_, err := c.Jobs.Move(t.Context(), id, state.Move{To: to, Error: "error[CFG-040]: gone"})
			c.must(err)
		}
	}
	c.pass()
	const columns = "SELECT concat_ws('|', job_id, error_class, cause_code, cause_side, cause_connection, cause_table) FROM "
	old, known := "2|configuration|unknown|||", "3|configuration|table_missing|source|shop|public.a"
	c.expect(columns+"exceptions WHERE job_id > '1' ORDER BY job_id", old, known)
	c.expect(columns+"job_runs WHERE job_id > '1' ORDER BY job_id", old, known)
	c.expect("SELECT '<' || cause_code || '>' FROM job_runs WHERE job_id <= '1' ORDER BY job_id", "<>", "<unknown>")
}

func TestTheLineageFollowsASavedJobThatHasNotRun(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 0)
	save := func(routes ...plan.Route) {
		flows, err := json.Marshal([]plan.Flow{{To: plan.System{Connection: "wh"}, Routes: routes}})
		c.must(err)
		version, err := json.Marshal(state.NotedSubmit{Flows: flows})
		c.must(err)
		c.must(c.Jobs.SaveSchedule(state.WithActor(t.Context(), state.Actor{}), state.SavedJob{Name: "orders", Job: string(version)}))
		c.pass()
		c.must(c.To.Tidy(t.Context()))
	}
	const lineage = "SELECT job_key, run_id = '', source_table, target_connection, target_table, last_write_ms FROM lineage"
	save(plan.Route{Source: "a", Target: "b"})
	c.expect(lineage, "orders 1 a wh b <nil>")
	save()
	c.expect(lineage)
	save(plan.Route{Source: "a", Target: "c"})
	c.expect(lineage, "orders 1 a wh c <nil>")
	c.must(c.Jobs.RemoveSavedJob(state.WithActor(t.Context(), state.Actor{}), "orders"))
	c.pass()
	c.expect(lineage)
}
