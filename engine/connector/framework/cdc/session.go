package cdc

import (
	"context"
	"errors"
	"slices"
	"time"

	"seikan/engine/foundation/pause"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// session reads a section over one connection to the log. After a lost connection, the follower starts another session.
type session struct {
	follower  *follower
	log       *openLog
	collector *collector
	growers   map[int]func(row [][]byte) (*record.Schema, error) // by table, see GrowingCapture

	lastFlush        time.Time
	lastRequestCheck time.Time

	inTransaction bool
	resuming      bool // the log has not yet repeated the transaction that an earlier session read in part
	mustPostpone  bool // follower.postponeFinish is due at the next transaction boundary
	clearing      bool // a TRUNCATE has been read, and the target must apply it before further rows
	handsOver     bool // the section has ended where another may continue with the same log, see keptlog.go
}

// runSession opens the log and reads it. It returns nil at the end of the section.
func (f *follower) runSession(ctx context.Context) (err error) {
	log, err := f.openLog(ctx)
	if err != nil {
		return err
	}
	c, err := newCollector(f, log.Log)
	if err != nil {
		return errors.Join(err, log.Close())
	}
	defer c.release()
	f.skip = f.at.Skip
	f.seen = 0
	s := &session{
		follower:         f,
		log:              log,
		collector:        c,
		growers:          map[int]func([][]byte) (*record.Schema, error){},
		lastFlush:        time.Now(),
		lastRequestCheck: time.Now(),
		inTransaction:    f.at.Skip > 0,
		resuming:         f.at.Skip > 0,
		mustPostpone:     f.finish != "",
		clearing:         slices.ContainsFunc(f.at.Incidents, func(in incident) bool { return in.Cleared }),
	}
	f.attach(log)
	defer func() { err = errors.Join(err, s.close()) }()
	return s.run(ctx)
}

// close closes the connection, or hands it over.
func (s *session) close() error {
	f := s.follower
	f.attach(nil)
	if s.handsOver {
		return f.keeper().keep(s.log, f.at.Offset)
	}
	return s.log.Close()
}

// openLog connects to the log. That ends any other session of the job, so a paused task waits: the next attempt may be reading.
func (f *follower) openLog(ctx context.Context) (*openLog, error) {
	const work = "connecting to the database's log"
	gate := pause.From(ctx)
	if err := gate.Begin(ctx, work); err != nil {
		return nil, err
	}
	defer gate.End(work)
	if err := f.openCascades(ctx); err != nil {
		return nil, err
	}
	return f.keeper().open(ctx, f.reader.source.db, f.at.Offset, f.at.withOptions(f.section.Tables))
}

func (f *follower) keeper() *logKeeper { return f.reader.source.keeperOf(f.reader.task.Attempt) }

// attach makes log the connection that receives confirmations, and repeats the last one. log may be nil.
func (f *follower) attach(log *openLog) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.log = log
	if log != nil && f.confirmed != "" {
		log.Confirm(f.confirmed)
	}
}

// run handles events until the section ends. After an error, it still passes on the rows that it has collected,
// because the follower's position includes them.
func (s *session) run(ctx context.Context) error {
	for {
		e, err := s.next(ctx)
		if err != nil {
			return errors.Join(err, s.collector.flush(ctx, nil))
		}
		boundary := s.isBoundary(e)
		end, err := s.handle(ctx, e, boundary)
		if err == nil && boundary {
			end, err = s.betweenTransactions(ctx, end)
		}
		if err != nil {
			return errors.Join(err, s.collector.flush(ctx, nil))
		}
		if end != nil {
			return s.endSection(ctx, end, e)
		}
		if s.shouldFlush(e, boundary) {
			if err := s.collector.flush(ctx, nil); err != nil {
				return err
			}
			s.lastFlush = time.Now()
		}
	}
}

// next returns the next event, or nil if the log has none for a while.
func (s *session) next(ctx context.Context) (*Event, error) {
	f := s.follower
	wait := pollTimeout
	if s.collector.rows > 0 || s.clearing || f.endDue || f.copier.active() {
		wait = plugin.Linger
	}
	for {
		e, err := s.log.Next(ctx, wait)
		if err != nil || e == nil {
			return nil, err
		}
		if s.resuming && e.Kind == Idle { // moving the position to this keepalive would forget the rows to skip
			continue
		}
		s.resuming = false
		if s.mustPostpone && (e.Kind == Begin || e.Kind == Commit || e.Kind == Idle) {
			s.mustPostpone = e.Kind == Begin
			return e, f.postponeFinish(ctx)
		}
		return e, nil
	}
}

