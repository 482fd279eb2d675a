package generic

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/connector/jdbc/bridge"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// The constants of java.sql.Types.
const (
	typeBit, typeBoolean                                      = -7, 16
	typeTinyint, typeSmallint, typeInteger, typeBigint        = -6, 5, 4, -5
	typeReal, typeFloat, typeDouble, typeNumeric, typeDecimal = 7, 6, 8, 2, 3
	typeChar, typeVarchar, typeLongVarchar, typeClob          = 1, 12, -1, 2005
	typeNChar, typeNVarchar, typeLongNVarchar, typeNClob      = -15, -9, -16, 2011
	typeBinary, typeVarbinary, typeLongVarbinary, typeBlob    = -2, -3, -4, 2004
	typeDate, typeTime, typeTimestamp, typeInstant            = 91, 92, 93, 2014
	typeNull                                                  = 0
)

// largeObject is the length of a column without a practical limit.
const largeObject = math.MaxInt32

var (
	kinds = map[int]record.Kind{typeBit: record.Boolean, typeBoolean: record.Boolean,
		typeTinyint: record.TinyInt, typeSmallint: record.SmallInt, typeInteger: record.Int, typeBigint: record.BigInt,
		typeReal: record.Float, typeFloat: record.Double, typeDouble: record.Double, typeNumeric: record.Decimal, typeDecimal: record.Decimal,
		typeChar: record.String, typeVarchar: record.String, typeLongVarchar: record.String, typeClob: record.String,
		typeNChar: record.String, typeNVarchar: record.String, typeLongNVarchar: record.String, typeNClob: record.String, typeNull: record.String,
		typeBinary: record.Bytes, typeVarbinary: record.Bytes, typeLongVarbinary: record.Bytes, typeBlob: record.Bytes,
		typeDate: record.Date, typeTime: record.Time, typeTimestamp: record.Timestamp, typeInstant: record.TimestampTZ}
	unsignedKinds = map[record.Kind]record.Kind{record.TinyInt: record.SmallInt, record.SmallInt: record.Int, record.Int: record.BigInt, record.BigInt: record.Decimal}
	// printedType matches the types whose text has the whole value. For others, a driver may print the address of an object.
	printedType = lazyregexp.New(`^(uuid|jsonb?|xml|u?rowid|enum.*|interval.*|time with time zone)$`)
	zonedType   = lazyregexp.New(`^(timestamp|datetime).* with (local )?time zone$`)
	decimalSize = lazyregexp.New(`\((\d+),(-?\d+)\)`)
)

// kindOf returns record.Null for a type that cannot be read.
func (d *database) kindOf(c bridge.Column) record.Kind {
	switch name, kind := strings.ToLower(c.TypeName), kinds[c.Type]; {
	case d.reads[name] != record.Null:
		return d.reads[name]
	case printedType.MatchString(name), kind == record.Null && d.product == postgres:
		return record.String
	case zonedType.MatchString(name):
		return record.TimestampTZ
	case name == "decfloat", d.integers[name] > 0:
		return record.Decimal
	case name == "bit" && c.Precision > 1:
		return record.Bytes
	case strings.HasSuffix(name, " unsigned"):
		return cmp.Or(unsignedKinds[kind], kind)
	default:
		return kind
	}
}

// column maps a column of a result. One that cannot be read is a STRING, because it may be in a target.
func (d *database) column(c bridge.Column) record.Column {
	name := strings.ToLower(c.TypeName)
	out := record.Column{Name: c.Name, Origin: record.Origin{Source: name}, Type: record.Of(cmp.Or(d.kindOf(c), record.String))}
	switch out.Type.Kind {
	case record.Decimal:
		out.Type = record.DecimalOf(38, 18) // as in SeaTunnel, for numbers without a fixed scale
		c.Precision = cmp.Or(d.integers[name], c.Precision)
		if c.Precision <= 0 || c.Scale == -127 || name == "decfloat" {
			break
		}
		out.Source += fmt.Sprintf("(%d,%d)", c.Precision, c.Scale)
		if digits := max(c.Precision-min(c.Scale, 0), c.Scale); digits <= 38 {
			out.Type = d.narrowed(record.DecimalOf(digits, max(c.Scale, 0)))
		} else if c.Scale < 18 {
			out.Type = record.DecimalOf(38, max(c.Scale, 0))
		}
	case record.Double:
		if d.product == mysql && 0 < c.Scale && c.Scale <= 30 {
			out.Source = fmt.Sprintf("double(%d,%d)", c.Precision, c.Scale)
		}
	case record.Time, record.Timestamp, record.TimestampTZ:
		if d.product == mysql { // its driver has only the length of the text
			c.Scale = max(c.Precision-cmp.Or(map[string]int{"time": len("-838:59:59.")}[name], len(time.DateTime+".")), 0)
		}
		c.Scale = cmp.Or(d.fractions[name], c.Scale)
		out.Source = strings.ToLower(sized(withSizeMark(strings.ToUpper(baseName(name))), c.Scale))
		if c.Scale > 6 && d.product != derby { // all its timestamps have that scale, and nanoseconds would limit the years
			out.Type.Scale = 9
		}
	case record.String, record.Bytes:
		length := int64(largeObject)
		if name == "uuid" {
			length = 36
		} else if slices.Contains([]int{typeChar, typeVarchar, typeNChar, typeNVarchar, typeBinary, typeVarbinary}, c.Type) && 0 < c.Precision && c.Precision < 1<<16 {
			length = int64(c.Precision)
			out.Source = fmt.Sprintf("%s(%d)", name, c.Precision)
		}
		out.Length = &length
	}
	return out
}

// narrowed applies decimal_type_narrowing.
func (d *database) narrowed(t record.Type) record.Type {
	switch {
	case d.product != oracle || d.options.WideIntegers || t.Scale > 0 || t.Precision > 18:
		return t
	case t.Precision == 1:
		return record.Of(record.Boolean)
	case t.Precision <= 9:
		return record.Of(record.Int)
	}
	return record.Of(record.BigInt)
}

func (d *database) Verbatim(c record.Column) record.Column {
	c.Numeral = d.Numeral(c)
	if c.Numeral != nil {
		c.Type = record.Of(record.String)
	}
	return c
}

func (*database) Numeral(c record.Column) *record.Numeral {
	if c.Type.Kind != record.Decimal {
		return nil
	}
	n := &record.Numeral{Places: c.Type.Scale}
	if m := decimalSize.FindStringSubmatch(c.Source); m != nil {
		n.Scale = max(atoi(m[2]), 0)
		n.Precision = max(atoi(m[1])-min(atoi(m[2]), 0), n.Scale)
		if n.Precision <= 38 && n.Scale <= 30 { // the limits of DECIMAL and of MySQL
			return nil
		}
	}
	return n
}

var tags = map[record.Kind]jvm.Tag{record.Boolean: jvm.Boolean, record.Float: jvm.Float, record.Double: jvm.Double, record.Decimal: jvm.Decimal,
	record.Bytes: jvm.Bytes, record.Date: jvm.Date, record.Time: jvm.Time, record.Timestamp: jvm.Timestamp, record.TimestampTZ: jvm.Instant}

// tagOf returns the form in which the values of a column are exchanged.
func tagOf(c record.Column) jvm.Tag {
	switch {
	case c.Numeral != nil:
		return jvm.Decimal
	case c.Type.Kind.Integer(), c.Type.Kind == record.Boolean && baseName(c.Source) == "number":
		return jvm.Integer
	}
	return cmp.Or(tags[c.Type.Kind], jvm.String)
}
