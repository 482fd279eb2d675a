package api

import (
	"context"
	"sync"
	"time"

	"seikan/db"
	"seikan/engine/manage/savedjob"
)

// savedList keeps the saved jobs for a moment, because one page asks for them with several requests.
type savedList struct {
	mu   sync.Mutex
	seq  int64 // of the newest write that they include
	at   time.Time
	jobs []savedjob.Job
}

// listSaved returns all saved jobs from this node's copy of the state, after its newest write. The caller must not change them.
func (a *API) listSaved(ctx context.Context) ([]savedjob.Job, error) {
	l := &a.saved
	l.mu.Lock()
	defer l.mu.Unlock()
	ctx = db.Stale(ctx)
	seq, err := a.b.Jobs().Changes(ctx)
	if err != nil {
		return nil, err
	}
	now := a.now()
	if age := now.Sub(l.at); seq == l.seq && age >= 0 && age < fresh {
		return l.jobs, nil
	}
	jobs, err := savedjob.List(ctx, a.b.Jobs(), now)
	if err != nil {
		return nil, err
	}
	l.seq = seq
	l.at = now
	l.jobs = jobs
	return jobs, nil
}
