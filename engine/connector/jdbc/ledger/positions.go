package ledger

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Positions tracks how far the target has each split, including the buffered rows.
//
// The ledger has a row for each split and each table that got rows of it. Nodes of earlier versions read the same rows, so a job can
// move between versions. A split that may feed several tables also has a shared row, which fences older attempts and takes the
// positions that come without rows. A table has the rows up to its own position or the shared one, whichever is further.
type Positions struct {
	ledger *Ledger
	names  []string // of the tables in the ledger
	shared string   // the same for the shared rows
	staged bool     // see Writer

	transact func(ctx context.Context, do func(context.Context, *sql.Conn) error) error

	splits  map[string]*splitPositions
	changed []*splitPositions // since the last transaction
	parts   map[int]int64     // tables that have only a part of a batch, with the position before it; see record.Batch.Part
	named   bool              // the ledger has the name of the session, so that a later attempt can end it
	taken   int64

	fenceable bool       // see Writer
	first     *ledgerRow // that the writer has taken
}

// splitPositions are the ledger rows of one split.
type splitPositions struct {
	anchor *ledgerRow // the shared row, or that of the split's only table; each transaction of the split updates it
	shared bool       // anchor is the shared row
	tables map[int]*ledgerRow
	moved  []*ledgerRow // since the last transaction, anchor first
	done   bool
}

// Writer describes the writer whose positions are tracked.
type Writer struct {
	Tables  []string // names of its input tables; methods of Positions take an index into them
	Partial bool     // the sink has further tables, whose writer may use the same ledger
	Staged  bool     // a restore may drop rows of a table, so the shared position must stay at the start
	// Fenceable makes every transaction lock an existing row, so that another job can stop the writer. See WriteFeeds.
	Fenceable bool

	// Transact runs do in a transaction of its own on the writer's connection.
	Transact func(ctx context.Context, do func(context.Context, *sql.Conn) error) error
}

// Positions returns the positions of a writer that has not resumed any split yet.
func (l *Ledger) Positions(w Writer) *Positions {
	p := &Positions{
		ledger:    l,
		shared:    "*",
		staged:    w.Staged,
		fenceable: w.Fenceable,
		transact:  w.Transact,
		splits:    map[string]*splitPositions{},
		parts:     map[int]int64{},
	}
	for _, table := range w.Tables {
		p.names = append(p.names, l.tableName(table))
	}
	if w.Partial {
		p.shared = l.tableName("*" + w.Tables[0])
	}
	return p
}

// fresh returns the rows of a split of which nothing is written.
func (p *Positions) fresh(table int, split string) *splitPositions {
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

func (p *Positions) row(s *splitPositions, table int, split string) *ledgerRow {
	if s.tables[table] == nil {
		s.tables[table] = &ledgerRow{table: p.names[table], split: split}
	}
	return s.tables[table]
}

// take reads the rows of a split and fences older attempts, inside a transaction.
func (p *Positions) take(ctx context.Context, conn *sql.Conn, table int, split string) (*splitPositions, error) {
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
	case row == nil || (s.shared && s.anchor.at.After(row.at)):
		return s.anchor.at
	}
	return row.at
}

