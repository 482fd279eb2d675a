package history

import (
	"context"
	"crypto/rand"
	"maps"
	"reflect"
	"sync"
	"time"

	"seikan/engine/runtime/master"
)

// Feed turns the totals of all running jobs into their changes, so that idle jobs cost the master no traffic.
type Feed struct {
	// Read returns the totals of all jobs for which they are known. The Feed keeps and changes them.
	Read func(context.Context) (Totals, error)
	// Reuse is for how long one Read answers all callers.
	Reuse time.Duration

	mu       sync.Mutex
	cursor   Cursor
	read     time.Time
	counters versioned[map[string]int64]
	progress versioned[*master.JobProgress]
}

// Totals are the counters of running jobs and the progress of their tables, by job ID.
type Totals struct {
	Cursor   Cursor                         `json:"cursor"` // for the next call of Since
	Counters map[string]map[string]int64    `json:"counters,omitempty"`
	Progress map[string]*master.JobProgress `json:"progress,omitempty"`
}

// TotalsRequest asks for the changes after a cursor.
type TotalsRequest struct {
	Cursor
	// Jobs are wanted even if they have not changed: their totals may have arrived before the caller knew of their runs.
	Jobs []string `json:"jobs,omitempty"`
}

// Since returns the totals that have changed after a cursor, or all of them if the cursor is not from this Feed.
func (f *Feed) Since(ctx context.Context, q TotalsRequest) (Totals, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.read) >= f.Reuse {
		if err := f.refresh(ctx); err != nil {
			return Totals{}, err
		}
	}
	if q.Life != f.cursor.Life {
		q.After = 0
	}
	return Totals{Cursor: f.cursor, Counters: f.counters.selected(q), Progress: f.progress.selected(q)}, nil
}

func (f *Feed) refresh(ctx context.Context) error {
	all, err := f.Read(ctx)
	if err != nil {
		return err
	}
	if f.cursor.Life == "" {
		f.cursor.Life = rand.Text()
	}
	for _, p := range all.Progress {
		if p != nil { // these change with time alone, and the history does not have them
			p.Writes = nil
			p.RowsPerS = 0
		}
	}
	f.read = time.Now()
	f.cursor.After++
	f.counters.update(all.Counters, f.cursor.After, maps.Equal)
	f.progress.update(all.Progress, f.cursor.After, func(a, b *master.JobProgress) bool { return reflect.DeepEqual(a, b) })
	return nil
}

// versioned has a value for each job, and the version in which it changed last.
type versioned[T any] struct {
	values   map[string]T
	versions map[string]int64
}

func (v *versioned[T]) update(values map[string]T, version int64, equal func(a, b T) bool) {
	versions := make(map[string]int64, len(values))
	for id, value := range values {
		versions[id] = version
		if old, known := v.values[id]; known && equal(old, value) {
			versions[id] = v.versions[id]
		}
	}
	v.values = values
	v.versions = versions
}

func (v *versioned[T]) selected(q TotalsRequest) map[string]T {
	out := map[string]T{}
	for id, changed := range v.versions {
		if changed > q.After {
			out[id] = v.values[id]
		}
	}
	for _, id := range q.Jobs {
		if value, known := v.values[id]; known {
			out[id] = value
		}
	}
	return out
}
