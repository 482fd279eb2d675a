package sql

import (
	"slices"
	"strings"

	"seikan/engine/plugin"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
	"seikan/engine/transform/expr"
	"seikan/engine/transform/expr/syntax"
)

// giveMeanings sets the Meaning of the columns that the select list names. A CAST asks for plain text.
func (t *transform) giveMeanings(job plugin.Job) {
	columns := slices.Clone(t.schema.Columns)
	for i, o := range t.outputs {
		if o.written == nil {
			continue
		}
		m := meaningOf(o.written, t.input)
		if m.Content == "" && columns[i].Content != "" {
			columns[i] = columns[i].Rewritten(job.NativeTypes)
		}
		if job.OldDefaults && o.column < 0 { // the job has written computed values as plain local times
			m.Zone = nil
		}
		columns[i].Meaning = m
	}
	t.schema = t.schema.WithColumns(columns)
}

// meaningOf returns the Meaning of an expression. It has one only if it chooses among the values of columns that agree.
func meaningOf(e syntax.Expr, input *record.Schema) record.Meaning {
	switch x := e.(type) {
	case *syntax.Column:
		return meaningOfColumn(x, input)
	case *syntax.Paren:
		return meaningOf(x.X, input)
	case *syntax.Cast:
		return zoneOf(x, x.X, input)
	case *syntax.Case:
		branches := []syntax.Expr{x.Else}
		for _, w := range x.Whens {
			branches = append(branches, w.Then)
		}
		return commonMeaning(branches, input)
	case *syntax.Call:
		switch strings.ToUpper(x.Name) {
		case "COALESCE", "IFNULL":
			return commonMeaning(x.Args, input)
		case "NULLIF":
			return meaningOf(x.Args[0], input)
		case "DATE_TRUNC":
			return zoneOf(x, x.Args[0], input)
		}
	}
	return record.Meaning{}
}

// meaningOfColumn is meaningOf for a column or one of its members.
func meaningOfColumn(x *syntax.Column, input *record.Schema) record.Meaning {
	p, err := expr.Compile(x, input, expr.ZETA)
	if err != nil || len(p.Columns()) != 1 { // a word such as CURRENT_DATE
		return record.Meaning{}
	}
	c := input.Columns[p.Columns()[0]]
	if _, whole := p.Column(); whole {
		return c.Meaning
	}
	if p.Type().Kind == record.Timestamp {
		return record.Meaning{Zone: c.Zone}
	}
	return record.Meaning{}
}

// zoneOf returns the Meaning of an expression that has the Zone of its operand, provided that it is a local time.
func zoneOf(e, operand syntax.Expr, input *record.Schema) record.Meaning {
	p, err := expr.Compile(e, input, expr.ZETA)
	if err != nil || p.Type().Kind != record.Timestamp {
		return record.Meaning{}
	}
	return record.Meaning{Zone: meaningOf(operand, input).Zone}
}

// commonMeaning returns the Meaning that all branches have, except those that are missing or NULL.
func commonMeaning(branches []syntax.Expr, input *record.Schema) (common record.Meaning) {
	first := true
	for _, e := range branches {
		if _, null := e.(*syntax.Null); null || e == nil {
			continue
		}
		m := meaningOf(e, input)
		if first {
			common = m
		}
		common = common.Common(m)
		first = false
	}
	return common
}

// lostZone returns the input of instants from which an output column computes a plain local time. It does not get
// their Zone, because such an expression may be the job's own way to convert them.
func (t *transform) lostZone(column int) (record.Column, bool) {
	c := t.schema.Columns[column]
	_, converted := t.outputs[column].written.(*syntax.AtZone)
	if c.Type.Kind != record.Timestamp || c.Zone != nil || converted {
		return record.Column{}, false
	}
	for _, i := range t.DerivedFrom(column) {
		if from := t.input.Columns[i]; from.Zone != nil && typemap.WantsInstants(from) {
			return from, true
		}
	}
	return record.Column{}, false
}
