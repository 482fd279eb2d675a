package dialect

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"seikan/engine/record"
)

// Rounder is a dialect whose database rounds or truncates some values without an error.
type Rounder interface {
	// Precision returns what a column keeps of a value. declared is its type, from the catalog or from Declare.
	Precision(declared string) Precision
}

// Precision is what a column keeps of a value. With the zero value, the database stores a value unchanged or rejects it.
type Precision struct {
	// Kind is Decimal for all numbers, String, or a temporal kind.
	Kind record.Kind
	// Fixed indicates that a number is rounded to Scale.
	Fixed bool
	// Scale is the number of digits after the point of a number or of seconds. For a String, it is the length beyond which spaces are cut.
	Scale int
	// Bits is the size of a binary floating-point number, or 0.
	Bits int
	// Integers indicates that integers of 64 bits are exact, whatever Bits is.
	Integers bool
	// Zone is the time zone in which an instant becomes a date; nil for UTC.
	Zone *time.Location
	// Array indicates that the other fields describe the elements of an array.
	Array bool
}

var declaredType = regexp.MustCompile(`^([a-z0-9]+(?: varying)?) ?(?:\((\d+)(?:, ?(-?\d+))?\))?`)

// PrecisionOf returns the precision of the usual SQL types. seconds is the scale of a time that is declared without one.
func PrecisionOf(declared string, seconds int) Precision {
	m := declaredType.FindStringSubmatch(strings.ToLower(declared))
	if m == nil {
		return Precision{}
	}
	size, _ := strconv.Atoi(m[2])
	scale, _ := strconv.Atoi(m[3])
	if m[2] != "" {
		seconds = size
	}
	switch m[1] {
	case "tinyint", "smallint", "mediumint", "int", "integer", "bigint", "year":
		return Precision{Kind: record.Decimal, Fixed: true}
	case "numeric", "decimal":
		if m[2] != "" {
			return Precision{Kind: record.Decimal, Fixed: true, Scale: scale}
		}
	case "money":
		return Precision{Kind: record.Decimal, Fixed: true, Scale: 2}
	case "real", "float":
		return Precision{Kind: record.Decimal, Bits: 32, Fixed: m[3] != "", Scale: scale}
	case "double":
		return Precision{Kind: record.Decimal, Bits: 64, Fixed: m[3] != "", Scale: scale}
	case "varchar", "character varying":
		if m[2] != "" {
			return Precision{Kind: record.String, Scale: size}
		}
	case "date":
		return Precision{Kind: record.Date}
	case "time", "timetz":
		return Precision{Kind: record.Time, Scale: seconds}
	case "datetime", "timestamp", "timestamptz":
		return Precision{Kind: record.Timestamp, Scale: seconds}
	}
	return Precision{}
}
