package bulk

import (
	"cmp"
	"context"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/fold"
	"seikan/engine/record/textvalue"
)

// maxBytes is the size at which a request is sent, whatever its number of rows.
const maxBytes = 8 << 20

// request holds the changes of one Send, and the batches that they refer to.
type request struct {
	changes []Change
	data    []byte // backs Change.Data
	batches []*record.Batch
	kept    int64 // bytes of batches
}

// full reports whether the request must be sent. Batches count too, because replaced changes still retain theirs.
func (r *request) full(maxChanges int) bool {
	return len(r.changes) >= maxChanges || len(r.data) >= maxBytes || len(r.batches) >= plugin.BatchRows
}

// store copies the data of c into the request, and retains its batch.
func (r *request) store(c *Change) {
	if len(r.batches) == 0 || r.batches[len(r.batches)-1] != c.batch {
		c.batch.Retain()
		r.batches = append(r.batches, c.batch)
		r.kept += c.batch.Bytes
	}
	start := len(r.data)
	r.data = append(r.data, c.Data...)
	c.Data = slices.Clip(r.data[start:])
}

func (r *request) reset() {
	for _, b := range r.batches {
		b.Release()
	}
	clear(r.changes)
	*r = request{changes: r.changes[:0], data: reusable(r.data)}
}

// reusable empties a buffer, or drops it if it has grown for a large row.
func reusable(buffer []byte) []byte {
	if cap(buffer) > 2*maxBytes {
		return nil
	}
	return buffer[:0]
}

func (r *request) bytes() int64 { return r.kept + int64(len(r.data)) }

// writer fills one request while it sends another. Only one is in flight, so changes keep their order.
type writer struct {
	tables []*Sink
	task   plugin.Task
	ctx    context.Context
	cancel context.CancelFunc

	differences tally
	passes      map[int]*pass // by table
	unrecorded  int           // pending digests of all passes

	filling  request
	byKey    fold.Latest[string, int] // index in filling.changes
	scratch  []byte
	buffered []int64 // changes of each table that the target has not acknowledged
	begun    []bool  // by table, whether Sink.Begin has succeeded

	// While inFlight is not nil, another goroutine owns the fields below it.
	inFlight  chan error
	sending   request
	sender    Sender
	rejected  []Change
	differing []Change
}

