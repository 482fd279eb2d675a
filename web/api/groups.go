package api

import (
	"context"
	"net/http"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/manage/submit"
)

// A Subject returns a state.ErrForbidden unless the caller of ctx may use the object that the path of a call names.
type Subject func(ctx context.Context, jobs *state.Jobs, c *Call) error

// RunInPath is the Subject of the paths with a job ID.
func RunInPath(ctx context.Context, jobs *state.Jobs, c *Call) error {
	return jobs.CheckRun(ctx, c.Param("job"))
}

// SavedJobInPath is the Subject of the paths with the name of a saved job.
func SavedJobInPath(ctx context.Context, jobs *state.Jobs, c *Call) error {
	return jobs.CheckJob(ctx, c.Param("name"))
}

// ConnectionInPath is the Subject of the paths with the name of a connection.
func ConnectionInPath(ctx context.Context, jobs *state.Jobs, c *Call) error {
	return jobs.CheckConnection(ctx, c.Param("name"))
}

// CheckGroup returns a Problem unless the caller may use the subject of a call, which may be nil.
func (a *API) CheckGroup(c *Call, subject Subject) error {
	if subject == nil {
		return nil
	}
	return a.explain(c, subject(db.StaleIfLeaderless(c.ctx(), func() bool { return true }), a.b.Jobs(), c))
}

// outsideGroup is the Problem of a state.ErrForbidden.
func outsideGroup(err error) *Problem {
	return Problem{Status: http.StatusForbidden, Code: "requires_group"}.because(err)
}

// hiddenRuns returns state.Jobs.HiddenRuns for the caller.
func (c *Call) hiddenRuns() func(jobID string) bool {
	if c.hidden == nil && c.api != nil && !state.CallerOf(c.ctx()).Admin {
		c.hidden = c.api.b.Jobs().HiddenRuns(c.ctx())
	}
	return c.hidden
}

// seesRows reports whether the caller may see the values of the rows of the job in the path.
func (c *Call) seesRows() bool {
	hidden := c.hiddenRuns()
	return !c.withholdsValues() && (hidden == nil || !hidden(c.Param("job")))
}

// UserGroups are the groups of a user.
type UserGroups struct {
	Groups []string `json:"groups"`
}

// ChangeGroups sets the groups of a user.
var ChangeGroups = Operation{Summary: "Replaces the groups of a user.", Body: UserGroups{}, Do: (*API).changeGroups}

func (a *API) changeGroups(c *Call) error {
	var q UserGroups
	if err := c.strictBody(&q); err != nil {
		return err
	}
	control, err := a.control()
	if err != nil {
		return err
	}
	if err := control.Services().Connections.Admit(c.ctx(), submit.GroupAddition("a user")); err != nil {
		return refused(err)
	}
	return a.changeUser(c, func(ctx context.Context, by state.Actor, name string) error {
		return a.cfg.Accounts.SetGroups(ctx, by, name, q.Groups)
	})
}
