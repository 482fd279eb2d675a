package delimited

import (
	"fmt"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// cutFractions finds values that lose their fractions of a second, because the job has left their format at SeaTunnel's default.
type cutFractions struct{ timestamps, times bool }

func cutFractionsOf(opts *option.Values) cutFractions {
	return cutFractions{!opts.Given(textvalue.DateTimeFormatOption.Key), !opts.Given(textvalue.TimeFormatOption.Key)}
}

// warning returns a warning if a batch has such a value, else "".
func (c cutFractions) warning(b *record.Batch) string {
	for i, column := range b.Schema.Columns {
		key := textvalue.DateTimeFormatOption.Key
		exact := textvalue.ExactDateTime
		second := int64(1e6)
		if column.Type.Kind == record.Time && c.times {
			key, exact = textvalue.TimeFormatOption.Key, textvalue.ExactTime
		} else if column.Type.Kind != record.Timestamp || !c.timestamps {
			continue
		}
		if column.Type.Nanos() {
			second = 1e9
		}
		values := b.Data.Column(i)
		for row, v := range arrow.GetValues[int64](values.Data(), 1) {
			if v%second != 0 && values.IsValid(row) {
				return fmt.Sprintf("fractional seconds are truncated, as in column %q; to keep them, set %s = %q", column.Name, key, exact)
			}
		}
	}
	return ""
}
