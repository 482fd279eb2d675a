package rejected

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"seikan/engine/foundation/notekey"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Watch looks for the keys of earlier rows in the batches of one writer. The zero value looks for none.
type Watch struct {
	earlier *Earlier
	rows    []*keyedRows
	seen    []string // references
}

// Watch returns the Watch of a sink's task for a table. target is Row.Target, and changed reports whether a column has other values
// than in the source.
func (e *Earlier) Watch(task plugin.Task, table, target string, changed func(column string) bool) Watch {
	w := Watch{earlier: e}
	for _, k := range e.tables[tableID{task.Pipeline, table}] {
		if k.isFrom(task.Action, target) || (k.precedesSinks() && !slices.ContainsFunc(k.key, changed)) {
			w.rows = append(w.rows, k)
		}
	}
	return w
}

// Observe is called with each batch that the writer gets.
func (w *Watch) Observe(b *record.Batch) {
	for _, k := range w.rows {
		var columns []int
		for _, name := range k.key {
			columns = append(columns, b.Schema.Index(name))
		}
		if slices.Contains(columns, -1) {
			continue
		}
		var key []byte
		for row := range b.Rows() {
			key = key[:0]
			for _, column := range columns {
				key = appendKeyValue(key, b.Data.Column(column).ValueStr(row))
			}
			w.seen = append(w.seen, k.references[string(key)]...)
		}
	}
}

// Prepared is called when the writer has accepted or rejected all rows so far.
func (w *Watch) Prepared() {
	if len(w.seen) == 0 {
		return
	}
	e := w.earlier
	e.mu.Lock()
	defer e.mu.Unlock()
	e.unnoted = append(e.unnoted, slices.DeleteFunc(w.seen, func(ref string) bool { return e.again[ref] })...)
	w.seen = nil
}

// Note records for Close which rows the run has replaced or written. After an error, they wait for the next call.
func (e *Earlier) Note(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, storeWithin)
	defer cancel()
	e.mu.Lock()
	defer e.mu.Unlock()
	for references := range slices.Chunk(e.unnoted, flushRows) {
		if err := e.Jobs.MarkSaveMode(ctx, e.JobID, notekey.ClosedRows(), references...); err != nil {
			return err
		}
	}
	e.unnoted = nil
	return nil
}

// Close deletes the rows that any node has noted for a pipeline, whose output must have been published. It needs no Load.
func (e *Earlier) Close(ctx context.Context, pipeline int) error {
	noted, err := e.Jobs.SaveModesDone(ctx, e.JobID, notekey.ClosedRows())
	if err != nil {
		return err
	}
	return e.remove(ctx, pipeline, slices.Collect(maps.Keys(noted)))
}

// CloseReplaced deletes the rows that a pipeline has rejected again on this node. It is for one that fails.
func (e *Earlier) CloseReplaced(ctx context.Context, pipeline int) error {
	e.mu.Lock()
	replaced := slices.Clone(e.replaced)
	e.mu.Unlock()
	return e.remove(ctx, pipeline, replaced)
}

// closing keeps the pipelines of a process from writing back each other's closed rows, which may share an object.
var closing sync.Mutex

func (e *Earlier) remove(ctx context.Context, pipeline int, references []string) error {
	if len(references) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, readWithin)
	defer cancel()
	runs, closed := map[string]bool{}, map[string]bool{}
	for _, ref := range references {
		run, _, _ := strings.Cut(ref, " ")
		runs[run] = true
		closed[ref] = true
	}
	closing.Lock()
	defer closing.Unlock()
	for run := range runs {
		objects, err := read(ctx, e.Blobs, run)
		if err != nil {
			return err
		}
		isClosed := func(row Row) bool { return row.Pipeline == pipeline && closed[reference(run, row)] }
		if err := remove(ctx, e.Blobs, run, objects, isClosed); err != nil {
			return err
		}
	}
	return e.service().recount(ctx)
}
