package schema

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// CreateStatements returns the statements that create the target table and its indexes on this server.
func (s *Table) CreateStatements(ctx context.Context, conn *sql.Conn) ([]string, error) {
	known, err := s.collations(ctx, conn)
	if err != nil {
		return nil, err
	}
	if s, err = s.withTypesOf(ctx, conn); err != nil {
		return nil, err
	}
	layout, err := s.loggedLayout(known)
	if err != nil {
		return nil, err
	}
	return s.createStatements(ctx, conn, layout, nil)
}

// PortableCreateStatements is CreateStatements for a server that has every type.
func (s *Table) PortableCreateStatements(known dialect.Collations) ([]string, error) {
	layout, err := s.loggedLayout(known)
	if err != nil {
		return nil, err
	}
	return s.declare(layout, nil), nil
}

// createStatements returns the statements of declare, with the options that the table needs on this server.
func (s *Table) createStatements(ctx context.Context, conn *sql.Conn, layout *dialect.Layout, parts []tablePart) ([]string, error) {
	out := s.declare(layout, parts)
	d, ok := s.Dialect.(dialect.KeyDeclarer)
	if _, own := s.Dialect.(dialect.TableShaper); own || !ok {
		return out, nil
	}
	suffix, err := d.Suffix(ctx, conn, s.Path)
	out[0] += suffix
	if s.Input.Comment != "" {
		out[0] += d.Comment(s.Input.Comment, true)
	}
	return out, err
}

// declare returns the statements that create the target table with a layout and some parts of a design.
func (s *Table) declare(layout *dialect.Layout, parts []tablePart) []string {
	var all tablePart
	var more []string
	types, clauses := map[int]string{}, map[int]string{}
	for _, p := range parts {
		all.key = cmp.Or(p.key, all.key)
		all.keyIndex = cmp.Or(p.keyIndex, all.keyIndex)
		all.keyOption = cmp.Or(p.keyOption, all.keyOption)
		all.options = cmp.Or(p.options, all.options)
		types[p.column] = cmp.Or(p.typ, types[p.column])
		clauses[p.column] += spaced(p.clause)
		if p.line != "" {
			more = append(more, p.line)
		}
	}
	var lines []string
	restricted, restricts := s.Dialect.(dialect.KeyDeclarer)
	for i, c := range s.Input.Columns {
		typ := cmp.Or(types[i], layout.Columns[i].Type)
		line := s.Dialect.Quote(s.Columns[i]) + " " + typ + dialect.Collate(typ, layout.Columns[i].Collation) + clauses[i]
		switch {
		case c.NotNull || s.NotNull && slices.Contains(s.Keys, i):
			line += " NOT NULL"
		case restricts && c.Sink == "" && strings.HasPrefix(strings.ToLower(typ), "timestamp"): // older servers of MySQL would store the current time for null
			line += " NULL"
		}
		if restricts && c.Comment != "" {
			line += restricted.Comment(c.Comment, false)
		}
		lines = append(lines, line)
	}
	keys := dialect.QuoteAll(s.Dialect, s.Names(s.Keys))
	var after []string
	switch {
	case all.key != "":
		lines = append(lines, all.key)
	case all.keyIndex != "":
		after = append(after, all.keyIndex)
	case len(keys) > 0:
		kind := "UNIQUE ("
		if s.NotNull {
			kind = "PRIMARY KEY ("
		}
		lines = append(lines, kind+strings.Join(keys, ", ")+spaced(all.keyOption)+")")
	}
	for _, index := range layout.Indexes {
		kind := "INDEX "
		name := index.Name
		list := s.indexColumns(index)
		if index.Unique {
			kind = "UNIQUE INDEX "
		}
		if restricts { // a table must not be seen without its keys, and CREATE INDEX would come later
			lines = append(lines, kind+s.Dialect.Quote(dialect.Shortened(name, s.Dialect.Traits().MaxName))+list)
			continue
		}
		// Index names must be unique within a database.
		after = append(after, "CREATE "+kind+s.Dialect.Quote(dialect.IndexName(s.Dialect, s.Path.Table, name))+" ON "+s.Dialect.Table(s.Path)+list)
	}
	if d, ok := s.Dialect.(dialect.Commenter); ok {
		var comments [][2]string
		for i, c := range s.Input.Columns {
			if c.Comment != "" {
				comments = append(comments, [2]string{s.Columns[i], c.Comment})
			}
		}
		after = append(after, d.Comments(s.Dialect.Table(s.Path), s.Input.Comment, comments)...)
	}
	usual := append([]string{"CREATE TABLE " + s.Dialect.Table(s.Path) + " (\n  " + strings.Join(append(lines, more...), ",\n  ") + "\n)" + spaced(all.options)}, after...)
	if d, ok := s.Dialect.(dialect.TableShaper); ok {
		return d.Shape(dialect.NewTable{Name: s.Dialect.Table(s.Path), Columns: lines[:len(s.Input.Columns)], Key: s.Keys, Keys: keys, Comment: s.Input.Comment, Usual: usual})
	}
	return usual
}

// spaced puts a space before a text, unless that is empty.
func spaced(text string) string {
	if text == "" {
		return ""
	}
	return " " + text
}

