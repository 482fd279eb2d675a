package alert

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/manage/condition"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// gather collects the facts, and updates the successes of the cursor.
func (m *Monitor) gather(
	ctx context.Context, cursor state.AlertCursor, rules []state.AlertRule, firing []state.Alert,
) (Facts, error) {
	f := Facts{Now: m.Now(), Jobs: map[string]*JobFacts{}, Successes: cursor.Successes}
	saved, err := m.Jobs.SavedJobHeads(ctx)
	if err != nil {
		return f, err
	}
	names := savedNames{}
	for _, s := range saved {
		f.job(s.Name).Saved = s
		names[s.JobID] = s.Name
	}
	if err := m.addRuns(ctx, &f, names); err != nil {
		return f, err
	}
	if err := m.addHealth(ctx, &f, rules, firing); err != nil {
		return f, err
	}
	if err := m.addDifferences(ctx, &f); err != nil {
		return f, err
	}
	if f.Unsynced, err = m.Jobs.UnsyncedBatches(ctx); err != nil {
		return f, err
	}
	if err := m.addCleanups(ctx, &f); err != nil {
		return f, err
	}
	if err := m.addSchemaChanges(ctx, &f, names); err != nil {
		return f, err
	}
	if err := m.addKeptRows(ctx, &f); err != nil {
		return f, err
	}
	if err := m.addRecoveries(ctx, &f, firing); err != nil {
		return f, err
	}
	for _, r := range rules {
		if r.Job != "" {
			f.job(r.Job) // a rule applies even to a job of which nothing else is known
		}
	}
	if err := m.addEndedRuns(ctx, &f, cursor, names); err != nil {
		return f, err
	}
	if err := m.addReports(ctx, &f, rules); err != nil {
		return f, err
	}
	f.forgetUnwatchedSuccesses(rules)
	if err := m.markRemoved(ctx, f.Jobs); err != nil {
		return f, err
	}
	f.Offline = m.offline(f.Now)
	if len(f.Offline) == 0 {
		return f, errors.New("the members of the cluster are unknown")
	}
	return f, nil
}

// job returns the facts of a job, and adds empty ones if there are none.
func (f *Facts) job(name string) *JobFacts {
	if f.Jobs[name] == nil {
		f.Jobs[name] = &JobFacts{}
	}
	return f.Jobs[name]
}

// savedNames has the name of each saved job, by the ID of its last run.
type savedNames map[string]string

// of returns the name under which alerts know a run: that of its saved job, or else its own, or else its ID.
func (n savedNames) of(id, name string) string {
	if submit.Unnamed(name) {
		name = id
	}
	return cmp.Or(n[id], name)
}

// addRuns gives each job its run, with what the master has measured. Of several runs, the newest running one counts.
func (m *Monitor) addRuns(ctx context.Context, f *Facts, names savedNames) error {
	runs, err := m.Jobs.JobHeads(ctx)
	if err != nil {
		return err
	}
	m.runs = len(runs)
	tables, err := m.Jobs.CountTables(ctx)
	if err != nil {
		return err
	}
	waiting, err := m.Master.Waiting()
	if err != nil {
		return err
	}
	rates, err := m.Master.Rates()
	if err != nil {
		return err
	}
	for _, run := range runs {
		j := f.job(names.of(run.ID, run.Name))
		if j.running() && (run.Status.Ended() || run.Submitted.Before(j.Run.Submitted)) {
			continue
		}
		counters, _ := m.Master.Counters(run.ID) // nil while they are unknown
		*j = JobFacts{
			Saved:    j.Saved,
			Run:      run,
			Counted:  counters != nil,
			Written:  task.Sum(counters, "SinkWriteCount"),
			Rejected: task.Sum(counters, "DirtyCount"),
			Unsynced: tables[run.ID][state.TableOutOfSync] + tables[run.ID][state.TableFailed],
		}
		if j.Rejected > 0 && run.RestoredFrom != "" { // leave out the rows that earlier runs have rejected
			whole, err := m.Jobs.Job(ctx, run.ID)
			if err != nil {
				return err
			}
			j.Rejected -= task.Sum(master.BaselineCounters(whole), "DirtyCount")
		}
		if rate, known := rates[run.ID]; known {
			j.Rate = &rate
		}
		if waiting[run.ID].Kind == master.Retrying {
			if j.Outage, err = m.outage(ctx, run, f.Now); err != nil {
				return err
			}
		}
	}
	return nil
}

