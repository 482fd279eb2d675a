package api

import (
	"context"
	"maps"
	"sync"
	"time"

	"seikan/db/state"
)

// removals remembers the removed jobs, so that each audit event is read once. It is safe for concurrent use.
type removals struct {
	mu     sync.Mutex
	byName map[string]time.Time
	until  int64 // the last event that byName covers
}

// read returns when saved jobs were last removed, by name.
func (r *removals) read(ctx context.Context, jobs *state.Jobs) (map[string]time.Time, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	recent, last, err := jobs.RemovedJobs(ctx, r.until)
	if err != nil {
		return nil, err
	}
	if r.byName == nil {
		r.byName = map[string]time.Time{}
	}
	maps.Copy(r.byName, recent)
	r.until = last
	return maps.Clone(r.byName), nil
}
