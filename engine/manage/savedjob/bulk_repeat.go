package savedjob

import (
	"encoding/json"
	"slices"

	"seikan/db/state"
	"seikan/engine/jobfile/change"
)

// storedResult is a state.BulkRecord's Result.
type storedResult struct {
	BulkResult
	Request string `json:"request"` // BulkAction.digest
}

// digest identifies what an action does, and to which jobs. A removal continues with other names, so its names are left out.
func (a BulkAction) digest() string {
	a.ID = ""
	a.Brief = false
	a.Reviewed = nil
	a.Names = slices.Compact(slices.Sorted(slices.Values(a.Names)))
	if a.Action == Remove {
		a.Names = nil
	}
	text, _ := json.Marshal(a) // texts and numbers cannot fail
	return change.Digest(string(text))
}

// repeats reports whether an action is the request that has left a record.
func (a BulkAction) repeats(r state.BulkRecord) bool {
	var stored storedResult
	if json.Unmarshal([]byte(r.Result), &stored) != nil {
		return true // resultOf reports the damage
	}
	isOfLaterJob := func(done JobRemoval) bool {
		reviewed, found := removalOf(a.Reviewed, done.Name)
		return found && (reviewed.Version != done.Version || reviewed.SavedMS != done.SavedMS)
	}
	return stored.Request == a.digest() && !slices.ContainsFunc(stored.Removals, isOfLaterJob)
}
