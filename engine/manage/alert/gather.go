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
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// gather collects the facts, and updates the successes of the cursor.
func (m *Monitor) gather(ctx context.Context, cursor state.AlertCursor, rules []state.AlertRule, firing []state.Alert) (Facts, error) {
	f := Facts{Now: m.Now(), Jobs: map[string]*JobFacts{}, Successes: cursor.Successes}
	saved, savedErr := m.Jobs.SavedJobHeads(ctx)
	runs, runsErr := m.Jobs.JobHeads(ctx)
	tables, tablesErr := m.Jobs.CountTables(ctx)
	waiting, waitingErr := m.Master.Waiting()
	rates, err := m.Master.Rates()
	if err = cmp.Or(savedErr, runsErr, tablesErr, waitingErr, err); err != nil {
		return f, err
	}
	job := func(name string) *JobFacts {
		if f.Jobs[name] == nil {
			f.Jobs[name] = &JobFacts{}
		}
		return f.Jobs[name]
	}
	savedAs := map[string]string{}
	for _, s := range saved {
		job(s.Name).Saved, savedAs[s.JobID] = s, s.Name
	}
	nameOf := func(id, name string) string {
		if submit.Unnamed(name) {
			name = id
		}
		return cmp.Or(savedAs[id], name)
	}
	for _, run := range runs {
		j := job(nameOf(run.ID, run.Name))
		if j.running() && (run.Status.Ended() || run.Submitted.Before(j.Run.Submitted)) {
			continue
		}
		counters, _ := m.Master.Counters(run.ID) // nil while they are unknown
		*j = JobFacts{Saved: j.Saved, Run: run, Counted: counters != nil, Written: task.Sum(counters, "SinkWriteCount"), Rejected: task.Sum(counters, "DirtyCount"),
			Unsynced: tables[run.ID][state.TableOutOfSync] + tables[run.ID][state.TableFailed]}
		if j.Rejected > 0 && run.RestoredFrom != "" {
			whole, err := m.Jobs.Job(ctx, run.ID)
			if err != nil {
				return f, err
			}
			j.Rejected -= task.Sum(master.BaselineCounters(whole), "DirtyCount")
		}
		if rate, known := rates[run.ID]; known {
			j.Rate = &rate
		}
		if master.IsRetrying(waiting[run.ID]) {
			if j.Outage, err = m.outage(ctx, run, f.Now); err != nil {
				return f, err
			}
		}
	}
	differences, err := m.Jobs.Differences(ctx)
	if err != nil {
		return f, err
	}
	for _, d := range differences {
		if d.Table == state.AllTables { // its text quotes the error
			d.Difference = "the scheduled comparison failed"
		}
		job(d.Job).Difference = d.Difference
	}
	for _, a := range slices.Backward(firing) { // the newest alert of a job decides
		if a.Kind == NodeLost {
			continue
		}
		if j := job(a.Subject); j.running() && j.Run.Mode == "STREAMING" {
			if j.Recovered, err = m.Jobs.Recovered(ctx, j.Run.ID, time.UnixMilli(a.FiredMS)); err != nil {
				return f, err
			}
		}
	}
	watched := map[string]bool{}
	for _, r := range rules {
		if r.Kind == NoSuccess {
			watched[r.Job] = true
		}
		if r.Job != "" {
			job(r.Job)
		}
	}
	for _, run := range cursor.Ended {
		e := EndedRun{Name: nameOf(run.JobID, run.Name), JobID: run.JobID, Status: run.Status}
		if run.Status == state.Failed {
			if e.Cause, err = CauseOf(ctx, m.Jobs, run.JobID, run.RunNo, run.Error); err != nil {
				return f, err
			}
		}
		var counters map[string]int64
		if json.Unmarshal([]byte(run.Metrics), &counters) == nil {
			e.Rejected = task.Sum(counters, "DirtyCount")
		}
		f.Ended = append(f.Ended, e)
		if run.Status == state.Finished {
			f.Successes[e.Name] = f.Now.UnixMilli()
		}
	}
	maps.DeleteFunc(f.Successes, func(name string, _ int64) bool {
		return !watched[name] && (!watched[""] || job(name).Saved.Times == "")
	})
	if err := m.markRemoved(ctx, f.Jobs); err != nil {
		return f, err
	}
	f.Offline = m.offline(f.Now)
	if len(f.Offline) == 0 {
		return f, errors.New("the members of the cluster are unknown")
	}
	return f, nil
}

// outageFailures is how many failures within an hour end a job with the default job.retry.times.
const outageFailures = 4

// outage returns JobFacts.Outage of a run that waits for a retry.
func (m *Monitor) outage(ctx context.Context, run state.Job, now time.Time) (string, error) {
	failures, err := m.Jobs.RecentFailures(ctx, run.ID, run.RunNo, now.Add(-time.Hour), outageFailures)
	if len(failures) < outageFailures {
		return "", err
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
		newest, err := m.Jobs.SameJob(ctx, name, "", 1)
		if err != nil {
			return err
		}
		j.Removed = len(newest) == 0 || !newest[0].Submitted.After(at)
	}
	return nil
}

func (m *Monitor) offline(now time.Time) map[string]time.Duration {
	out, since := map[string]time.Duration{}, map[string]time.Time{}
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
