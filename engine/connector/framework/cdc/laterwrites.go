package cdc

import (
	"context"
	"errors"
	"slices"
)

// LaterWrites implements plugin.ChangeEnumerator. It reads the log from where the next section begins, and confirms nothing.
func (e *enumerator) LaterWrites(ctx context.Context) (writes map[string]int64, err error) {
	if e.Next == nil {
		return nil, errors.New("the source has not caught up")
	}
	log, err := e.source.db.Open(ctx, e.Next.From.Offset, e.Next.Tables)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, log.Close()) }()
	if writes, err = countWrites(ctx, e.source.db, log, e.Next); err != nil || e.source.pattern == nil {
		return writes, err
	}
	var known []string
	for _, t := range e.source.capture.Tables() {
		known = append(known, t.Table())
	}
	added, gone, err := e.source.pattern.changes(ctx, known, e.task.Report)
	for _, table := range slices.Concat(added, gone) {
		writes[table] += 0
	}
	return writes, err
}

// countWrites reads a log to its present end. A table that has changed without row events has the count 0.
func countWrites(ctx context.Context, db Database, log Log, from *section) (map[string]int64, error) {
	end, err := db.End(ctx)
	writes := map[string]int64{}
	mustPostpone := true
	for at := from.From.Offset; err == nil; {
		var e *Event
		if e, err = log.Next(ctx, pollTimeout); err != nil {
			break
		}
		if e == nil && db.Reached(at, end) {
			break
		}
		if e == nil {
			continue
		}
		switch e.Kind {
		case Begin:
		case Commit, Idle:
			at = e.Offset
			if mustPostpone {
				mustPostpone = false
				end, err = postponedEnd(ctx, db)
			}
			if err == nil && db.Reached(at, end) {
				return writes, nil
			}
		case Insert, Update, Delete:
			writes[from.Tables[e.Table].Table()]++
		default:
			t := from.Tables[e.Table]
			isUnchanged := e.Kind == Columns && e.Effect == 0 && t.SameRow(e.Schema)
			if !isUnchanged {
				writes[t.Table()] += 0
			}
		}
	}
	return writes, err
}
