package sink

import (
	"context"
	"database/sql"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Limits implements plugin.LimitedSink. The columns of a custom query are known only if it is a plain INSERT.
func (s *sink) Limits(ctx context.Context, _ plugin.Task, input *record.Schema) ([]fit.Limits, error) {
	limits := make([]fit.Limits, len(input.Columns))
	target := s.forInput(input)
	if s.own != nil {
		var plain bool
		if target.Path, target.Columns, _, plain = s.own.inserts(s.Dialect, len(input.Columns)); !plain {
			return limits, nil
		}
	}
	var info *dialect.TableInfo
	if !s.modes.Recreates() && !s.c.FileIsMissing(s.Dialect) {
		err := s.connected(ctx, func(conn *sql.Conn) (err error) {
			info, err = s.Dialect.Describe(ctx, conn, target.Path)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	for i := range limits {
		limits[i] = target.limitsOf(info, i, s.retypes(input.Columns[i]))
	}
	return limits, nil
}

// forInput returns a copy of the sink for a version of its input, as far as the names and types of columns go.
func (s *sink) forInput(input *record.Schema) *sink {
	out := *s
	out.Input = input
	out.Columns = nil
	out.Keys = nil
	for _, name := range input.Names() {
		out.Columns = append(out.Columns, s.ColumnName(name))
	}
	for _, k := range s.Keys {
		if i := input.Index(s.Input.Columns[k].Name); i >= 0 {
			out.Keys = append(out.Keys, i)
		}
	}
	return &out
}

// retypes reports whether a schema change has given a column another type, which the target may not have yet.
func (s *sink) retypes(c record.Column) bool {
	i := s.Input.Index(c.Name)
	return i >= 0 && (!s.Input.Columns[i].Type.Equal(c.Type) || s.Input.Columns[i].Source != c.Source)
}

// limitsOf returns the range of the column that input column i is written to. Precision stays zero, see rounding.go.
func (s *sink) limitsOf(info *dialect.TableInfo, i int, retyped bool) fit.Limits {
	declared, stored := s.declaredType(info, i)
	notNull := (stored != nil && stored.NotNull) || (stored == nil && s.Input.Columns[i].NotNull)
	if stored == nil || retyped {
		declared, _ = s.declaredType(nil, i)
	}
	l := s.Dialect.TypeTable().Limits(declared)
	if l.Precision.Kind == record.Timestamp {
		l.Max = withDigits(l.Max, l.Precision.Scale)
	}
	if s.keepsType(i, declared) {
		l.Infinite = true
	}
	negativeScale := strings.Contains(declared, ",-") // the range of numeric(2,-3) exceeds its precision
	if s.keepsType(i, declared) || !s.Dialect.Traits().Typed || negativeScale {
		l.Min, l.Max = "", ""
	}
	l.Precision = fit.Precision{}
	l.NotNull = notNull
	return l
}

// withDigits truncates a time to some digits after the second, so that the database does not round it beyond its range.
func withDigits(moment string, digits int) string {
	whole, fraction, _ := strings.Cut(moment, ".")
	return strings.TrimSuffix(whole+"."+fraction[:min(digits, len(fraction))], ".")
}
