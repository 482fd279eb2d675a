package fakesource

import (
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// givenRow is a row from the job file, with a value or nil for each column.
type givenRow struct {
	kind   record.RowKind
	values []*conf.Node
}

func parseRows(opts *option.Values, schema *record.Schema) ([]givenRow, error) {
	tree := opts.Tree("rows")
	if tree.Kind == conf.String {
		if inner, err := conf.ParseJSON(tree.Pos.File, []byte(tree.Text)); err == nil {
			tree = inner
		}
	}
	if tree.Kind != conf.List {
		return nil, opts.Problem("rows", "", "must be a list of { kind, fields }")
	}
	out := make([]givenRow, 0, len(tree.Items))
	for i, item := range tree.Items {
		row, err := parseRow(item, schema)
		if err != nil {
			return nil, conf.Diagnostic{Code: "CFG-040", Pos: item.Pos, Message: fmt.Sprintf("row %d of option \"rows\" of %s: %v", i+1, opts.Owner(), err)}
		}
		out = append(out, row)
	}
	return out, nil
}

func parseRow(item *conf.Node, schema *record.Schema) (givenRow, error) {
	var row givenRow
	if f := item.Get("kind"); f != nil {
		kind, err := record.ParseRowKind(f.Value.Text)
		if err != nil {
			return row, err
		}
		row.kind = kind
	}
	fields := item.Get("fields")
	if fields == nil {
		return row, fmt.Errorf("\"fields\" is missing; expected { kind = INSERT, fields = [1, \"a\"] }")
	}
	row.values = make([]*conf.Node, len(schema.Columns))
	switch v := fields.Value; v.Kind {
	case conf.List:
		if len(v.Items) != len(schema.Columns) {
			return row, fmt.Errorf("it has %d values; the schema has %d columns", len(v.Items), len(schema.Columns))
		}
		copy(row.values, v.Items)
	case conf.Object:
		for _, f := range v.Fields {
			i := schema.Index(f.Key)
			if i < 0 {
				return row, advice.Errorf("the schema has no column %q", advice.Column(f.Key))
			}
			row.values[i] = f.Value
		}
	default:
		return row, fmt.Errorf("\"fields\" is neither a list nor a map")
	}
	return row, nil
}

// fix builds the rows given in the job file. now is the value of CURRENT_TIMESTAMP.
func (t *table) fix(r *rows, now time.Time) error {
	b := array.NewRecordBuilder(allocator, t.schema.Arrow())
	defer b.Release()
	if slices.ContainsFunc(t.written, func(w givenRow) bool { return w.kind != record.Insert }) {
		r.kinds = make([]record.RowKind, len(t.written))
	}
	for n, row := range t.written {
		if r.kinds != nil {
			r.kinds[n] = row.kind
		}
		for i, v := range row.values {
			if v == nil {
				b.Field(i).AppendNull()
				continue
			}
			c := t.schema.Columns[i]
			if err := literal(b.Field(i), c.Type, v, now); err != nil {
				return conf.Diagnostic{Code: "CFG-040", Pos: v.Pos, Label: "expected " + c.Type.String(),
					Message: fmt.Sprintf("column %q in row %d of option \"rows\" of %s: %v", c.Name, n+1, t.opts.Owner(), err)}
			}
		}
	}
	r.fixed, r.count = b.NewRecordBatch(), int64(len(t.written))
	return nil
}
