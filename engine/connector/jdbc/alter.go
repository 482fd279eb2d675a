package jdbc

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// changeSchema applies a schema change of the input table to the target. Every writer of the table calls it, so it
// skips changes that the target already has. Because of the barrier before the change, all writers have written their
// rows with the old columns.
func (w *tableWriter) changeSchema(ctx context.Context, change *record.SchemaChange) error {
	if w.s.own != nil {
		return plugin.Permanent(fmt.Errorf("the columns of table %s changed (%s), which a statement of the job's own cannot follow; use generate_sink_sql, or start the job again with another query",
			w.s.Input.Table(), change.Statement))
	}
	if len(change.Changes) == 0 { // the target stays as it is
		return w.follow(change)
	}
	if g := w.stager; g != nil { // the staged rows have the old columns
		err := w.transaction(ctx, func(ctx context.Context) error {
			return errors.Join(w.choose(ctx), g.table.publish(ctx, w.conn, w.task, true), w.writeTo(g.table))
		})
		if err != nil {
			w.failed = true
			return err
		}
	}
	after, err := w.s.with(change)
	if err == nil {
		err = after.checkZone(w.conn, nil)
	}
	if err != nil {
		return err
	}
	if err := w.alter(ctx, change.Changes); err != nil {
		w.failed = true
		return fmt.Errorf("changing the columns of table %s: %w", w.s.table(), err)
	}
	return w.follow(change)
}

// follow makes w write rows with the new columns.
func (w *tableWriter) follow(change *record.SchemaChange) error {
	w.described = false
	return w.update(func(s *sink) (*sink, error) { return s.with(change) })
}

// with returns the sink for the table after a change. Other writers still use s.
func (s *sink) with(change *record.SchemaChange) (*sink, error) {
	out := *s
	out.Input, out.Columns, out.Keys, out.Computed = change.After, nil, nil, nil
	all := make([]int, len(change.After.Columns))
	for i, c := range change.After.Columns {
		out.Columns, all[i] = append(out.Columns, s.columnName(c.Name)), i
	}
	for _, k := range s.Computed {
		if i := change.After.Index(s.Input.Columns[k].Name); i >= 0 {
			out.Computed = append(out.Computed, i)
		}
	}
	for _, k := range s.Keys {
		name := s.Input.Columns[k].Name
		for _, c := range change.Changes {
			if c.Kind == record.RenameColumn && c.OldName == name {
				name = c.Column.Name
				break
			}
		}
		i := change.After.Index(name)
		if i < 0 {
			return nil, plugin.Permanent(fmt.Errorf("key column %s of table %s was dropped (%s): its rows can no longer be identified", name, s.Input.Table(), change.Statement))
		}
		out.Keys = append(out.Keys, i)
	}
	return &out, out.supports(all)
}

// alter applies changes to the target. If it fails, another writer may have been faster.
func (w *tableWriter) alter(ctx context.Context, changes []record.ColumnChange) error {
	if !w.s.Dialect.TransactionalDDL() {
		for i := range changes {
			if err := w.alterTogether(ctx, changes[i:i+1]); err != nil && !w.altered(ctx, changes[i:i+1]) {
				return err
			}
		}
		return nil
	}
	err := w.transaction(ctx, func(ctx context.Context) error { return w.alterTogether(ctx, changes) })
	if err != nil && w.altered(ctx, changes) {
		return nil
	}
	return err
}

func (w *tableWriter) alterTogether(ctx context.Context, changes []record.ColumnChange) error {
	for _, c := range changes {
		statements, err := w.alterations(ctx, c)
		if err != nil {
			return err
		}
		for _, statement := range statements {
			if err := w.exec(ctx, statement); err != nil {
				return err
			}
		}
	}
	return nil
}

// altered reports whether the target has all changes.
func (w *tableWriter) altered(ctx context.Context, changes []record.ColumnChange) bool {
	return !slices.ContainsFunc(changes, func(c record.ColumnChange) bool {
		statements, err := w.alterations(ctx, c)
		return err != nil || len(statements) > 0
	})
}

// alterations returns the statements for a change that the target does not have yet.
func (w *tableWriter) alterations(ctx context.Context, c record.ColumnChange) ([]string, error) {
	info, err := w.s.Dialect.Describe(ctx, w.conn, w.s.Path)
	if err != nil {
		return nil, err
	}
	if info == nil {
		return nil, plugin.Permanent(fmt.Errorf("table %s no longer exists", w.s.Path))
	}
	known, err := w.s.collations(ctx, w.conn)
	if err != nil {
		return nil, err
	}
	statements, err := w.s.alterations(info.Schema, c, known)
	if err != nil {
		return nil, plugin.Permanent(err)
	}
	return statements, nil
}
