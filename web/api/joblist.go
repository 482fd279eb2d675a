package api

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/runtime/master"
)

// filter selects jobs. Empty fields select all.
type filter struct {
	state     JobState
	q         string // in lower case
	mode      string
	connector string
	user      string
	since     int64 // milliseconds; the job ran at this time or later
}

// jobSorts are the orders of the list. Each is ascending, but newer jobs come before older ones.
var jobSorts = []string{"status", "name", "started", "rows", "duration"}

func (a *API) jobs(c *Call) error {
	f, err := filterOf(c, a.now())
	if err != nil {
		return err
	}
	names := slices.Clone(jobSorts)
	for _, s := range jobSorts {
		names = append(names, "-"+s)
	}
	sort, err := oneOf(c, "sort", names...)
	if err != nil {
		return err
	}
	p, err := pageOf(c, cmp.Or(sort, "status"))
	if err != nil {
		return err
	}
	all, err := a.allJobs(c.ctx())
	if err != nil {
		return err
	}
	now := a.now().UnixMilli()
	if p.after != nil {
		now = p.after.Clock
	}
	if strings.TrimPrefix(sort, "-") == "rows" {
		if err := a.addOutcomesWhere(c.ctx(), all, f.matches); err != nil {
			return err
		}
	}
	out := listJobs(all, f, cmp.Or(sort, "status"), p, now)
	runs := make([]*Job, len(out.Jobs))
	for i := range out.Jobs {
		runs[i] = &out.Jobs[i]
	}
	if err := a.addOutcomes(c.ctx(), runs...); err != nil {
		return err
	}
	if err := a.countRetriesOf(c.ctx(), runs...); err != nil {
		return err
	}
	if err := a.addRecent(c.ctx(), out.Jobs); err != nil {
		a.log.Debug("the console shows jobs without their recent throughput", "error", err)
	}
	return c.answer(out)
}

func filterOf(c *Call, now time.Time) (filter, error) {
	f := filter{q: strings.ToLower(c.QueryParam("q")), connector: c.QueryParam("connector"), user: c.QueryParam("user")}
	var err error
	if f.state, err = oneOf(c, "state", JobStates...); err != nil {
		return f, err
	}
	if f.mode, err = oneOf(c, "mode", "BATCH", "STREAMING"); err != nil {
		return f, err
	}
	since, err := span(c, "since", 0)
	if since > 0 {
		f.since = now.Add(-since).UnixMilli()
	}
	return f, err
}

// listed is a job with what the list filters by.
type listed struct {
	Job
	tables []string
	text   string // what searches look at, in lower case
	at     rowCursor
}

// allJobs returns all jobs with their live values. Those that have ended need addOutcomes before they are shown.
func (a *API) allJobs(ctx context.Context) ([]listed, error) {
	entries, _, err := a.entries(ctx)
	if err != nil {
		return nil, err
	}
	return a.withLiveValues(ctx, entries), nil
}

func (a *API) withLiveValues(ctx context.Context, entries []*entry) []listed {
	live := a.running(ctx)
	missing, err := a.missing.get(ctx)
	if err != nil {
		a.log.Debug("the console shows old numbers of missing rows", "error", err)
	}
	out := make([]listed, len(entries))
	for i, e := range entries {
		out[i] = listed{Job: e.now(live), tables: e.tables, text: e.text}
		out[i].MissingRows = missing[e.job.JobID]
	}
	return out
}

// running returns what the master knows. Without a master, it is what the last one knew.
func (a *API) running(ctx context.Context) Running {
	live, err := a.live.get(ctx)
	if err != nil {
		a.log.Debug("the console shows old values of running jobs", "error", err)
	}
	return live
}

func (a *API) readRunning(ctx context.Context) (Running, error) {
	entries, _, err := a.entries(ctx)
	if err != nil {
		return Running{}, err
	}
	ids := []string{}
	for _, e := range entries {
		if !e.row.Status.Ended() {
			ids = append(ids, e.row.ID)
		}
	}
	if len(ids) == 0 {
		return Running{}, nil
	}
	out, err := a.b.Running(ctx, ids)
	if err == nil {
		for _, id := range ids { // a new master knows the totals only when all tasks have reported
			if before := a.live.value.Counters[id]; out.Counters[id] == nil && before != nil {
				out.Counters[id] = before
			}
		}
		a.growth.add(a.now(), out.Counters)
		out.tables, err = a.b.Jobs().CountTables(db.Stale(ctx))
	}
	return out, err
}

