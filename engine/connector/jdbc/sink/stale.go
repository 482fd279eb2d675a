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

// staleRows are the rows of a target whose keys a pass has not written.
type staleRows struct {
	only       string // see tableWriter.only
	w          *tableWriter
	s, keys    *sink
	references []dialect.ForeignKey // whose parent is the target
}

func (w *tableWriter) staleRows(ctx context.Context, s, keys *sink) (staleRows, error) {
	only, err := w.only(ctx, s)
	if err != nil {
		return staleRows{}, err
	}
	all, err := foreignKeys(ctx, w.conn, []*sink{s})
	references := slices.DeleteFunc(all, func(k dialect.ForeignKey) bool { return k.To == dialect.Outside })
	return staleRows{only: only, w: w, s: s, keys: keys, references: references}, err
}

// prune deletes all stale rows of a table. It fails if that would change rows of another table, unless the job follows all
// deletes of the source, whose foreign keys have then done the same.
func (w *tableWriter) prune(ctx context.Context, s, keys *sink) error {
	stale, err := w.staleRows(ctx, s, keys)
	if err != nil {
		return err
	}
	followsSource := s.block.captured && (s.Derivation == nil || !s.Derivation.Filtered)
	for _, k := range stale.references {
		if followsSource || k.OnDelete == "" || k.OnDelete == "RESTRICT" {
			continue
		}
		rows, err := stale.count(ctx, " AND "+stale.referencedBy(k))
		if err != nil {
			return err
		}
		if rows > 0 {
			return retry.Permanent(errors.New("ON DELETE " + k.OnDelete + " would also change table " + k.ChildPath.String()))
		}
	}
	_, err = stale.delete(ctx, "")
	return err
}

// pruneUnreferenced ends the passes that were refused. It deletes the stale rows to which no row refers, and reports the others.
// If no foreign key can be the cause, it returns the refusal.
func (w *writer) pruneUnreferenced(ctx context.Context, refused []action, refusal error) error {
	tables := make([]staleRows, len(refused))
	for i, a := range refused {
		if a.Kind != record.EndPass {
			return refusal
		}
		s := a.table.target()
		stale, err := a.table.staleRows(ctx, s, s.keyTable(w.task.JobID, a.Pass))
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
			rows, err := stale.delete(ctx, stale.unreferenced())
			if err != nil {
				return refused[i].failure(err)
			}
			again = again || rows > 0
		}
	}
	for i, stale := range tables {
		if err := stale.keep(ctx); err != nil {
			return refused[i].failure(err)
		}
	}
	return nil
}

// keep reports the remaining rows, and drops the key table.
func (r staleRows) keep(ctx context.Context) error {
	for _, k := range r.references {
		rows, err := r.count(ctx, " AND "+r.referencedBy(k))
		if err != nil {
			return err
		}
		if rows == 0 {
			continue
		}
		r.w.task.Report(report.Difference{
			Code:   report.RowsExtra,
			Table:  r.s.Input.Table(),
			Count:  rows,
			Remedy: "in the target, delete the referring rows or drop the foreign key, and then delete the rows that the job no longer writes",
		}.Because("rows that the job no longer writes are neither deleted nor masked, because rows of table %s refer to them",
			advice.Plain(k.ChildPath)))
	}
	return r.w.exec(ctx, "DROP TABLE "+r.w.d.Table(r.keys.Path))
}

// from returns the FROM and WHERE clauses that select the rows.
func (r staleRows) from() string {
	keys := r.w.d.Table(r.keys.Path)
	return " FROM " + r.only + " WHERE NOT " + r.matches(keys, "seikan_keys", r.keys.Columns, r.keys.Columns)
}

// matches returns the condition that a row of other has the values of some own columns in its columns.
func (r staleRows) matches(other, alias string, columns, own []string) string {
	d := r.w.d
	equal := make([]string, len(columns))
	for i, name := range columns {
		equal[i] = alias + "." + d.Quote(name) + " = " + d.Table(r.s.Path) + "." + d.Quote(own[i])
	}
	return "EXISTS (SELECT 1 FROM " + other + " " + alias + " WHERE " + strings.Join(equal, " AND ") + ")"
}

// referencedBy returns the condition that a foreign key refers to a row.
func (r staleRows) referencedBy(k dialect.ForeignKey) string {
	child := r.w.d.Table(k.ChildPath)
	if k.From == k.To { // MySQL reads the table of a DELETE only through a materialized subquery
		child = "(SELECT DISTINCT " + strings.Join(dialect.QuoteAll(r.w.d, k.Columns), ", ") + " FROM " + child + ")"
	}
	return r.matches(child, "seikan_child", k.Columns, k.ParentColumns)
}

// unreferenced returns the further conditions that no foreign key refers to a row.
func (r staleRows) unreferenced() (conditions string) {
	for _, k := range r.references {
		conditions += " AND NOT " + r.referencedBy(k)
	}
	return conditions
}

func (r staleRows) count(ctx context.Context, conditions string) (rows int64, _ error) {
	query := "SELECT COUNT(*)" + r.from() + conditions
	err := r.w.conn.QueryRowContext(ctx, query).Scan(&rows)
	return rows, dialect.Failed(r.w.d, err, query)
}

func (r staleRows) delete(ctx context.Context, conditions string) (int64, error) {
	rows, err := r.w.deleteRows(ctx, r.s, "DELETE"+r.from()+conditions)
	if err != nil {
		return 0, err
	}
	if rows > 0 {
		r.w.task.Log.Info("rows that the source does not have are deleted", "table", r.s.table(), "rows", rows)
	}
	return rows, nil
}
