package source

import (
	"cmp"
	"database/sql/driver"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// spareRows are read for a preview in case some rows are rejected.
const spareRows = 100

// statement returns the SELECT for the rest of the split, and the rows to skip in its result.
func (s *splitReader) statement() (text string, args []any, skip rowSkipper, err error) {
	d, t := s.reader.source.dialect, s.table
	if t.command != "" {
		return t.command, nil, rowSkipper{rows: s.split.At.Rows}, nil
	}
	var b bounds
	if err := json.Unmarshal(s.split.Data, &b); err != nil {
		return "", nil, skip, retry.Permanent(fmt.Errorf("bounds of split %s: %w", s.split.ID, err))
	}
	columns := s.selectList()
	s.selection = b.Rows

	var conditions []string
	within, args := s.within(b)
	if within != "" {
		conditions = append(conditions, within)
	}
	if t.search != nil {
		found, more := t.finds(d, *t.search, len(args)+1)
		conditions = append(conditions, found)
		args = append(args, more...)
	}
	after, more, skip, err := s.after(len(args) + 1)
	if err != nil {
		return "", nil, skip, err
	}
	if after != "" {
		conditions = append(conditions, after)
		args = append(args, more...)
	}

	if upTo, more := s.upToStop(len(args) + 1); upTo != "" {
		conditions = append(conditions, upTo)
		args = append(args, more...)
	}

	pushed, err := s.pushedCondition(b, skip)
	if err != nil {
		return "", nil, skip, err
	}
	if pushed != "" {
		conditions = append(conditions, "("+pushed+")")
		skip.exact = true
	}
	from := t.from
	if s.sorted {
		from = t.sorted
	}
	text = "SELECT " + strings.Join(columns, ", ") + " FROM " + from
	if len(conditions) > 0 {
		text += " WHERE " + strings.Join(conditions, " AND ")
	}
	previewRows := s.reader.task.First
	sorts := previewRows == 0 || (t.unique && !t.hasOwnQuery) // a preview must not sort the whole result
	if terms := s.orderTerms(); len(terms) > 0 && sorts {
		text += " ORDER BY " + strings.Join(terms, ", ")
	}
	if previewRows > 0 {
		text = d.First(text, int64(previewRows)+spareRows)
	}
	return text, args, skip, nil
}

// column returns the expression for a column of the table.
func (s *splitReader) column(name string) string { return "tmp." + s.reader.source.dialect.Quote(name) }

// selectList returns the columns of the table, followed by the order columns that are hidden or are read with another type:
// positions have keys in the form of their logical types. It sets the index of each such column in s.order.
func (s *splitReader) selectList() []string {
	d, t := s.reader.source.dialect, s.table
	columns := make([]string, 0, len(t.schema.Columns)+1)
	for _, c := range t.schema.Columns {
		columns = append(columns, d.Selected(s.column(c.Name), c)+" AS "+d.Quote(c.Name))
	}
	for i, o := range s.order {
		if o.index >= 0 && t.schema.Columns[o.index].Type.Equal(o.typ) {
			continue
		}
		expr := d.Selected(s.column(o.name), t.columnOf(o))
		if d.Traits().DistinctTerms { // a subquery, as in First, needs distinct names
			expr += fmt.Sprint(" AS seikan_key", i)
		}
		s.order[i].index = len(columns)
		columns = append(columns, expr)
	}
	return columns
}

// within returns the condition for the bounds of the split, or "" for all rows, and its arguments.
func (s *splitReader) within(b bounds) (string, []any) {
	switch t := s.table; {
	case t.column != nil:
		return b.where(s.reader.source.dialect, s.column(t.column.name), t.columnOf(*t.column), 1)
	case b.Pages != nil:
		return b.where(s.reader.source.dialect, "", record.Column{}, 1)
	}
	return "", nil
}

// orderTerms returns the terms of the ORDER BY clause, if any.
func (s *splitReader) orderTerms() []string {
	d, t := s.reader.source.dialect, s.table
	if s.sorted || t.unsortable || len(s.order) == 0 {
		return nil
	}
	var terms []string
	for _, o := range s.order {
		terms = append(terms, d.Ascending(s.column(o.name), t.columnOf(o), false))
	}
	if !t.unique { // rows with equal order columns must also have a stable order
		for _, o := range s.order {
			if o.typ.Kind == record.String {
				terms = append(terms, d.Ascending(s.column(o.name), t.columnOf(o), true))
			}
		}
		for _, c := range cmp.Or(t.logical, t.schema).Columns {
			terms = append(terms, d.Ascending(s.column(c.Name), c, c.Type.Kind == record.String))
		}
	}
	if !d.Traits().DistinctTerms {
		return terms
	}
	var distinct []string // SQL Server refuses a column twice
	for _, term := range terms {
		if !slices.Contains(distinct, term) {
			distinct = append(distinct, term)
		}
	}
	return distinct
}

// after returns the condition that excludes rows before the split's position, and the rows that it cannot exclude. first is
// the number of its first parameter.
func (s *splitReader) after(first int) (text string, args []any, skip rowSkipper, err error) {
	at := s.split.At
	if at.Rows == 0 || len(at.Token) == 0 {
		return "", nil, rowSkipper{rows: at.Rows}, nil
	}
	var p positionToken
	if err := json.Unmarshal(at.Token, &p); err != nil {
		return "", nil, skip, retry.Permanent(fmt.Errorf("position of split %s: %w", s.split.ID, err))
	}
	switch {
	case s.table.checksummed && p.Key == nil:
		return "", nil, rowSkipper{rows: at.Rows, sum: &p.Sum}, nil
	case s.sorted && len(p.Last) == len(s.order):
		return "", nil, rowSkipper{rows: at.Rows, last: p.Last}, nil
	case len(p.Key) != len(s.order):
		return "", nil, skip, retry.Permanent(fmt.Errorf("position of split %s has %d key columns, the table's order %d; the table's key has changed",
			s.split.ID, len(p.Key), len(s.order)))
	case slices.ContainsFunc(p.Key, storedValue.isNull): // comparisons with null are never true
		return "", nil, s.skipperAmongNulls(p), nil
	}
	skip = s.skipperOfTies(p)
	for _, k := range p.Key {
		skip.key = append(skip.key, k.v)
	}
	switch {
	case len(skip.key) == 1:
		text, args = s.fromValue(skip.key[0], first)
	case len(skip.key) > 1 && !s.reader.source.dialect.Traits().RowComparisons:
		text, args = s.fromRowByColumns(skip.key, first)
	default:
		text, args = s.fromRow(skip.key, first)
	}
	return text, args, skip, nil
}

// fromValue returns the condition a >= 1 for an order of one column.
func (s *splitReader) fromValue(v driver.Value, first int) (text string, args []any) {
	d, o := s.reader.source.dialect, s.order[0]
	column := s.column(o.name)
	text = column + " >= " + d.Compared(first, s.table.columnOf(o))
	collator := d.Abilities().KeyDeclarer
	if collator == nil || o.typ.Kind != record.String || s.table.unique {
		return text, []any{v}
	}
	// Texts that the collation takes for equal are in their exact order.
	text += fmt.Sprintf(" AND (%s > %s OR %s >= %s)",
		column, d.Parameter(first+1), collator.Exact(column), collator.Exact(d.Parameter(first+2)))
	return text, []any{v, v, v}
}

// fromRow returns the condition (a, b) >= (1, 2).
func (s *splitReader) fromRow(key []driver.Value, first int) (text string, args []any) {
	d := s.reader.source.dialect
	var columns, parameters []string
	for i, v := range key {
		name, c := s.column(s.order[i].name), s.table.columnOf(s.order[i])
		if i == 0 { // MySQL uses an index only for the comparison of a single column
			text = name + " >= " + d.Compared(first, c) + " AND "
			args = append(args, v)
		}
		columns = append(columns, name)
		parameters = append(parameters, d.Compared(first+len(args), c))
		args = append(args, v)
	}
	return text + "(" + strings.Join(columns, ", ") + ") >= (" + strings.Join(parameters, ", ") + ")", args
}

// fromRowByColumns is fromRow with comparisons of single columns.
func (s *splitReader) fromRowByColumns(key []driver.Value, first int) (text string, args []any) {
	d := s.reader.source.dialect
	for i, v := range key {
		name, c := s.column(s.order[i].name), s.table.columnOf(s.order[i])
		text += name + " >= " + d.Compared(first+len(args), c)
		args = append(args, v)
		if i < len(key)-1 {
			text += " AND (" + name + " > " + d.Compared(first+len(args), c) + " OR "
			args = append(args, v)
		}
	}
	return text + strings.Repeat(")", len(key)-1), args
}
