package cdc

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// follower reads a section of the log. A goroutine reads the log, so that its connection is never idle for long.
type follower struct {
	behind bool // the last rows that poll returned were older than caughtUp

	reader  *reader
	split   plugin.Split
	section *section

	at      positionToken // what has been read
	rows    int64         // number of rows of the section up to there
	seen    int64         // number of rows of the current transaction that the log has given
	skip    int64         // the first rows of it that have been read before
	outputs []output      // by table
	muted   []bool        // by table; its rows are omitted
	copier  *copier
	filters []*snapshotFilter // by table; nil for those without snapshots
	current Transaction
	endDue  bool // the section ends at the next end of a transaction
	// regroup is where the section ends because the job has other tables. It is the end of the log when the reader learned of them: no
	// writer has rows from after it.
	regroup atomic.Pointer[Offset]
	revival Offset // where a failed table returns to the log, see noteRequests; "" if none waits
	finish  Offset // where the source ends, see source.Finish; "" for nowhere

	out    chan *window // complete windows
	events []record.Event
	cancel context.CancelFunc
	ended  sync.WaitGroup

	mu        sync.Mutex
	log       Log
	confirmed Offset
}

const (
	pollTimeout       = 500 * time.Millisecond // for which Poll waits
	idleFlushInterval = time.Second            // how often the position moves while the tables do not change
	reconnectTimeout  = 30 * time.Second       // for which a lost connection is restored
)

