package hosted

import (
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// reportFractions reports the times in a batch that have a fraction of a second. No connector tells how many digits it keeps.
func reportFractions(b *record.Batch, to report.Reporter) {
	for i, c := range b.Schema.Columns {
		if !slices.ContainsFunc([]record.Kind{record.Time, record.Timestamp, record.TimestampTZ}, c.Type.Contains) {
			continue
		}
		var count int64
		values := b.Data.Column(i)
		for row := range b.Rows() {
			isStored := b.Kind(row) == record.Insert || b.Kind(row) == record.UpdateAfter
			if isStored && hasFraction(values, row) {
				count++
			}
		}
		if count > 0 {
			to(report.Difference{Code: report.ValuesRounded, Strict: report.PassesStrict, Table: b.Schema.Table(), Column: c.Name, Count: count,
				Cause:  "the hosted sink gets fractions of a second, and may cut them without saying so",
				Remedy: "compare one such value in the target; to keep all digits, convert the column to text in a Sql transform"})
		}
	}
}

// hasFraction reports whether a value is or contains a time with a fraction of a second.
func hasFraction(column arrow.Array, row int) bool {
	if column.IsNull(row) {
		return false
	}
	switch a := column.(type) {
	case *array.Time64:
		return int64(a.Value(row))%perSecond(a.DataType().(*arrow.Time64Type).Unit) != 0
	case *array.Timestamp:
		return int64(a.Value(row))%perSecond(a.DataType().(*arrow.TimestampType).Unit) != 0
	case array.ListLike: // a map is a list of structs
		start, end := a.ValueOffsets(row)
		for i := start; i < end; i++ {
			if hasFraction(a.ListValues(), int(i)) {
				return true
			}
		}
	case *array.Struct:
		for i := range a.NumField() {
			if hasFraction(a.Field(i), row) {
				return true
			}
		}
	}
	return false
}

func perSecond(unit arrow.TimeUnit) int64 { return int64(time.Second / unit.Multiplier()) }
