package api

import "net/http"

// NewResync asks a job to copy a table again.
type NewResync struct {
	// Table is the full name of a table of the source, or the end of that name if it is unambiguous.
	Table string `json:"table"`
	// Prune deletes the rows that the source no longer has from the target tables in the table's prunes.
	Prune bool `json:"prune,omitempty"`
}

// Resync is a resync that has been requested.
type Resync struct {
	Table  string   `json:"table"`  // its full name
	Prunes []string `json:"prunes"` // target tables from which it deletes the rows that the source no longer has
}

// resyncTable implements ResyncTable.
func (a *API) resyncTable(c *Call) error {
	var q NewResync
	if err := c.body(&q); err != nil {
		return err
	}
	if q.Table == "" {
		return &Problem{Status: http.StatusBadRequest, Detail: "Name the table to resync."}
	}
	request := a.b.Jobs().RequestResync
	if control := a.b.Control(); control != nil {
		request = control.Services().Jobs.Resync
	}
	resync, err := request(c.ctx(), c.Param("job"), q.Table, q.Prune)
	if err != nil {
		return refused(err)
	}
	return c.answer(Resync(resync))
}
