package assert

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/limit"
	"seikan/engine/record/textvalue"
)

// fieldRule is a rule for all values of a column.
type fieldRule struct {
	name  string
	text  string                    // the rule, for messages
	check func(col arrow.Array) int // returns the first row that breaks the rule, or -1
}

// parseValue returns the rules that v describes: one for rule_type, one for equals_to.
func parseValue(v *option.Values, name string, t record.Type) ([]fieldRule, error) {
	var out []fieldRule
	if v.Given("rule_type") {
		rule, err := parseKind(v, name, t)
		if err != nil {
			return nil, err
		}
		out = append(out, rule)
	}
	if v.Given("equals_to") {
		tree := v.Tree("equals_to")
		equal, err := equals(t, tree)
		if err != nil {
			return nil, v.Problem("equals_to", "a "+t.String(), "%v", err)
		}
		text := fmt.Sprintf("%s: equals_to = %s", name, conf.JSON(tree))
		out = append(out, fieldRule{name, text, each(func(col arrow.Array, row int) bool { return !limit.Valid(col, row) || equal(col, row) })})
	}
	return out, nil
}

// parseKind returns the rule that rule_type and rule_value describe.
func parseKind(v *option.Values, name string, t record.Type) (fieldRule, error) {
	kind := v.String("rule_type")
	rule := fieldRule{name: name, text: fmt.Sprintf("%s: %s", name, kind)}
	switch kind {
	case isNull:
		rule.check = firstValue
		return rule, nil
	case notNull:
		rule.check = firstNull
		return rule, nil
	}
	bound := v.Double("rule_value")
	written := strings.TrimSpace(v.Raw().Lookup("rule_value").Value.Text)
	rule.text += " = " + written
	var broken limit.Check
	switch kind {
	case minValue, maxValue:
		if !t.Kind.Numeric() {
			return rule, v.Problem("rule_type", "a numeric column", "%s cannot be checked on column %q of type %s", kind, name, t)
		}
		var err error
		if broken, err = limit.Of(t, limit.Bound{Text: written, Upper: kind == maxValue}); err != nil {
			return rule, v.Problem("rule_value", "a number", "%v", err)
		}
	default:
		length, atLeast := limit.Length(t), kind == minLength
		broken = func(col arrow.Array, from, to int) int {
			for row := from; row < to; row++ {
				if n := float64(length(col, row)); (atLeast && n < bound) || (!atLeast && n > bound) {
					return row
				}
			}
			return -1
		}
	}
	rule.check = func(col arrow.Array) int {
		null, rows := firstNull(col), col.Len()
		if null >= 0 {
			rows = null
		}
		if row := broken(col, 0, rows); row >= 0 {
			return row
		}
		return null
	}
	return rule, nil
}

// firstNull returns the first row without a value, or -1.
func firstNull(col arrow.Array) int { return limit.Null(col, 0, col.Len()) }

// firstValue returns the first row with a value, or -1.
func firstValue(col arrow.Array) int {
	if col.NullN() == col.Len() {
		return -1
	}
	return each(arrow.Array.IsNull)(col)
}

func each(holds func(col arrow.Array, row int) bool) func(arrow.Array) int {
	return func(col arrow.Array) int {
		for row := range col.Len() {
			if !holds(col, row) {
				return row
			}
		}
		return -1
	}
}

// equals compares values with one from the job file. The order of map entries does not matter.
func equals(t record.Type, v *conf.Node) (func(arrow.Array, int) bool, error) {
	b := array.NewBuilder(memory.DefaultAllocator, t.Arrow())
	defer b.Release()
	if err := textvalue.JSONAppender(t, textvalue.Options{})(b, conf.JSON(v)); err != nil {
		return nil, err
	}
	want := b.NewArray()
	switch want := want.(type) {
	case *array.String:
		return func(col arrow.Array, row int) bool { return col.(*array.String).Value(row) == want.Value(0) }, nil
	case *array.Int32:
		return func(col arrow.Array, row int) bool { return col.(*array.Int32).Value(row) == want.Value(0) }, nil
	case *array.Int64:
		return func(col arrow.Array, row int) bool { return col.(*array.Int64).Value(row) == want.Value(0) }, nil
	}
	if !holdsMap(t) {
		return func(col arrow.Array, row int) bool {
			return array.SliceEqual(col, int64(row), int64(row)+1, want, 0, 1)
		}, nil
	}
	tree := decode(textvalue.AppendJSON(nil, t, want, 0))
	return func(col arrow.Array, row int) bool {
		return reflect.DeepEqual(decode(textvalue.AppendJSON(nil, t, col, row)), tree)
	}, nil
}

func holdsMap(t record.Type) bool {
	if t.Kind == record.Map || t.Kind == record.SparseFloatVector || (t.Elem != nil && holdsMap(*t.Elem)) {
		return true
	}
	for _, f := range t.Fields {
		if holdsMap(f.Type) {
			return true
		}
	}
	return false
}

func decode(text []byte) (tree any) {
	d := json.NewDecoder(strings.NewReader(string(text)))
	d.UseNumber()
	if d.Decode(&tree) != nil { // cannot happen: the JSON is generated
		return nil
	}
	return tree
}

// rowText formats a row like SeaTunnel.
func rowText(b *record.Batch, row int) string {
	text := []byte("SeaTunnelRow{tableId=" + b.Schema.Table() + ", kind=" + b.Kind(row).Short() + ", fields=[")
	for i, c := range b.Schema.Columns {
		if i > 0 {
			text = append(text, ", "...)
		}
		if col := b.Data.Column(i); !limit.Valid(col, row) {
			text = append(text, "null"...)
		} else {
			text = textvalue.Printer(c.Type, textvalue.Options{})(text, col, row)
		}
		if len(text) > maxText {
			return string(text[:maxText]) + "…"
		}
	}
	return string(append(text, "]}"...))
}

// maxText is the maximum length of a row in a message, in bytes.
const maxText = 2000
