package cdc

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"seikan/engine/clock"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// follower reads a section of the log. A goroutine reads the log, so that its connection is never idle for long.
type follower struct {
	r     *reader
	split plugin.Split
	sec   *section

	at      place    // what has been read
	rows    int64    // number of rows of the section up to there
	seen    int64    // number of rows of the current transaction that the log has given
	skip    int64    // the first rows of it that have been read before
	outputs []output // by table
	judges  []*judge // by table; nil for those without snapshots
	current Transaction
	// regroup is where the section ends because the job has other tables. It is the end of the log when the reader learned of them: no
	// writer has rows from behind it.
	regroup atomic.Pointer[Offset]

	out    chan *window // complete windows
	events []record.Event
	cancel context.CancelFunc
	ended  sync.WaitGroup

	mu        sync.Mutex
	log       Log
	confirmed Offset
}

const (
	maxWait = 500 * time.Millisecond // for which Poll waits
	quiet   = time.Second            // how often the position moves while the tables do not change
	patient = 30 * time.Second       // for which a lost connection is restored
)

// follow starts to read a section at the position of its split.
func (r *reader) follow(ctx context.Context, split plugin.Split, sec *section) (*follower, error) {
	f := &follower{r: r, split: split, sec: sec, at: sec.From, rows: split.At.Rows, out: make(chan *window, 1)}
	for i, t := range sec.Tables {
		if err := r.s.pattern.checkNotLeftOut(t.Table()); err != nil {
			return nil, err
		}
		o, err := r.output(sec, i)
		if err != nil {
			return nil, plugin.Permanent(err)
		}
		if o.none {
			f.at.omit(t.Table())
		}
		if o.change != nil {
			f.events = append(f.events, record.Event{Change: o.change})
		}
		f.outputs = append(f.outputs, o)
		var j *judge
		if p := sec.Pieces[t.Table()]; p != nil {
			if j, err = newJudge(r.s.db, t, p); err != nil {
				return nil, plugin.Permanent(err)
			}
		}
		f.judges = append(f.judges, j)
	}
	same := sec.delivers(r.s.Tables())
	if !same {
		if err := f.regroupAtEnd(ctx); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	f.cancel = cancel
	f.ended.Go(func() {
		defer close(f.out)
		f.run(ctx)
	})
	if p := r.s.pattern; same && p != nil && p.every > 0 && sec.Stop == "" {
		f.ended.Go(func() { f.watch(ctx) })
	}
	return f, nil
}

// regroupAtEnd lets the section end where the log ends now.
func (f *follower) regroupAtEnd(ctx context.Context) error {
	end, err := f.r.s.db.End(ctx)
	if err == nil {
		f.regroup.Store(&end)
	}
	return err
}

func (f *follower) poll(ctx context.Context) (record.Event, error) {
	if len(f.events) == 0 {
		timer := time.NewTimer(maxWait)
		defer timer.Stop()
		select {
		case <-ctx.Done():
			return record.Event{}, ctx.Err()
		case <-timer.C:
			return record.Event{}, nil
		case w, more := <-f.out:
			if !more {
				return record.Event{}, errors.New("the log has ended")
			}
			for _, row := range w.rejected {
				if err := f.r.task.Dirty(ctx, row); err != nil {
					w.release()
					return record.Event{}, err
				}
			}
			if w.err != nil {
				return record.Event{}, w.err
			}
			f.events = w.events
		}
	}
	if len(f.events) == 0 {
		return record.Event{}, nil
	}
	e := f.events[0]
	f.events = f.events[1:]
	return e, nil
}

func (f *follower) confirm(at Offset) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.confirmed = at
	if f.log != nil {
		f.log.Confirm(at)
	}
}

func (f *follower) close() error {
	f.cancel()
	for w := range f.out {
		w.release()
	}
	f.ended.Wait()
	(&window{events: f.events}).release()
	return nil
}

// run reads the log until the section ends. It restores lost connections.
func (f *follower) run(ctx context.Context) {
	lost := time.Time{}
	for pause := 10 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		before := f.rows
		err := f.session(ctx)
		if err == nil || ctx.Err() != nil {
			return
		}
		if f.rows > before || lost.IsZero() {
			lost, pause = time.Now(), 10*time.Millisecond
		}
		if plugin.IsPermanent(err) || time.Since(lost) > patient {
			f.send(ctx, &window{err: err})
			return
		}
		if f.r.task.Log != nil {
			f.r.task.Log.Info("the connection to the log of the database is lost; it is opened again", "error", err)
		}
		if clock.Sleep(ctx, pause) != nil {
			return
		}
	}
}

