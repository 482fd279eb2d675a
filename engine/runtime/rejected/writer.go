package rejected

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/refusal"
	"seikan/engine/foundation/secret"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/storage"
)

// ErrFull says that a job has MaxRows or MaxBytes of kept rows.
var ErrFull = advice.Errorf("the job has %d rejected rows or %d MiB of them; %s", MaxRows, MaxBytes>>20,
	advice.New("retry or discard them with seikan job rejected").
		For(advice.Cluster, "retry or discard them with seikan jobs rejected -m cluster").
		For(advice.Copy, "retry or discard them with seikan jobs rejected").
		For(advice.Local, "retry or discard them with seikan jobs rejected").
		For(advice.Console, "retry or discard them on the Problems tab"))

// Writer keeps the rows that a job rejects on one node. It is safe for concurrent use.
type Writer struct {
	Blobs storage.Store
	JobID string
	// Durable stores each row at once: a ledger may pass a row before the next checkpoint, and a restart does not read
	// it again.
	Durable bool
	Earlier *Earlier // may be nil

	mu          sync.Mutex
	pending     []Row
	rows, bytes int64     // of the job, including pending
	counted     time.Time // when rows and bytes were last counted on the storage
	last        int64     // the Order of the newest row
}

const (
	flushRows    = 500
	recountEvery = 10 * time.Second // other nodes add rows, and people remove them
	storeWithin  = 10 * time.Second
)

// columnName finds the column in an error that has no advice.Column, such as the text of a server.
var columnName = lazyregexp.New(
	`(?i)\b(?:column|field) (?:["']([^"']+)["']|([^\s:,]+)[:,])|NULL constraint failed: \S+\.(\S+)`)

// Place is Row.Key and Row.Target.
type Place struct {
	Key    []string
	Target string
}

// Add keeps a row that a task has rejected. After an error, the row is not kept.
func (w *Writer) Add(ctx context.Context, task plugin.Task, dirty plugin.DirtyRow, place Place) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := task.Now()
	size := int64(len(dirty.Raw) + len(dirty.Values)*4/3) // Values are stored as base64
	size += int64(len(dirty.Cells.Text()))
	if len(w.pending) == 0 && now.Sub(w.counted) > recountEvery {
		w.recount(ctx)
		w.counted = task.Now()
	}
	if w.Earlier.hasRowsOf(task.Pipeline, dirty.Table) {
		w.Earlier.reject(rowOf(task, dirty, place, 0), false)
	}
	if w.rows >= MaxRows || w.bytes+size > MaxBytes {
		return ErrFull
	}
	w.last = max(now.UnixMicro(), w.last+1)
	w.pending = append(w.pending, rowOf(task, dirty, place, w.last))
	w.rows++
	w.bytes += size
	if w.Durable {
		defer func() { w.pending = nil }()
		return w.flush(ctx)
	}
	if len(w.pending) == flushRows || w.rows == 1 {
		_ = w.flush(ctx) // Flush tries again
	}
	return nil
}

func rowOf(task plugin.Task, dirty plugin.DirtyRow, place Place, order int64) Row {
	origin := fmt.Appendf(nil, "%d %q %q %q %d %s",
		task.Pipeline, task.Action, dirty.Table, dirty.Split, dirty.At.Rows, dirty.Raw)
	id := sha256.Sum256(origin)
	row := Row{
		ID:       hex.EncodeToString(id[:8]),
		AtMS:     order / 1000,
		Order:    order,
		Table:    dirty.Table,
		Reason:   secret.Conceal(dirty.Err.Error()),
		Text:     string(dirty.Raw),
		Pipeline: task.Pipeline,
		Attempt:  task.Attempt,
		Action:   task.Action,
		Values:   dirty.Values,
		Key:      place.Key,
		Target:   place.Target,
	}
	if len(row.Values) > 0 && record.RowKind(row.Values[0]) == record.Delete {
		row.Text = "DELETE " + row.Text
	}
	if !utf8.Valid(dirty.Raw) {
		row.Bytes = slices.Clone(dirty.Raw)
	}
	row.ReasonParts = advice.Pack(dirty.Err)
	isColumn := func(part *advice.Message) bool { return part.Kind == advice.KindColumn }
	if column := advice.Of(dirty.Err).Find(isColumn); column != nil {
		row.Column = cmp.Or(column.Name, column.Text)
	} else if m := columnName.FindStringSubmatch(row.Reason); m != nil {
		row.Column = cmp.Or(m[1:]...)
	}
	for _, cell := range dirty.Cells {
		row.Cells = append(row.Cells, Cell{Column: cell.Column, Text: cell.Text})
	}
	if row.Values != nil { // without them, a mask may have withheld what the chain of errors quotes
		row.explain(dirty.Err)
	}
	return row
}

// explain sets Message and Statement from the error that has rejected the row.
func (r *Row) explain(err error) {
	if message := secret.Conceal(advice.Without(err)); message != r.Reason {
		r.Message = message
	}
	refused, ok := errors.AsType[*refusal.Error](err)
	if !ok {
		return
	}
	r.Message = cmp.Or(secret.Conceal(refused.Message), r.Message)
	widen, allowNull := refused.Fixes(r.Column)
	switch causeOf(*r).Kind {
	case TooLong, OutOfRange:
		r.Statement = widen
	case Null:
		r.Statement = allowNull
	}
}

// recount counts the job's rows and bytes on the storage. It keeps the old numbers during an outage.
func (w *Writer) recount(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, storeWithin)
	defer cancel()
	all, err := storage.All(ctx, w.Blobs, folder(w.JobID))
	if err != nil {
		return
	}
	w.rows = 0
	w.bytes = 0
	for _, o := range all {
		_, rows := parseName(o)
		w.rows += rows
		w.bytes += o.Size
	}
}

// Flush stores the rows that were added. After an error, they wait for the next call.
func (w *Writer) Flush(ctx context.Context) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.flush(ctx)
}

func (w *Writer) flush(ctx context.Context) error {
	if len(w.pending) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, storeWithin)
	defer cancel()
	if err := put(ctx, w.Blobs, w.JobID, w.pending); err != nil {
		return fmt.Errorf("store %d rejected rows: %w", len(w.pending), err)
	}
	for _, row := range w.pending {
		w.Earlier.reject(row, true)
	}
	w.pending = nil
	return nil
}