// addHealth adds the health of the saved jobs, and describes the failures that a rule has yet to report.
func (m *Monitor) addHealth(ctx context.Context, f *Facts, rules []state.AlertRule, firing []state.Alert) error {
	outcomes, err := m.Jobs.Outcomes(ctx)
	if err != nil {
		return err
	}
	fires := map[[2]string]bool{}
	for _, a := range firing {
		fires[[2]string{a.Rule, a.Subject}] = true
	}
	for name, j := range f.Jobs {
		outcome := outcomes[name]
		j.Health = condition.HealthOf(j.Saved, outcome, schedule.Facts{Now: f.Now, Running: j.running()})
		willFire := func(r state.AlertRule) bool {
			return r.Kind == Failed && cmp.Or(r.Job, name) == name && !fires[[2]string{r.Name, name}]
		}
		if !j.Health.Failing || !slices.ContainsFunc(rules, willFire) {
			continue
		}
		j.Failure = advice.Text(cause.Code(j.Health.Cause.Code).Summary())
		if j.Run.ID != outcome.JobID || j.Run.RunNo != outcome.RunNo {
			continue
		}
		if j.Failure, err = causeOf(ctx, m.Jobs, j.Run.ID, j.Run.RunNo, j.Run.Error); err != nil {
			return err
		}
	}
	return nil
}

// addDifferences adds what the last comparison of each job has found.
func (m *Monitor) addDifferences(ctx context.Context, f *Facts) error {
	differences, err := m.Jobs.Differences(ctx)
	if err != nil {
		return err
	}
	for _, d := range differences {
		if d.Table == state.AllTables { // its text quotes the error
			d.Difference = "the scheduled comparison failed"
		}
		f.job(d.Job).Difference = d.Difference
	}
	return nil
}

// addCleanups adds the cleanups and their jobs, which may have been removed.
func (m *Monitor) addCleanups(ctx context.Context, f *Facts) (err error) {
	f.Cleanups, err = m.Jobs.Cleanups(ctx)
	for _, c := range f.Cleanups {
		if c.IsIssue() { // each removed job costs a query
			f.job(c.Job)
		}
	}
	return err
}

// addSchemaChanges counts the tables whose schema changes wait for approval.
func (m *Monitor) addSchemaChanges(ctx context.Context, f *Facts, names savedNames) error {
	waiting, err := m.Jobs.WaitingSchemaChanges(ctx)
	for _, w := range waiting {
		f.job(names.of(w.JobID, w.JobName)).SchemaChanges += w.Tables
	}
	return err
}

// addKeptRows adds the rejected rows that are neither written nor discarded.
func (m *Monitor) addKeptRows(ctx context.Context, f *Facts) (err error) {
	if m.CountedAt != nil { // before the counts are read, which are then at least as new
		f.CountedAt = m.CountedAt()
	}
	f.Kept, err = m.Jobs.KeptRejected(ctx)
	for _, k := range f.Kept {
		f.job(k.Name) // of which nothing else may be known
	}
	return err
}