func (f *follower) send(ctx context.Context, w *window) bool {
	select {
	case f.out <- w:
		return true
	case <-ctx.Done():
		w.release()
		return false
	}
}

// session opens the log and reads it. It returns nil at the end of the section.
func (f *follower) session(ctx context.Context) (err error) {
	log, err := f.r.s.db.Open(ctx, f.at.Offset, f.sec.Tables)
	if err != nil {
		return err
	}
	f.mu.Lock()
	f.log = log
	if f.confirmed != "" {
		log.Confirm(f.confirmed)
	}
	f.mu.Unlock()
	defer func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.log = nil
		err = errors.Join(err, log.Close())
	}()
	c, err := newCollector(f, log)
	if err != nil {
		return err
	}
	defer c.release()
	f.skip, f.seen = f.at.Skip, 0
	moved, inside := time.Now(), f.at.Skip > 0 // a transaction
	for {
		wait := maxWait
		if c.rows > 0 {
			wait = plugin.Linger
		}
		e, err := log.Next(ctx, wait)
		if err != nil {
			return errors.Join(err, c.flush(ctx, nil))
		}
		var end *turn
		switch {
		case e == nil:
			if (f.regroup.Load() != nil || f.sec.CopyAgain) && !inside { // the log may have been at its end already
				end = f.endAt(f.at.Offset)
			}
		case e.Kind == Begin:
			f.current, f.seen, inside = e.Transaction, 0, true
			end = f.endAt(e.Transaction.At)
			for _, j := range f.judges {
				if j != nil {
					j.begin()
				}
			}
		case e.Kind == Commit || e.Kind == Idle:
			f.at.Offset, f.at.Skip, f.skip, inside = e.Offset, 0, 0, false
			end = f.endAt(e.Offset)
		case e.Kind == Columns:
			if end = f.changed(e); e.Offset != "" {
				f.at.Offset, f.at.Skip, f.skip = e.Offset, 0, 0
			}
		case e.Kind == Cleared:
			if f.r.task.Log != nil {
				f.r.task.Log.Warn("TRUNCATE is not applied to the target", "table", f.sec.Tables[e.Table].Table())
			}
		default:
			c.change(e)
		}
		idle := (e == nil || e.Kind == Commit || e.Kind == Idle) && time.Since(moved) > quiet
		if end != nil || c.full() || (e == nil || e.Kind == Idle) && c.rows > 0 || idle {
			moved = time.Now()
			if err := c.flush(ctx, end); err != nil || end != nil {
				return err
			}
		}
	}
}

// changed returns the end of the section if a table has other columns from here on.
func (f *follower) changed(e *Event) *turn {
	t := f.sec.Tables[e.Table]
	same := t.SameRow(e.Schema)
	if same && len(e.Redefined) == 0 || !same && f.seen < f.skip { // the log repeats what is known, also from before a change in the same transaction
		return nil
	}
	after := *e.Schema
	if key := t.WithColumns(after.Columns).PrimaryKey; key != nil { // perhaps one that the job names
		after.PrimaryKey = key
	}
	out := &turn{Table: e.Table, Schema: after.Freeze(), Changes: e.Changes, Statement: e.Statement, SameRow: same}
	if len(out.Changes) == 0 {
		out.Changes = differences(t, out.Schema)
	}
	for _, r := range e.Redefined {
		if !slices.ContainsFunc(out.Changes, func(c record.ColumnChange) bool { return c.Column.Name == r.Column.Name }) {
			out.Changes = append(out.Changes, r)
		}
	}
	return out
}

// endAt returns why the section ends before the transaction at this place, or nil. It must end there each time it is read.
func (f *follower) endAt(at Offset) *turn {
	switch db, regroup := f.r.s.db, f.regroup.Load(); {
	case f.sec.Until != "" && !db.Reached(at, f.sec.Until):
	case f.sec.Stop != "" && db.Reached(at, f.sec.Stop):
		return &turn{Stopped: true}
	case regroup != nil && db.Reached(at, *regroup):
		return &turn{Tables: true}
	case f.sec.Pieces != nil || f.sec.CopyAgain:
		return &turn{Passed: true}
	}
	return nil
}
