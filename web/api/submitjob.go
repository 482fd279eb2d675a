package api

import (
	"context"
	"errors"
	"net/http"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

// control returns what changes jobs and nodes.
func (a *API) control() (Control, error) {
	if c := a.b.Control(); c != nil {
		return c, nil
	}
	return nil, &Problem{Status: http.StatusConflict, Code: "no_cluster", Detail: "This needs a cluster. Jobs that run without one are started with seikan run."}
}

// submitJob implements SubmitJob.
func (a *API) submitJob(c *Call) error {
	control, err := a.control()
	if err != nil {
		return err
	}
	var in NewJob
	if err := c.jobBody(&in); err != nil {
		return err
	}
	if in.Restore == "" && in.Checkpoint > 0 {
		return badParameter("checkpoint requires restore, the job to resume.")
	}
	if err := a.unchanged(c, in); err != nil {
		return err
	}
	file, err := a.parse(c.ctx(), &in.JobFile, job.Options{Specs: submit.Specs})
	if err != nil {
		return wrongFile(err)
	}
	// The variables are filled in, and the text is kept for display.
	r := submit.Request{Format: in.Format, ID: in.Restore, Restore: in.Restore != "", From: in.Checkpoint, Filled: true, Source: in.Text, SourceFormat: in.Format}
	j, err := submit.FromFile(r, file)
	if err != nil {
		return wrongFile(err)
	}
	id, err := control.Submit(c.ctx(), j)
	if err != nil {
		return refused(err)
	}
	return c.answer(NewJobID{JobID: id})
}

// unchanged returns a Problem if somebody has started the job that was edited since the user saw it.
func (a *API) unchanged(c *Call, in NewJob) error {
	if in.BasedOn == "" || in.LatestRun == 0 {
		return nil
	}
	check := a.CheckEdition
	if a.forwards() {
		check = a.cfg.CheckEdition
	}
	return check(c.ctx(), Edition{BasedOn: in.BasedOn, LatestRun: in.LatestRun})
}

// Edition names the job whose file a user has edited, and its newest run at that time.
type Edition struct {
	BasedOn   string `json:"based_on"`
	LatestRun int    `json:"latest_run"`
}

// CheckEdition returns a Problem if the job has a newer run. It needs the history.
func (a *API) CheckEdition(ctx context.Context, in Edition) error {
	all, byID, err := a.entries(ctx)
	if err != nil {
		return err
	}
	edited := byID[in.BasedOn]
	if edited == nil || submit.Unnamed(edited.job.JobName) {
		return nil
	}
	newer := newerRun(all, edited, in.LatestRun)
	if newer == nil {
		return nil
	}
	if newer == edited {
		return Problem{Status: http.StatusConflict, Code: changedMeanwhile, NewerJobID: newer.job.JobID}.
			saying("%s, job %s, has been restored since you opened its file. Look at what changed, or submit your file as a new job.",
				newer.job.JobName, newer.job.JobID)
	}
	who := newer.job.SubmittedBy
	if who == "" {
		who = "Somebody"
	}
	return Problem{Status: http.StatusConflict, Code: changedMeanwhile, NewerJobID: newer.job.JobID}.
		saying("%s has started %s again since you opened it, as job %s. Compare the files, or submit yours as well.",
			who, newer.job.JobName, newer.job.JobID)
}

// newerRun returns the newest run of the job that was edited if it began after the run that the user has seen, else nil. all
// begins with the newest.
func newerRun(all []*entry, edited *entry, seen int) *entry {
	for _, e := range all {
		if e.job.JobName != edited.job.JobName {
			continue
		}
		// A run has no number in its first seconds. The job itself has a new one after it was restored.
		wasSeen := e.job.RunNo > 0 && e.job.RunNo <= seen
		isEdited := e.job.RunNo == 0 && e == edited
		if wasSeen || isEdited || e.job.SubmittedMS < edited.job.SubmittedMS {
			return nil
		}
		return e
	}
	return nil
}

const changedMeanwhile = "changed_meanwhile"

// actOnJob implements ActOnJob.
func (a *API) actOnJob(c *Call) error {
	control, err := a.control()
	if err != nil {
		return err
	}
	var q JobAction
	if err := c.body(&q); err != nil {
		return err
	}
	if !q.Stop { // which waits for the job
		ctx, cancel := context.WithTimeout(c.ctx(), within)
		defer cancel()
		c.SetRequest(c.Request().WithContext(ctx))
	}
	id := c.Param("job")
	row, err := a.b.Jobs().Job(c.ctx(), id)
	if err != nil {
		return refused(err)
	}
	if q.Status != "" && q.Status != string(row.Status) {
		return Problem{Status: http.StatusConflict, Code: changedMeanwhile}.
			saying("The job is now %s, not %s. Nothing was changed.", row.Status, clip(q.Status))
	}
	switch q.Action {
	case "savepoint", "cancel":
		err = control.Stop(c.ctx(), id, q.Action == "savepoint")
	case "restore":
		if q.Stop && !row.Status.Ended() {
			id, err = a.stopAndRestore(c.ctx(), control, row, q.Checkpoint)
			break
		}
		var j *submit.Job
		if j, err = submit.FromStored(submit.Request{ID: id, Restore: true, From: q.Checkpoint}, row); err == nil {
			id, err = control.Submit(c.ctx(), j)
		}
	case "rerun":
		if !row.Status.Ended() {
			return Problem{Status: http.StatusConflict, Code: "conflict"}.because(stillRuns(row))
		}
		row, err = control.Services().Jobs.Rerun(c.ctx(), row)
		id = row.ID
	default:
		return badParameter("action: expected savepoint, cancel, restore or rerun, not %q.", clip(q.Action))
	}
	var p *Problem
	switch {
	case errors.As(err, &p):
		return err
	case err != nil:
		return refused(err)
	}
	return c.answer(NewJobID{JobID: id})
}

// refused says why a job or a node was not changed.
func refused(err error) error {
	var problems conf.Diagnostics
	var stale savedjob.StaleError
	switch {
	case errors.As(err, &stale):
		return Problem{Status: http.StatusConflict, Code: "plan_changed", Plan: stale.Plan}.because(err)
	case errors.Is(err, state.ErrNotFound):
		return Problem{Status: http.StatusNotFound, Code: "not_found"}.because(err)
	case errors.Is(err, state.ErrConflict), errors.Is(err, state.ErrNoCheckpoint), errors.Is(err, state.ErrExists):
		return Problem{Status: http.StatusConflict, Code: "conflict"}.because(err)
	case errors.As(err, &problems):
		return wrongFile(err)
	case errors.Is(err, submit.ErrInvalid):
		return Problem{Status: http.StatusUnprocessableEntity, Code: "invalid_job"}.because(err)
	}
	return err
}