// addRecoveries finds out which streaming jobs have completed a checkpoint since their newest alert fired. A skipped one counts.
func (m *Monitor) addRecoveries(ctx context.Context, f *Facts, firing []state.Alert) error {
	if len(firing) == 0 {
		return nil
	}
	current := m.Master.CurrentCheckpoints("")
	for _, a := range slices.Backward(firing) { // the newest alert of a job comes last, and decides
		if a.Kind == NodeLost {
			continue
		}
		j := f.job(a.Subject)
		if !j.running() || j.Run.Mode != "STREAMING" {
			continue
		}
		recovered, err := m.Jobs.Recovered(ctx, j.Run.ID, time.UnixMilli(a.FiredMS))
		if err != nil {
			return err
		}
		j.Recovered = recovered || len(current.ByJob[j.Run.ID]) > 0
	}
	return nil
}

// addEndedRuns adds the runs that have ended since the last evaluation, and notes those that have succeeded.
func (m *Monitor) addEndedRuns(ctx context.Context, f *Facts, cursor state.AlertCursor, names savedNames) error {
	for _, run := range cursor.Ended {
		ended := EndedRun{Name: names.of(run.JobID, run.Name), JobID: run.JobID, RunNo: run.RunNo, Status: run.Status}
		if run.Status == state.Failed {
			why, err := causeOf(ctx, m.Jobs, run.JobID, run.RunNo, run.Error)
			if err != nil {
				return err
			}
			ended.Cause = why
		}
		var counters map[string]int64
		if json.Unmarshal([]byte(run.Metrics), &counters) == nil {
			ended.Rejected = task.Sum(counters, "DirtyCount")
		}
		f.Ended = append(f.Ended, ended)
		if run.Status == state.Finished {
			f.Successes[ended.Name] = f.Now.UnixMilli()
		}
	}
	return nil
}

// forgetUnwatchedSuccesses keeps only the successes that a rule of kind NoSuccess needs, because they are stored.
func (f *Facts) forgetUnwatchedSuccesses(rules []state.AlertRule) {
	watched := map[string]bool{}
	for _, r := range rules {
		if r.Kind == NoSuccess {
			watched[r.Job] = true
		}
	}
	watchesAllScheduled := watched[""]
	maps.DeleteFunc(f.Successes, func(name string, _ int64) bool {
		needed := watched[name] || (watchesAllScheduled && f.job(name).Saved.Times != "")
		return !needed
	})
}

// outageFailures is how many failures within an hour end a job with the default job.retry.times.
const outageFailures = 4

// outage returns JobFacts.Outage of a run that waits for a retry.
func (m *Monitor) outage(ctx context.Context, run state.Job, now time.Time) (*advice.Message, error) {
	failures, err := m.Jobs.RecentFailures(ctx, run.ID, run.RunNo, now.Add(-time.Hour), outageFailures)
	if len(failures) < outageFailures {
		return nil, err
	}
	return describe(failures[0], ""), err
}

// markRemoved tells the jobs that were removed from those that were never saved, whose alerts wait for their next run.
func (m *Monitor) markRemoved(ctx context.Context, jobs map[string]*JobFacts) error {
	recent, last, err := m.Jobs.RemovedJobs(ctx, m.removedUntil)
	if err != nil {
		return err
	}
	if m.removed == nil {
		m.removed = map[string]time.Time{}
	}
	maps.Copy(m.removed, recent)
	m.removedUntil = last
	for name, j := range jobs {
		at, removed := m.removed[name]
		if !removed || j.Saved.Name != "" || j.running() {
			continue
		}
		newest, found, err := m.Jobs.LastRun(ctx, name, "")
		if err != nil {
			return err
		}
		j.Removed = !found || !newest.Submitted.After(at)
	}
	return nil
}

// offline returns Facts.Offline, and remembers since when each member is lost.
func (m *Monitor) offline(now time.Time) map[string]time.Duration {
	out := map[string]time.Duration{}
	since := map[string]time.Time{}
	for node, lost := range m.Members() {
		out[node] = 0
		if lost {
			since[node] = cmp.Or(m.lostSince[node], now)
			out[node] = max(now.Sub(since[node]), 1)
		}
	}
	m.lostSince = since
	return out
}
