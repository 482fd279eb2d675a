package api

import (
	"cmp"
	"net/http"
	"strconv"

	"seikan/engine/manage/savedjob"
)

// RemoveSavedJob removes a saved job.
var RemoveSavedJob = Operation{Summary: "Removes a saved job and drops the replication slots that only it needs. Its runs stay in the history. Without a slot and a job that runs after it, the answer is 204.",
	Query:  []Parameter{{"keep_slot", "`true` keeps its replication slots, so that its savepoints can still be restored."}},
	Answer: savedjob.Removal{}, MayBeEmpty: true, Do: (*API).removeSavedJob}

func (a *API) removeSavedJob(c *Call) error {
	control, err := a.control()
	if err != nil {
		return err
	}
	keep, err := strconv.ParseBool(cmp.Or(c.QueryParam("keep_slot"), "false"))
	if err != nil {
		return badParameter("keep_slot: expected true or false.")
	}
	removal, err := control.Services().Saved.Remove(c.ctx(), savedjob.RemoveRequest{Name: c.Param("name"), KeepSlot: keep})
	if err != nil {
		return refused(err)
	}
	if len(removal.Slots)+len(removal.Followers) == 0 {
		return c.NoContent(http.StatusNoContent)
	}
	return c.answer(removal)
}
