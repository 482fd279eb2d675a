package sink

import (
	"context"
	"errors"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// staleRows are the rows of a target whose keys a pass has not written, or all rows after a TRUNCATE of the source.
type staleRows struct {
	w          *tableWriter
	s, keys    *sink           // keys is nil for all rows
	table      string          // see dialect.Only
	routed     bool            // further rows of the job may be in inheriting tables
	outside    []dialect.Chain // their rows are never deleted
	references []dialect.Chain // all foreign keys to the target
}

// staleRows returns the rows that a Clear or an EndPass deletes. w.outside must have been read.
func (w *tableWriter) staleRows(ctx context.Context, a record.TableAction) (staleRows, error) {
	s := w.target()
	info, err := w.d.Describe(ctx, w.conn, s.Path)
	r := staleRows{w: w, s: s, table: dialect.Only(w.d, s.Path, info), outside: w.outside.leaving(s), references: w.outside.references(s)}
	r.routed = info != nil && info.Parent && info.Routes && !s.Input.OwnRows
	if a.Kind == record.EndPass {
		r.keys = s.keyTable(w.task.JobID, a.Pass)
	}
	return r, err
}

// prune deletes the stale rows on which no outside table depends, and fails if others remain. A pass also fails if it would change
// another table of the job, unless the job follows all deletes of the source, whose foreign keys have then done the same.
func (r staleRows) prune(ctx context.Context) error {
	followsSource := r.s.block.captured && !r.s.filtersChanges()
	if r.keys != nil && !followsSource {
		acting := slices.DeleteFunc(slices.Clone(r.references), func(c dialect.Chain) bool { return !c.Key.ActsOnDelete() })
		if err := dialect.CheckChains(ctx, r.w.conn, r.w.d, acting, r.rows()); err != nil {
			return err
		}
	}
	isCut := slices.ContainsFunc(r.outside, func(c dialect.Chain) bool { return c.Cut })
	for again := true; again; {
		rows, err := r.delete(ctx, r.outside)
		if err != nil {
			return err
		}
		again = isCut && rows > 0
	}
	if len(r.outside) == 0 {
		return r.finish(ctx)
	}
	remaining, err := r.count(ctx, "")
	if err != nil {
		return err
	}
	if remaining > 0 {
		return errReferenced
	}
	return r.finish(ctx)
}

// filtersChanges reports whether the job follows the changes of only some rows of the source.
func (s *sink) filtersChanges() bool {
	return s.block.captured && s.Derivation != nil && s.Derivation.Filtered
}

var errReferenced = retry.Permanent(errors.New("tables outside the job depend on some of them"))

// pruneUnreferenced ends the actions that were refused. It deletes the stale rows to which no row refers, and reports the others.
// If no foreign key can be the cause, it returns the refusal. So it does for a table without a key, which would get the kept rows again.
func (w *writer) pruneUnreferenced(ctx context.Context, refused []action, refusal error) error {
	tables := make([]staleRows, len(refused))
	for i, a := range refused {
		if !a.deletes() || a.table.s.matchesRows() {
			return refusal
		}
		stale, err := a.table.staleRows(ctx, a.TableAction)
		if err != nil {
			return a.failure(err)
		}
		if len(stale.references) == 0 {
			return refusal
		}
		tables[i] = stale
	}
	for again := true; again; { // a deleted row may have been the last one that referred to another
		again = false
		for i, stale := range tables {
			rows, err := stale.delete(ctx, stale.references)
			if err != nil {
				return refused[i].failure(err)
			}
			again = again || rows > 0
		}
	}
	// Rows that stay for an outside table may keep their own parents from being deleted.
	forOutside := slices.ContainsFunc(tables, func(r staleRows) bool { return len(r.outside) > 0 })
	for i, stale := range tables {
		keep := stale.report
		marks := forOutside || stale.keys == nil || stale.s.filtersChanges()
		if marks && w.task.OutOfSync != nil {
			keep = stale.mark
		}
		err := keep(ctx)
		if err == nil {
			err = stale.finish(ctx)
		}
		if err != nil {
			return refused[i].failure(err)
		}
	}
	return nil
}

// mark puts the table out of sync if rows remain.
func (r staleRows) mark(ctx context.Context) error {
	c, err := dialect.FindChain(ctx, r.w.conn, r.w.d, slices.Concat(r.outside, r.references), r.rows())
	if c == nil {
		return err
	}
	return r.w.task.OutOfSync(ctx, r.s.Input.Table(), keptUntilResync(*c), true)
}

// report counts the remaining rows as differences.
func (r staleRows) report(ctx context.Context) error {
	for _, c := range r.references {
		rows, err := r.count(ctx, " AND "+c.Condition)
		if err != nil {
			return err
		}
		if rows > 0 {
			r.w.reportKept(c, rows)
		}
	}
	return nil
}

func (w *tableWriter) reportKept(c dialect.Chain, rows int64) {
	w.task.Report(report.Difference{
		Code:   report.RowsExtra,
		Table:  w.s.Input.Table(),
		Count:  rows,
		Remedy: "in the target, delete the referring rows or drop the foreign key, and then delete the rows that the job no longer writes",
	}.Because("rows that the job no longer writes are neither deleted nor masked, because rows of table %s refer to them",
		advice.Plain(c.Key.ChildPath)))
}

// inheritedRows is why a table that routes its rows is out of sync. The job cannot tell its own rows there from others.
const inheritedRows = "tables that inherit from the target keep rows that the source lacks; delete these rows, and resync the table"

// finish looks for stale rows in the tables to which the target routes its rows, and drops the key table.
func (r staleRows) finish(ctx context.Context) error {
	if r.routed && r.w.task.OutOfSync != nil {
		r.table = r.w.d.Table(r.s.Path)
		rows, err := r.count(ctx, "")
		if rows > 0 {
			err = r.w.task.OutOfSync(ctx, r.s.Input.Table(), inheritedRows, true)
		}
		if err != nil {
			return err
		}
	}
	if r.keys == nil {
		return nil
	}
	return r.w.exec(ctx, "DROP TABLE "+r.w.d.Table(r.keys.Path))
}

// rows returns the table and the WHERE clause that selects the rows.
func (r staleRows) rows() string {
	if r.keys == nil {
		return r.table + " WHERE 1 = 1"
	}
	d := r.w.d
	equal := make([]string, len(r.keys.Columns))
	for i, name := range r.keys.Columns {
		equal[i] = "seikan_keys." + d.Quote(name) + " = " + d.Table(r.s.Path) + "." + d.Quote(name)
	}
	return r.table + " WHERE NOT EXISTS (SELECT 1 FROM " + d.Table(r.keys.Path) + " seikan_keys WHERE " + strings.Join(equal, " AND ") + ")"
}

func (r staleRows) count(ctx context.Context, conditions string) (rows int64, _ error) {
	query := "SELECT COUNT(*) FROM " + r.rows() + conditions
	err := r.w.conn.QueryRowContext(ctx, query).Scan(&rows)
	return rows, dialect.Failed(r.w.d, err, query)
}

// delete deletes the rows that no chain selects. TRUNCATE would need more privileges, and refuses tables that foreign keys refer to.
func (r staleRows) delete(ctx context.Context, spared []dialect.Chain) (int64, error) {
	statement := "DELETE FROM " + r.rows()
	if r.keys == nil && len(spared) == 0 { // SQLite is faster without a condition
		statement = "DELETE FROM " + r.table
	}
	for _, c := range spared {
		statement += " AND NOT " + c.Condition
	}
	rows, err := r.w.deleteRows(ctx, r.s, statement)
	if err != nil {
		return 0, err
	}
	if rows > 0 && r.keys != nil {
		r.w.task.Log.Info("rows that the source does not have are deleted", "table", r.s.table(), "rows", rows)
	}
	return rows, nil
}
