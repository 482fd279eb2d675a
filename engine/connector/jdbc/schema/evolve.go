package schema

import (
	"cmp"
	"context"
	"database/sql"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Evolve adds the input columns that the target lacks, and widens those that are narrower than the input's. It returns the new definition.
func (s *Table) Evolve(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo, log *slog.Logger) (*dialect.TableInfo, error) {
	known, err := s.collations(ctx, conn)
	if err != nil {
		return nil, err
	}
	for i := range s.Input.Columns {
		statements, err := s.evolution(ctx, conn, info, i, known)
		if err == nil && len(statements) == 0 {
			continue
		}
		if err == nil {
			err = dialect.ExecAll(ctx, conn, s.Dialect, statements...)
		}
		if err != nil {
			return nil, advice.Errorf("change column %s: %w", advice.Column(s.Columns[i]), err)
		}
		if info, err = s.Dialect.Describe(ctx, conn, s.Path); err != nil || info == nil {
			return nil, err
		}
		if now := s.StoredColumn(info, i); now != nil {
			log.Warn("a column was added or widened for the new rows", "table", s.Name(), "column", now.Name, "type", now.Source)
		}
	}
	return info, nil
}

// Stricter returns the stored columns that cannot hold all values of their input columns.
func (s *Table) Stricter(info *dialect.TableInfo) (columns []string) {
	for i, in := range s.Input.Columns {
		stored := s.StoredColumn(info, i)
		if stored == nil {
			continue
		}
		if _, narrower := s.widened(*stored, in); narrower || stored.NotNull && !in.NotNull {
			columns = append(columns, stored.Name)
		}
	}
	return columns
}

// evolution returns the statements that add or widen the column for input column i, if any are needed.
func (s *Table) evolution(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo, i int, known dialect.Collations) ([]string, error) {
	c := s.Input.Columns[i]
	if stored := s.StoredColumn(info, i); stored != nil {
		return s.widening(ctx, conn, info, *stored, c)
	}
	inOtherCase := func(name string) bool { return strings.EqualFold(name, s.Columns[i]) }
	if slices.ContainsFunc(info.Schema.Names(), inOtherCase) { // CheckFits reports that
		return nil, nil
	}
	// The old rows have no value.
	c.NotNull = false
	c.Default = nil
	return s.Alterations(info.Schema, record.ColumnChange{Kind: record.AddColumn, Column: c}, known)
}

// widening returns the statements after which a stored column holds the values of an input column.
func (s *Table) widening(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo, stored, in record.Column) ([]string, error) {
	wide, needed := s.widened(stored, in)
	if !needed || slices.Contains(info.Generated, stored.Name) {
		return nil, nil
	}
	key := slices.Contains(slices.Concat(dialect.KeysOf(info.Schema)...), stored.Name) ||
		slices.ContainsFunc(info.Schema.Constraints, func(k record.ConstraintKey) bool { return hasColumn(k, stored.Name) })
	typ, err := s.declared(wide, key)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	if strings.EqualFold(strings.ReplaceAll(typ, " ", ""), strings.ReplaceAll(stored.Source, " ", "")) {
		return nil, nil
	}
	if p := dialect.PrecisionOf(typ, 0); p.Kind == record.String && stored.Length != nil && int64(p.Scale) <= *stored.Length { // the limit of a key
		return nil, nil
	}
	if d := s.Dialect.Abilities().Widener; d != nil {
		statements, err := d.Widen(ctx, conn, info, stored.Name, typ)
		return statements, retry.Permanent(err)
	}
	return s.modification(stored, wide, key)
}

// widened returns a stored column with a type that holds the values of an input column, and whether that is another type.
func (s *Table) widened(stored, in record.Column) (wide record.Column, needed bool) {
	var kept fit.Precision
	if d := s.Dialect.Abilities().ExactTyper; d != nil {
		kept = d.Precision(stored.Source)
	}
	if in.LocalZone != nil && stored.Type.Kind == record.Timestamp { // it keeps getting local times
		in.Type.Kind = record.Timestamp
	}
	wide = stored
	wide.Type = record.Wider(stored.Type, in.Type)
	wide.Source = ""
	wide.Length = nil
	wide.Numeral = nil
	switch from := stored.Type.Kind; {
	case in.Source != "" && in.Source == stored.Source, in.Numeral != nil, from.Integer() && in.Type.Kind == record.Boolean:
		return wide, false
	case from == record.Decimal && in.Type.Kind.Numeric() && (stored.Source == "numeric" || stored.Type.Precision >= 38): // it may hold more than any DECIMAL
		return wide, false
	case from == record.String && hasFixedText(in) && int64(kept.Scale) >= fixedLengths[in.Content]:
		return wide, false
	case from == record.String:
		if in.Length != nil && *in.Length > 0 {
			wide.Length = in.Length
		}
		return wide, in.Type.Kind == record.String && kept.Kind == record.String && (wide.Length == nil || *wide.Length > int64(kept.Scale))
	case from > record.Date && from.Temporal() && wide.Type.Kind == from && kept.Kind.Temporal():
		wide.Type.Scale = 6
		return wide, in.Type.Kind != record.Date && kept.Scale < min(cmp.Or(in.Type.Scale, 6), 6)
	}
	return wide, !wide.Type.Equal(stored.Type)
}
