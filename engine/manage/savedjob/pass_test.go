package savedjob

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"seikan/db"
	"seikan/db/local"
	"seikan/db/state"
)

type rowCounter struct {
	db.Store
	rows int
}

func (c *rowCounter) Query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	rows, err := c.Store.Query(ctx, s)
	if err == nil {
		c.rows += len(rows.Values)
	}
	return rows, err
}

func TestPassReadsOnlySavedJobsAndOnlyAfterAWrite(t *testing.T) {
	t.Parallel()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	store, err := local.Open(filepath.Join(t.TempDir(), "state.db"), local.Options{})
	must(nil, err)
	defer store.Close()
	counter := &rowCounter{Store: store}
	v := &Service{Jobs: state.New(counter, time.Now, state.RandomID), Now: time.Now}
	rowsOfPass := func() int {
		counter.rows = 0
		must(nil, v.Pass(t.Context()))
		return counter.rows
	}
	must(nil, v.Jobs.SaveSchedule(t.Context(), state.SavedJob{Name: "saved", Job: "{}"}))
	alone := rowsOfPass()
	for i, name := range []string{"saved", "other", "another"} {
		must(v.Jobs.CreateJob(t.Context(), state.Submit{ID: fmt.Sprint(i), Name: name}, name))
	}
	if got := rowsOfPass(); got != alone+1 {
		t.Errorf("%d rows with one run of the saved job, %d with none", got, alone)
	}
	if got := rowsOfPass(); got != 1 {
		t.Errorf("%d rows without a write", got)
	}
}
