package query

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// Rows is a result while it is read. It must be closed.
type Rows struct {
	Columns []Column
	AsOf    time.Time // of the data: what happened later is not in the result

	g       *Gateway
	ctx     context.Context
	cancel  context.CancelFunc
	worker  *process
	free    func() // ends the watch over the worker
	entered bool   // it has a turn in the queue
	batch   values
	row     []any
	ended   bool // the worker has said how the query ended
	err     error
	closed  bool
	record  Record
	relayed bool // another gateway has sent the query, and records it
}

func (r *Rows) begin(ctx context.Context) error {
	q := r.record.Query
	request, err := q.encode(r.g.last.Add(1), r.g.cfg.File)
	if err != nil {
		return err
	}
	if err := r.g.queue.enter(ctx, q.By.who()); err != nil {
		return err
	}
	r.entered = true
	r.ctx, r.cancel = context.WithCancel(ctx)
	if r.worker, err = r.findWorker(request); err != nil {
		return err
	}
	w := r.worker
	r.free = w.watch(r.ctx, request.ID, q.Limits.Time)
	if err := writeJSON(w.in, frameAsk, request); err != nil {
		return r.lost(err)
	}
	if !r.read() && r.err != nil {
		return r.err
	}
	return nil
}

// read reads a frame, and reports whether more may follow.
func (r *Rows) read() bool {
	if r.ended || r.err != nil {
		return false
	}
	kind, payload, err := readFrame(r.worker.out)
	if err != nil {
		r.err = r.lost(err)
		return false
	}
	switch kind {
	case frameRows:
		r.batch = values(payload)
	case frameHead:
		var h head
		err = json.Unmarshal(payload, &h)
		r.Columns, r.AsOf = h.Columns, time.UnixMilli(h.AsOf)
	case frameEnd:
		var e end
		err = json.Unmarshal(payload, &e)
		r.ended, r.record.Truncated = true, e.Truncated
		switch {
		case r.ctx.Err() != nil:
			r.err = context.Cause(r.ctx)
		case e.Err != nil:
			r.err = e.Err
		case e.Broken != "":
			r.err = errors.New(e.Broken)
		}
	default:
		err = fmt.Errorf("unknown frame %q", kind)
	}
	if err != nil {
		r.err = r.lost(err)
	}
	return r.err == nil && !r.ended
}

// lost returns the error of a query whose worker has failed with err.
func (r *Rows) lost(err error) error {
	why := r.worker.lost(err)
	switch {
	case r.ctx.Err() != nil:
		return context.Cause(r.ctx)
	case r.worker.late.Load():
		return tooLong(r.record.Query.Limits.Time)
	}
	return why
}

// Next reads the next row.
func (r *Rows) Next() bool {
	for r.batch == "" {
		if r.closed || !r.read() {
			return false
		}
	}
	r.row = make([]any, len(r.Columns))
	for i := range r.row {
		if r.row[i], r.err = r.batch.next(); r.err != nil {
			return false
		}
	}
	r.record.Rows++
	return true
}

// Row returns the row that Next has read: nil, int64, float64, string or []byte for each column. The caller may keep it.
func (r *Rows) Row() []any { return r.row }

// Err returns why Next returned false, nil at the end of the result. It is an *Error if the user can do something about it.
func (r *Rows) Err() error { return r.err }

// Truncated reports whether the result was cut off at a limit. It is known once Next has returned false.
func (r *Rows) Truncated() bool { return r.record.Truncated }

// Close ends the query.
func (r *Rows) Close() error {
	if !r.closed {
		r.finish(r.err)
	}
	return nil
}

// finish frees the worker for the next query, and reports how this one went.
func (r *Rows) finish(err error) {
	r.closed, r.batch = true, ""
	r.record.Took, r.record.Err = time.Since(r.record.Began), err
	if r.worker != nil && !r.ended {
		go r.discard()
	} else {
		r.release(r.ended)
	}
	if !r.relayed {
		r.g.ended(r.record)
	}
}

// release gives the worker back, if it can run another query, and the turn in the queue.
func (r *Rows) release(usable bool) {
	if r.worker != nil {
		r.free()
		if usable && !r.worker.remote {
			r.g.workers.put(r.worker)
		} else {
			r.worker.kill()
			r.worker.stop()
		}
	}
	if r.entered {
		r.cancel()
		r.g.queue.leave(r.record.By.who())
	}
}

// discard cancels the query and waits until its worker is free.
func (r *Rows) discard() {
	r.cancel()
	for {
		kind, _, err := readFrame(r.worker.out)
		if err != nil || kind == frameEnd {
			r.release(err == nil)
			return
		}
	}
}