func (w *writer) Write(ctx context.Context, table int, b *record.Batch) error {
	if b.Rows() == 0 {
		return nil
	}
	s := w.tables[table]
	if s.Begin != nil && !w.begun[table] {
		if err := s.Begin(ctx, w.task); err != nil {
			return advice.Errorf("%s: %w", advice.Plain(s.Name), err)
		}
		w.begun[table] = true
	}
	encode, err := s.encoder(ctx, w.task, b)
	if retry.IsPermanent(err) {
		return s.tableError(b, retry.Permanent(advice.Errorf("%s: %w", advice.Plain(s.Name), err)))
	}
	if err != nil {
		return advice.Errorf("%s: %w", advice.Plain(s.Name), err)
	}
	resync, err := w.passOf(ctx, table, b)
	if err != nil {
		return err
	}
	defer w.differences.flush(w.task, w.tables)
	defer func() { w.scratch = reusable(w.scratch) }()
	for row := range b.Rows() {
		kind := b.Kind(row)
		if s.AppendOnly && kind != record.Insert {
			w.differences.add(&Change{Differs: &changesAppended, batch: b, table: table})
			kind = record.Insert
		}
		remove := kind == record.Delete || kind == record.UpdateBefore
		c, err := encode(w.scratch[:0], row, remove)
		c.batch = b
		c.table = table
		c.row = row
		w.scratch = c.Data
		w.differences.add(&c)
		if kind == record.UpdateBefore && keepsOldRow(c, encode) {
			continue
		}
		if resync != nil && !remove {
			if err := w.record(ctx, resync, &c, encode); err != nil {
				return err
			}
		}
		if err != nil {
			c.Err = err
			err = w.reject(ctx, c)
		} else {
			err = w.add(ctx, c)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// encoder calls Bind or Encode. The errors of Encode are permanent.
func (s *Sink) encoder(ctx context.Context, task plugin.Task, b *record.Batch) (Encoder, error) {
	if s.Bind != nil {
		return s.Bind(ctx, task, b)
	}
	encode, err := s.Encode(b)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	return encode, nil
}

// keepsOldRow reports whether the old row of an update needs no delete: its new row has the same key, was filtered out, or is rejected.
func keepsOldRow(old Change, encode Encoder) bool {
	if !old.batch.BeginsUpdate(old.row) {
		return old.batch.Note(old.row).Unpaired
	}
	updated, err := encode(nil, old.row+1, false)
	return err != nil || (old.Key != "" && old.Key == updated.Key)
}

// supersedes reports whether c makes an earlier change of its key needless. Two tables, or two documents that lack different fields, may
// each fill a part of one row.
func (c *Change) supersedes(earlier *Change) bool {
	return c.table == earlier.table && (c.Absent == nil || c.Absent.Equal(earlier.Absent))
}

// add replaces a pending change of the same key, or appends c.
func (w *writer) add(ctx context.Context, c Change) error {
	r := &w.filling
	at, replaces := w.byKey.Get(c.Key)
	if replaces && !c.supersedes(&r.changes[at]) {
		if err := w.send(ctx); err != nil {
			return err
		}
		replaces = false
	}
	r.store(&c)
	if replaces {
		r.changes[at] = c
	} else {
		at = len(r.changes)
		r.changes = append(r.changes, c)
		w.buffered[c.table]++
	}
	if c.Key != "" {
		w.byKey.Put(c.Key, at)
	}
	if r.full(cmp.Or(w.tables[0].MaxRows, plugin.BatchRows)) {
		return w.send(ctx)
	}
	return nil
}

// send starts sending the filled request, after the previous one has succeeded.
func (w *writer) send(ctx context.Context) error {
	if err := w.await(ctx); err != nil || len(w.filling.changes) == 0 {
		return err
	}
	w.filling, w.sending = w.sending, w.filling
	w.byKey.Reset()
	sent := make(chan error, 1)
	w.inFlight = sent
	go func() { sent <- w.deliver(w.sending.changes) }()
	return nil
}

// deliver sends changes until each is acknowledged or rejected, or the retries end. It runs beside Write.
func (w *writer) deliver(pending []Change) error {
	s := w.tables[0]
	policy := *cmp.Or(s.Retry, new(retry.Outage(nil)))
	policy.Log = w.task.Log
	return policy.Do(w.ctx, func() error {
		if w.sender == nil {
			sender, err := s.Open(w.ctx, w.task)
			if err != nil {
				return err
			}
			w.sender = sender
		}
		for i := range pending {
			pending[i].Err = nil
		}
		err := w.sender.Send(w.ctx, pending)
		if err == nil {
			pending, err = w.sortFailures(pending)
		}
		if err != nil {
			_ = w.sender.Close() // the connection may be broken
			w.sender = nil
		}
		return err
	})
}

// sortFailures records the rejected changes, and returns those to send again with one of their errors.
func (w *writer) sortFailures(changes []Change) (again []Change, err error) {
	for i := range changes {
		c := &changes[i]
		switch {
		case c.Err == nil && (c.Differs != nil || len(c.Also) > 0):
			w.differing = append(w.differing, *c)
		case c.Err == nil: // acknowledged
		case retry.IsPermanent(c.Err):
			w.rejected = append(w.rejected, *c)
		default:
			again = append(again, *c)
			err = c.Err
		}
	}
	return again, err
}

// await waits for the request in flight, and reports its rejected rows.
func (w *writer) await(ctx context.Context) (err error) {
	if w.inFlight == nil {
		return nil
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case err = <-w.inFlight:
		w.inFlight = nil
	}
	if err != nil {
		return advice.Errorf("write to %s: %w", advice.Plain(w.tables[w.sending.changes[0].table].Name), err)
	}
	for i := range w.sending.changes {
		w.buffered[w.sending.changes[i].table]--
	}
	for i := range w.differing {
		w.differences.add(&w.differing[i])
	}
	w.differing = nil
	w.differences.flush(w.task, w.tables)
	for _, c := range w.rejected {
		if err := w.reject(ctx, c); err != nil {
			return err
		}
	}
	w.rejected = nil
	w.sending.reset()
	return nil
}

func (w *writer) reject(ctx context.Context, c Change) error {
	b := c.batch
	s := w.tables[c.table]
	row := plugin.DirtyRow{
		Raw:   b.RowText(c.row),
		Err:   retry.Permanent(s.rowError(c)),
		Table: b.Schema.Table(),
		Split: b.Split,
		At:    record.Position{Rows: b.Ordinal(c.row)},
	}
	if s.keyed != nil {
		row.Values = b.EncodeRow(c.row)
		row.KeyRecorded = true
	}
	return s.tableError(b, w.task.Dirty(ctx, row))
}

// rowError returns the error of a change with its target, and with the key of its row if the table has one.
func (s *Sink) rowError(c Change) error {
	return WithKey(advice.Errorf("%s: %w", advice.Plain(s.Name), c.Err), c.batch, c.row, s.KeyColumns...)
}

// WithKey appends to the error of a row the values of its primary key and of keyColumns. Without any, it returns err.
func WithKey(err error, b *record.Batch, row int, keyColumns ...int) error {
	table := b.Schema
	var key *advice.Message
	for at, column := range table.Columns {
		inPrimary := table.PrimaryKey != nil && slices.Contains(table.PrimaryKey.Columns, column.Name)
		if !inPrimary && !slices.Contains(keyColumns, at) {
			continue
		}
		value := textvalue.AppendJSON(nil, column.Type, b.Data.Column(at), row)
		// The name is no advice.Column, because the error and its remedy concern another column.
		part := advice.New("%s = %.60s", advice.Plain(column.Name), advice.Value(value))
		if key != nil {
			part = advice.New("%s, %s", key, part)
		}
		key = part
	}
	if key == nil {
		return err
	}
	return advice.Errorf("%w (key %s)", err, key)
}

// tableError lets a mirror continue without the table of a batch, if a resync can bring that table back.
func (s *Sink) tableError(b *record.Batch, err error) error {
	if err == nil || s.keyed == nil {
		return err
	}
	if swapping := b.Pass != 0; !s.keyed.facts.Upserts && !swapping {
		return err
	}
	return &plugin.TableError{Table: b.Schema.Table(), Err: err}
}

// drain sends all changes and waits for the result.
func (w *writer) drain(ctx context.Context) error {
	if err := w.send(ctx); err != nil {
		return err
	}
	return w.await(ctx)
}

func (w *writer) Flush(ctx context.Context) error {
	if w.tables[0].Lazy {
		return nil
	}
	return w.drain(ctx)
}

func (w *writer) Prepare(ctx context.Context, barrier record.Barrier) ([]plugin.Prepared, error) {
	if err := w.drain(ctx); err != nil {
		return nil, err
	}
	return make([]plugin.Prepared, len(w.tables)), w.storeKeys(ctx)
}

func (w *writer) Buffered(table int) int64 { return w.buffered[table] }

var _ plugin.PausableWriter = (*writer)(nil)

// Quiescent implements plugin.PausableWriter.
func (w *writer) Quiescent() bool { return w.inFlight == nil }

var _ plugin.HoldingWriter = (*writer)(nil)

// HeldBytes reads only fields of the request in flight that its goroutine does not change.
func (w *writer) HeldBytes() int64 { return w.filling.bytes() + w.sending.bytes() }

func (w *writer) Spill(ctx context.Context) error { return w.drain(ctx) }

func (w *writer) Close() error {
	w.cancel()
	if w.inFlight != nil {
		<-w.inFlight
	}
	w.inFlight = nil
	w.filling.reset()
	w.sending.reset()
	if w.sender == nil {
		return nil
	}
	return w.sender.Close()
}
