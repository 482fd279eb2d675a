package postgres

import (
	"bytes"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// parsesTimes reports whether a column of dates or timestamps gets texts, bytes or integers.
func parsesTimes(from, to record.Column) bool {
	kind := from.Type.Kind
	hasDates := to.Type.Kind.Temporal() && to.Type.Kind != record.Time
	return hasDates && (kind == record.String || kind == record.Bytes || kind.Integer())
}

// timeText spells out a fit.CompactTimestamp, which the server does not know. It refuses other long numbers, because the server
// would take the Unix time 1700000101 for the first day of the year 170000.
func timeText(print printer, to record.Column) printer {
	const dateDigits = 8
	return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
		start := len(dst)
		dst, err := print(dst, col, row)
		text := dst[start:]
		if err != nil || len(text) <= dateDigits || len(bytes.TrimLeft(text, "0123456789")) > 0 {
			return dst, err
		}
		at, err := time.Parse(fit.CompactTimestamp, string(text))
		if err != nil || to.Type.Kind == record.Date {
			return dst, advice.Errorf("the number %.60s is not a value of type %s; convert it %s",
				advice.Value(string(text)), advice.Plain(to.Source), fit.InTransform)
		}
		return at.AppendFormat(dst[:start], time.DateTime), nil
	}
}
