package sink

import (
	"context"
	"database/sql"
	"slices"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Only a delete of the source may cascade into a table that the sink does not write. This file guards the deletions of whole tables
// and of single rows. Those of a pass are in stale.go, those of a filter in filtered.go, and those of a replacement in dialect.Moves.

// reach is the dialect.Reach of the targets of some sinks.
type reach struct {
	*dialect.Reach
	index  map[string]int // by sink.key
	chains map[string][]dialect.Chain
	guards map[string][]dialect.Chain // see readGuards
	read   time.Time
}

func readReach(ctx context.Context, conn *sql.Conn, sinks []*sink) (*reach, error) {
	found, err := dialect.ReadReach(ctx, conn, sinks[0].Dialect, pathsOf(sinks))
	if err != nil {
		return nil, err
	}
	r := &reach{Reach: found, index: map[string]int{}, chains: map[string][]dialect.Chain{}, read: time.Now()}
	for i, s := range slices.Backward(sinks) {
		r.index[s.key()] = i
	}
	return r, nil
}

// leaving returns the chains from the target of s to outside tables. A staging table has none. r may be nil.
func (r *reach) leaving(s *sink) []dialect.Chain {
	if r == nil {
		return nil
	}
	key := s.key()
	chains, known := r.chains[key]
	if i, isTarget := r.index[key]; isTarget && !known {
		chains = r.Chains(i)
		r.chains[key] = chains
	}
	return chains
}

// references returns the foreign keys that refer to the target of s.
func (r *reach) references(s *sink) []dialect.Chain { return r.References(r.index[s.key()]) }

// checkNoCascade fails if emptying some tables would let a foreign key change rows of another table. The source has not changed those.
// job may be nil. Otherwise, a table with a key passes in spite of job's outside tables, because it can keep the rows that they refer to.
func checkNoCascade(ctx context.Context, conn *sql.Conn, emptied []*sink, job *reach) error {
	r, err := readReach(ctx, conn, emptied)
	if err != nil {
		return err
	}
	for _, s := range emptied {
		chains := slices.DeleteFunc(slices.Clone(r.leaving(s)), func(c dialect.Chain) bool {
			sameTable := func(spared dialect.Chain) bool { return spared.Key.ChildPath == c.Key.ChildPath }
			return !s.matchesRows() && slices.ContainsFunc(job.leaving(s), sameTable)
		})
		if err := s.checkAllRows(ctx, conn, chains); err != nil {
			return &plugin.TableError{Table: s.Input.Table(), Err: err}
		}
	}
	return nil
}

// checkAllRows fails if a chain selects any row of the table.
func (s *sink) checkAllRows(ctx context.Context, conn *sql.Conn, chains []dialect.Chain) error {
	if len(chains) == 0 {
		return nil
	}
	info, err := s.Dialect.Describe(ctx, conn, s.Path)
	if err != nil || info == nil {
		return err
	}
	return dialect.CheckChains(ctx, conn, s.Dialect, chains, dialect.Only(s.Dialect, s.Path, info)+" WHERE 1 = 1")
}

// checkDiscardable must precede a statement that drops or truncates the target. SQLite runs the actions of foreign keys for both,
// whereas the other databases refuse. The check fails if that would change a table other than those of along, which includes s.
func (s *sink) checkDiscardable(ctx context.Context, conn *sql.Conn, along func() []*sink) error {
	if !s.Dialect.Traits().OptionalForeignKeys {
		return nil
	}
	if referenced, err := s.Dialect.Referenced(ctx, conn, s.Path); err != nil || !referenced {
		return err
	}
	r, err := readReach(ctx, conn, along())
	if err != nil {
		return err
	}
	return s.checkAllRows(ctx, conn, r.leaving(s))
}

// dropTarget drops the table in order to create it again.
func (s *sink) dropTarget(ctx context.Context, conn *sql.Conn) error {
	if err := s.checkDiscardable(ctx, conn, s.siblings); err != nil {
		return err
	}
	return s.execute(ctx, conn, "DROP TABLE "+s.Dialect.Table(s.Path))
}

// guardDeletes prepares for the buffered deletes that are not those of the source. It fails if a repair would change an outside table.
func (w *writer) guardDeletes(ctx context.Context) (err error) {
	if w.first.repairs {
		return w.checkRepair(ctx)
	}
	needsKeys := func(a bufferedBatch) bool {
		return a.hasMovedKeys() || (a.hasFilteredRows() && !w.outside.recentlyClear(a.table.s))
	}
	if w.first.own != nil || !slices.ContainsFunc(w.arrivals, needsKeys) {
		return nil
	}
	if w.outside, err = readReach(ctx, w.conn, w.first.siblings()); err != nil {
		return err
	}
	return w.readGuards(ctx)
}

func (a bufferedBatch) hasMovedKeys() bool {
	return len(a.table.s.Keys) > 0 && slices.ContainsFunc(a.batch.Notes, func(note record.RowNote) bool { return note.Moved })
}

func (w *writer) checkRepair(ctx context.Context) (err error) {
	if w.outside, err = readReach(ctx, w.conn, w.first.siblings()); err != nil {
		return err
	}
	for _, a := range w.arrivals {
		for row, kind := range a.batch.Kinds {
			if kind != record.Delete {
				continue
			}
			c, err := a.table.chainOfRow(ctx, a.batch, row)
			if err != nil {
				return err
			}
			if c != nil {
				return retry.Permanent(keptRows(*c))
			}
		}
	}
	return nil
}

// chainOfRow returns how an outside table depends on the stored row that a row of b deletes, or nil. For a filtered row, any table counts.
func (w *tableWriter) chainOfRow(ctx context.Context, b *record.Batch, row int) (*dialect.Chain, error) {
	s := w.s
	chains := w.outside.leaving(s)
	if isFiltered(b, row) {
		chains = w.outside.guarding(s)
	}
	if len(chains) == 0 {
		return nil, nil
	}
	if s.matchesRows() {
		return w.chainOfMatching(ctx, chains, b, row)
	}
	key, invalid := w.values(b, row, s.Keys)
	if invalid != nil { // the delete is rejected
		return nil, nil
	}
	return dialect.FindChain(ctx, w.conn, w.d, chains, s.Rows()+" WHERE "+s.equals(s.Keys, 0, " AND "), key...)
}

// keepsOldKey reports whether the old row of a changed key, or a filtered row, must stay for another table, and marks the table if so.
func (w *tableWriter) keepsOldKey(ctx context.Context, b *record.Batch, row int) (bool, error) {
	c, err := w.chainOfRow(ctx, b, row)
	if c == nil {
		return false, err
	}
	if w.task.OutOfSync == nil {
		w.reportKept(*c, 1)
		return true, nil
	}
	return true, w.task.OutOfSync(ctx, w.s.Input.Table(), keptUntilResync(*c), false)
}

func keptRows(c dialect.Chain) *advice.Message {
	return advice.New("rows that the source lacks are kept, because %s", c.Obstacle())
}

// keptUntilResync returns why a table that keeps the rows of a chain is out of sync.
func keptUntilResync(c dialect.Chain) string { return keptRows(c).Error() + "; then resync the table" }
