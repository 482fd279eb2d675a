package alert

import (
	"errors"
	"path/filepath"
	"testing"
	"time"

	"seikan/db"
	"seikan/db/local"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/runtime/master"
)

// TestStoredAlertsNeitherFireNorResolveAgain reads open alerts back from the state. Those of release 0.3.0 have only
// the text of their cause.
func TestStoredAlertsNeitherFireNorResolveAgain(t *testing.T) {
	t.Parallel()
	const format4 = `INSERT OR REPLACE INTO alert(id, rule, kind, subject, job_id, cause, progress, fired_ms) VALUES
			('1', 'stalled', 'stalled', 'orders', '7', 'the job keeps failing, and is retried until it works: a disk is full', 0, 1000),
			('2', 'sync', 'out_of_sync', 'users', '', 'tables with schema changes that wait for approval: 2', 0, 1000)`
	rules := []state.AlertRule{{Name: "stalled", Kind: Stalled}, {Name: "sync", Kind: OutOfSync}}
	facts := func(orders JobFacts, schemaChanges int) Facts {
		orders.Run = state.Job{ID: "7", Status: state.Running, Mode: "STREAMING"}
		return Facts{Now: time.UnixMilli(1000), Jobs: map[string]*JobFacts{"orders": &orders, "users": {SchemaChanges: schemaChanges}}}
	}
	failing := facts(JobFacts{Outage: advice.Text("a disk is full")}, 2)
	nextAttempt := facts(JobFacts{Rate: &master.JobRate{}, Counted: true, Written: 5}, 1)
	recovered := facts(JobFacts{Recovered: true}, 0)

	for name, c := range map[string]struct {
		setup []db.Statement
		fires int
		typed bool
	}{
		"fired by 0.3.0":        {setup: []db.Statement{db.S(format4)}},
		"fired by this release": {fires: 2, typed: true},
	} {
		t.Run(name, func(t *testing.T) {
			jobs := jobsAfter(t, c.setup)
			for step, next := range []struct {
				facts Facts
				want  int
			}{{failing, c.fires}, {failing, 0}, {nextAttempt, 0}, {recovered, 2}, {recovered, 0}} {
				changed := evaluateAndRecord(t, jobs, rules, next.facts)
				if len(changed) != next.want {
					t.Fatalf("step %d changes %+v", step, changed)
				}
				for _, a := range changed {
					if typed := a.CauseParts != ""; a.ResolvedMS != 0 && typed != c.typed {
						t.Errorf("the stored parts are %q", a.CauseParts)
					}
				}
			}
		})
	}
}

// jobsAfter returns a new state with a cursor for alerts, after some statements.
func jobsAfter(t *testing.T, setup []db.Statement) *state.Jobs {
	t.Helper()
	store, err := local.Open(filepath.Join(t.TempDir(), "state.db"), local.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() }) // the file is deleted
	if _, err := store.Write(t.Context(), append(setup, db.S("INSERT INTO alert_cursor VALUES (1, 0, '{}', 0)"))...); err != nil {
		t.Fatal(err)
	}
	return state.New(store, time.Now, state.RandomID)
}

func evaluateAndRecord(t *testing.T, jobs *state.Jobs, rules []state.AlertRule, f Facts) (changed []state.Alert) {
	t.Helper()
	cursor, cursorErr := jobs.AlertCursor(t.Context())
	firing, err := jobs.Alerts(t.Context(), 0)
	for _, c := range Evaluate(rules, firing, f, state.RandomID) {
		changed = append(changed, c.Alert)
	}
	if err := errors.Join(cursorErr, err, jobs.RecordAlerts(t.Context(), cursor, changed, nil)); err != nil {
		t.Fatal(err)
	}
	return changed
}
