package api

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/connection"
	"seikan/engine/manage/hashkey"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/upload"
	"seikan/engine/runtime/rejected"
)

// Services manage saved jobs, connections and alerts. The command line uses the same ones.
type Services struct {
	Jobs        *jobs.Service
	Saved       *savedjob.Service
	Connections *connection.Service
	Alerts      *alert.Service
	Rejected    *rejected.Service
	Uploads     *upload.Store
	HashKey     *hashkey.Store
}

// none is the body of a request or an answer that has none.
type none struct{}

// serviceOperation returns an operation that calls a service with the body of the request.
func serviceOperation[In, Out any](summary string, do func(*Call, Services, In) (Out, error), query ...Parameter) Operation {
	o := Operation{Summary: summary, Query: query, Body: bodyOf[In](), Answer: bodyOf[Out]()}
	o.Do = func(a *API, c *Call) error {
		control, err := a.control()
		var in In
		if err == nil && o.Body != nil {
			err = c.strictBody(&in)
		}
		if err != nil {
			return err
		}
		out, err := do(c, control.Services(), in)
		switch {
		case err != nil:
			return refused(err)
		case o.Answer == nil:
			return c.NoContent(http.StatusNoContent)
		}
		return c.answer(out)
	}
	return o
}

func bodyOf[T any]() any {
	var zero T
	if _, empty := any(zero).(none); empty {
		return nil
	}
	return zero
}

// strictBody refuses unknown fields, since a misspelled dry_run would save.
func (c *Call) strictBody(to any) error {
	d := json.NewDecoder(http.MaxBytesReader(c.Response(), c.Request().Body, maxJobBody))
	d.DisallowUnknownFields()
	d.UseNumber()
	if err := d.Decode(to); err != nil {
		return &Problem{Status: http.StatusBadRequest, Code: "invalid_body", Detail: "The body must be JSON: " + err.Error()}
	}
	return nil
}

// listOperation returns an operation that reads the state, with or without a cluster or a master.
func listOperation[Out any](summary string, list func(context.Context, *state.Jobs) (Out, error)) Operation {
	return Operation{Summary: summary, Answer: bodyOf[Out](), Do: func(a *API, c *Call) error {
		out, err := list(db.StaleIfLeaderless(c.ctx(), func() bool { return true }), a.b.Jobs())
		if err != nil {
			return err
		}
		return c.answer(out)
	}}
}

// The operations of saved jobs.
var (
	ListSavedJobs = Operation{Summary: "Lists saved jobs.", Query: []Parameter{labelParameter, upstreamParameter}, Answer: []savedjob.Job{}, Do: (*API).savedJobs}
	GetSavedJob   = serviceOperation("Shows a saved job with its file, secrets hidden.", func(c *Call, s Services, _ none) (savedjob.Details, error) {
		version, err := strconv.ParseInt(cmp.Or(c.QueryParam("version"), "0"), 10, 64)
		if err != nil {
			return savedjob.Details{}, badParameter("version: expected a number.")
		}
		out, err := s.Saved.Show(c.ctx(), savedjob.Ref{Name: c.Param("name"), Version: version})
		out.Problem = c.translate(out.ProblemParts.In(out.Problem))
		if out.Backfill != nil {
			out.Backfill.Problem = c.translate(out.Backfill.ProblemParts.In(out.Backfill.Problem))
		}
		return out, err
	}, Parameter{"version", "Of the file. Default: the current one."})
	SaveJob = serviceOperation("Saves a job file as the next version of a job, or changes its trigger.", func(c *Call, s Services, r savedjob.Request) (savedjob.Result, error) {
		result, err := s.Saved.Save(c.ctx(), r)
		c.translateReview(result.Plan)
		return result, err
	})
	ActOnSavedJob = serviceOperation("Pauses, resumes, runs or starts over a saved job, or resumes or cancels its backfill.", func(c *Call, s Services, a savedjob.Action) (savedjob.Job, error) {
		a.Name = c.Param("name")
		return s.Saved.Act(c.ctx(), a)
	})
	BackfillSavedJob = serviceOperation("Runs a saved job for each of its scheduled starts in a range of dates, or lists these runs.",
		func(c *Call, s Services, r savedjob.BackfillRequest) (savedjob.BackfillResult, error) {
			r.Name = c.Param("name")
			return s.Saved.Backfill(c.ctx(), r)
		})
	PreviewSchedule = Operation{Summary: "Lists the next starts of a schedule.", Query: []Parameter{{"schedule", "A cron expression."}, {"timezone", "Default: UTC."}},
		Answer: NextStarts{}, Do: (*API).nextStarts}
)

