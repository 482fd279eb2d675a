package schema

import (
	"cmp"
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// boundedText matches the types of text with a declared length.
var boundedText = lazyregexp.New(`(?i)char.*\(`)

// OutgrownColumn returns a column of an unfinished copy's table that is too narrow for the input, if the table can be
// created again without affecting others. Otherwise, it returns "".
func (s *Table) OutgrownColumn(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo) (string, error) {
	if len(info.Schema.Columns) != len(s.Input.Columns) {
		return "", nil
	}
	// MySQL's keys and rows have limits, so a new table may get a length again.
	limitsText := s.Dialect.Traits().Flavor == sqltext.MySQL
	name := ""
	for i, c := range s.Input.Columns {
		stored := s.StoredColumn(info, i)
		if stored == nil { // the table has another source
			return "", nil
		}
		if outgrows(c, *stored, limitsText && s.isIndexed(i)) {
			name = cmp.Or(name, stored.Name)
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

// outgrows reports whether a new column for the input would take values that a stored one refuses. keepsLength says
// that it would have a length even if the input has none.
func outgrows(in, stored record.Column, keepsLength bool) bool {
	from, to := in.Type, stored.Type
	switch {
	case in.Verbatim || in.Sink != "":
		return false
	case from.Kind.Temporal() && stored.NotNull && !in.NotNull: // zero dates are read as null
		return true
	case from.Kind == record.String && to.Kind == record.String && in.Content == "":
		if in.Length == nil {
			return stored.Length != nil && !keepsLength && boundedText.MatchString(stored.Source)
		}
		return stored.Length != nil && *stored.Length < *in.Length && boundedText.MatchString(stored.Source)
	case from.Kind == record.String:
		return in.Content == "" && in.Numeral == nil
	case from.Kind == record.Bytes:
		return to.Kind == record.String
	case from.Kind == record.Decimal && to.Kind == record.Decimal:
		return to.Scale < from.Scale || to.Precision-to.Scale < from.Precision-from.Scale
	case from.Kind.Integer() && to.Kind.Integer():
		return to.Kind < from.Kind
	case from.Kind.Numeric():
		return to.Kind == record.Boolean || to.Kind.Integer()
	}
	return from.Kind == record.Timestamp && to.Kind == record.Date
}
