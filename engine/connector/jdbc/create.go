package jdbc

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// withServerTypes returns the sink with input columns whose types this server has.
func (s *sink) withServerTypes(ctx context.Context, conn *sql.Conn) (*sink, error) {
	d, ok := s.Dialect.(dialect.TypeSubstituter)
	if !ok {
		return s, nil
	}
	columns := slices.Clone(s.Input.Columns)
	for i, c := range columns {
		if s.native(c).Source == "" {
			continue
		}
		var err error
		if columns[i], err = d.Substitute(ctx, conn, s.Path, c); err != nil {
			return nil, err
		}
	}
	out := *s
	out.Input = s.Input.WithColumns(columns)
	return &out, nil
}

// layout returns the columns and indexes of the table that the sink creates, and logs the keys that it lacks.
func (s *sink) layout(known dialect.Collations) (*dialect.Layout, error) {
	t := &dialect.Layout{Key: s.Keys}
	for i, c := range s.Input.Columns {
		typ, err := s.columnType(i)
		if err != nil {
			return nil, plugin.Permanent(fmt.Errorf("table %s: %w", s.Path, err))
		}
		column := dialect.LayoutColumn{Type: typ, Fixed: c.Sink != ""}
		if !column.Fixed {
			column.Collation = known.Choose(c, s.inKey(i))
		}
		t.Columns = append(t.Columns, column)
	}
	var warnings []string
	for n, k := range s.Input.Constraints {
		index := dialect.LayoutIndex{Name: cmp.Or(k.Name, fmt.Sprintf("key%d", n)), Unique: k.Kind == record.UniqueKey}
		var columns []int
		for _, c := range k.Columns {
			i := s.Input.Index(c.Name)
			columns, index.Parts = append(columns, i), append(index.Parts, dialect.IndexPart{Column: i, Desc: strings.EqualFold(c.Sort, "DESC")})
		}
		switch {
		case len(columns) == 0 || slices.Contains(columns, -1) || slices.Equal(columns, s.Keys):
		case k.Kind == record.PrefixKey:
			warnings = append(warnings, fmt.Sprintf("key %s is not created, because it is on a prefix of (%s); to upsert by these columns, name them in primary_keys",
				k.Name, strings.Join(s.Names(columns), ", ")))
		case s.index && (k.Kind == record.UniqueKey || k.Kind == record.IndexKey):
			t.Indexes = append(t.Indexes, index)
		}
	}
	if d, ok := s.Dialect.(dialect.TableFitter); ok {
		warnings = append(warnings, d.Fit(t)...)
	}
	if s.runLog != nil {
		for _, text := range warnings {
			s.runLog.Warn(text, "table", s.table())
		}
	}
	return t, nil
}

// columnType returns the type of an input column, regardless of the others.
func (s *sink) columnType(i int) (string, error) {
	c := s.Input.Columns[i]
	restricted, restricts := s.Dialect.(dialect.KeyDeclarer)
	_, fits := s.Dialect.(dialect.TableFitter)
	switch {
	case c.Sink != "":
		return c.Sink, nil
	case restricts && !fits && s.inKey(i):
		return restricted.DeclareKey(c, s.Input.Catalog)
	case fits && s.inKey(i) && c.Source == "uuid":
		length := int64(36)
		c.Length = &length
	}
	return s.Dialect.Declare(s.native(c))
}

// indexColumns returns the column list of an index, in parentheses.
func (s *sink) indexColumns(index dialect.LayoutIndex) string {
	columns := make([]string, len(index.Parts))
	for n, p := range index.Parts {
		if columns[n] = s.Dialect.Quote(s.Columns[p.Column]); p.Prefix > 0 {
			columns[n] += fmt.Sprintf("(%d)", p.Prefix)
		}
		if p.Desc {
			columns[n] += " DESC"
		}
	}
	return " (" + strings.Join(columns, ", ") + ")"
}
