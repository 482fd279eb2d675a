package sink

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// sameKey reports whether the columns of a key of the target are those of the input with these names.
func (s *sink) sameKey(target, input []string) bool {
	return len(target) == len(input) && !slices.ContainsFunc(input, func(name string) bool {
		return !slices.ContainsFunc(target, func(t string) bool { return s.Dialect.SameName(t, s.columnName(name)) })
	})
}

// uniqueOn returns the names of the target's unique keys on some input columns, without the primary key.
func (s *sink) uniqueOn(table *record.Schema, input []string) (names []string) {
	for _, k := range table.Constraints {
		columns := make([]string, len(k.Columns))
		for i, c := range k.Columns {
			columns[i] = c.Name
		}
		if k.Kind == record.UniqueKey && s.sameKey(columns, input) {
			names = append(names, k.Name)
		}
	}
	return names
}

// dropUniqueKeys drops the unique keys that the input no longer has, unless rows are written by them.
func (w *tableWriter) dropUniqueKeys(ctx context.Context, change *record.SchemaChange) error {
	d, ok := w.d.(dialect.KeyChanger)
	for _, c := range change.Changes {
		if !ok || c.Kind != record.DropUnique || w.s.sameKey(w.s.Names(w.s.Keys), c.Columns) {
			continue
		}
		table, err := w.definition(ctx)
		if err != nil {
			return err
		}
		for _, name := range w.s.uniqueOn(table, c.Columns) {
			if err := dialect.ExecAll(ctx, w.conn, w.d, d.DropUnique(w.s.Path, name)...); err != nil {
				return err
			}
		}
	}
	return nil
}

// changeKey gives the target the key of after, which has the new columns already. Another writer may do the same at this time.
func (w *tableWriter) changeKey(ctx context.Context, change *record.SchemaChange, after *sink) error {
	statements, err := w.keyStatements(ctx, change, after)
	if err != nil {
		return err
	}
	if err = dialect.ExecAll(ctx, w.conn, w.d, statements...); err == nil {
		return nil
	}
	if left, unknown := w.keyStatements(ctx, change, after); unknown == nil && len(left) == 0 {
		return nil
	}
	return fmt.Errorf("changing the key to (%s): %w; if existing rows conflict, set mirror = true or empty the table, and restore the job", strings.Join(after.Names(after.Keys), ", "), err)
}

// keyStatements returns what replaces the key by which rows were written before a change.
func (w *tableWriter) keyStatements(ctx context.Context, change *record.SchemaChange, after *sink) (out []string, err error) {
	table, err := w.definition(ctx)
	if err != nil {
		return nil, err
	}
	key := schemadiff.Key(change.After)
	var old []string
	for _, name := range change.Changes[slices.IndexFunc(change.Changes, func(c record.ColumnChange) bool { return c.Kind == record.ChangeKey })].Columns {
		if renamed := schemadiff.NameAfter(name, change.Changes); renamed != "" {
			name = renamed
		}
		old = append(old, name)
	}
	if after.sameKey(schemadiff.Key(table), key) || len(after.Keys) == 0 {
		return nil, nil
	}
	cannot := retry.Permanent(fmt.Errorf("the primary key is now (%s), and the job cannot change a key in %s: change the table yourself, and restore the job", strings.Join(key, ", "), w.d.Name()))
	d, ok := w.d.(dialect.KeyChanger)
	if !ok {
		return nil, cannot
	}
	known, err := after.collations(ctx, w.conn)
	if err != nil {
		return nil, err
	}
	for _, k := range after.Keys { // not every type or collation suits a key
		c := after.Input.Columns[k]
		if _, restricts := w.d.(dialect.KeyDeclarer); restricts {
			statements, err := after.alterations(table, record.ColumnChange{Kind: record.ModifyColumn, OldName: c.Name, Column: c}, known)
			if err != nil {
				return nil, retry.Permanent(err)
			}
			out = append(out, statements...)
		}
	}
	columns := dialect.QuoteAll(w.d, after.Names(after.Keys))
	if table.PrimaryKey != nil && !after.sameKey(table.PrimaryKey.Columns, old) && len(after.uniqueOn(table, old))+len(after.uniqueOn(table, key)) > 0 && old != nil {
		// The target has a primary key of its own.
		if after.uniqueOn(table, key) == nil {
			name := dialect.IndexName(w.d, after.Path.Table, strings.Join(after.Names(after.Keys), "_"))
			out = append(out, "CREATE UNIQUE INDEX "+w.d.Quote(name)+" ON "+w.d.Table(after.Path)+" ("+strings.Join(columns, ", ")+")")
		}
		for _, name := range after.uniqueOn(table, old) {
			out = append(out, d.DropUnique(after.Path, name)...)
		}
		return out, nil
	}
	name := ""
	if table.PrimaryKey != nil {
		name = table.PrimaryKey.Name
	}
	statement := d.ReplacePrimaryKey(after.Path, name, columns)
	if statement == "" {
		return nil, cannot
	}
	return append(out, statement), nil
}
