package schema

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// Transact runs do in a transaction on the connection that the caller has passed with it.
type Transact func(ctx context.Context, do func(context.Context) error) error

// Alter applies column changes to the table, in one transaction if DDL is transactional. It skips the changes that the
// table has, and succeeds if another writer applies them at the same time.
func (s *Table) Alter(ctx context.Context, conn *sql.Conn, transact Transact, changes []record.ColumnChange) error {
	defaults, err := s.ownDefaults(ctx, conn, changes)
	if err != nil {
		return err
	}
	if !s.Dialect.Traits().TransactionalDDL {
		for one := range slices.Chunk(changes, 1) {
			if err := s.applyChanges(ctx, conn, one, defaults); err != nil && !s.hasChanges(ctx, conn, one) {
				return err
			}
		}
		return nil
	}
	err = transact(ctx, func(ctx context.Context) error { return s.applyChanges(ctx, conn, changes, defaults) })
	if err != nil && s.hasChanges(ctx, conn, changes) {
		return nil
	}
	return err
}

// applyChanges takes the result of ownDefaults.
func (s *Table) applyChanges(ctx context.Context, conn *sql.Conn, changes []record.ColumnChange, defaults map[string]string) error {
	for _, c := range changes {
		statements, err := s.PendingAlterations(ctx, conn, c)
		if err != nil {
			return err
		}
		if err := s.alterKeepingDefault(ctx, conn, c.Column, statements, defaults[c.Column.Name]); err != nil {
			return err
		}
	}
	return nil
}

// AllowNulls lets the columns that some changes modify allow null. They keep their types, which a user may have chosen.
func (s *Table) AllowNulls(ctx context.Context, conn *sql.Conn, changes []record.ColumnChange) error {
	table, err := s.definition(ctx, conn)
	if err != nil {
		return err
	}
	for _, stored := range table.Columns {
		isModified := func(c record.ColumnChange) bool {
			return c.Kind == record.ModifyColumn && s.Dialect.SameName(stored.Name, s.ColumnName(c.Column.Name))
		}
		if !stored.NotNull || s.isKey(stored.Name) || !slices.ContainsFunc(changes, isModified) {
			continue
		}
		if err := dialect.ExecAll(ctx, conn, s.Dialect, s.relaxation(stored)...); err != nil {
			return err
		}
	}
	return nil
}

// relaxation returns the statements that drop the NOT NULL of a column. If there are none, the target rejects the rows with null.
func (s *Table) relaxation(stored record.Column) []string {
	if d := s.Dialect.Abilities().Bridged; d != nil {
		return d.ChangeColumn(s.Path, stored, "", false)
	}
	nullable := stored
	nullable.NotNull = false
	if statement := s.Dialect.Retype(s.Dialect.Table(s.Path), stored, nullable, dialect.StoredType(stored)); statement != "" {
		return []string{statement}
	}
	return nil
}

// hasChanges reports whether the table has all changes.
func (s *Table) hasChanges(ctx context.Context, conn *sql.Conn, changes []record.ColumnChange) bool {
	return !slices.ContainsFunc(changes, func(c record.ColumnChange) bool {
		statements, err := s.PendingAlterations(ctx, conn, c)
		return err != nil || len(statements) > 0
	})
}

// PendingAlterations returns the statements for a change that the target does not have yet.
func (s *Table) PendingAlterations(ctx context.Context, conn *sql.Conn, c record.ColumnChange) ([]string, error) {
	table, err := s.definition(ctx, conn)
	if err != nil {
		return nil, err
	}
	known, err := s.collations(ctx, conn)
	if err != nil {
		return nil, err
	}
	if c.Column.Verbatim {
		native, err := s.nativeColumns(ctx, conn, []record.Column{c.Column})
		if err != nil {
			return nil, err
		}
		c.Column = native[0]
	}
	if c.Column, err = s.substitute(ctx, conn, c.Column); err != nil {
		return nil, err
	}
	statements, err := s.Alterations(table, c, known)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	if len(statements) == 0 && c.Kind == record.ModifyColumn {
		return s.rebuilding(ctx, conn, c.Column)
	}
	return s.keepingClauses(ctx, conn, c, statements)
}

// inferredCatalog is the system whose columns follow the values. Its types only widen, and hold all earlier values.
const inferredCatalog = "MongoDB"

// rebuilding returns the statements that widen a column of numbers in a database that cannot alter a type. With its old type, the
// column would refuse or round some values, and readers would not expect the others.
func (s *Table) rebuilding(ctx context.Context, conn *sql.Conn, in record.Column) ([]string, error) {
	d := s.Dialect.Abilities().Widener
	if d == nil || s.Dialect.Traits().Typed || s.Input.Catalog != inferredCatalog {
		return nil, nil
	}
	info, err := s.Dialect.Describe(ctx, conn, s.Path)
	if err != nil || info == nil {
		return nil, err
	}
	i := slices.IndexFunc(info.Schema.Columns, func(c record.Column) bool { return s.Dialect.SameName(c.Name, s.ColumnName(in.Name)) })
	if i < 0 {
		return nil, nil
	}
	stored := info.Schema.Columns[i]
	from, to := stored.Type, in.Type
	leavesIntegers := from.Kind.Integer() && slices.Contains([]record.Kind{record.Double, record.Decimal, record.String}, to.Kind)
	gainsPlaces := from.Kind == record.Decimal && to.Kind == record.Decimal &&
		typemap.Holds(typemap.Describe(stored), typemap.Describe(in)).Has(typemap.Rounds)
	if !leavesIntegers && !gainsPlaces {
		return nil, nil
	}
	typ, err := s.declared(s.WithoutForeignType(in), false)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	statements, err := d.Widen(ctx, conn, info, stored.Name, typ)
	if err != nil {
		return nil, retry.Permanent(advice.Errorf("column %s: %w", advice.Column(stored.Name), err))
	}
	if loss, lost := s.loss(in, typ); lost {
		s.reportAll(s.Report, loss)
	}
	return statements, nil
}