// inKey reports whether a column is in the key of the table that the sink creates, or in a unique index.
func (s *Table) inKey(i int) bool {
	_, own := s.Dialect.(dialect.TableShaper)
	return slices.Contains(s.Keys, i) || slices.Contains(s.linkedColumns, i) || s.CreatesIndexes && !own && slices.ContainsFunc(s.Input.Constraints, func(k record.ConstraintKey) bool {
		return k.Kind == record.UniqueKey && slices.ContainsFunc(k.Columns, func(c record.KeyColumn) bool { return c.Name == s.Input.Columns[i].Name })
	})
}

// withTypesOf returns the sink with input columns whose types this server has.
func (s *Table) withTypesOf(ctx context.Context, conn *sql.Conn) (*Table, error) {
	s, err := s.withNativeTypes(ctx, conn)
	if err != nil {
		return nil, err
	}
	if _, ok := s.Dialect.(dialect.TypeSubstituter); !ok {
		return s, nil
	}
	columns := slices.Clone(s.Input.Columns)
	for i, c := range columns {
		if columns[i], err = s.substitute(ctx, conn, c); err != nil {
			return nil, err
		}
	}
	out := *s
	out.Input = s.Input.WithColumns(columns)
	return &out, nil
}

// substitute returns an input column with a type that this server has.
func (s *Table) substitute(ctx context.Context, conn *sql.Conn, c record.Column) (record.Column, error) {
	if d, ok := s.Dialect.(dialect.TypeSubstituter); ok && s.WithoutForeignType(c).Source != "" {
		return d.Substitute(ctx, conn, s.Path, c)
	}
	return c, nil
}

// loggedLayout is layout with its warnings in the log.
func (s *Table) loggedLayout(known dialect.Collations) (*dialect.Layout, error) {
	t, warnings, err := s.layout(known)
	if s.Log != nil {
		for _, text := range warnings {
			s.Log.Warn(text, "table", s.Name())
		}
	}
	return t, err
}

// layout returns the columns and indexes of the table that the sink creates, and a warning for each key that it lacks.
func (s *Table) layout(known dialect.Collations) (_ *dialect.Layout, warnings []string, _ error) {
	t := &dialect.Layout{Key: s.Keys}
	for i, c := range s.Input.Columns {
		typ, err := s.columnType(i)
		if err != nil {
			return nil, nil, retry.Permanent(fmt.Errorf("table %s: %w", s.Path, err))
		}
		column := dialect.LayoutColumn{Type: typ, Fixed: c.Sink != ""}
		if !column.Fixed {
			column.Collation = known.Choose(c, s.inKey(i))
		}
		t.Columns = append(t.Columns, column)
	}
	for n, k := range s.Input.Constraints {
		index := dialect.LayoutIndex{Name: cmp.Or(k.Name, fmt.Sprintf("key%d", n)), Unique: k.Kind == record.UniqueKey}
		var columns []int
		for _, c := range k.Columns {
			i := s.Input.Index(c.Name)
			columns = append(columns, i)
			index.Parts = append(index.Parts, dialect.IndexPart{Column: i, Desc: strings.EqualFold(c.Sort, "DESC")})
		}
		switch {
		case len(columns) == 0 || slices.Contains(columns, -1) || slices.Equal(columns, s.Keys):
		case k.Kind == record.PrefixKey:
			warnings = append(warnings, fmt.Sprintf("key %s is not created, because it is on a prefix of (%s); to upsert by these columns, name them in primary_keys",
				k.Name, strings.Join(s.Names(columns), ", ")))
		case s.CreatesIndexes && (k.Kind == record.UniqueKey || k.Kind == record.IndexKey):
			t.Indexes = append(t.Indexes, index)
		}
	}
	if d, ok := s.Dialect.(dialect.TableFitter); ok {
		warnings = append(warnings, d.Fit(t)...)
	}
	return t, append(warnings, s.textNumberWarnings()...), nil
}

// textNumberWarnings names the decimal columns outside of keys that the sink declares as text.
func (s *Table) textNumberWarnings() []string {
	digits := s.Dialect.Traits().NumberDigits
	if digits == 0 {
		return nil
	}
	var names []string
	for i, c := range s.Input.Columns {
		wide := c.Numeral != nil || c.Type.Kind == record.Decimal && c.Type.Precision > digits
		if wide && c.Sink == "" && !s.inKey(i) {
			names = append(names, s.Columns[i])
		}
	}
	if names == nil {
		return nil
	}
	return []string{fmt.Sprintf("decimals that may have more than %d digits are stored as text, and compare as text: %s. "+
		"If their values have fewer digits, create the table with DECIMAL columns first, or set their type with DefineSinkType", digits, dialect.FirstNames(names))}
}

// columnType returns the type of an input column, regardless of the others.
func (s *Table) columnType(i int) (string, error) {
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
	return s.Dialect.Declare(s.WithoutForeignType(c))
}

// indexColumns returns the column list of an index, in parentheses.
func (s *Table) indexColumns(index dialect.LayoutIndex) string {
	columns := make([]string, len(index.Parts))
	for n, p := range index.Parts {
		columns[n] = s.Dialect.Quote(s.Columns[p.Column])
		if p.Prefix > 0 {
			columns[n] += fmt.Sprintf("(%d)", p.Prefix)
		}
		if p.Desc {
			columns[n] += " DESC"
		}
	}
	return " (" + strings.Join(columns, ", ") + ")"
}