// follow starts to read a section at the position of its split.
func (r *reader) follow(ctx context.Context, split plugin.Split, sec *section) (*follower, error) {
	f := &follower{reader: r, split: split, section: sec, at: sec.From, rows: split.At.Rows, out: make(chan *window, 1)}
	f.muted = make([]bool, len(sec.Tables))
	for i, t := range sec.Tables {
		f.muted[i] = sec.States[t.Table()].Failure != ""
		f.endDue = f.endDue || f.muted[i] // the table leaves the log
	}
	for _, in := range f.at.Incidents {
		f.noteIncident(in)
	}
	if err := f.noteRequests(ctx); err != nil {
		return nil, err
	}
	f.endDue = f.endDue || len(f.at.Options) > 0
	events, err := f.open()
	if err != nil {
		return nil, err
	}
	f.events = events
	f.endDue = f.endDue || len(f.at.Incidents) > 0 && len(split.At.Token) == 0
	f.copier = newCopier(f)
	if sec.Brief && len(split.At.Token) == 0 {
		return f, f.endAtOnce()
	}
	same := sec.delivers(r.source.capture.Tables())
	if !same {
		if err := f.regroupAtEnd(ctx); err != nil {
			return nil, err
		}
	} else if r.source.finishing {
		if err := f.finishAtEnd(ctx); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	f.cancel = cancel
	f.ended.Go(func() {
		defer close(f.out)
		f.run(ctx)
	})
	if p := r.source.pattern; same && p != nil && p.every > 0 && sec.Stop == "" {
		f.ended.Go(func() { f.watch(ctx) })
	}
	return f, nil
}

// endAtOnce ends the section after the events that precede its rows.
func (f *follower) endAtOnce() error {
	at := f.at
	at.Next = &endReason{Fixed: f.reader.fixedColumns()}
	token, err := json.Marshal(at)
	f.events = append(f.events, record.Event{Batch: &record.Batch{Split: f.split.ID, From: f.split.At, To: record.Position{Token: token, Done: true}}})
	f.cancel = func() {}
	close(f.out)
	return err
}

// regroupAtEnd lets the section end where the log ends now.
func (f *follower) regroupAtEnd(ctx context.Context) error {
	end, err := f.reader.source.db.End(ctx)
	if err == nil {
		f.regroup.Store(&end)
	}
	return err
}

// maxCurrentAge is the age up to which changes count as current. MySQL logs whole seconds.
const maxCurrentAge = 2 * time.Second

func (f *follower) poll(ctx context.Context) (record.Event, error) {
	if len(f.events) == 0 {
		if !f.behind {
			defer clock.Idle(ctx)()
		} // otherwise the wait is for decoding
		f.behind = false
		timer := time.NewTimer(pollTimeout)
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
				if err := f.reader.task.Dirty(ctx, row); err != nil {
					w.release()
					return record.Event{}, tableError(row.Table, err)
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
	if b := e.Batch; b != nil && b.Events != nil {
		f.behind = time.Since(b.Events.Max) > maxCurrentAge
	}
	if b := e.Batch; b != nil && b.Schema != nil && len(f.section.States) > 0 {
		b.Pass = f.section.States[b.Schema.Table()].pruningPass()
	}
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
	backoff := retry.Policy{First: 10 * time.Millisecond, Max: time.Second}
	var lost time.Time // an outage begins anew after a session that has read rows
	failures := 0      // since lost
	policy := retry.Policy{Pause: func(int) time.Duration { return backoff.PauseAfter(failures) }}
	_ = policy.While(ctx, func() (bool, error) { // the reader gets the error through its window
		before := f.rows
		err := f.session(ctx)
		if err == nil || ctx.Err() != nil {
			return false, nil
		}
		if f.rows > before || lost.IsZero() {
			lost = time.Now()
			failures = 0
		}
		failures++
		if retry.IsPermanent(err) || time.Since(lost) > reconnectTimeout {
			f.send(ctx, &window{err: err})
			return false, nil
		}
		if f.reader.task.Log != nil {
			f.reader.task.Log.Info("lost the connection to the database's log; reconnecting", "error", err)
		}
		return true, err
	})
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
	log, err := f.reader.source.db.Open(ctx, f.at.Offset, f.at.withOptions(f.section.Tables))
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
	moved := time.Now()
	asked := time.Now()
	opening := f.finish != ""
	inside := f.at.Skip > 0
	clearing := slices.ContainsFunc(f.at.Incidents, func(in incident) bool { return in.Cleared })
	resuming := inside // the transaction that was read in part has not begun again
	for {
		wait := pollTimeout
		if c.rows > 0 || clearing || f.endDue || f.copier.active() {
			wait = plugin.Linger
		}
		e, err := log.Next(ctx, wait)
		if resuming && err == nil && e != nil {
			if e.Kind == Idle { // a keepalive on the way there; moving the position would forget the rows to skip
				continue
			}
			resuming = false
		}
		if opening && err == nil && e != nil && (e.Kind == Begin || e.Kind == Commit || e.Kind == Idle) {
			opening, err = e.Kind == Begin, f.postponeFinish(ctx)
		}
		if err != nil {
			return errors.Join(err, c.flush(ctx, nil))
		}
		boundary := e == nil && !inside || e != nil && (e.Kind == Commit || e.Kind == Idle)
		var end *endReason
		switch {
		case clearing && (e == nil || !boundary && e.Kind != Cleared): // the event is read again, after the target has deleted the rows
			end = &endReason{}
		case e == nil:
			if (f.regroup.Load() != nil || f.section.CopyAgain || f.finish != "") && !inside { // the log may have been at its end already
				end = f.endAt(f.at.Offset)
			}
		case e.Kind == Begin:
			f.current = e.Transaction
			f.seen = 0
			inside = true
			f.reader.rememberDelivered(e.Transaction)
			end = f.endAt(e.Transaction.At)
			for _, j := range f.filters {
				if j != nil {
					j.begin()
				}
			}
		case boundary:
			f.moveTo(e.Offset)
			inside, f.endDue = false, f.endDue || len(f.at.Incidents) > 0
			end = f.endAt(e.Offset)
		case e.Kind == Columns:
			end = f.onColumns(e)
			if e.Offset != "" {
				f.moveTo(e.Offset)
				f.endDue = f.endDue || len(f.at.Incidents) > 0
			}
		case e.Kind == Cleared:
			clearing = f.onCleared(e) || clearing
		case e.Kind == Altered:
			f.onAltered(e.Table, e.Effect, e.Statement)
		case e.Kind == Broken:
			if err := f.onBroken(e); err != nil {
				return errors.Join(err, c.flush(ctx, nil))
			}
		default:
			f.add(c, e)
			if f.seen > f.skip {
				f.at.Cleared = nil
			}
		}
		if boundary && time.Since(asked) > pollTimeout/2 {
			asked = time.Now()
			if err := f.noteRequests(ctx); err != nil {
				return errors.Join(err, c.flush(ctx, nil))
			}
		}
		switch {
		case end != nil && end.Stopped && len(f.at.Incidents) > 0, end == nil && boundary && f.endDue:
			end = &endReason{}
		case end == nil && boundary && f.copier.active() && len(f.at.Incidents) == 0:
			if end, err = f.copyPage(ctx, c); err != nil {
				return errors.Join(err, c.flush(ctx, nil))
			}
		}
		if end != nil {
			end.Fixed = f.reader.fixedColumns()
		}
		idle := (e == nil || boundary) && time.Since(moved) > idleFlushInterval
		pause := idle || (e == nil || e.Kind == Idle) && c.rows > 0
		if end != nil || c.full() || pause && len(f.out) == 0 { // while the targets are busy, the window grows
			if err := c.flush(ctx, end); err != nil || end != nil {
				return err
			}
			moved = time.Now()
		}
	}
}

// moveTo moves the position to the end of a transaction.
func (f *follower) moveTo(at Offset) {
	if at != f.at.Offset {
		f.at.Cleared = nil
	}
	f.at.Offset = at
	f.at.Skip = 0
	f.skip = 0
}

// endAt returns why the section ends before the transaction at this place, or nil. It must end there each time it is read.
func (f *follower) endAt(at Offset) *endReason {
	switch db, regroup := f.reader.source.db, f.regroup.Load(); {
	case f.section.Until != "" && !db.Reached(at, f.section.Until):
	case f.section.Stop != "" && db.Reached(at, f.section.Stop), f.finish != "" && db.Reached(at, f.finish):
		return &endReason{Stopped: true}
	case regroup != nil && db.Reached(f.at.Offset, *regroup): // the position may lag behind at, and older rows of new tables may have other columns
		return &endReason{Tables: true}
	case f.section.Pieces != nil || f.section.CopyAgain:
		return &endReason{Passed: true}
	}
	return nil
}
