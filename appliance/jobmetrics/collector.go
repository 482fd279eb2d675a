// Package jobmetrics describes saved jobs for Prometheus, also between their runs.
//
// Start reading at [Collector.Collect]. It joins the state with the history database (history.go), which every replica has and which
// keeps runs long after the state. describe.go turns the result into figures, and slots.go measures the log of stopped jobs.
//
// A scrape must never write, and never wait for another node or for a job's source.
package jobmetrics

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"seikan/db/state"
	"seikan/engine/manage/condition"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/schedule"
	"seikan/engine/runtime/master"
	"seikan/web/rest"
)

// maxJobs bounds the series.
const maxJobs = 5000

// Sources are what the master knows.
type Sources struct {
	Saved   *savedjob.Service
	History *sql.DB // nil: it cannot be opened
	Epoch   int64
	Rates   map[string]master.JobRate // by job ID
	Waiting map[string]master.Wait    // by job ID
	// Background runs a function without waiting for it, until the node stops.
	Background func(func(context.Context))
}

// Collector keeps what one scrape leaves for the next. Its zero value is ready for concurrent use.
type Collector struct {
	rows  rowCounter
	slots slotMeter
}

// Collect describes the saved jobs. With an error, it returns what it could find out.
func (c *Collector) Collect(ctx context.Context, from Sources, now time.Time) (out rest.SavedFacts, _ error) {
	store := from.Saved.Jobs
	saved, err := store.SavedJobHeads(ctx)
	if err != nil {
		return out, err
	}
	out.Omitted = max(0, len(saved)-maxJobs)
	jobs := map[string]*job{}
	for _, s := range saved[:len(saved)-out.Omitted] {
		jobs[s.Name] = &job{saved: s}
	}
	if from.History != nil {
		err = errors.Join(addHistory(ctx, from.History, jobs), c.rows.count(ctx, from, jobs, now))
	}
	err = errors.Join(err, addRuns(ctx, from, jobs), addConditions(ctx, store, jobs, now), addHealth(ctx, store, jobs, now))
	c.slots.add(from, jobs, now)
	for _, j := range jobs {
		out.Jobs = append(out.Jobs, j.describe(now))
	}
	return out, err
}

// addRuns adds the runs in the state, which the history trails, and what the master has measured.
func addRuns(ctx context.Context, from Sources, jobs map[string]*job) error {
	heads, err := from.Saved.Jobs.RunsOfSaved(ctx)
	for _, head := range heads {
		if j := jobs[head.Name]; j != nil {
			j.see(head)
		}
	}
	for _, j := range jobs {
		if !j.running() {
			continue
		}
		id := j.newest.ID
		if rate, known := from.Rates[id]; known {
			j.rate = &rate
		}
		j.retrying = from.Waiting[id].Kind == master.Retrying
	}
	return err
}

func addConditions(ctx context.Context, store *state.Jobs, jobs map[string]*job, now time.Time) error {
	rejected, rejectedErr := store.KeptRejected(ctx)
	cleanups, cleanupsErr := store.Cleanups(ctx)
	facts := condition.Facts{NowMS: now.UnixMilli(), Rejected: rejected, Cleanups: cleanups}
	for name, j := range jobs {
		facts.AddMissing(j.saved, j.newest)
		run := condition.Run{Job: name}
		if j.rate != nil {
			run.StalledMS = j.rate.StalledMS
		}
		facts.Runs = append(facts.Runs, run)
	}
	found := condition.BySubject(condition.Find(facts))
	for name, j := range jobs {
		j.found = found[name]
	}
	return errors.Join(rejectedErr, cleanupsErr)
}

func addHealth(ctx context.Context, store *state.Jobs, jobs map[string]*job, now time.Time) error {
	outcomes, err := store.Outcomes(ctx)
	if err != nil {
		return err
	}
	for name, j := range jobs {
		j.health = new(condition.HealthOf(j.saved, outcomes[name], schedule.Facts{Now: now, Running: j.running()}))
	}
	return nil
}
