package column

import (
	"bytes"
	"context"
	"fmt"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Rows tracks which rows of a batch a transform removes.
type Rows struct {
	in   *record.Batch
	keep []bool // nil until a row is removed
}

// NewRows returns a Rows for in, with no rows removed.
func NewRows(in *record.Batch) *Rows { return &Rows{in: in} }

// Drop removes row i.
func (r *Rows) Drop(i int) {
	if r.keep == nil {
		r.keep = make([]bool, r.in.Rows())
		for j := range r.keep {
			r.keep[j] = true
		}
	}
	r.keep[i] = false
}

// Dropped reports whether row i was removed.
func (r *Rows) Dropped(i int) bool { return r.keep != nil && !r.keep[i] }

// Reject removes row i and reports it as rejected. raw is the invalid data. It returns an error that
// shows the data if the job does not allow any more rejected rows.
func (r *Rows) Reject(ctx context.Context, task plugin.Task, i int, raw []byte, err error) error {
	at := r.in.Ordinal(i) - 1
	dirty := plugin.DirtyRow{Raw: bytes.Clone(raw), Err: err, Table: r.in.Schema.Table(), Split: r.in.Split, At: record.Position{Rows: at}}
	if err := task.Dirty(ctx, dirty); err != nil {
		return withExcerpt(err, raw)
	}
	r.Drop(i)
	return nil
}

// withExcerpt appends the start of a row or value to an error.
func withExcerpt(err error, text []byte) error {
	const limit = 200 // bytes
	switch {
	case len(text) == 0:
		return err
	case len(text) <= limit:
		return advice.Errorf("%w: %s", err, advice.Value(text))
	}
	return advice.Errorf("%w: %s…", err, advice.Value(strings.ToValidUTF8(string(text[:limit]), "")))
}

// Finish returns out without the removed rows. It releases out if it returns another batch.
func (r *Rows) Finish(out *record.Batch) (*record.Batch, error) {
	if r.keep == nil {
		return out, nil
	}
	defer out.Release()
	kept, err := record.Filter(out, r.keep)
	if err != nil {
		return nil, fmt.Errorf("dropping rows of table %s: %w", r.in.Schema.Table(), err)
	}
	return kept, nil
}
