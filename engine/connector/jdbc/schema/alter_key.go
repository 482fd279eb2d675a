package schema

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// sameKey reports whether the columns of a key of the target are those of the input with these names.
func (s *Table) sameKey(target, input []string) bool {
	return len(target) == len(input) && !slices.ContainsFunc(input, func(name string) bool {
		return !slices.ContainsFunc(target, func(t string) bool { return s.Dialect.SameName(t, s.ColumnName(name)) })
	})
}

// uniqueOn returns the names of the target's unique keys on some input columns, without the primary key.
func (s *Table) uniqueOn(table *record.Schema, input []string) (names []string) {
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

// DropUniqueKeys drops the unique keys that the input no longer has, unless rows are written by them.
func (s *Table) DropUniqueKeys(ctx context.Context, conn *sql.Conn, change *record.SchemaChange) error {
	d, ok := s.Dialect.(dialect.KeyChanger)
	for _, c := range change.Changes {
		if !ok || c.Kind != record.DropUnique || s.sameKey(s.Names(s.Keys), c.Columns) {
			continue
		}
		table, err := s.definition(ctx, conn)
		if err != nil {
			return err
		}
		for _, name := range s.uniqueOn(table, c.Columns) {
			if err := dialect.ExecAll(ctx, conn, s.Dialect, d.DropUnique(s.Path, name)...); err != nil {
				return err
			}
		}
	}
	return nil
}

// ChangeKey gives the table the key of s, which describes it after the change. The table must have the new columns. Another writer may do the same at this time.
func (s *Table) ChangeKey(ctx context.Context, conn *sql.Conn, change *record.SchemaChange) error {
	statements, err := s.keyStatements(ctx, conn, change)
	if err != nil {
		return err
	}
	if err = dialect.ExecAll(ctx, conn, s.Dialect, statements...); err == nil {
		return nil
	}
	if left, unknown := s.keyStatements(ctx, conn, change); unknown == nil && len(left) == 0 {
		return nil
	}
	return fmt.Errorf("changing the key to (%s): %w; if existing rows conflict, set mirror = true or empty the table, and restore the job", strings.Join(s.Names(s.Keys), ", "), err)
}

// keyStatements returns what replaces the key by which rows were written before a change.
func (s *Table) keyStatements(ctx context.Context, conn *sql.Conn, change *record.SchemaChange) (out []string, err error) {
	table, err := s.definition(ctx, conn)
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
	if s.sameKey(schemadiff.Key(table), key) || len(s.Keys) == 0 {
		return nil, nil
	}
	cannot := retry.Permanent(fmt.Errorf("the primary key is now (%s), and the job cannot change a key in %s: change the table yourself, and restore the job", strings.Join(key, ", "), s.Dialect.Name()))
	d, ok := s.Dialect.(dialect.KeyChanger)
	if !ok {
		return nil, cannot
	}
	known, err := s.collations(ctx, conn)
	if err != nil {
		return nil, err
	}
	for _, k := range s.Keys { // not every type or collation suits a key
		c := s.Input.Columns[k]
		if _, restricts := s.Dialect.(dialect.KeyDeclarer); restricts {
			statements, err := s.Alterations(table, record.ColumnChange{Kind: record.ModifyColumn, OldName: c.Name, Column: c}, known)
			if err != nil {
				return nil, retry.Permanent(err)
			}
			out = append(out, statements...)
		}
	}
	columns := dialect.QuoteAll(s.Dialect, s.Names(s.Keys))
	if table.PrimaryKey != nil && !s.sameKey(table.PrimaryKey.Columns, old) && len(s.uniqueOn(table, old))+len(s.uniqueOn(table, key)) > 0 && old != nil {
		// The target has a primary key of its own.
		if s.uniqueOn(table, key) == nil {
			name := dialect.IndexName(s.Dialect, s.Path.Table, strings.Join(s.Names(s.Keys), "_"))
			out = append(out, "CREATE UNIQUE INDEX "+s.Dialect.Quote(name)+" ON "+s.Dialect.Table(s.Path)+" ("+strings.Join(columns, ", ")+")")
		}
		for _, name := range s.uniqueOn(table, old) {
			out = append(out, d.DropUnique(s.Path, name)...)
		}
		return out, nil
	}
	name := ""
	if table.PrimaryKey != nil {
		name = table.PrimaryKey.Name
	}
	statement := d.ReplacePrimaryKey(s.Path, name, columns)
	if statement == "" {
		return nil, cannot
	}
	return append(out, statement), nil
}
