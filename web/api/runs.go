package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/start"
	"seikan/engine/manage/submit"
)

// NewRun asks to start a saved job, or the text of a job file.
type NewRun struct {
	Job    string `json:"job,omitempty"` // the name of a saved job
	Text   string `json:"text,omitempty"`
	Format string `json:"format,omitempty"` // hocon (default), json or sql
	// Variables are the parameters of the saved job, or the values of ${name} in the file.
	Variables map[string]string `json:"variables,omitempty"`
	// Key makes the request repeatable for seven days.
	Key *string `json:"key,omitempty"`
}

// RunOutcome says whether and how a run has ended.
type RunOutcome struct {
	JobID   string `json:"job_id"`
	Outcome string `json:"outcome"`         // active, succeeded, failed or stopped
	Start   string `json:"start,omitempty"` // in the answer to a start: started, attached or continued
	Error   string `json:"error,omitempty"`
}

// The operations for orchestrators.
var (
	StartRun = serviceOperation("Starts a saved job or a file. With a key, a repeated request attaches to its run, or continues it after a failure.", startRun)
	AwaitRun = Operation{Summary: "Waits for the end of a run, and says how it has ended.", Answer: RunOutcome{}, Do: (*API).awaitRun, Long: true,
		Query: []Parameter{{"wait", "How long to wait, up to `1m`. Default: `0s`."}}}
)

func startRun(c *Call, s Services, in NewRun) (out RunOutcome, _ error) {
	if (in.Job == "") == (in.Text == "") {
		return out, badParameter("Expected either job or text.")
	}
	if in.Key != nil && *in.Key == "" {
		return out, badParameter("The key is empty.")
	}
	r := start.Request{Job: in.Job, Key: *cmp.Or(in.Key, new("")), Variables: in.Variables}
	if in.Text != "" {
		format := cmp.Or(in.Format, "hocon")
		file, err := c.api.parse(c.ctx(), &JobFile{Text: in.Text, Format: format, Variables: in.Variables}, job.Options{Specs: submit.Specs})
		if err != nil {
			return out, wrongFile(err)
		}
		r.Variables = start.VariablesOf(file, in.Variables, nil)
		if r.File, err = submit.FromFile(submit.Request{Format: format, Filled: true, Source: in.Text, SourceFormat: format}, file); err != nil {
			return out, wrongFile(err)
		}
	}
	result, err := start.Service{Jobs: s.Jobs, Saved: s.Saved}.Start(c.ctx(), r)
	running := Problem{Status: http.StatusConflict, Code: "already_running"}
	switch {
	case errors.Is(err, state.ErrRunning):
		return out, running.because(err)
	case result.Start == start.Deferred:
		running.NewerJobID = result.JobID
		return out, running.saying("The job first completes its interrupted run %s. Repeat the request when that has ended.", result.JobID)
	}
	return RunOutcome{JobID: result.JobID, Outcome: string(result.Outcome), Start: string(result.Start)}, err
}

const (
	longestWait = time.Minute
	awaitEvery  = 250 * time.Millisecond
)

// awaitRun implements AwaitRun. It keeps asking while the cluster elects a master.
func (a *API) awaitRun(c *Call) error {
	wait, err := time.ParseDuration(cmp.Or(c.QueryParam("wait"), "0s"))
	if err != nil || wait < 0 || wait > longestWait {
		return badParameter("wait: expected a duration of up to 1m, such as 30s.")
	}
	deadline := time.Now().Add(wait)
	ctx, cancel := context.WithDeadline(c.ctx(), deadline.Add(within))
	defer cancel()
	for {
		row, err := a.b.Jobs().Job(ctx, c.Param("job"))
		isKnown := errors.Is(err, state.ErrNotFound) || (err == nil && row.Status.Ended())
		if !isKnown && time.Now().Before(deadline) && clock.Sleep(ctx, awaitEvery) == nil {
			continue
		}
		if err != nil {
			return refused(err)
		}
		return c.answer(RunOutcome{JobID: row.ID, Outcome: string(start.OutcomeOf(row.Status)), Error: row.Error})
	}
}
