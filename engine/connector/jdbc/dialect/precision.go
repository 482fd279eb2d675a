package dialect

import (
	"strconv"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

var declaredType = lazyregexp.New(`^([a-z0-9]+(?: varying)?) ?(?:\((\d+)(?:, ?(-?\d+))?\))?`)

// PrecisionOf returns the precision of the usual SQL types. seconds is the scale of a time that is declared without one.
func PrecisionOf(declared string, seconds int) fit.Precision {
	m := declaredType.FindStringSubmatch(strings.ToLower(declared))
	if m == nil {
		return fit.Precision{}
	}
	size, _ := strconv.Atoi(m[2])
	scale, _ := strconv.Atoi(m[3])
	if m[2] != "" {
		seconds = size
	}
	switch m[1] {
	case "tinyint", "smallint", "mediumint", "int", "integer", "bigint", "year":
		return fit.Precision{Kind: record.Decimal, Fixed: true}
	case "numeric", "decimal":
		if m[2] != "" {
			return fit.Precision{Kind: record.Decimal, Fixed: true, Scale: scale}
		}
	case "money":
		return fit.Precision{Kind: record.Decimal, Fixed: true, Scale: 2}
	case "real", "float":
		return fit.Precision{Kind: record.Decimal, Bits: 32, Fixed: m[3] != "", Scale: scale}
	case "double":
		return fit.Precision{Kind: record.Decimal, Bits: 64, Fixed: m[3] != "", Scale: scale}
	case "varchar", "character varying":
		if m[2] != "" {
			return fit.Precision{Kind: record.String, Scale: size}
		}
	case "date":
		return fit.Precision{Kind: record.Date}
	case "time", "timetz":
		return fit.Precision{Kind: record.Time, Scale: seconds}
	case "datetime", "timestamp", "timestamptz":
		return fit.Precision{Kind: record.Timestamp, Scale: seconds}
	}
	return fit.Precision{}
}

// ExactTyper is a dialect that knows exactly which values its columns keep, and can copy them unchanged to a database of its own kind.
type ExactTyper interface {
	// Verbatim returns a column as it is read for a target of the same Traits.System.
	// If its type cannot hold every value of the stored column, it gets one that can, usually STRING. Source stays.
	Verbatim(c record.Column) record.Column

	// Precision returns what a column keeps of a value. declared is its type, from the catalog or from Declare.
	Precision(declared string) fit.Precision
}
