package state

import (
	"context"
	"maps"
	"slices"
)

// Watch keeps the list of the jobs that have not ended. It reads a row only if it has changed, and nothing while nothing is
// written. The conditions of a Feed apply.
type Watch struct {
	feed *Feed
	byID map[string]*LiveJob
	list []*LiveJob
}

// Watch starts to track the jobs.
func (j *Jobs) Watch() *Watch { return &Watch{feed: j.Feed(), byID: map[string]*LiveJob{}} }

// Read returns the jobs, oldest first. A job keeps its pointer until it changes.
func (w *Watch) Read(ctx context.Context) ([]*LiveJob, error) {
	changes, err := w.feed.Audit(ctx)
	if len(changes) > 0 {
		maps.Copy(w.byID, changes)
		maps.DeleteFunc(w.byID, func(_ string, l *LiveJob) bool { return l == nil })
		w.list = slices.SortedFunc(maps.Values(w.byID), CompareSubmits)
	}
	return w.list, err
}
