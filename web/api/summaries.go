package api

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/cause"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

// JobSummary is a job with all runs of its name.
type JobSummary struct {
	Name string `json:"name"`
	// JobSystems are those of the saved file, or else of the last run.
	savedjob.JobSystems
	Saved         *savedjob.Job `json:"saved,omitempty"`
	Last          *Job          `json:"last,omitempty"` // the run that has not ended, or else the newest
	Runs          []RunMark     `json:"runs"`           // at most 12, the newest first
	LastSuccessMS *int64        `json:"last_success_ms,omitempty"`
	// OpenRejectedRows counts the rejected rows of all runs that are neither written nor discarded.
	OpenRejectedRows int64 `json:"open_rejected_rows,omitempty"`
	// SchemaChanges counts the tables whose schema changes wait for a decision on the run SchemaJobID.
	SchemaChanges int    `json:"schema_changes,omitempty"`
	SchemaJobID   string `json:"schema_job_id,omitempty"`
	// OutOfSyncJobID is the last delivery of a saved batch job, if that has reported a table as out of sync.
	OutOfSyncJobID string `json:"out_of_sync_job_id,omitempty"`
	// ErrorSummary is the cause in the health of a saved job that has failed since its last success, in plain words.
	ErrorSummary string `json:"error_summary,omitempty"`

	text string // see searchText
}

// RunMark is the result of a run.
type RunMark struct {
	JobID  string   `json:"job_id"`
	State  JobState `json:"state"`
	Paused bool     `json:"paused,omitempty"` // as for a job
}

// JobSummaries are a page of jobs.
type JobSummaries struct {
	Jobs   []JobSummary   `json:"jobs"`
	Counts map[string]int `json:"counts"` // of all, attention, running, paused and unsaved
	Total  int            `json:"total"`
	Next   string         `json:"next"`
	// Matches are all jobs that Total counts, on request.
	Matches []JobMatch `json:"matches,omitempty"`
	// The other fields do not depend on the filters.
	AllJobs     int      `json:"all_jobs"`
	AllRuns     int      `json:"all_runs"`
	Labels      []string `json:"labels"`      // to choose from as filters
	Connections []string `json:"connections"` // likewise
	// Pauses are the bulk pauses that can be undone, the newest first.
	Pauses []savedjob.BulkPause `json:"pauses"`
}

const lastRuns = 12

// summaryFacts is what summaries are made of.
type summaryFacts struct {
	saved    []savedjob.Job
	systems  map[savedVersion]savedjob.JobSystems
	runs     []listed // the newest first
	rejected []state.KeptRejected
	schemas  []state.WaitingSchemaChanges
	unsynced []state.UnsyncedBatch
}

// readSummaryFacts needs the same few queries for any number of jobs.
func (a *API) readSummaryFacts(ctx context.Context) (f summaryFacts, err error) {
	if f.runs, err = a.newestJobs(ctx, lastRuns); err != nil {
		return f, err
	}
	if f.saved, err = a.listSaved(ctx); err != nil {
		return f, err
	}
	if f.systems, err = a.systemsOfSaved(ctx, f.saved); err != nil {
		return f, err
	}
	if f.rejected, err = a.b.Jobs().KeptRejected(db.Stale(ctx)); err != nil {
		return f, err
	}
	if f.unsynced, err = a.b.Jobs().UnsyncedBatches(db.Stale(ctx)); err != nil {
		return f, err
	}
	f.schemas, err = a.b.Jobs().WaitingSchemaChanges(db.Stale(ctx))
	return f, err
}

func (a *API) summaries(ctx context.Context) ([]*JobSummary, error) {
	f, err := a.readSummaryFacts(ctx)
	return summarize(f), err
}

// summarize groups runs by name. A run without a name is a job of its own.
func summarize(f summaryFacts) (out []*JobSummary) {
	byName := map[string]*JobSummary{}
	byID := map[string]*JobSummary{}
	for i := range f.saved {
		j := &f.saved[i]
		s := &JobSummary{Name: j.Name, JobSystems: f.systems[savedVersionOf(j)], Saved: j, Runs: []RunMark{}, text: strings.ToLower(j.Name)}
		if j.Health.FailingSinceMS != 0 {
			s.ErrorSummary = cause.Code(j.Health.Cause.Code).Summary()
		}
		out = append(out, s)
		byName[j.Name] = s
		byID[j.JobID] = s
	}
	for i := range f.runs {
		r := &f.runs[i]
		s := cmp.Or(byID[r.JobID], byName[r.JobName])
		if s == nil {
			s = &JobSummary{Name: r.JobName}
			out = append(out, s)
			if !submit.Unnamed(r.JobName) {
				byName[r.JobName] = s
			}
		}
		byID[r.JobID] = s
		s.addRun(r)
	}
	for _, kept := range f.rejected {
		if s := cmp.Or(byID[kept.JobID], byName[kept.Name]); s != nil {
			s.OpenRejectedRows += kept.Rows
		}
	}
	for _, u := range f.unsynced {
		if s := byName[u.Name]; s != nil {
			s.OutOfSyncJobID = u.JobID
		}
	}
	for _, waiting := range f.schemas {
		if s := byID[waiting.JobID]; s != nil {
			s.SchemaChanges += waiting.Tables
			s.SchemaJobID = waiting.JobID
		}
	}
	return out
}

