package dialect

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Existing returns the definition of the column that input column i is written to, or nil if it is not known.
func (s *Target) Existing(i int) *record.Column {
	if s.Info == nil {
		return nil
	}
	at := slices.IndexFunc(s.Info.Schema.Columns, func(c record.Column) bool { return s.Dialect.SameName(c.Name, s.Columns[i]) })
	if at < 0 {
		return nil
	}
	return &s.Info.Schema.Columns[at]
}

// UpsertClause returns the end of an INSERT that replaces rows with the same key, see Syntax.Upsert.
func (s *Target) UpsertClause() string {
	if d := s.Dialect.Abilities().TableUpserter; d != nil {
		return d.UpsertInto(s)
	}
	return s.Dialect.Upsert(s.Names(s.Keys), s.Names(s.Updated()))
}

// TableUpserter is a dialect whose upsert depends on the definition of the table.
type TableUpserter interface {
	// UpsertInto replaces Syntax.Upsert.
	UpsertInto(s *Target) string
}

// ExactAssigner is a dialect whose database would change some values if they were parameters.
type ExactAssigner interface {
	// ExactAssignments returns the terms of a SET clause for such values of a row. invalid is set if one cannot be written at all.
	ExactAssignments(ctx context.Context, conn *sql.Conn, s *Target, b *record.Batch, row int) (terms []string, invalid, err error)
	// ExactParameter returns the test for the texts of input column i that are safe as parameters, or nil if all are.
	ExactParameter(s *Target, i int) fit.TextTest
}

// ParameterTyper is a dialect whose database cannot always infer the types of parameters.
type ParameterTyper interface {
	// TypeParameters returns a statement with the casts that it needs. statement makes it from an expression for each parameter. conn is in a
	// transaction.
	TypeParameters(ctx context.Context, conn *sql.Conn, types []record.Type, statement func(parameters []string) string) (string, error)
}

// Widener is a dialect whose Retype does not keep everything else about a column, or does not change its type.
type Widener interface {
	// Widen returns the statements that give a column a type which holds all of its values.
	Widen(ctx context.Context, conn *sql.Conn, table *TableInfo, column, typ string) ([]string, error)
}

// Suggester is a dialect with statements that people can run to let a column accept a rejected row. Each changes nothing else,
// and fails rather than change a value, because the column may have been altered since the job read its definition.
type Suggester interface {
	SuggestType(table, column, typ string) string
	SuggestNull(table, column string) string
}
