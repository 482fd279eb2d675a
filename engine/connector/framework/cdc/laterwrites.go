package cdc

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Replica is a Database whose server may apply the changes of a primary.
type Replica interface {
	// AwaitPrimary returns when the server has applied all that it has received, or at once if it is no replica. With confirm, the
	// primary must also show that it has sent all that preceded the call. The error says why that takes too long or cannot happen.
	// to gets the result of Unchecked if other servers may have writes that this one does not show.
	AwaitPrimary(ctx context.Context, confirm bool, to report.Reporter) error
}

// TransactionLister is a Database that can tell what its open transactions have written, which its log shows only at their commit.
type TransactionLister interface {
	// UncommittedWrites returns the names of those tables that an open transaction has changed. to gets the result of Unchecked
	// if the server does not tell.
	UncommittedWrites(ctx context.Context, tables []*record.Schema, to report.Reporter) ([]string, error)
}

// CreationLister is a Database whose transactions can create tables, which its catalog shows only at their commit.
type CreationLister interface {
	// AwaitCreations returns when no open transaction is creating a table that the job may have to copy besides the known ones. It fails
	// if that takes more than a moment.
	AwaitCreations(ctx context.Context, known []string) error
}

// Unchecked returns the difference for writes that a cutover cannot rule out. There may be none, so it passes a strict cutover.
func Unchecked(cause, remedy string) report.Difference {
	return report.Difference{Code: report.ReadIncomplete, Strict: report.PassesStrict, Cause: cause, Remedy: remedy}
}

// LaterWrites implements plugin.ChangeEnumerator. It reads the log from where the next section begins, and confirms nothing.
func (e *enumerator) LaterWrites(ctx context.Context) (writes map[string]int64, err error) {
	if e.Next == nil {
		return nil, errors.New("the source has not caught up")
	}
	if replica, ok := e.source.db.(Replica); ok {
		if err := replica.AwaitPrimary(ctx, !e.confirmed, e.task.Report); err != nil {
			return nil, err
		}
		e.confirmed = true // it may take a whole heartbeat period, and the writers were stopped before the cutover
	}
	if writes, err = e.writtenTables(ctx); err != nil || e.source.pattern == nil {
		return writes, err
	}
	var known []string
	for _, t := range e.source.capture.Tables() {
		known = append(known, t.Table())
	}
	if lister, ok := e.source.db.(CreationLister); ok {
		if err := lister.AwaitCreations(ctx, known); err != nil {
			return nil, err
		}
	}
	added, gone, err := e.source.pattern.changes(ctx, known, e.task.Report)
	for _, table := range slices.Concat(added, gone) {
		writes[table] += 0
	}
	return writes, err
}

// writtenTables returns the result of LaterWrites for the tables of the next section. It looks at the open transactions first, so
// that one which commits meanwhile is in the log.
func (e *enumerator) writtenTables(ctx context.Context) (map[string]int64, error) {
	lister, ok := e.source.db.(TransactionLister)
	if !ok {
		return e.loggedWrites(ctx)
	}
	uncommitted, err := lister.UncommittedWrites(ctx, e.Next.Tables, e.task.Report)
	if err != nil {
		return nil, err
	}
	writes, err := e.loggedWrites(ctx)
	if err != nil {
		return nil, err
	}
	for _, table := range uncommitted {
		writes[table] += 0
	}
	return writes, nil
}

// loggedWrites counts the changes that the log has after the beginning of the next section.
func (e *enumerator) loggedWrites(ctx context.Context) (map[string]int64, error) {
	from := e.Next.From.Offset
	log, err := e.keeper.open(ctx, e.source.db, from, e.Next.Tables)
	if err != nil {
		return nil, err
	}
	c := writeCounter{db: e.source.db, log: log, tables: e.Next.Tables, at: from, writes: map[string]int64{}}
	err = c.count(ctx)
	switch {
	case err == nil && len(c.writes) == 0:
		return c.writes, e.keeper.keep(log, from)
	case err != nil && log.reused && ctx.Err() == nil:
		_ = log.Close() // the error of a new one counts
		return e.loggedWrites(ctx)
	}
	return c.writes, errors.Join(err, log.Close())
}

// writeCounter counts the changed rows in a log. A table that has changed without row events has the count 0.
type writeCounter struct {
	db     Database
	log    Log
	tables []*record.Schema
	at     Offset
	writes map[string]int64
}

// count reads the log to its present end, and then to the changes that it has found in the catalog on the way.
func (c *writeCounter) count(ctx context.Context) error {
	for range 2 {
		end, err := postponedEnd(ctx, c.db)
		if err != nil {
			return err
		}
		if err := c.readTo(ctx, end); err != nil {
			return err
		}
	}
	return nil
}

// readTo returns at the first transaction boundary that has reached end, or when a log that is there already has no event.
func (c *writeCounter) readTo(ctx context.Context, end Offset) error {
	for {
		e, err := c.log.Next(ctx, plugin.Linger)
		if err != nil {
			return err
		}
		if e != nil {
			c.add(e)
		}
		mayHaveArrived := e == nil || e.Kind == Commit || e.Kind == Idle
		if mayHaveArrived && c.db.Reached(c.at, end) {
			return nil
		}
	}
}

func (c *writeCounter) add(e *Event) {
	switch e.Kind {
	case Begin:
	case Commit, Idle:
		c.at = e.Offset
	case Insert, Update, Delete:
		c.writes[c.tables[e.Table].Table()]++
	default:
		t := c.tables[e.Table]
		isUnchanged := e.Kind == Columns && e.Effect == 0 && t.SameRow(e.Schema)
		if !isUnchanged {
			c.writes[t.Table()] += 0
		}
	}
}