// addRun adds a run that is older than those before.
func (s *JobSummary) addRun(r *listed) {
	if s.Last == nil || (s.Last.FinishedMS != nil && r.FinishedMS == nil) {
		s.Last = &r.Job
		s.text += "\n" + r.text
	}
	if len(s.Sources) == 0 { // a run that could not be planned has none
		s.JobSystems = r.JobSystems
	}
	if len(s.Runs) < lastRuns {
		s.Runs = append(s.Runs, RunMark{r.JobID, r.State, r.Paused})
	}
	if s.LastSuccessMS == nil && r.State == JobFinished {
		s.LastSuccessMS = r.FinishedMS
	}
}

func (s *JobSummary) in(group string) bool {
	switch group {
	case "attention":
		return s.failed() || s.offPlan() || s.hindered() || s.awaitsDecision()
	case "running":
		return s.Last != nil && s.Last.FinishedMS == nil
	case "paused":
		return (s.Saved != nil && s.Saved.Paused) || (s.Last != nil && s.Last.Paused)
	case "unsaved":
		return s.Saved == nil
	}
	return true
}

// failed reports whether a saved job is failing, or the last run of another job has failed.
func (s *JobSummary) failed() bool {
	if s.Saved != nil {
		return s.Saved.Health.Failing
	}
	return s.Last != nil && s.Last.hasFailed()
}

// offPlan reports whether a saved job that is not paused is late, or runs its previous version in place of one that has failed.
func (s *JobSummary) offPlan() bool {
	return s.Saved != nil && !s.Saved.Paused && (s.Saved.Health.Late || s.Saved.Problem != "")
}

// hindered reports whether the run of a job that is not paused waits, falls behind or misses tables.
func (s *JobSummary) hindered() bool {
	j := s.Last
	if j == nil || s.in("paused") {
		return false
	}
	lags := j.LagMS != nil && *j.LagMS >= highLag.Milliseconds()
	return lags || j.Waiting != "" || j.StalledMS > 0 || j.TablesOutOfSync+j.TablesFailed > 0 || j.MissingRows > 0
}

// awaitsDecision reports whether rows, periods, tables or schema changes wait for a user. A pause does not end that.
func (s *JobSummary) awaitsDecision() bool {
	lacksPeriod := s.Saved != nil && s.Saved.MissingSinceMS != 0
	isOutOfSync := s.Saved != nil && s.Saved.Health.OutOfSync
	return s.OpenRejectedRows > 0 || s.SchemaChanges > 0 || lacksPeriod || isOutOfSync
}

// rank is the job's place in the list: problems first, the worst at the top.
func (s *JobSummary) rank() int {
	idle := s.Saved != nil && !s.Saved.Paused
	return slices.Index([]bool{s.failed(), s.offPlan(), s.hindered(), s.awaitsDecision(), s.in("running"), idle, s.in("paused"), true}, true)
}

func (s *JobSummary) place() rowCursor {
	p := rowCursor{Sort: "status", Text: s.Name, N: float64(s.rank())}
	if s.Saved == nil {
		p.ID = s.Last.JobID
	}
	return p
}

func (a *API) jobSummaries(c *Call) error {
	f, filterErr := jobFilterOf(c)
	withMatches, matchesErr := c.queryFlag("matches")
	p, pageErr := pageOf(c, "status")
	facts, err := a.readSummaryFacts(c.ctx())
	if err = cmp.Or(filterErr, matchesErr, pageErr, err); err != nil {
		return err
	}
	out := listSummaries(summarize(facts), f, p, withMatches)
	out.Pauses = savedjob.BulkPauses(facts.saved)
	runs, _, err := a.entries(c.ctx())
	if err != nil {
		return err
	}
	out.AllRuns = len(runs)
	var shown []*Job
	for _, s := range out.Jobs {
		if s.Last != nil {
			shown = append(shown, s.Last)
		}
	}
	if err := a.addOutcomes(c.ctx(), shown...); err != nil {
		return err
	}
	return c.answer(out)
}

// listSummaries returns a page of the jobs that match a filter.
func listSummaries(all []*JobSummary, f savedjob.Filter, p page, withMatches bool) JobSummaries {
	out := JobSummaries{Jobs: []JobSummary{}, Counts: map[string]int{}, AllJobs: len(all), Labels: []string{}, Connections: []string{}}
	var found []*JobSummary
	for _, s := range all {
		out.Connections = append(out.Connections, s.Connections()...)
		if s.Saved != nil {
			out.Labels = append(out.Labels, s.Saved.LabelList()...)
		}
		if !s.matches(f) {
			continue
		}
		out.Counts["all"]++
		for _, group := range savedjob.Shows {
			if s.in(group) {
				out.Counts[group]++
			}
		}
		if s.in(f.Show) {
			found = append(found, s)
		}
	}
	slices.Sort(out.Labels)
	out.Labels = slices.Compact(out.Labels)
	slices.Sort(out.Connections)
	out.Connections = slices.Compact(out.Connections)
	slices.SortFunc(found, func(a, b *JobSummary) int { return a.place().compare(b.place()) })
	out.Total = len(found)
	if withMatches {
		out.Matches = matchesOf(found)
	}
	found, out.Next = cut(found, p, (*JobSummary).place)
	for _, s := range found {
		out.Jobs = append(out.Jobs, *s)
	}
	return out
}
