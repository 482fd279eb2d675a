package schema

import (
	"cmp"
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// boundedText matches the types of text with a declared length.
var boundedText = lazyregexp.New(`(?i)char.*\(`)

// OutgrownColumn returns a column of an unfinished copy's table that is too narrow for the input, if the table can be
// created again without affecting others. Otherwise, it returns "".
func (s *Table) OutgrownColumn(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo) (string, error) {
	// MySQL's keys and rows have limits, so a new table may get a length again.
	limitsText := s.Dialect.Traits().DDL.BoundedKeys
	name := ""
	for _, step := range s.steps(info) {
		if step.Action != typemap.Match { // the table has another source
			return "", nil
		}
		if needsNewTable(step, limitsText && s.isIndexed(step.At)) {
			name = cmp.Or(name, step.Stored.Name)
		}
	}
	if name == "" {
		return "", nil
	}
	if incomplete, err := s.IsIncomplete(ctx, conn); err != nil || !incomplete {
		return "", err
	}
	if referenced, err := s.Dialect.Referenced(ctx, conn, s.Path); err != nil || referenced {
		return "", err
	}
	return name, nil
}

// needsNewTable reports whether a step is a reason to drop the table: a new column is certain to take values that the stored one
// refuses. keepsLength says that the new column would have a length even if the input has none.
func needsNewTable(step typemap.Step, keepsLength bool) bool {
	in := step.Wanted
	from, to := in.Type.Kind, step.Stored.Type.Kind
	switch answer := step.HoldsNew(); {
	case in.Verbatim, in.Sink != "", in.Content != "":
		return false
	case from.Temporal() && step.RefusesNull(): // zero dates are read as null
		return true
	case answer.Has(typemap.Prints):
		return from == record.Bytes
	case answer.Has(typemap.Parses):
		return in.Numeral == nil
	case answer.Has(typemap.TooLong):
		getsLonger := !keepsLength
		if in.Length != nil {
			getsLonger = *in.Length > 0
		}
		return from == record.String && getsLonger && boundedText.MatchString(step.Stored.Source)
	case answer.Has(typemap.Overflows | typemap.Rounds):
		return to.Integer() || (from == record.Decimal && to == record.Decimal)
	case answer.Has(typemap.DropsTime):
		return from == record.Timestamp
	}
	return from.Numeric() && to == record.Boolean
}
