package cdc

import (
	"bytes"
	"context"
	"encoding/json"
	"sync"
	"time"

	"seikan/engine/record"
)

// PostgreSQL begins to decode its log at the restart point of the slot, whatever offset the client asks for. After a backlog,
// opening the log again therefore takes as long as catching up did. So a log whose tables have not changed stays open from one
// section to the next, and for the checks of a cutover.

// ReusableLog is a Log that is expensive to open, and outlives the context of Database.Open.
type ReusableLog interface {
	Log
	// Recheck makes the log look again for the changes that it finds outside its events when it is opened. It does so no later
	// than at the first transaction boundary that the server writes after the call.
	Recheck()
}

// openLog is a Log with what it takes to hand it over.
type openLog struct {
	Log
	tables  []*record.Schema // as given to Database.Open
	unread  *Event           // Next returns it again
	changed bool             // Next has returned an event about a table itself, so tables may be outdated
	reused  bool             // it was kept, so its connections may have been lost meanwhile
}

// Next implements Log.
func (l *openLog) Next(ctx context.Context, wait time.Duration) (*Event, error) {
	if e := l.unread; e != nil {
		l.unread = nil
		return e, nil
	}
	e, err := l.Log.Next(ctx, wait)
	if e != nil && e.isAboutTable() {
		l.changed = true
	}
	return e, err
}

// isAboutTable reports whether an event is neither a row nor a limit of a transaction.
func (e *Event) isAboutTable() bool {
	switch e.Kind {
	case Begin, Insert, Update, Delete, Commit, Idle:
		return false
	}
	return true
}

// logKeeper has the log of an attempt while nobody reads it. It belongs to the enumerator, so a reader in another process has
// none. A nil logKeeper keeps nothing.
type logKeeper struct {
	attempt int64

	mu     sync.Mutex
	log    *openLog // nil if none is kept
	at     Offset   // what Database.Open would need to return the same changes as log
	closed bool
}

// keeperOf returns the logKeeper of an attempt, or nil.
func (s *source) keeperOf(attempt int64) *logKeeper {
	if k := s.keeper.Load(); k != nil && k.attempt == attempt {
		return k
	}
	return nil
}

// open is Database.Open, but returns the kept log if that has the same offset and tables.
func (k *logKeeper) open(ctx context.Context, db Database, from Offset, tables []*record.Schema) (*openLog, error) {
	kept, at := k.take()
	if kept != nil && at == from && sameTables(kept.tables, tables) {
		kept.reused = true
		kept.Log.(ReusableLog).Recheck()
		return kept, nil
	}
	if kept != nil {
		_ = kept.Close() // see drop
	}
	log, err := db.Open(ctx, from, tables)
	if err != nil {
		return nil, err
	}
	return &openLog{Log: log, tables: tables}, nil
}

// sameTables reports whether two lists of definitions are equal in all that a section stores.
func sameTables(a, b []*record.Schema) bool {
	first, firstErr := json.Marshal(a)
	second, secondErr := json.Marshal(b)
	return firstErr == nil && secondErr == nil && bytes.Equal(first, second)
}

// keep takes a log whose next change is the first one after an offset. It closes a log that cannot be reused.
func (k *logKeeper) keep(log *openLog, at Offset) error {
	if _, reusable := log.Log.(ReusableLog); !reusable || log.changed || k == nil {
		return log.Close()
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.closed || k.log != nil {
		return log.Close()
	}
	k.log = log
	k.at = at
	return nil
}

// take returns the kept log, or nil, with its offset.
func (k *logKeeper) take() (*openLog, Offset) {
	if k == nil {
		return nil, ""
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	log := k.log
	k.log = nil
	return log, k.at
}

// drop closes the kept log.
func (k *logKeeper) drop() {
	if log, _ := k.take(); log != nil {
		_ = log.Close() // its idle connections may be lost, which has harmed nobody
	}
}

// close closes the kept log, and those that are offered later.
func (k *logKeeper) close() {
	k.mu.Lock()
	k.closed = true
	k.mu.Unlock()
	k.drop()
}
