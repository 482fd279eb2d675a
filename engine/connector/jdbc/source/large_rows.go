package source

import (
	"context"
	"fmt"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
)

// reservation is the room in the job's budget for the batch that is being filled. A large row reserves it before it arrives; a batch
// of small rows does when it is complete, so that a slow statement keeps no room from other readers.
type reservation struct {
	task    plugin.Task
	release func() // nil if nothing is reserved
}

// reserve replaces the reservation.
func (r *reservation) reserve(ctx context.Context, bytes int64) (err error) {
	r.drop()
	r.release, err = r.task.Reserve(ctx, bytes)
	return err
}

func (r *reservation) drop() {
	if r.release != nil {
		r.release()
		r.release = nil
	}
}

// take returns the release function for a complete batch.
func (r *reservation) take(ctx context.Context, bytes int64) (release func(), err error) {
	if r.release == nil {
		err = r.reserve(ctx, bytes)
	}
	release, r.release = r.release, nil
	return release, err
}

// guard lets a reader ask before it receives a large row, if it can.
func (s *splitReader) guard(ctx context.Context, rows dialect.RowReader) {
	if guarded := dialect.ResolveReader(rows).GuardedReader; guarded != nil {
		admit := func(bytes int64) error { return s.filling.reserve(ctx, bytes) }
		guarded.Guard(dialect.RowGuard{Limit: s.reader.source.rowLimit, Admit: admit})
	}
}

// skippedRow returns nil unless the reader's current row is above the limit.
func (f *filler) skippedRow() *dialect.SkippedRow {
	if f.skipper == nil {
		return nil
	}
	return f.skipper.Skipped()
}

// omitsOrder reports whether a row cannot be rejected, because the position after it needs a value that was not read.
func (f *filler) omitsOrder(row *dialect.SkippedRow) bool {
	for _, column := range f.owner.order {
		if row.Omitted[column.index] > 0 {
			return true
		}
	}
	return false
}

// atNextRow adds the place of the row that follows the collected ones to an error.
func (f *filler) atNextRow(err error) error {
	return advice.Errorf("table %s, row %d: %w", advice.Table(f.owner.table.schema.Table()), advice.Plain(f.at.Rows+int64(f.rows)+1), err)
}

// rejectSkipped marks the last row as above the limit.
func (f *filler) rejectSkipped(row *dialect.SkippedRow) {
	place := fmt.Sprintf("row %d of part %s", f.at.Rows+int64(f.rows), f.owner.split.ID)
	f.reject(advice.Errorf("%s: %w", advice.Place(place), f.owner.reader.source.rowLimit.Exceeded(row.Bytes)), func(column int) string {
		if size := row.Omitted[column]; size > 0 {
			return plugin.OmittedValue(size)
		}
		return f.reader.Text(column)
	})
}
