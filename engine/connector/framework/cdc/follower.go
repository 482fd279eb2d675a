package cdc

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/pause"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// follower reads a section of the log. A goroutine reads ahead, so that the connection is never idle for long.
type follower struct {
	reader  *reader
	split   plugin.Split
	section *section

	at      positionToken // how far the log has been read
	rows    int64         // number of rows of the section up to at
	seen    int64         // number of rows that the log has delivered of the current transaction
	skip    int64         // number of rows of the current transaction that an earlier session has read
	current Transaction

	notedRows int64 // see noteRows

	outputs []output          // by table
	muted   []bool            // by table; the table's rows are omitted
	filters []*snapshotFilter // by table; nil for a table without snapshots
	copier  *copier

	matched  []bool // by table; the target finds its rows by all their values
	unwanted []bool // by table; it is deferred or waits for a reload, so its target gets schema changes but no rows

	cascades *cascadeGraph // nil if no foreign key changes rows

	endDue bool // the section ends with the current transaction, or with a later one if it must; see mayEnd
	// regroup is where the section ends because the job's tables have changed. It is the end of the log at the time when
	// the reader learned of the change, so no writer has later rows.
	regroup atomic.Pointer[Offset]
	revival Offset // where a failed table returns to the log, see noteRequests; "" if no table waits
	finish  Offset // where the source pauses for its cutover; "" if it does not

	out    chan *window   // complete windows
	events []record.Event // the rest of the window that poll is returning
	behind bool           // the last rows that poll returned were older than maxCurrentAge
	cancel context.CancelFunc
	ended  sync.WaitGroup

	mu        sync.Mutex // guards log and confirmed
	log       *openLog   // nil between sessions
	confirmed Offset
}

const (
	pollTimeout       = 500 * time.Millisecond // how long Poll waits for a window
	idleFlushInterval = time.Second            // how often the position moves while the tables do not change
	reconnectTimeout  = 30 * time.Second       // how long the follower tries to restore a lost connection
)

