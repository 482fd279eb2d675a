package alert

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"strings"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/condition"
	"seikan/engine/plugin"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

func TestEachRuleFiresOnceAndResolvesOnce(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC)
	job := func(j JobFacts) Facts { return Facts{Jobs: map[string]*JobFacts{"orders": &j}} }
	run := state.Job{ID: "1", Status: state.Running, Mode: "STREAMING"}
	stream := func(written int64, rate master.JobRate) Facts {
		return job(JobFacts{Run: run, Rate: &rate, Counted: true, Written: written})
	}
	retained := func(bytes int64) Facts {
		return stream(0, master.JobRate{Log: plugin.RetainedLog{Bytes: bytes, LimitBytes: 100}})
	}
	ended := func(status state.Status, rejected int64) Facts {
		return Facts{Ended: []EndedRun{{Name: "orders", Status: status, Rejected: rejected}}}
	}
	nightly := func(skipped int64, success time.Duration) Facts {
		f := job(JobFacts{Saved: state.SavedJob{Name: "orders", Times: "@daily", JobID: "1", Skipped: skipped}, Run: state.Job{ID: "1", Status: state.Finished}})
		f.Successes = map[string]int64{"orders": now.Add(-success).UnixMilli()}
		return f
	}
	offline := func(d time.Duration) Facts { return Facts{Offline: map[string]time.Duration{"n1": d}} }
	reported := func(status state.Status, codes ...string) Facts {
		return Facts{Ended: []EndedRun{{Name: "orders", Status: status, Report: state.ReportSummary{Codes: codes, Complete: true}}}}
	}
	counted := job(JobFacts{})
	counted.CountedAt = now.Add(time.Second)
	keeping := job(JobFacts{})
	keeping.Kept = []state.KeptRejected{{Name: "orders", Rows: 1}}
	uncleaned := job(JobFacts{Removed: true})
	uncleaned.Cleanups = []state.Cleanup{{Job: "orders", Name: "slot s", Status: state.CleanupRetrying}}
	cases := map[string]struct{ bad, undecided, good Facts }{
		Failed:       {ended(state.Failed, 0), job(JobFacts{Run: run}), ended(state.Finished, 0)},
		Stalled:      {stream(5, master.JobRate{StalledMS: 60_000}), stream(5, master.JobRate{}), stream(6, master.JobRate{})},
		Lag:          {stream(5, master.JobRate{LagMS: 301_000}), stream(6, master.JobRate{LagMS: 299_000}), stream(7, master.JobRate{})},
		OutOfSync:    {job(JobFacts{Run: run, Unsynced: 1}), job(JobFacts{}), job(JobFacts{Run: run})},
		RetainedLog:  {retained(81), retained(79), retained(10)},
		RejectedRows: {keeping, ended(state.Finished, 0), counted},
		Differences:  {reported(state.Failed, "rows_missing"), reported(state.Failed), reported(state.Finished)},
		Cleanup:      {uncleaned, Facts{}, job(JobFacts{Removed: true})},
		MissedStart:  {nightly(1, 0), Facts{}, nightly(0, 0)},
		NoSuccess:    {nightly(0, 27*time.Hour), Facts{}, nightly(0, 0)},
		NodeLost:     {offline(time.Minute), offline(time.Second), offline(0)},
	}
	for name, kind := range Kinds {
		var firing []state.Alert
		c, got := cases[name], ""
		for step, f := range []Facts{c.good, c.undecided, c.bad, c.bad, c.undecided, c.good, c.good} {
			f.Now = now
			for _, change := range Evaluate([]state.AlertRule{{Name: "r", Kind: name, Threshold: kind.Default}}, firing, f, state.RandomID) {
				if change.ResolvedMS == 0 {
					got = got + fmt.Sprint("fired at ", step)
					firing = append(firing, change.Alert)
				} else {
					got = got + fmt.Sprint(", resolved at ", step, change.Moot)
					firing = nil
				}
			}
		}
		if got != "fired at 2, resolved at 5" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestRejectedRowsAlertUntilNoneIsKept(t *testing.T) {
	t.Parallel()
	rule := state.AlertRule{Kind: RejectedRows, Threshold: 2}
	firing := state.Alert{FiredMS: 1000}
	paused := state.SavedJob{Paused: true}
	for name, c := range map[string]struct {
		job       JobFacts
		kept      []int64 // by run
		countedMS int64
		want      verdict
	}{
		"too many in one run":      {JobFacts{}, []int64{3, 1}, 2000, holds("%d not written to the target", 4)},
		"more than can be kept":    {JobFacts{Rejected: 9}, []int64{1}, 2000, holds("%d not written to the target", 9)},
		"some are left":            {JobFacts{}, []int64{1, 2}, 2000, verdict{}},
		"paused":                   {JobFacts{Saved: paused}, []int64{3}, 2000, verdict{}},
		"not counted yet":          {JobFacts{Rejected: 3}, nil, 500, verdict{}},
		"all written or discarded": {JobFacts{Rejected: 3}, nil, 2000, verdict{clear: true}},
	} {
		f := Facts{CountedAt: time.UnixMilli(c.countedMS)}
		for _, rows := range c.kept {
			f.Kept = append(f.Kept, state.KeptRejected{Name: "orders", Rows: rows})
		}
		if got := checkRejectedRows(rule, &c.job, condition.BySubject(f.conditions())["orders"], firing, f); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestASchemaChangeAlertsUntilItIsDecided(t *testing.T) {
	t.Parallel()
	rules := []state.AlertRule{{Name: "r", Kind: OutOfSync}}
	for _, run := range []state.Job{{}, {ID: "1", Mode: "BATCH", Status: state.Finished}, {ID: "1", Mode: "STREAMING", Status: state.Running}} {
		facts := func(tables int) Facts {
			return Facts{Now: time.UnixMilli(1), Jobs: map[string]*JobFacts{"orders": {Run: run, SchemaChanges: tables}}}
		}
		fired := Evaluate(rules, nil, facts(2), state.RandomID)
		if len(fired) != 1 || !strings.HasSuffix(fired[0].Cause, "wait for approval: 2") {
			t.Fatalf("%+v: fired %+v", run, fired)
		}
		firing := []state.Alert{fired[0].Alert}
		if len(Evaluate(rules, firing, facts(1), state.RandomID)) != 0 || len(Evaluate(rules, firing, facts(0), state.RandomID)) != 1 {
			t.Errorf("%+v: the alert does not end with the last decision", run)
		}
	}
}

func TestOnlyAReportResolvesDifferences(t *testing.T) {
	t.Parallel()
	rule := state.AlertRule{Kind: Differences}
	if v := checkEndedRun(rule, EndedRun{Status: state.Finished}); v != (verdict{}) {
		t.Errorf("a run without a report: %+v", v)
	}
	for name, c := range map[string]struct {
		job  JobFacts
		want verdict
	}{
		"differences": {JobFacts{Report: state.ReportSummary{Codes: []string{"a", "b"}}},
			holds("the report has differences: %s", advice.Plain("a, b"))},
		"no report": {JobFacts{Recovered: true}, verdict{}},
		"starting":  {JobFacts{Report: state.ReportSummary{Complete: true}}, verdict{}},
		"in sync":   {JobFacts{Report: state.ReportSummary{Complete: true}, Recovered: true}, verdict{clear: true}},
	} {
		if got := checkRunningJob(rule, &c.job, nil, state.Alert{}); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestAnOutageEndsWithACheckpoint(t *testing.T) {
	t.Parallel()
	run := state.Job{ID: "1", Status: state.Running, Mode: "STREAMING"}
	rule := state.AlertRule{Kind: Stalled}
	failing := Facts{Jobs: map[string]*JobFacts{"orders": {Run: run, Outage: advice.Text("away")}}}
	open := Evaluate([]state.AlertRule{rule}, nil, failing, state.RandomID)[0].Alert
	if !strings.HasSuffix(open.Cause, "away") {
		t.Fatalf("the cause is %q", open.Cause)
	}
	attempt := JobFacts{Run: run, Rate: &master.JobRate{}, Counted: true, Written: 5}
	if checkRunningJob(rule, &attempt, nil, open).clear {
		t.Error("the next attempt has resolved the alert")
	}
	attempt.Recovered = true
	if !checkRunningJob(rule, &attempt, nil, open).clear {
		t.Error("a checkpoint has not resolved the alert")
	}
}

type serverError struct{ code, text string }

func (e serverError) Error() string    { return e.text }
func (e serverError) SQLState() string { return e.code }

func TestCausesHaveNoRowData(t *testing.T) {
	t.Parallel()
	for want, err := range map[string]error{
		"a row violates a constraint (SQLSTATE 23505)":   serverError{"23505", `duplicate key value violates unique constraint "users_pkey"; DETAIL: Key (mail)=(PRIVATE) already exists.`},
		"the database rejected a value (SQLSTATE 22P02)": serverError{"22P02", `invalid input syntax for type integer: "a "PRIVATE" b"`},
		"an error occurred (SQLSTATE P0001)":             serverError{"P0001", "PRIVATE is not allowed"},
		"an error occurred":                              errors.New(`Error 1062 (23000): Duplicate entry 'O' PRIVATE' for key 'users.PRIMARY'`),
		cause.TargetUnfit.Summary():                      cause.TargetUnfit.Mark(errors.New("no column PRIVATE")),
		"a file or directory does not exist":             &fs.PathError{Op: "open", Path: "/out/city=PRIVATE", Err: fs.ErrNotExist},
		"a server cannot be reached":                     fmt.Errorf("connect to postgres://etl:PRIVATE@db/shop: %w", &net.OpError{Op: "dial", Err: errors.New("refused")}),
		"a source, transform or sink cannot work as configured (LocalFile, option schema, line 7 of the job file, CFG-040)": conf.Diagnostic{
			Code: "CFG-040", Plugin: "source/LocalFile", Option: "schema", Pos: conf.Pos{Line: 7}, Message: `line 3: column "age": "PRIVATE" is not an int`},
	} {
		for _, err := range []error{err, advice.Errorf("row %s: %w", advice.Value("PRIVATE"), err)} {
			got := because(describe(*task.Describe(err), ""))
			if got.cause != want || strings.Contains(string(got.parts), "PRIVATE") {
				t.Errorf("%v becomes %+v, not %q", err, got, want)
			}
		}
	}
	if got := fmt.Sprint(holds("%s is too long", advice.Value("PRIVATE"))); strings.Contains(got, "PRIVATE") {
		t.Errorf("a cause keeps the value of a row: %s", got)
	}
}

func TestTheAlertsOfARemovedJobEnd(t *testing.T) {
	t.Parallel()
	for kind := range Kinds {
		if kind == NodeLost || kind == Cleanup { // a cleanup outlasts its job
			continue
		}
		rules := []state.AlertRule{{Name: "r", Kind: kind, Job: "orders", Threshold: 1}}
		f := Facts{Now: time.Now(), Jobs: map[string]*JobFacts{"orders": {Removed: true}}, Ended: []EndedRun{{Name: "orders", Status: state.Failed}}}
		firing := []state.Alert{{Rule: "r", Kind: kind, Subject: "orders", FiredMS: f.Now.UnixMilli()}}
		if got := Evaluate(rules, firing, f, state.RandomID); len(got) != 1 || got[0].Moot != "the job was removed" {
			t.Errorf("%s: %+v", kind, got)
		}
		if got := Evaluate(rules, nil, f, state.RandomID); len(got) != 0 {
			t.Errorf("%s fires again: %+v", kind, got)
		}
	}
}

func TestATableOfASubmittedBatchJobIsOutOfSyncUntilARunFinishesWithoutThat(t *testing.T) {
	t.Parallel()
	ended := func(status state.Status, codes ...string) Facts {
		return Facts{Ended: []EndedRun{{Name: "orders", Status: status, Report: state.ReportSummary{Codes: codes, Complete: true}}}}
	}
	running := Facts{Jobs: map[string]*JobFacts{"orders": {Run: state.Job{ID: "2", Mode: "BATCH", Status: state.Running}}}}
	var firing []state.Alert
	var changedAt []int
	for step, f := range []Facts{ended(state.Finished, "out_of_sync"), running, ended(state.Failed), ended(state.Finished)} {
		f.Now = time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC)
		for _, change := range Evaluate([]state.AlertRule{{Name: "r", Kind: OutOfSync}}, firing, f, state.RandomID) {
			firing = []state.Alert{change.Alert}
			changedAt = append(changedAt, step)
		}
	}
	if fmt.Sprint(changedAt) != "[0 3]" {
		t.Errorf("the alert changes at the steps %v, want it to fire at the first and resolve at the last", changedAt)
	}
}
