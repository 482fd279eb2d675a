package schema

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// A step of a schema change has the whole definition of a column. The target's column may be that of an application, or the user
// may have added to it, so it follows only the parts in which the source differs from its former definition.

// formerColumn is a column of the input before a schema change.
type formerColumn struct {
	record.Column
	retyped bool // by any step of the change
}

// Following returns a table whose Alter and RecordAltered leave alone what a schema change has not changed in the source.
func (s *Table) Following(change *record.SchemaChange) *Table {
	out := *s
	out.former = map[string]formerColumn{}
	for _, c := range change.Before.Columns {
		c.NotNull = c.NotNull || slices.Contains(schemadiff.Key(change.Before), c.Name)
		out.former[c.Name] = formerColumn{Column: c}
	}
	for _, step := range change.Changes {
		was, known := out.former[step.OldName]
		redefines := step.Kind == record.RenameColumn || step.Kind == record.ModifyColumn
		switch {
		case step.Kind == record.DropColumn:
			delete(out.former, step.OldName)
		case redefines && known:
			was.retyped = was.retyped || !sameType(was.Column, step.Column)
			out.former[step.Column.Name] = was
		}
	}
	return &out
}

func sameType(a, b record.Column) bool {
	sameLength := a.Length == b.Length || (a.Length != nil && b.Length != nil && *a.Length == *b.Length)
	sameDeclaration := a.Source == b.Source && a.Native == b.Native && a.Collation == b.Collation
	return a.Type.Equal(b.Type) && sameLength && sameDeclaration && (a.Numeral == nil) == (b.Numeral == nil)
}

var plainText = lazyregexp.New(`(?i)^([a-z ]*(char|text)|$)`)

// onlyWidens reports whether the input column c has merely gained room for longer values of the same kind.
func (s *Table) onlyWidens(c record.Column) bool {
	was, known := s.former[c.Name]
	return known && hasRoomFor(c, was.Column)
}

// hasRoomFor reports whether c holds the values of a column, and differs from it at most in its room for longer ones.
func hasRoomFor(c, was record.Column) bool {
	from, to := was.Type.Kind, c.Type.Kind
	sameKind := from == to || (from.Integer() && to.Integer())
	sameRules := was.Content == c.Content && was.Collation == c.Collation && was.Native == c.Native
	isPlain := to != record.String || (plainText.MatchString(was.Source) && plainText.MatchString(c.Source) && c.Numeral == nil)
	return sameKind && sameRules && isPlain && typemap.Holds(typemap.Describe(c), typemap.Describe(was)) == typemap.Yes
}

// keepsType reports whether a stored column has no use for the room that the input column c has gained. It has more already, or it
// converts the texts of c.
func (s *Table) keepsType(stored, c record.Column) bool {
	if !s.onlyWidens(c) {
		return false
	}
	has, wanted := typemap.Describe(stored), typemap.Describe(c)
	switch typemap.Holds(has, wanted) {
	case typemap.Yes:
		return typemap.Holds(wanted, has) != typemap.Yes
	case typemap.Parses, typemap.OtherContent:
		return c.Content == "" && stored.Type.Kind != record.Bytes
	}
	return false
}

// keepsDefault reports whether the target keeps its default for the input column c, because the source has.
func (s *Table) keepsDefault(c record.Column) bool {
	was, known := s.former[c.Name]
	sameDefault := fmt.Sprint(was.Default) == fmt.Sprint(c.Default) && defaultFits(was.Type.Kind, c.Type.Kind)
	return known && (sameDefault || !was.retyped)
}

func defaultFits(from, to record.Kind) bool {
	return from == to || to == record.String || (from.Numeric() && to.Numeric())
}

var (
	clockCall = lazyregexp.New(`(?i)^(DEFAULT|ON UPDATE) current_timestamp(?:\(\d?\))?$`)
	clockType = lazyregexp.New("(?i)` (?:datetime|timestamp)\\b(\\(\\d\\))?")
)

// keepingClauses returns the Alterations of a change so that a column keeps AUTO_INCREMENT, ON UPDATE and an expression as its
// default. MySQL drops every part of a definition that MODIFY COLUMN does not repeat.
func (s *Table) keepingClauses(ctx context.Context, conn *sql.Conn, change record.ColumnChange, statements []string) ([]string, error) {
	c, last := change.Column, len(statements)-1
	mayCount := c.NotNull && c.Default == nil && (c.Type.Kind.Integer() || strings.HasPrefix(c.Source, "bigint"))
	keepsDefault := s.keepsDefault(c)
	_, hasFormer := s.former[c.Name]
	redefiner := s.Dialect.Abilities().Redefiner
	if redefiner == nil || !(mayCount || hasFormer) || last < 0 || !redefiner.Redefines(s.Path, statements[last]) {
		return statements, nil
	}
	defined, err := s.Dialect.Abilities().Native.Define(ctx, conn, []record.TablePath{s.Path}, false)
	if err != nil {
		return nil, err
	}
	newTime := clockType.FindStringSubmatch(statements[last])
	keepsExpression := keepsDefault && !strings.Contains(statements[last], " DEFAULT ")
	keepsConstant := s.onlyWidens(c) && (c.Type.Kind.Numeric() || c.Type.Kind.Temporal()) // Column.Default lacks 1.5, for one
	for _, clause := range defined.Tables[0].Clauses {
		if !s.Dialect.SameName(clause.Column, s.ColumnName(change.OldName)) && !s.Dialect.SameName(clause.Column, s.ColumnName(c.Name)) {
			continue
		}
		stays := clause.Kind == dialect.OnUpdate || (clause.Kind == dialect.Default && keepsExpression)
		call := clockCall.FindStringSubmatch(clause.Native)
		switch {
		case clause.Kind == dialect.AutoIncrement && mayCount:
			statements[last] += " " + clause.Native
		case stays && call != nil && newTime != nil: // the call must have the digits of the type
			statements[last] += " " + call[1] + " CURRENT_TIMESTAMP" + newTime[1]
		case stays && call == nil && (keepsConstant || strings.Contains(clause.Native, "(")):
			statements[last] += " " + clause.Native
		}
	}
	return statements, nil
}
