package sink

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// positions tracks how far the target has each split, including the buffered rows.
//
// The ledger has a row for each split and each table that got rows of it. Nodes of earlier versions read the same rows, so a job can
// move between versions. A split that may feed several tables also has a shared row, which fences older attempts and takes the
// positions that come without rows. A table has the rows up to its own position or the shared one, whichever is further.
type positions struct {
	ledger *ledger
	names  []string // of the tables in the ledger
	shared string   // the same for the shared rows
	staged bool     // a restore may drop rows of a table, so the shared position must stay at the start

	splits  map[string]*splitPositions
	changed []*splitPositions // since the last transaction
	parts   map[int]int64     // tables that have only a part of a batch, with the position before it; see record.Batch.Part
	named   bool              // the ledger has the name of the session, so that a later attempt can end it
	taken   int64
}

// splitPositions are the ledger rows of one split.
type splitPositions struct {
	anchor *ledgerRow // the shared row, or that of the split's only table; each transaction of the split updates it
	shared bool       // anchor is the shared row
	tables map[int]*ledgerRow
	moved  []*ledgerRow // since the last transaction, anchor first
	done   bool
}

func newPositions(l *ledger, tables []*tableWriter) *positions {
	p := &positions{ledger: l, shared: "*", staged: slices.ContainsFunc(tables, (*tableWriter).stages), splits: map[string]*splitPositions{}, parts: map[int]int64{}}
	for _, t := range tables {
		p.names = append(p.names, l.tableName(t.s.Input.Table()))
	}
	if first := tables[0].s; len(tables) < len(first.tables) { // another writer of the sink may use the same ledger
		p.shared = l.tableName("*" + first.Input.Table())
	}
	return p
}

// fresh returns the rows of a split of which nothing is written.
func (p *positions) fresh(table int, split string) *splitPositions {
	if len(p.names) == 1 {
		table = 0
	}
	s := &splitPositions{shared: table == plugin.AllTables, tables: map[int]*ledgerRow{}}
	if s.shared {
		s.anchor = &ledgerRow{table: p.shared, split: split}
	} else {
		s.anchor = p.row(s, table, split)
	}
	return s
}

func (p *positions) row(s *splitPositions, table int, split string) *ledgerRow {
	if s.tables[table] == nil {
		s.tables[table] = &ledgerRow{table: p.names[table], split: split}
	}
	return s.tables[table]
}

// take reads the rows of a split and fences older attempts, inside a transaction.
func (p *positions) take(ctx context.Context, conn *sql.Conn, table int, split string) (*splitPositions, error) {
	s := p.fresh(table, split)
	if err := p.ledger.take(ctx, conn, s.anchor); err != nil || !s.shared {
		return s, err
	}
	rows, err := p.ledger.takeAll(ctx, conn, split)
	for i, name := range p.names {
		if row := rows[name]; row != nil {
			s.tables[i] = row
		}
	}
	return s, err
}

// of returns the position up to which a table has the rows of the split. row is nil if the table has none of its own.
func (s *splitPositions) of(row *ledgerRow) record.Position {
	switch {
	case row == nil && !s.shared:
		return record.Position{}
	case row == nil || s.shared && s.anchor.at.After(row.at):
		return s.anchor.at
	}
	return row.at
}

// least returns the position up to which all tables have the rows of the split.
func (p *positions) least(s *splitPositions) record.Position {
	if !s.shared || len(s.tables) < len(p.names) {
		return s.anchor.at
	}
	least := s.of(s.tables[0])
	for _, row := range s.tables {
		if at := s.of(row); least.After(at) {
			least = at
		}
	}
	return least
}

// advance moves a row forward, to be stored by the next transaction.
func (p *positions) advance(s *splitPositions, row *ledgerRow, to record.Position) {
	if !to.After(row.at) {
		return
	}
	if len(s.moved) == 0 {
		p.changed = append(p.changed, s)
		s.moved, s.anchor.moved = append(s.moved, s.anchor), true
	}
	row.at = to
	if !row.moved {
		s.moved, row.moved = append(s.moved, row), true
	}
	s.done = s.done || to.Done && row == s.anchor
}

// advanceAll applies a position that comes without rows. Only the end of a split goes to the rows of its tables.
func (p *positions) advanceAll(s *splitPositions, split string, to record.Position) {
	if !s.shared || !p.staged {
		p.advance(s, s.anchor, to)
	}
	if !to.Done {
		return
	}
	for _, row := range s.tables {
		p.advance(s, row, to)
	}
	s.done = true
	if len(s.moved) == 0 {
		delete(p.splits, split)
	}
}

