package sink

import (
	"context"
	"database/sql"
	"fmt"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// resumer is a writer with a ledger.
type resumer struct{ *writer }

// Resume implements plugin.Resumer.
func (w resumer) Resume(ctx context.Context, table int, split string) (record.Position, bool, error) {
	at, err := w.positions.Resume(ctx, table, split)
	return at, at.Rows > 0 || at.Done, err
}

// TablePositions implements plugin.Resumer.
func (w resumer) TablePositions(split string) []record.Position { return w.positions.OfTables(split) }

// StoredRows implements plugin.Resumer.
func (w resumer) StoredRows(split string) map[int]int64 { return w.positions.StoredRows(split) }

// NewRows implements plugin.Resumer.
func (w resumer) NewRows() int64 { return w.positions.NewRows() }

// resumeTransaction is ledger.Writer.Transact.
func (w *writer) resumeTransaction(ctx context.Context, do func(context.Context, *sql.Conn) error) error {
	err := w.revive(ctx)
	if err == nil {
		err = w.pipelinedTransaction(ctx, func(ctx context.Context) error { return do(ctx, w.conn) }, nil)
	}
	if err != nil {
		w.failed = true
	}
	return err
}

// partsBytes limits the rows that a transform makes of one batch, see record.Batch.Part.
const partsBytes = 512 << 20

// writeUnknown buffers the rows of b that the target does not have.
func (w *writer) writeUnknown(ctx context.Context, table int, b *record.Batch) error {
	rest, err := w.positions.Accept(ctx, table, b)
	switch {
	case err != nil:
		return err
	case table == plugin.AllTables:
		return w.flushIfFull(ctx, b)
	case rest == nil: // already written
		return nil
	}
	defer rest.Release()
	w.add(table, rest)
	switch {
	case !w.positions.WithinBatch():
		return w.flushIfFull(ctx, b)
	case w.bytes <= partsBytes:
		return nil
	case w.first.required:
		return retry.Permanent(advice.AboutSetup(fmt.Errorf("the transforms produce more than %d MiB from row %d and those read "+
			"with it, which is_exactly_once writes in one transaction; select fewer columns, or turn is_exactly_once off",
			partsBytes>>20, b.From.Rows+1)))
	}
	w.task.Log.Warn("transform output exceeds the transaction limit; after a failure at this point, some of it is written again", "row", b.From.Rows+1)
	return w.flush(ctx)
}
