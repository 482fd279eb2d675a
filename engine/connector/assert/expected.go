package assert

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/limit"
	"seikan/engine/record/textvalue"
)

// expected are the rows that must arrive, in any order. Rows are compared by their texts.
type expected struct {
	columns []int // that are compared
	types   []record.Type
	names   []string
	rows    map[string]int64 // how often each must arrive
}

// maxUnexpected is the number of other rows that a writer remembers for the message.
const maxUnexpected = 20

// receivedRows are the rows that a writer has received.
type receivedRows struct {
	Rows  map[string]int64 `json:"rows,omitempty"`
	Other int64            `json:"other,omitempty"` // rows that are not expected and not in Rows
}

// add joins what two writers have received.
func (a *receivedRows) add(b *receivedRows) {
	if b == nil {
		return
	}
	if a.Rows == nil {
		a.Rows = map[string]int64{}
	}
	for row, n := range b.Rows {
		a.Rows[row] += n
	}
	a.Other += b.Other
}

// parseExpected reads the option rows. It returns nil if it is not given.
func parseExpected(opts *option.Values, table *record.Schema) (*expected, error) {
	if !opts.Given("rows") {
		return nil, nil
	}
	tree := opts.Tree("rows")
	if tree.Kind != conf.List {
		return nil, opts.Problem("rows", "[ { fields = [1, \"a\"] } ]", "must be a list of rows")
	}
	e := &expected{rows: map[string]int64{}}
	if err := e.choose(opts, tree, table); err != nil {
		return nil, err
	}
	for i, item := range tree.Items {
		text, err := e.parse(item)
		if err != nil {
			return nil, conf.Diagnostic{Code: "CFG-040", Pos: item.Pos, Message: fmt.Sprintf("row %d of option \"rows\" of %s: %v", i+1, opts.Owner(), err)}
		}
		e.rows[text]++
	}
	return e, nil
}

// choose selects the columns to compare: those that a row names, or all if a row is a list.
func (e *expected) choose(opts *option.Values, tree *conf.Node, table *record.Schema) error {
	named := map[string]bool{}
	all := len(tree.Items) == 0
	for _, item := range tree.Items {
		fields := item.Get("fields")
		if fields == nil || fields.Value.Kind != conf.Object {
			all = true
			continue
		}
		for _, f := range fields.Value.Fields {
			if table.Index(f.Key) < 0 {
				return conf.Diagnostic{Code: "CFG-040", Pos: f.KeyPos, Message: fmt.Sprintf("option \"rows\" of %s: table %s has no column %q%s", opts.Owner(), table.Table(), f.Key, meant(f.Key, table))}
			}
			named[f.Key] = true
		}
	}
	for i, c := range table.Columns {
		if all || named[c.Name] {
			e.columns = append(e.columns, i)
			e.types = append(e.types, c.Type)
			e.names = append(e.names, c.Name)
		}
	}
	return nil
}

// parse returns the text of an expected row.
func (e *expected) parse(item *conf.Node) (string, error) {
	kind := record.Insert
	if f := item.Get("kind"); f != nil {
		var err error
		if kind, err = record.ParseRowKind(f.Value.Text); err != nil {
			return "", err
		}
	}
	fields := item.Get("fields")
	if fields == nil {
		return "", fmt.Errorf("\"fields\" is missing; expected { fields = [1, \"a\"] }")
	}
	values := fields.Value
	if values.Kind == conf.List && len(values.Items) != len(e.columns) {
		return "", fmt.Errorf("it has %d values; the table has %d columns: %s", len(values.Items), len(e.columns), strings.Join(e.names, ", "))
	}
	columns := make([]arrow.Array, len(e.columns))
	for i, t := range e.types {
		b := array.NewBuilder(memory.DefaultAllocator, t.Arrow())
		defer b.Release()
		var v *conf.Node
		if values.Kind == conf.List {
			v = values.Items[i]
		} else if f := values.Get(e.names[i]); f != nil {
			v = f.Value
		}
		if v == nil || v.Kind == conf.Null {
			b.AppendNull()
		} else if err := textvalue.JSONAppender(t, textvalue.Options{})(b, conf.JSON(v)); err != nil {
			return "", advice.Errorf("column %q: %w", advice.Column(e.names[i]), err)
		}
		columns[i] = b.NewArray()
	}
	return string(e.text(nil, kind, columns, 0)), nil
}

// text appends a row as JSON, with its kind if that is not an insert.
func (e *expected) text(dst []byte, kind record.RowKind, columns []arrow.Array, row int) []byte {
	if kind != record.Insert {
		dst = append(dst, kind.Short()...)
		dst = append(dst, ' ')
	}
	for i, t := range e.types {
		if i == 0 {
			dst = append(dst, '{')
		} else {
			dst = append(dst, ", "...)
		}
		dst = textvalue.AppendJSONString(dst, e.names[i])
		dst = append(dst, ": "...)
		if !limit.Valid(columns[i], row) {
			dst = append(dst, "null"...)
		} else {
			dst = textvalue.AppendJSON(dst, t, columns[i], row)
		}
	}
	return append(dst, '}')
}

// note adds the rows of a batch to those that have arrived.
func (e *expected) note(to *receivedRows, b *record.Batch) error {
	columns := make([]arrow.Array, len(e.columns))
	for i, name := range e.names {
		c := b.Schema.Index(name)
		if c < 0 {
			return failed("table %s no longer has the column %q", advice.Table(b.Schema.Table()), advice.Column(name))
		}
		columns[i] = b.Data.Column(c)
	}
	if to.Rows == nil {
		to.Rows = map[string]int64{}
	}
	var text []byte
	for row := range b.Rows() {
		text = e.text(text[:0], b.Kind(row), columns, row)
		_, wanted := e.rows[string(text)]
		if _, known := to.Rows[string(text)]; !wanted && !known && len(to.Rows) >= len(e.rows)+maxUnexpected {
			to.Other++
			continue
		}
		to.Rows[string(text)]++
	}
	return nil
}

// differences describes how the rows that have arrived differ, or returns "". A line with - is a row that is missing, one with +
// a row that is not expected.
func (e *expected) differences(have receivedRows) string {
	var missing, others []string
	all := maps.Clone(e.rows)
	for row := range have.Rows {
		all[row] += 0
	}
	for _, row := range slices.Sorted(maps.Keys(all)) {
		for n := have.Rows[row]; n < e.rows[row]; n++ {
			missing = append(missing, "\n  - "+row)
		}
		for n := e.rows[row]; n < have.Rows[row]; n++ {
			others = append(others, "\n  + "+row)
		}
	}
	if have.Other > 0 {
		others = append(others, fmt.Sprintf("\n  + %d more", have.Other))
	}
	return strings.Join(append(missing, others...), "")
}
