package file

import (
	"context"
	"slices"
	"sync"
)

// namedFiles limits the paths that an Activity keeps, because a streaming job commits files without end.
const namedFiles = 100

// Activity tells a front end what the file connectors of this process do under a context. It is safe for concurrent use.
type Activity struct {
	mu        sync.Mutex
	read      int64
	total     int64
	committed int
	paths     []string
}

type activityKey struct{}

// WithActivity returns a context under which file connectors report to a new Activity.
func WithActivity(ctx context.Context) (context.Context, *Activity) {
	a := &Activity{}
	return context.WithValue(ctx, activityKey{}, a), a
}

// activityOf returns the Activity of a context, or one that nobody reads.
func activityOf(ctx context.Context) *Activity {
	if a, ok := ctx.Value(activityKey{}).(*Activity); ok {
		return a
	}
	return &Activity{}
}

// Bytes returns how many stored bytes of files have been read. In an inspection, each pass over the files counts from 0 to at most
// total. In a job, total is 0, and each split adds at most its plugin.Split.Bytes per attempt.
func (a *Activity) Bytes() (read, total int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.total > 0 {
		return min(a.read, a.total), a.total
	}
	return a.read, 0
}

// Committed returns the number of files that sinks have published, and the sorted paths of the first hundred.
func (a *Activity) Committed() (count int, paths []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.committed, slices.Sorted(slices.Values(a.paths))
}

func (a *Activity) beginPass(total int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.read = 0
	a.total = total
}

func (a *Activity) addBytes(n int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.read += n
}

func (a *Activity) addFile(path string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if slices.Contains(a.paths, path) {
		return
	}
	a.committed++
	if len(a.paths) < namedFiles {
		a.paths = append(a.paths, path)
	}
}
