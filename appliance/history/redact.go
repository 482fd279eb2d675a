package history

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"seikan/db/state"
	"seikan/db/views"
)

// putRedacted stores a batch so that analysts cannot read the row data in its errors.
func (c *Copy) putRedacted(ctx context.Context, b views.Batch) error {
	redactors := map[string]*state.Redactor{}
	var failed error
	b.Redact(func(jobID, text string) string {
		if redactors[jobID] == nil {
			r, err := c.Jobs.Redactor(ctx, jobID)
			redactors[jobID] = r
			failed = cmp.Or(failed, err)
		}
		public, _ := redactors[jobID].Text(text)
		return public
	})
	if failed != nil {
		return fmt.Errorf("read the errors of a job: %w", failed)
	}
	return c.To.Put(ctx, b)
}

// withoutParts returns the detail of an event without the parts of its message, which may have row data.
func withoutParts(detail string) string {
	var members map[string]json.RawMessage
	if json.Unmarshal([]byte(detail), &members) != nil || members["parts"] == nil {
		return detail
	}
	delete(members, "parts")
	text, _ := json.Marshal(members) // all of them are valid
	return string(text)
}