// now returns the job with its live values.
func (e *entry) now(live Running) Job {
	j := e.job
	j.RunNo = max(j.RunNo, 1) // until the history knows it
	if e.row.Status.Ended() {
		return j
	}
	j.count(live.Counters[j.JobID])
	j.Waiting = live.Waiting[j.JobID]
	if wait := live.Waits[j.JobID]; wait.Kind != "" && wait.Kind != master.Retrying { // an error's parts are in its event
		j.WaitingParts = advice.Pack(wait.Message())
	}
	j.TablesOutOfSync = live.tables[j.JobID][state.TableOutOfSync]
	j.TablesFailed = live.tables[j.JobID][state.TableFailed]
	rate, runs := live.Rates[j.JobID]
	if runs && j.State == JobRunning {
		source := round(rate.SourceRowsPerS, 1)
		sink := round(rate.SinkRowsPerS, 1)
		j.SourceRowsPerS = &source
		j.SinkRowsPerS = &sink
		j.Slots = e.slots
		j.StalledMS = rate.StalledMS
		if rate.Log != (plugin.RetainedLog{}) {
			j.RetainedLog = &rate.Log
		}
		if rate.LagMS >= 0 {
			j.LagMS = &rate.LagMS
		}
	}
	if j.State == JobRunning && j.Waiting != "" && !runs {
		j.State = JobWaiting
	}
	return j
}

// matches reports whether a job passes every filter but the state.
func (f filter) matches(j *listed) bool {
	switch {
	case f.mode != "" && j.JobMode != f.mode,
		f.user != "" && j.SubmittedBy != f.user,
		f.connector != "" && !slices.Contains(j.SourcePlugins, f.connector) && !slices.Contains(j.SinkPlugins, f.connector),
		f.since > 0 && j.FinishedMS != nil && *j.FinishedMS < f.since:
		return false
	}
	return strings.Contains(j.text, f.q)
}

// searchText returns what searches for a job look at: its name, ID and tables.
func searchText(name, id string, tables []string) string {
	return strings.ToLower(strings.Join(append([]string{name, id}, tables...), "\n"))
}

func listJobs(all []listed, f filter, sort string, p page, now int64) JobList {
	out := JobList{Jobs: []Job{}, Counts: map[JobState]int{}, Users: []string{}, Connectors: []string{}}
	for _, s := range JobStates {
		out.Counts[s] = 0
	}
	users, connectors := map[string]bool{}, map[string]bool{}
	var found []*listed
	for i := range all {
		j := &all[i]
		if j.SubmittedBy != "" {
			users[j.SubmittedBy] = true
		}
		for _, name := range append(slices.Clip(j.SourcePlugins), j.SinkPlugins...) {
			connectors[name] = true
		}
		if !f.matches(j) {
			continue
		}
		out.Counts[j.State]++
		if f.state == "" || j.State == f.state {
			j.at = placeOf(&j.Job, sort, now)
			found = append(found, j)
		}
	}
	slices.SortFunc(found, func(a, b *listed) int { return a.at.compare(b.at) })
	out.Total = len(found)
	out.Users = append(out.Users, slices.Sorted(maps.Keys(users))...)
	out.Connectors = append(out.Connectors, slices.Sorted(maps.Keys(connectors))...)
	part, next := cut(found, p, func(j *listed) rowCursor { return j.at })
	for _, j := range part {
		out.Jobs = append(out.Jobs, j.Job)
	}
	out.Next = next
	return out
}

// placeOf returns where a job is in the list.
func placeOf(j *Job, sort string, now int64) rowCursor {
	at := j.SubmittedMS
	if j.StartedMS != nil {
		at = *j.StartedMS
	}
	p := rowCursor{Sort: sort, At: -at, ID: j.JobID, Clock: now}
	key, descending := strings.CutPrefix(sort, "-")
	switch key {
	case "status":
		p.N = float64(slices.Index(JobStates, j.State))
	case "name":
		p.Text = strings.ToLower(j.JobName)
	case "started":
		p.N = float64(at)
	case "rows":
		p.N = float64(j.SinkRows)
	case "duration":
		end := now
		if j.FinishedMS != nil {
			end = *j.FinishedMS
		}
		p.N = float64(end - at)
	}
	if descending {
		p.N = -p.N
	}
	return p
}
