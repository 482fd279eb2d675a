package avro

import (
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
)

// maxDigits is the precision of DECIMAL. Kafka Connect writes 64 if it does not know it; the values are smaller.
const maxDigits = 38

// arrowType returns the type that holds the values of n. Unions of several types and types that contain themselves become texts in JSON.
func (n *node) arrowType() arrow.DataType { return n.within(nil) }

func (n *node) within(outer []*node) arrow.DataType {
	n = n.withoutNull()
	if n == nil {
		return arrow.BinaryTypes.String
	}
	if slices.Contains(outer, n) {
		return arrow.BinaryTypes.String
	}
	switch n.kind {
	case nullKind:
		return arrow.Null
	case booleanKind:
		return arrow.FixedWidthTypes.Boolean
	case floatKind:
		return arrow.PrimitiveTypes.Float32
	case doubleKind:
		return arrow.PrimitiveTypes.Float64
	case integerKind:
		return n.integerType()
	case enumKind:
		return arrow.BinaryTypes.String
	case bytesKind, fixedKind:
		switch {
		case n.printsDecimal() && n.precision > maxDigits:
			return arrow.BinaryTypes.String
		case n.logical == "decimal" && n.scale <= maxDigits:
			return &arrow.Decimal128Type{Precision: int32(min(n.precision, maxDigits)), Scale: int32(n.scale)}
		case n.name == "string", n.logical == "uuid", n.logical == "duration":
			return arrow.BinaryTypes.String
		}
		return arrow.BinaryTypes.Binary
	case arrayKind:
		return arrow.ListOf(n.inner.within(append(outer, n)))
	case mappingKind:
		return arrow.MapOf(arrow.BinaryTypes.String, n.inner.within(append(outer, n)))
	}
	fields := make([]arrow.Field, len(n.fields))
	for i, f := range n.fields {
		fields[i] = arrow.Field{Name: f.name, Type: f.node.within(append(outer, n)), Nullable: true}
	}
	return arrow.StructOf(fields...)
}

// printsDecimal reports whether n is a decimal whose text is its digits.
func (n *node) printsDecimal() bool { return n.inFile && n.logical == "decimal" }

// integerType returns the type of int and long. The instants of messages are the local times of UTC, see typed.Field.Instants.
func (n *node) integerType() arrow.DataType {
	zone := ""
	if n.inFile && isInstant(n) {
		zone = "UTC"
	}
	switch n.logical {
	case "date":
		return arrow.FixedWidthTypes.Date32
	case "time-millis":
		return arrow.FixedWidthTypes.Time32ms
	case "time-micros":
		return arrow.FixedWidthTypes.Time64us
	case "time-nanos":
		return arrow.FixedWidthTypes.Time64ns
	case "timestamp-millis", "local-timestamp-millis":
		return &arrow.TimestampType{Unit: arrow.Millisecond, TimeZone: zone}
	case "timestamp-micros", "local-timestamp-micros":
		return &arrow.TimestampType{Unit: arrow.Microsecond, TimeZone: zone}
	case "timestamp-nanos", "local-timestamp-nanos":
		return &arrow.TimestampType{Unit: arrow.Nanosecond, TimeZone: zone}
	}
	if n.name == "int" {
		return arrow.PrimitiveTypes.Int32
	}
	return arrow.PrimitiveTypes.Int64
}

func isInstant(n *node) bool { return strings.HasPrefix(n.logical, "timestamp-") }

func isLocalTime(n *node) bool { return strings.HasPrefix(n.logical, "local-timestamp-") }

// has reports whether n or one of its parts passes a test, apart from those that become texts. outer are the types around n.
func (n *node) has(test func(*node) bool, outer ...*node) bool {
	n = n.withoutNull()
	if n == nil || slices.Contains(outer, n) {
		return false
	}
	outer = append(outer, n)
	if n.inner != nil {
		return n.inner.has(test, outer...)
	}
	return test(n) || slices.ContainsFunc(n.fields, func(f field) bool { return f.node.has(test, outer...) })
}
