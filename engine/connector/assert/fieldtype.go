package assert

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// parseFieldType returns the rule for the type of a field. As in SeaTunnel, it is about the type of each value, so that a
// null has the type null whatever the type of its column is.
func parseFieldType(opts *option.Values, name string, column record.Type) (fieldRule, error) {
	want, err := typeOf(opts.Tree("field_type"))
	if err != nil {
		return fieldRule{}, opts.Problem("field_type", "a type", "%v", err)
	}
	if !plain(nullable(want, column)).Equal(plain(column)) {
		return fieldRule{}, opts.Problem("field_type", "the column is "+column.String(), "failed rule: the type must be %s", want)
	}
	text := name + ": field_type = " + want.String()
	if want.Kind != record.Null {
		text += "; a null has the type NULL"
	}
	return fieldRule{name, text, hasType(want)}, nil
}

// nullable returns want with the types of a column where want says NULL.
func nullable(want, column record.Type) record.Type {
	if want.Kind == record.Null {
		return column
	}
	if want.Kind != record.Row || len(want.Fields) != len(column.Fields) {
		return want
	}
	fields := make([]record.Field, len(want.Fields))
	for i, f := range want.Fields {
		fields[i] = record.Field{Name: f.Name, Type: nullable(f.Type, column.Fields[i].Type)}
	}
	want.Fields = fields
	return want
}

// hasType returns a check that values are null if the type is NULL, and that neither they nor the fields of a row are null
// otherwise.
func hasType(want record.Type) func(arrow.Array) int {
	if want.Kind == record.Null {
		return firstValue
	}
	if want.Kind != record.Row {
		return firstNull
	}
	fields := make([]func(arrow.Array) int, len(want.Fields))
	for i, f := range want.Fields {
		fields[i] = hasType(f.Type)
	}
	return func(col arrow.Array) int {
		first := firstNull(col)
		for i, check := range fields {
			if row := check(col.(*array.Struct).Field(i)); row >= 0 && (first < 0 || row < first) {
				first = row
			}
		}
		return first
	}
}

// checkType compares a type in the rules with the type of a column.
func checkType(opts *option.Values, key string, have record.Type) error {
	want, err := typeOf(opts.Tree(key))
	if err != nil {
		return opts.Problem(key, "a type", "%v", err)
	}
	if !plain(want).Equal(plain(have)) {
		return opts.Problem(key, "the column is "+have.String(), "failed rule: the type must be %s", want)
	}
	return nil
}

func typeOf(v *conf.Node) (record.Type, error) {
	if v.Scalar() {
		return record.ParseType(v.Text)
	}
	return record.ParseType(string(conf.JSON(v)))
}

// plain drops what SeaTunnel's types do not distinguish: the precision of fractional seconds.
func plain(t record.Type) record.Type {
	if t.Kind.Temporal() {
		t.Scale = 0
	}
	if t.Key != nil {
		key := plain(*t.Key)
		t.Key = &key
	}
	if t.Elem != nil {
		elem := plain(*t.Elem)
		t.Elem = &elem
	}
	fields := make([]record.Field, len(t.Fields))
	for i, f := range t.Fields {
		fields[i] = record.Field{Name: f.Name, Type: plain(f.Type)}
	}
	t.Fields = fields
	return t
}
