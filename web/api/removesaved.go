package api

import (
	"cmp"
	"net/http"
	"strconv"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/manage/savedjob"
)

var removalParameters = []Parameter{
	{"keep_slot", "`true` keeps its replication slots, so that its savepoints can still be restored."},
	{"purge", "`true` also deletes its cursors, lists of delivered files, rejected rows and alert rules."},
}

// The operations that remove a saved job, and those of the cleanups that remain.
var (
	RemoveSavedJob = Operation{
		Summary: "Removes a saved job and releases what only it needs. Its runs stay in the history. " +
			"Without a replication slot, a job that runs after it, and `details`, the answer is 204.",
		Query:  append(removalParameters, Parameter{"details", "`true` always answers with what became of each holding."}),
		Answer: savedjob.Removal{}, MayBeEmpty: true, Do: (*API).removeSavedJob,
	}
	GetHoldings = serviceOperation("Lists what a saved job holds, read from its systems, and what removing the job would do with it.",
		func(c *Call, s Services, _ none) (savedjob.Removal, error) {
			r, err := removeRequestOf(c)
			if err != nil {
				return savedjob.Removal{}, err
			}
			removal, err := s.Saved.PlanRemoval(c.ctx(), r)
			c.translateRemoval(removal)
			return removal, err
		}, removalParameters...)
	ListCleanups = Operation{Summary: "Lists what has yet to be deleted after a saved job was changed or removed.",
		Answer: []state.Cleanup{}, Do: (*API).cleanups}
	DismissCleanup = serviceOperation("Ends a cleanup without deleting anything.", func(c *Call, s Services, _ none) (none, error) {
		_, err := s.Saved.Dismiss(c.ctx(), c.Param("cleanup"))
		return none{}, err
	})
)

// queryFlag returns a parameter that is false by default.
func (c *Call) queryFlag(name string) (bool, error) {
	on, err := strconv.ParseBool(cmp.Or(c.QueryParam(name), "false"))
	if err != nil {
		return false, badParameter("%s: expected true or false.", name)
	}
	return on, nil
}

func removeRequestOf(c *Call) (savedjob.RemoveRequest, error) {
	keep, keepErr := c.queryFlag("keep_slot")
	purge, purgeErr := c.queryFlag("purge")
	return savedjob.RemoveRequest{Name: c.Param("name"), KeepSlot: keep, Purge: purge}, cmp.Or(keepErr, purgeErr)
}

func (a *API) removeSavedJob(c *Call) error {
	control, err := a.control()
	if err != nil {
		return err
	}
	r, err := removeRequestOf(c)
	details, detailsErr := c.queryFlag("details")
	if err = cmp.Or(err, detailsErr); err != nil {
		return err
	}
	removal, err := control.Services().Saved.Remove(c.ctx(), r)
	if err != nil {
		return refused(err)
	}
	if len(removal.Slots)+len(removal.Followers) == 0 && !details {
		return c.NoContent(http.StatusNoContent)
	}
	c.translateRemoval(removal)
	return c.answer(removal)
}

// cleanups implements ListCleanups. Like a listOperation, it needs no master.
func (a *API) cleanups(c *Call) error {
	all, err := a.b.Jobs().Cleanups(db.StaleIfLeaderless(c.ctx(), func() bool { return true }))
	if err != nil {
		return err
	}
	for i := range all {
		all[i].Name = c.translate(savedjob.CleanupName(all[i]))
		all[i].Problem = c.translate(all[i].ProblemParts.In(all[i].Problem))
	}
	return c.answer(all)
}
