package task

import (
	"context"
	"slices"
	"sync"

	"seikan/engine/plugin"
)

// trailLength is how many batches a sink may be behind the reader for its rejected rows to be located.
const trailLength = 256

// trail has the positions of the newest batches that a subtask has read. It is safe for concurrent use.
type trail struct {
	mu      sync.Mutex
	batches []batchRange
}

// batchRange is the rows of a split after split.At, up to the one with the ordinal last.
type batchRange struct {
	split plugin.Split
	last  int64
}

// add notes a batch, unless the source cannot locate its rows. split may be nil.
func (t *trail) add(source plugin.Locator, split *plugin.Split, last int64) {
	if source == nil || split == nil || last <= split.At.Rows {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.batches) == trailLength {
		t.batches = t.batches[1:]
	}
	t.batches = append(t.batches, batchRange{*split, last})
}

// locate returns the place of a row that has an Ordinal, or "".
func (t *trail) locate(ctx context.Context, source plugin.Locator, row plugin.DirtyRow) string {
	split, found := t.before(row)
	if !found {
		return ""
	}
	place, err := source.Locate(ctx, split, row.Ordinal-1-split.At.Rows)
	if err != nil {
		return "" // the row's own error matters more
	}
	return place
}

// before returns the split of a row at the beginning of its batch.
func (t *trail) before(row plugin.DirtyRow) (plugin.Split, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, b := range slices.Backward(t.batches) {
		if b.split.ID == row.Split && b.split.At.Rows < row.Ordinal && row.Ordinal <= b.last {
			return b.split, true
		}
	}
	return plugin.Split{}, false
}