// least returns the position up to which all tables have the rows of the split.
func (p *Positions) least(s *splitPositions) record.Position {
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
func (p *Positions) advance(s *splitPositions, row *ledgerRow, to record.Position) {
	if !to.After(row.at) {
		return
	}
	p.touch(s, row)
	row.at = to
	s.done = s.done || (to.Done && row == s.anchor)
}

// touch lets the next transaction store a row.
func (p *Positions) touch(s *splitPositions, row *ledgerRow) {
	if len(s.moved) == 0 {
		p.changed = append(p.changed, s)
		s.moved = append(s.moved, s.anchor)
		s.anchor.moved = true
	}
	if !row.moved {
		s.moved = append(s.moved, row)
		row.moved = true
	}
}

// advanceAll applies a position that comes without rows. Only the end of a split goes to the rows of its tables.
func (p *Positions) advanceAll(s *splitPositions, split string, to record.Position) {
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

// advanceParts applies a position that comes without rows to the tables whose parts it completes. A staged writer has no shared
// position that would cover these parts.
func (p *Positions) advanceParts(s *splitPositions, end *record.Batch) {
	for table, from := range p.parts {
		if from == end.From.Rows {
			p.advance(s, p.row(s, table, end.Split), end.To)
		}
	}
}

// Moved reports whether Store has something to write. p may be nil.
func (p *Positions) Moved() bool { return p != nil && len(p.changed) > 0 }

// WithinBatch reports whether some buffered rows have no position yet, so that a transaction must not end here.
func (p *Positions) WithinBatch() bool { return p != nil && len(p.parts) > 0 }

// Store writes the positions that have moved, inside the transaction of their rows.
func (p *Positions) Store(ctx context.Context, conn *sql.Conn) error {
	var rows []*ledgerRow
	for _, s := range p.changed {
		rows = append(rows, s.moved...)
	}
	if err := p.ledger.store(ctx, conn, rows); err != nil {
		return err
	}
	updatesRow := slices.ContainsFunc(rows, func(r *ledgerRow) bool { return r.stored })
	if !p.fenceable || updatesRow || p.first == nil {
		return nil
	}
	return p.ledger.lock(ctx, conn, p.first)
}

// Committed forgets the splits that are finished, since their positions are in the ledger.
func (p *Positions) Committed() {
	if p == nil {
		return
	}
	for _, s := range p.changed {
		for _, row := range s.moved {
			row.moved, row.stored = false, true
			row.committed = row.at.Rows
		}
		s.moved = s.moved[:0]
		if s.done {
			delete(p.splits, s.anchor.split)
		}
	}
	p.changed = p.changed[:0]
	clear(p.parts)
}

// Resume returns the position up to which all tables have the rows of a split, and fences older attempts. table may be
// plugin.AllTables.
//
// In a job's first attempt the ledger has nothing, so only the first split is looked up. The rows of the others are
// inserted with their data, which fails if a newer attempt has inserted them first.
func (p *Positions) Resume(ctx context.Context, table int, split string) (record.Position, error) {
	if p.splits[split] == nil && p.ledger.attempt == 1 && p.named {
		p.splits[split] = p.fresh(table, split)
	} else {
		delete(p.splits, split)
	}
	s, err := p.load(ctx, table, split)
	if err != nil {
		return record.Position{}, err
	}
	return p.least(s), nil
}

// load returns the positions of a split, from the ledger if they are not in memory.
func (p *Positions) load(ctx context.Context, table int, split string) (*splitPositions, error) {
	if s := p.splits[split]; s != nil {
		return s, nil
	}
	var s *splitPositions
	err := p.transact(ctx, func(ctx context.Context, conn *sql.Conn) (err error) {
		s, err = p.take(ctx, conn, table, split)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("resuming split %q from ledger table %s: %w", split, p.ledger.name, err)
	}
	p.splits[split] = s
	p.named = true
	if p.first == nil {
		p.first = s.anchor
	}
	return s, nil
}

// OfTables returns the position of each table that has rows of a resumed split.
func (p *Positions) OfTables(split string) (all []record.Position) {
	if s := p.splits[split]; s != nil {
		for _, row := range s.tables {
			all = append(all, s.of(row))
		}
	}
	return all
}

// StoredRows returns how many rows of a resumed split each table has.
func (p *Positions) StoredRows(split string) map[int]int64 {
	stored := map[int]int64{}
	if s := p.splits[split]; s != nil {
		for table, row := range s.tables {
			stored[table] = row.rows
		}
	}
	return stored
}

// NewRows returns the number of rows that Accept has returned.
func (p *Positions) NewRows() int64 { return p.taken }

// Accept moves the position of a table to the end of a batch, and returns the rows of the batch that the table lacks. The
// caller must write them in the transaction of the next Store, and release them. The result is nil if the table has the
// whole batch, and for plugin.AllTables, whose batches carry only a position.
func (p *Positions) Accept(ctx context.Context, table int, b *record.Batch) (*record.Batch, error) {
	s, err := p.load(ctx, plugin.AllTables, b.Split)
	if err != nil {
		return nil, err
	}
	if table == plugin.AllTables && p.staged {
		p.advanceParts(s, b)
	}
	for t, from := range p.parts {
		if t == table || from != b.From.Rows || table == plugin.AllTables {
			delete(p.parts, t)
		}
	}
	if table == plugin.AllTables {
		p.advanceAll(s, b.Split, b.To)
		return nil, nil
	}
	at := s.of(s.tables[table])
	if !b.To.After(at) && !b.IsPart() {
		return nil, nil
	}
	rest := b.Skip(at.Rows)
	row := p.row(s, table, b.Split)
	p.taken += int64(rest.Rows())
	row.rows += int64(rest.Rows())
	if b.IsPart() { // written in one transaction with the other parts
		p.parts[table] = b.From.Rows
		p.touch(s, row) // a checkpoint notes its count, and a ledger with a lower one counts as restored from a backup
	} else {
		p.advance(s, row, b.To)
	}
	return rest, nil
}