// follow starts to read a section at the position of its split.
func (r *reader) follow(ctx context.Context, split plugin.Split, sec *section) (*follower, error) {
	overtakes, err := r.overtakesLedgers(split, sec)
	if err != nil {
		return nil, err
	}
	if overtakes {
		sec.From = sec.start
	}
	f := &follower{reader: r, split: split, section: sec, at: sec.From, rows: split.At.Rows, out: make(chan *window, 1)}
	f.muted = make([]bool, len(sec.Tables))
	for i, t := range sec.Tables {
		f.muted[i] = sec.failed(t.Table())
		f.endDue = f.endDue || f.muted[i] // the table leaves the log
	}
	f.openKeyless()
	for _, in := range f.at.Incidents {
		f.noteIncident(in)
	}
	if err := f.noteRequests(ctx); err != nil {
		return nil, err
	}
	if !sec.Brief && r.task.Transformed && f.approves() && f.mayEnd() { // a transform may name the new columns already
		return f, f.endAtOnce()
	}
	f.endDue = f.endDue || len(f.at.Options) > 0
	events, err := f.open()
	if err != nil {
		return nil, err
	}
	f.events = events
	atStart := len(split.At.Token) == 0
	if atStart {
		if err := f.checkSwapped(); err != nil {
			return nil, err
		}
		f.endIfIncidents()
	}
	f.copier = newCopier(f)
	if overtakes || (sec.Brief && atStart) {
		return f, f.endAtOnce()
	}
	sameTables := sec.delivers(r.source.capture.Tables()) && !sec.reloads()
	if !sameTables {
		if err := f.regroupAtEnd(ctx); err != nil {
			return nil, err
		}
	} else if r.task.Cutover {
		if err := f.finishAtEnd(ctx); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithCancel(pause.With(context.Background(), pause.From(ctx)))
	f.cancel = cancel
	f.ended.Go(func() {
		defer close(f.out)
		f.run(ctx)
	})
	if p := r.source.pattern; sameTables && p != nil && p.every > 0 && sec.Stop == "" {
		f.ended.Go(func() { f.watch(ctx) })
	}
	return f, nil
}

// endIfIncidents makes the section end with the current transaction if it has incidents.
func (f *follower) endIfIncidents() {
	if len(f.at.Incidents) > 0 {
		f.endDue = true
	}
}

// mayEnd reports whether the follower has passed all rows of the section that a ledger has. If the section ended before, the
// next one would number these rows anew, and the ledger would take them a second time.
func (f *follower) mayEnd() bool {
	ahead := f.split.Ahead
	return len(ahead) == 0 || f.rows >= ahead[len(ahead)-1].Rows
}

// endAtOnce ends the section after the events that precede its rows.
func (f *follower) endAtOnce() error {
	at := f.at
	at.Next = &endReason{Fixed: f.reader.fixedColumns()}
	token, err := json.Marshal(at)
	last := &record.Batch{Split: f.split.ID, From: f.split.At, To: record.Position{Rows: f.rows, Token: token, Done: true}}
	f.events = append(f.events, record.Event{Batch: last})
	f.cancel = func() {}
	close(f.out)
	return err
}

// regroupAtEnd lets the section end where the log ends now.
func (f *follower) regroupAtEnd(ctx context.Context) error {
	end, err := f.reader.source.db.End(ctx)
	if err != nil {
		return err
	}
	f.regroup.Store(&end)
	return nil
}

// maxCurrentAge is the age up to which changes count as current. MySQL logs whole seconds.
const maxCurrentAge = 2 * time.Second

// poll returns the next event, or none after pollTimeout.
func (f *follower) poll(ctx context.Context) (record.Event, error) {
	if len(f.events) == 0 {
		if err := f.awaitWindow(ctx); err != nil {
			return record.Event{}, err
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

// awaitWindow waits up to pollTimeout for the next window, reports its rejected rows, and puts its events into f.events.
func (f *follower) awaitWindow(ctx context.Context) error {
	if !f.behind { // a follower that is behind waits for decoding, which is not idle time
		defer clock.Idle(ctx)()
	}
	f.behind = false
	timer := time.NewTimer(pollTimeout)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return nil
	case w, more := <-f.out:
		if !more {
			return errors.New("the log has ended")
		}
		for _, row := range w.rejected {
			if err := f.reader.task.Dirty(ctx, row); err != nil {
				w.release()
				return tableError(row.Table, err)
			}
		}
		if w.err != nil {
			return w.err
		}
		f.events = w.events
		return nil
	}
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
		err := f.runSession(ctx)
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

// moveTo moves the position to the end of a transaction.
func (f *follower) moveTo(at Offset) {
	if at != f.at.Offset {
		f.at.Cleared = nil
	}
	if f.at.AbsentUntil != "" && f.reader.source.db.Reached(at, f.at.AbsentUntil) {
		f.at.AbsentUntil = ""
	}
	f.at.Offset = at
	f.at.Skip = 0
	f.skip = 0
}

// endAt returns why the section ends before the transaction at an offset, or nil. A section that is read again must end
// at the same offset.
func (f *follower) endAt(at Offset) *endReason {
	db := f.reader.source.db
	reached := func(end Offset) bool { return end != "" && db.Reached(at, end) }
	regroup := f.regroup.Load()
	switch {
	case f.section.Until != "" && !reached(f.section.Until):
		return nil
	case reached(f.section.Stop):
		return &endReason{Stopped: true}
	case reached(f.finish) && !f.awaitsSwap():
		return &endReason{CaughtUp: f.reader.task.Attempt}
	case regroup != nil && db.Reached(f.at.Offset, *regroup):
		// The position counts, which may lag behind at: older rows of new tables may have other columns.
		return &endReason{Tables: true}
	case f.section.Pieces != nil || f.section.CopyAgain:
		return &endReason{Passed: true}
	}
	return nil
}
