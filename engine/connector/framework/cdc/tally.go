package cdc

import (
	"context"
	"errors"
	"math"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Other jobs and users may write to an owned target (swap.go) at any time. So the job counts the rows that it sends there, and
// swaps the target unasked only if these explain the target's row count, both before the load and after it.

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

// beforeLoad returns the counts with which a swap may begin. The target may not have committed the newest rows yet.
func (t tally) beforeLoad() tally {
	t.Min = 0
	if t.Partial {
		t.Max = math.MaxInt64
	}
	return t
}

// afterLoad returns the counts with which a swap that has loaded some rows may end. Too few rows also prevent the swap, because
// foreign rows may have taken the place of the job's.
func (t tally) afterLoad(loaded int64) tally {
	if t.Partial {
		t.Max += loaded
	}
	return t
}

// explains reports whether all targets of a table have a row count within a tally.
func (e *enumerator) explains(ctx context.Context, table string, sent tally) (bool, error) {
	if sent.Waived {
		return true, nil
	}
	const refusal = "the target may have rows of others, so only seikan job resync replaces its rows"
	for _, target := range e.clearers(table) {
		var rows int64
		err := retry.Outage(e.log).Do(ctx, func() (err error) {
			rows, err = target.CountRows(ctx)
			if _, refused := errors.AsType[plugin.Uncountable](err); refused {
				return retry.Permanent(err)
			}
			return err
		})
		switch {
		case retry.IsPermanent(err):
			e.log.Warn(refusal, "table", table, "error", err)
			return false, nil
		case err != nil:
			return false, err
		case rows < sent.Min || rows > sent.Max:
			e.log.Warn(refusal, "table", table, "rows", rows, "sent", sent.Max)
			return false, nil
		}
	}
	return true, nil
}
