package xml

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// appender returns the parser of a column. As in CSV, a date in a column of timestamps is its midnight.
func appender(t record.Type, values textvalue.Options) textvalue.Append {
	add := textvalue.Appender(t, values)
	if t.Kind != record.Timestamp || values.Strictness == textvalue.Literal || values.Canonical(t) != nil {
		return add
	}
	return func(b array.Builder, text []byte) error {
		if _, isDate := textvalue.ParseDate(text); isDate && !values.IsNull(text) {
			text = append(slices.Clip(text), " 00:00:00"...)
		}
		return add(b, text)
	}
}