var labelParameter = Parameter{"label", "Only the saved jobs with this label."}

var upstreamParameter = Parameter{"upstream_of", "Only the jobs that the job with this name could run after. Empty: a new job."}

// savedJobs implements ListSavedJobs. Like a listOperation, it needs no master.
func (a *API) savedJobs(c *Call) error {
	all, err := savedjob.List(db.StaleIfLeaderless(c.ctx(), func() bool { return true }), a.b.Jobs(), time.Now())
	if err != nil {
		return err
	}
	if c.Request().URL.Query().Has(upstreamParameter.Name) {
		all = savedjob.Upstreams(c.QueryParam(upstreamParameter.Name), all)
	}
	return c.answer(savedjob.WithLabel(all, c.QueryParam("label")))
}

// The operations of connections.
var (
	ListConnections     = Operation{Summary: "Lists connections with the jobs that use them, secrets hidden.", Answer: []ConnectionView{}, Do: (*API).connections}
	ListConnectionTypes = Operation{Summary: "Lists the types of connections with their options.", Answer: []Plugin{}, Do: (*API).connectionTypes}
	SaveConnection      = serviceOperation("Tests a connection from all nodes, and saves it if it works.", func(c *Call, s Services, r connection.Request) (connection.Outcome, error) {
		return s.Connections.Save(c.ctx(), r)
	})
	TestSavedConnection = serviceOperation("Tests a saved connection from all nodes.", func(c *Call, s Services, _ none) (connection.Outcome, error) {
		return s.Connections.Test(c.ctx(), c.Param("name"))
	})
	RemoveConnection = serviceOperation("Removes a connection that no job uses.", func(c *Call, s Services, _ none) (none, error) {
		return none{}, s.Connections.Remove(c.ctx(), c.Param("name"))
	})
)

// The operations of alerts.
var (
	GetAlerts   = listOperation("Lists firing and recent alerts, rules and channels.", alert.List)
	SaveChannel = serviceOperation("Creates or replaces an alert channel. The first one comes with rules for all jobs.", func(c *Call, s Services, ch alert.Channel) (none, error) {
		return none{}, s.Alerts.SaveChannel(c.ctx(), ch)
	})
	TestChannel = serviceOperation("Sends a test message to a channel, which need not be saved.", func(c *Call, s Services, ch alert.Channel) (none, error) {
		return none{}, s.Alerts.TestChannel(c.ctx(), ch)
	})
	RemoveChannel = serviceOperation("Removes an alert channel.", func(c *Call, s Services, _ none) (none, error) {
		return none{}, s.Alerts.RemoveChannel(c.ctx(), c.Param("name"))
	})
	SaveRule = serviceOperation("Creates or replaces an alert rule.", func(c *Call, s Services, r state.AlertRule) (none, error) {
		return none{}, s.Alerts.SaveRule(c.ctx(), r)
	})
	RemoveRule = serviceOperation("Removes an alert rule.", func(c *Call, s Services, _ none) (none, error) {
		return none{}, s.Alerts.Jobs.RemoveAlertRule(c.ctx(), c.Param("name"))
	})
)

// ActOnRejected works with the kept rows of a job.
var ActOnRejected = serviceOperation("Lists, retries or discards the rows that a job has rejected. Each call is audited.", func(c *Call, s Services, r rejected.Request) (rejected.Result, error) {
	r.JobID = c.Param("job")
	return s.Rejected.Do(c.ctx(), r)
})

// NextStarts are the first starts of a schedule, or why it is invalid.
type NextStarts struct {
	StartsMS []int64 `json:"starts_ms"`
	Problem  string  `json:"problem,omitempty"`
}

func (a *API) nextStarts(c *Call) error {
	out := NextStarts{StartsMS: []int64{}}
	times, err := schedule.Parse(c.QueryParam("schedule"), cmp.Or(c.QueryParam("timezone"), "UTC"))
	if err != nil {
		out.Problem = secret.Conceal(err.Error())
		return c.answer(out)
	}
	for at := times.Next(a.now()); len(out.StartsMS) < 4 && !at.IsZero(); at = times.Next(at) {
		out.StartsMS = append(out.StartsMS, at.UnixMilli())
	}
	return c.answer(out)
}

func (a *API) connectionTypes(c *Call) error {
	out := []Plugin{}
	for _, spec := range connection.Types() {
		out = append(out, c.describePlugin(spec))
	}
	return c.answer(out)
}