func (p *positions) moved() bool { return p != nil && len(p.changed) > 0 }

// withinBatch reports whether some buffered rows have no position yet, so that a transaction must not end here.
func (p *positions) withinBatch() bool { return p != nil && len(p.parts) > 0 }

// store writes the positions that have moved, inside the transaction of their rows.
func (p *positions) store(ctx context.Context, conn *sql.Conn) error {
	var rows []*ledgerRow
	for _, s := range p.changed {
		rows = append(rows, s.moved...)
	}
	return p.ledger.store(ctx, conn, rows)
}

// committed forgets the splits that are finished, since their positions are in the ledger.
func (p *positions) committed() {
	if p == nil {
		return
	}
	for _, s := range p.changed {
		for _, row := range s.moved {
			row.moved, row.stored = false, true
		}
		s.moved = s.moved[:0]
		if s.done {
			delete(p.splits, s.anchor.split)
		}
	}
	p.changed = p.changed[:0]
	clear(p.parts)
}

// resumer is a writer with a ledger.
type resumer struct{ *writer }

// Resume implements plugin.MultiTableResumer. In a job's first attempt the ledger has nothing, so only the first split is looked up. The rows
// of the others are inserted with their data, which fails if a newer attempt has inserted them first.
func (w resumer) Resume(ctx context.Context, table int, split string) (record.Position, bool, error) {
	p := w.positions
	if p.splits[split] == nil && w.task.Attempt == 1 && p.named {
		p.splits[split] = p.fresh(table, split)
	} else {
		delete(p.splits, split)
	}
	s, err := w.resumed(ctx, table, split)
	if err != nil {
		return record.Position{}, false, err
	}
	at := p.least(s)
	return at, at.Rows > 0 || at.Done, nil
}

// StoredRows implements plugin.MultiTableResumer.
func (w resumer) StoredRows(split string) map[int]int64 {
	held := map[int]int64{}
	if s := w.positions.splits[split]; s != nil {
		for table, row := range s.tables {
			held[table] = row.rows
		}
	}
	return held
}

// NewRows implements plugin.MultiTableResumer.
func (w resumer) NewRows() int64 { return w.positions.taken }

// resumed returns the positions of a split, from the ledger if the writer does not have them.
func (w *writer) resumed(ctx context.Context, table int, split string) (s *splitPositions, err error) {
	p := w.positions
	s = p.splits[split]
	if s != nil {
		return s, nil
	}
	if err = w.revive(ctx); err == nil {
		err = w.transaction(ctx, func(ctx context.Context) (err error) {
			s, err = p.take(ctx, w.conn, table, split)
			return err
		})
	}
	if err != nil {
		w.failed = true
		return nil, fmt.Errorf("resuming split %q from ledger table %s: %w", split, p.ledger.name, err)
	}
	p.splits[split], p.named = s, true
	return s, nil
}

// partsBytes limits the rows that a transform makes of one batch, see record.Batch.Part.
const partsBytes = 512 << 20

// writeUnknown buffers those rows of b that the target does not have.
func (w *writer) writeUnknown(ctx context.Context, table int, b *record.Batch) error {
	p := w.positions
	s, err := w.resumed(ctx, plugin.AllTables, b.Split)
	if err != nil {
		return err
	}
	for t, from := range p.parts {
		if t == table || from != b.From.Rows || table == plugin.AllTables {
			delete(p.parts, t)
		}
	}
	if table == plugin.AllTables {
		p.advanceAll(s, b.Split, b.To)
		return w.flushIfFull(ctx, b)
	}
	at := s.of(s.tables[table])
	if !b.To.After(at) && !b.IsPart() {
		return nil // already written
	}
	rest, row := b.Skip(at.Rows), p.row(s, table, b.Split)
	defer rest.Release()
	p.taken += int64(rest.Rows())
	row.rows += int64(rest.Rows())
	w.add(table, rest)
	if b.IsPart() { // written in one transaction with the rest
		p.parts[table] = b.From.Rows
	} else if p.advance(s, row, b.To); !p.withinBatch() {
		return w.flushIfFull(ctx, b)
	}
	switch {
	case w.bytes <= partsBytes:
		return nil
	case w.first.required:
		return retry.Permanent(fmt.Errorf("the transforms produce more than %d MiB from row %d and those read with it, which is_exactly_once writes in one transaction; select fewer columns, or turn is_exactly_once off",
			partsBytes>>20, b.From.Rows+1))
	}
	w.task.Log.Warn("transform output exceeds the transaction limit; after a failure at this point, some of it is written again", "row", b.From.Rows+1)
	return w.flush(ctx)
}
