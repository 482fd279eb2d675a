package rest

import (
	"encoding/json"
	"errors"
	"fmt"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
)

// StopJob cancels a job or stops it with a savepoint. It returns before the job has ended.
func (a *API) StopJob(c *Call) error {
	v, _, err := a.jsonBody(c, conf.Object)
	if err != nil {
		return err
	}
	id, err := idOf(v)
	if err != nil {
		return err
	}
	if err := a.stop(c, id, withSavepoint(v)); err != nil {
		return err
	}
	return c.json(unknownJob{id})
}

// StopJobs stops several jobs. Their IDs are JSON numbers, in the response too.
func (a *API) StopJobs(c *Call) error {
	list, _, err := a.jsonBody(c, conf.List)
	if err != nil {
		return err
	}
	type stopped struct {
		JobID json.Number `json:"jobId"`
	}
	out := []stopped{}
	for _, item := range list.Items { // check all before stopping the first
		if err := mustBe(item, conf.Object); err != nil {
			return err
		}
		id, err := idOf(item)
		if err != nil {
			return err
		}
		if got := item.Get("jobId").Value; got.Kind != conf.Number {
			return fmt.Errorf("stop-jobs: jobId is %s: expected a number", got.Kind)
		}
		out = append(out, stopped{json.Number(id)})
	}
	for i, item := range list.Items {
		if err := a.stop(c, out[i].JobID.String(), withSavepoint(item)); err != nil {
			return err
		}
	}
	return c.json(out)
}

func idOf(v *conf.Node) (string, error) {
	f := v.Get("jobId")
	if f == nil || !f.Value.Scalar() || f.Value.Kind == conf.Null || f.Value.Text == "" {
		return "", bad(noJobID)
	}
	return jobID(f.Value.Text)
}

func withSavepoint(v *conf.Node) bool {
	f := v.Get("isStopWithSavePoint")
	return f != nil && f.Value.Scalar() && isTrue(f.Value.Text)
}

// stop asks the master to stop a job. Canceling a job that is not running is not an error; a savepoint of one is.
func (a *API) stop(c *Call, id string, savepoint bool) error {
	err := a.b.Stop(c.ctx(), id, savepoint)
	if !savepoint && (errors.Is(err, state.ErrNotFound) || errors.Is(err, state.ErrConflict)) {
		return nil
	}
	if err != nil && savepoint {
		return fmt.Errorf("stop job %s with a savepoint: %w", id, err)
	}
	return err
}
