package cdc

import (
	"context"
	"errors"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Other jobs and users may write to an owned target (swap.go) at any time. So the job counts the rows that it sends there, and
// swaps the target unasked only if these explain the target's row count, both before the load and after it. After a failure, the
// job knows only a range of counts, in which foreign rows could hide. The staged rows must then include each row of the target.

// tally is the range of row counts that the job's own writes explain. The zero value explains only an empty target.
type tally struct {
	Min int64 `json:"min,omitempty"`
	Max int64 `json:"max,omitempty"` // counts the inserts in doubt twice, see doubt.go
	// Partial indicates that the target also has an unknown part of an interrupted first copy.
	Partial bool `json:"partial,omitempty"`
	// Waived indicates that a user has asked for the next swap, which may delete any row.
	Waived bool `json:"waived,omitempty"`
}

// tallies has a tally for each table.
type tallies map[string]tally

func (all *tallies) set(table string, t tally) {
	if *all == nil {
		*all = tallies{}
	}
	(*all)[table] = t
}

func (all *tallies) add(table string, more tally) {
	t := (*all)[table]
	t.Min += more.Min
	t.Max += more.Max
	all.set(table, t)
}

// countSent counts a row of the log that goes to an owned target.
func (f *follower) countSent(table string) {
	row := tally{Min: 1, Max: 1}
	if f.inDoubt() {
		row.Max = 2
	}
	f.at.Sent.add(table, row)
}

// loadedRows returns the number of rows in the finished splits of a table.
func (e *enumerator) loadedRows(table string) (rows int64) {
	for _, split := range e.Read {
		if split.Table == table {
			rows += split.At.Rows
		}
	}
	return rows
}

// ownership is what a row count tells about the rows of a target.
type ownership uint8

const (
	foreignRows  ownership = iota // some may be those of others
	doubtfulRows                  // the job may have written them all
	ownRows
)

// judge returns what the row count of a target means after a swap has loaded some rows. Too few rows also prevent the swap, because
// foreign rows may have taken the place of the job's.
func (t tally) judge(rows, loaded int64) ownership {
	switch {
	case rows == t.Min:
		return ownRows
	case t.Partial && rows <= t.Max+loaded, rows > t.Min && rows <= t.Max:
		return doubtfulRows
	}
	return foreignRows
}

const (
	heldForRows    = "the target may have rows of others, so only seikan jobs resync replaces its rows"
	heldForColumns = "the target has columns that the job does not write, so only seikan jobs resync replaces its rows"
)

// mayBeginSwap reports whether no target of a table has too many rows. A target may not have committed the newest rows yet.
func (e *enumerator) mayBeginSwap(ctx context.Context, table string) (bool, error) {
	sent := e.Sent[table]
	return e.allowSwap(ctx, table, func(target plugin.Clearer) (bool, error) {
		rows, err := target.CountRows(ctx)
		if err != nil || sent.Partial || rows <= sent.Max {
			return true, err
		}
		e.log.Warn(heldForRows, "table", table, "rows", rows, "sent", sent.Max)
		return false, nil
	})
}

// mayEndSwap reports whether the job owns all rows and columns of the targets that a pass is about to replace. The columns
// cannot be checked when the swap is decided, because the plan may then be older than the table.
func (e *enumerator) mayEndSwap(ctx context.Context, table string, pass int) (bool, error) {
	sent := e.Sent[table]
	delete(e.ownRows, table)
	return e.allowSwap(ctx, table, func(target plugin.Clearer) (bool, error) {
		columns, err := target.ForeignColumns(ctx)
		if err != nil {
			return false, err
		}
		rows, err := target.CountRows(ctx)
		if err != nil {
			return false, err
		}
		if rows > 0 && len(columns) > 0 {
			e.log.Warn(heldForColumns, "table", table, "columns", strings.Join(columns, ", "))
			return false, nil
		}
		found := sent.judge(rows, e.loadedRows(table))
		owns := found == ownRows
		if found == doubtfulRows {
			owns, err = target.SwapKeepsRows(ctx, e.task, pass)
		}
		if !owns && err == nil {
			e.log.Warn(heldForRows, "table", table, "rows", rows, "sent", sent.Min)
		}
		e.ownRows[table] = max(e.ownRows[table], rows)
		return owns, err
	})
}

// limitSwap gives the actions that end a swap the row count that mayEndSwap has just accepted. The writers apply them later,
// possibly after a restore.
func (e *enumerator) limitSwap(table string, actions []record.TableAction) {
	rows, counted := e.ownRows[table]
	delete(e.ownRows, table)
	for i, a := range actions {
		if counted && a.Targets != "" {
			actions[i].MaxRows = &rows
		}
	}
}

// allowSwap reports whether a user has asked for the swap of a table, or all its targets pass a check.
func (e *enumerator) allowSwap(ctx context.Context, table string, check func(plugin.Clearer) (bool, error)) (bool, error) {
	if e.Sent[table].Waived {
		return true, nil
	}
	for _, target := range e.clearers(table) {
		passed := false
		err := retry.Outage(e.log).Do(ctx, func() (err error) {
			passed, err = check(target)
			if _, refused := errors.AsType[plugin.Uncountable](err); refused {
				return retry.Permanent(err)
			}
			return err
		})
		if retry.IsPermanent(err) {
			e.log.Warn(heldForRows, "table", table, "error", err)
			return false, nil
		}
		if err != nil || !passed {
			return false, err
		}
	}
	return true, nil
}