// isBoundary reports whether the log is between two transactions after an event, which may be nil.
func (s *session) isBoundary(e *Event) bool {
	if e == nil {
		return !s.inTransaction
	}
	return e.Kind == Commit || e.Kind == Idle
}

// handle applies an event, which may be nil. It returns why the section ends there, or nil.
func (s *session) handle(ctx context.Context, e *Event, boundary bool) (*endReason, error) {
	f := s.follower
	if s.clearing && (e == nil || (!boundary && e.Kind != Cleared)) {
		return &endReason{}, nil // the next section reads the event again, after the target has deleted the rows
	}
	if e == nil {
		awaitsOffset := f.regroup.Load() != nil || f.section.CopyAgain || f.finish != ""
		if awaitsOffset && boundary { // the log may have been at that offset from the start
			return f.endAt(f.at.Offset), nil
		}
		return nil, nil
	}
	switch e.Kind {
	case Begin:
		return s.begin(e.Transaction), nil
	case Commit, Idle:
		s.inTransaction = false
		f.moveTo(e.Offset)
		f.endIfIncidents()
		return f.endAt(e.Offset), nil
	case Columns:
		if err := errors.Join(f.checkMaskedNames(e), f.checkOmittedNames(e)); err != nil {
			return nil, err
		}
		end := f.onColumns(e)
		if e.Offset != "" {
			f.moveTo(e.Offset)
			f.endIfIncidents()
		}
		return end, nil
	case Cleared:
		if f.onCleared(e) {
			s.clearing = true
		}
	case Altered:
		f.onAltered(e.Table, e.Effect, e.Statement)
	case Cascaded:
		f.onCascaded(e)
	case Broken:
		return nil, f.onBroken(e)
	default:
		if end, err := s.grow(ctx, e); end != nil || err != nil {
			return end, err
		}
		f.add(s.collector, e)
		if f.seen > f.skip {
			f.at.Cleared = nil
		}
	}
	return nil, nil
}

// begin starts a transaction. It returns why the section ends before the transaction, or nil.
func (s *session) begin(t Transaction) *endReason {
	f := s.follower
	s.inTransaction = true
	f.current = t
	f.seen = 0
	f.reader.rememberDelivered(t)
	for _, filter := range f.filters {
		if filter != nil {
			filter.begin()
		}
	}
	return f.endAt(t.At)
}

// betweenTransactions looks for requests and, unless the section ends, copies a page. end is the result of handle. It
// returns why the section ends, or nil.
func (s *session) betweenTransactions(ctx context.Context, end *endReason) (*endReason, error) {
	f := s.follower
	if time.Since(s.lastRequestCheck) > pollTimeout/2 {
		if err := pause.From(ctx).Wait(ctx); err != nil {
			return nil, err
		}
		s.lastRequestCheck = time.Now()
		if err := f.noteRequests(ctx); err != nil {
			return nil, err
		}
		f.repairIfDue()
	}
	switch {
	case end != nil:
		return end, nil
	case f.endDue && f.mayEnd():
		return &endReason{}, nil
	case f.copier.active() && len(f.at.Incidents) == 0:
		return f.copyPage(ctx, s.collector)
	}
	return nil, nil
}

// endSection passes on the last window of the section, whose last event may be nil.
func (s *session) endSection(ctx context.Context, end *endReason, last *Event) error {
	s.handsOver = end.Passed || end.CaughtUp != 0 // both end between two transactions
	if last != nil && last.Kind == Begin {
		s.log.unread = last
	}
	end.Fixed = s.follower.reader.fixedColumns()
	return s.collector.flush(ctx, end)
}

// shouldFlush reports whether to pass on the window after an event, which may be nil.
func (s *session) shouldFlush(e *Event, boundary bool) bool {
	if s.collector.full() {
		return true
	}
	positionIsOld := (e == nil || boundary) && time.Since(s.lastFlush) > idleFlushInterval
	logIsDrained := (e == nil || e.Kind == Idle) && s.collector.rows > 0
	return (positionIsOld || logIsDrained) && len(s.follower.out) == 0 // while the targets are busy, the window grows
}
