package elasticsearch

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/bulk"
)

// A user who may not list the indexes of a name learns only from the result of a write that it is an alias, and which index gets
// its writes.

const grantMetadata = "grant the user read and view_index_metadata on the alias and its indexes, and copy all rows again"

// unlisted is unreached for such a user.
var unlisted = map[int]*report.Difference{
	newByID: {Code: report.RowsExtra, Remedy: grantMetadata,
		Cause: "the user may not list the indexes of the alias, so a document with the same ID stays in an older one"},
	oldByID: {Code: report.ChangesMissed, Remedy: grantMetadata,
		Cause: "the user may not list the indexes of the alias, so updates and deletes have missed documents in older ones"},
}

var unsearched = report.Difference{Code: report.ChangesMissed, Strict: report.PassesStrict, Remedy: grantMetadata,
	Cause: "an update or a delete has not found its document in the write index of the alias, and the user may not search the other indexes"}

// markUnlisted sets the Differs of the sent changes whose documents are in other indexes of a name than the one that has got them.
func (s *sender) markUnlisted(ctx context.Context, name string, byID map[string]*bulk.Change, results map[*bulk.Change]actionResult) error {
	maps.DeleteFunc(byID, func(_ string, c *bulk.Change) bool { return c.Err != nil })
	for _, c := range byID {
		s.plain[name] = results[c].Index == name
	}
	if len(byID) == 0 || s.plain[name] {
		return nil
	}
	found, err := s.locate(ctx, name, slices.Collect(maps.Keys(byID)))
	if retry.IsPermanent(err) {
		for _, c := range byID {
			if wasAbsent := results[c].Status != http.StatusOK; wasAbsent && c.Shard == oldByID {
				c.Differs = &unsearched
			}
		}
		return nil
	}
	if err != nil {
		return fmt.Errorf("search the older indexes of the alias: %w", err)
	}
	for index, hits := range found {
		for _, h := range hits {
			if c := byID[h.ID]; c != nil && index != results[c].Index {
				c.Differs = unlisted[c.Shard]
			}
		}
	}
	return nil
}
