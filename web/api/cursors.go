package api

import (
	"errors"
	"net/http"

	"seikan/db/state"
	"seikan/engine/plugin/incremental"
)

// ResetCursors is the operation behind Reset cursors in the console.
var ResetCursors = serviceOperation("Deletes the cursors and lists of delivered files of the job that a run belongs to, so that "+
	"its next run reads everything. Targets keep their rows. The answer is 409 while the job runs, or if it has no cursors.", resetCursors)

func resetCursors(c *Call, s Services, _ none) (none, error) {
	conflict := func(detail string) error {
		return &Problem{Status: http.StatusConflict, Code: "conflict", Detail: detail}
	}
	found, err := incremental.Reset(c.ctx(), s.Rejected.Jobs, s.Rejected.Blobs, c.Param("job"))
	switch {
	case errors.Is(err, state.ErrConflict):
		return none{}, conflict("The job is running. Wait for its end, or cancel the run.")
	case err == nil && !found:
		return none{}, conflict("The job has no cursors. Its next run already reads everything.")
	}
	return none{}, err
}
