package schema

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// A new type drops the default of a column, or gives it that of the source. A default that the target did not get from the source
// is set again, and the database decides whether it fits.

// ownDefaults returns those defaults of the columns whose types change, by their new names in the input.
func (s *Table) ownDefaults(ctx context.Context, conn *sql.Conn, changes []record.ColumnChange) (map[string]string, error) {
	d := s.Dialect
	retypes := slices.DeleteFunc(slices.Clone(changes), func(c record.ColumnChange) bool { return !s.former[c.Column.Name].retyped })
	if len(retypes) == 0 || d.Abilities().Native == nil || !d.Traits().Typed {
		return nil, nil
	}
	defaultOf, err := s.readDefaults(ctx, conn)
	if err != nil {
		return nil, err
	}
	created, err := ReadCreated(ctx, conn, d)
	if err != nil {
		return nil, err
	}
	own := map[string]string{}
	for _, c := range retypes {
		was := s.former[c.Column.Name].Column
		name := s.ColumnName(was.Name)
		clause := defaultOf(name)
		isMade := func(part string) bool { return sameOutline(part, clause, d.Traits().Flavor) }
		if !isDefaultOf(was, clause) && !slices.ContainsFunc(created.partsOf(d.Table(s.Path), name), isMade) {
			own[c.Column.Name] = clause
		}
	}
	return own, nil
}

// readDefaults returns a function that gives the DEFAULT clause of a column of the target, or "".
func (s *Table) readDefaults(ctx context.Context, conn *sql.Conn) (func(column string) string, error) {
	defined, err := s.Dialect.Abilities().Native.Define(ctx, conn, []record.TablePath{s.Path}, false)
	return func(column string) string {
		for _, clause := range defined.Tables[0].Clauses {
			if clause.Kind == dialect.Default && s.Dialect.SameName(clause.Column, column) {
				return clause.Native
			}
		}
		return ""
	}, err
}

// alterKeepingDefault runs the statements that alter the input column c. clause is its result of ownDefaults.
//
// Where a statement redefines the column, it gets the default too: it commits by itself, and no later attempt would know the clause.
func (s *Table) alterKeepingDefault(ctx context.Context, conn *sql.Conn, c record.Column, statements []string, clause string) error {
	if clause == "" || len(statements) == 0 {
		return dialect.ExecAll(ctx, conn, s.Dialect, statements...)
	}
	last := statements[len(statements)-1]
	if err := dialect.ExecAll(ctx, conn, s.Dialect, statements[:len(statements)-1]...); err != nil {
		return err
	}
	redefiner := s.Dialect.Abilities().Redefiner
	hasOwnDefault := c.Default == nil && strings.Contains(last, " DEFAULT ")
	dropsDefault := redefiner != nil && redefiner.Redefines(s.Path, last) && !hasOwnDefault
	if dropsDefault {
		if isSet, err := s.tryDefault(ctx, conn, last, c, clause); isSet || err != nil {
			return err
		}
	}
	err := dialect.ExecAll(ctx, conn, s.Dialect, last)
	if err == nil {
		err = s.restoreDefault(ctx, conn, c, clause)
	}
	if dropsDefault && err != nil && !s.isRefusal(err) { // the statement may have taken effect
		s.reportDroppedDefault(c, clause)
	}
	return err
}

// restoreDefault gives the input column c a clause of ownDefaults if it has lost that, or reports that the database refuses it.
func (s *Table) restoreDefault(ctx context.Context, conn *sql.Conn, c record.Column, clause string) error {
	d, name := s.Dialect, s.ColumnName(c.Name)
	defaultOf, err := s.readDefaults(ctx, conn)
	if err != nil {
		return err
	}
	if now := defaultOf(name); now != "" && !isDefaultOf(c, now) {
		return nil
	}
	isSet, err := s.tryDefault(ctx, conn, "ALTER TABLE "+d.Table(s.Path)+" ALTER COLUMN "+d.Quote(name)+" SET", c, clause)
	if !isSet && err == nil {
		s.reportDroppedDefault(c, clause)
	}
	return err
}

// tryDefault reports whether the database accepts the beginning of a statement with the default of a clause for the input column c.
func (s *Table) tryDefault(ctx context.Context, conn *sql.Conn, beginning string, c record.Column, clause string) (isSet bool, _ error) {
	value := defaultValue(clause)
	values := []string{value}
	if c.Type.Kind == record.String { // MySQL takes only expressions for TEXT
		values = append(values, "("+value+")")
	}
	for _, value := range values {
		if isSet, err := s.tryStatement(ctx, conn, beginning+" DEFAULT "+value); isSet || err != nil {
			return isSet, err
		}
	}
	return false, nil
}

func (s *Table) reportDroppedDefault(c record.Column, clause string) {
	s.reportAll(s.Report, report.Difference{Code: report.SchemaDiffers, Column: c.Name, Example: clause, Strict: report.PassesStrict,
		Cause:  "the default of a column of the target does not fit the new type of its source, and was dropped",
		Remedy: "give the column a default of the new type"})
}

func (s *Table) isRefusal(err error) bool {
	kind := s.Dialect.Classify(err)
	return kind == dialect.Permanent || kind == dialect.RejectedRow
}

// tryStatement reports whether the database accepts a statement of Alter. A refusal does not end the transaction.
func (s *Table) tryStatement(ctx context.Context, conn *sql.Conn, statement string) (isAccepted bool, _ error) {
	d := s.Dialect
	var begin, undo []string
	if d.Traits().TransactionalDDL {
		begin = []string{"SAVEPOINT seikan_alter"}
		undo = []string{"ROLLBACK TO SAVEPOINT seikan_alter"}
	}
	err := dialect.ExecAll(ctx, conn, d, append(begin, statement)...)
	if err == nil {
		return true, nil
	}
	if !s.isRefusal(err) {
		return false, err
	}
	return false, dialect.ExecAll(ctx, conn, d, undo...)
}

// castConstant matches a constant as the catalogs show it: in parentheses, with a character set, or cast to the type of its column.
var castConstant = lazyregexp.New(`^\(?(?:_\w+)?('(?:[^']|'')*'|-?[\d.]+)(?:::[\w ."]+)?\)?$`)

// defaultValue returns the expression of a DEFAULT clause. A constant loses its type.
func defaultValue(clause string) string {
	value := strings.TrimPrefix(clause, "DEFAULT ")
	if constant := castConstant.FindStringSubmatch(value); constant != nil {
		return constant[1]
	}
	return value
}

// isDefaultOf reports whether a DEFAULT clause has the constant that is the default of an input column.
func isDefaultOf(c record.Column, clause string) bool {
	if c.Default == nil {
		return false
	}
	has := strings.ReplaceAll(strings.Trim(defaultValue(clause), "'"), "''", "'")
	want, _ := dialect.DefaultValue(c, "") // "" for bytes
	if number, err := strconv.ParseFloat(has, 64); err == nil && c.Type.Kind.Numeric() && fmt.Sprint(number) == want {
		return true
	}
	return has == want || has == fmt.Sprint(c.Default)
}
