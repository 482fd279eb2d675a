package mysql

import (
	"database/sql/driver"
	"fmt"
	"math"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

var errNoNumber = advice.Errorf("MySQL has no NaN and no Infinity; replace them %s", fit.InTransform)

// printer returns the function that prints values for the server.
func (d family) printer(t record.Type) textvalue.Print {
	print := d.sessionPrinter(t)
	if t.Kind != record.TimestampTZ || t.Nanos() {
		return print
	}
	return func(dst []byte, col arrow.Array, row int) []byte {
		if col.(*array.Timestamp).Value(row) == zeroTimestamp {
			return append(dst, "0000-00-00 00:00:00"...)
		}
		return print(dst, col, row)
	}
}

// sessionPrinter prints instants without an offset, in the zone of the session.
func (d family) sessionPrinter(t record.Type) textvalue.Print {
	options := textvalue.Options{DateTime: textvalue.DateTimeDashShort}
	if t.Kind != record.TimestampTZ {
		return textvalue.Printer(t, options)
	}
	if d.target == nil || d.target.Zone == nil || d.target.Zone == time.UTC {
		t.Kind = record.Timestamp
		return textvalue.Printer(t, options)
	}
	unit := arrow.Microsecond
	if t.Nanos() {
		unit = arrow.Nanosecond
	}
	return func(dst []byte, col arrow.Array, row int) []byte {
		return col.(*array.Timestamp).Value(row).ToTime(unit).In(d.target.Zone).AppendFormat(dst, "2006-01-02 15:04:05.999999999")
	}
}

func (d family) Binder(t record.Type) (func(arrow.Array) dialect.Cell, error) {
	if _, err := (family{}).Declare(record.Column{Type: t}, false); err != nil {
		return nil, fmt.Errorf("MySQL has no values of type %s", t)
	}
	switch t.Kind {
	case record.Float, record.Double:
		return func(a arrow.Array) dialect.Cell {
			return func(i int) (driver.Value, error) {
				f := floatOf(a, i)
				if math.IsNaN(f) || math.IsInf(f, 0) {
					return nil, errNoNumber
				}
				if f == 0 && math.Signbit(f) { // the driver may write it into the statement, as the integer -0
					return "-0", nil
				}
				return f, nil
			}
		}, nil
	case record.Boolean, record.TinyInt, record.SmallInt, record.Int, record.BigInt, record.Bytes, record.String, record.Null:
		return dialect.BindPlain(t), nil
	}
	print := d.printer(t)
	return func(a arrow.Array) dialect.Cell {
		var buf []byte
		return func(i int) (driver.Value, error) {
			buf = print(buf[:0], a, i)
			return string(buf), nil
		}
	}, nil
}

func floatOf(a arrow.Array, row int) float64 {
	if col, ok := a.(*array.Float32); ok {
		return float64(col.Value(row))
	}
	return a.(*array.Float64).Value(row)
}

// Literal appends a value as SQL.
type Literal func(dst []byte, col arrow.Array, row int) ([]byte, error)

// Literal returns the function that writes values of a type as SQL. backslashes says that a backslash in a text must be doubled.
func (d family) Literal(t record.Type, backslashes bool) (Literal, error) {
	if _, err := (family{}).Declare(record.Column{Type: t}, false); err != nil {
		return nil, err
	}
	print := d.printer(t)
	switch t.Kind {
	case record.String:
		return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
			return quoted(dst, dialect.ViewBytes(col.(*array.String).Value(row)), backslashes), nil
		}, nil
	case record.Bytes:
		if mysqlOwns[d.target.Product].few {
			return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
				return fmt.Appendf(dst, "x'%x'", col.(*array.Binary).Value(row)), nil
			}, nil
		}
		return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
			return quoted(append(dst, "_binary"...), col.(*array.Binary).Value(row), backslashes), nil
		}, nil
	case record.Boolean:
		return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
			if col.(*array.Boolean).Value(row) {
				return append(dst, '1'), nil
			}
			return append(dst, '0'), nil
		}, nil
	case record.Float, record.Double:
		return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
			switch f := floatOf(col, row); {
			case math.IsNaN(f) || math.IsInf(f, 0):
				return dst, errNoNumber
			case math.Abs(f) > 3.4e38 && t.Kind == record.Float: // the shortest text is above the greatest FLOAT
				return textvalue.AppendDouble(dst, f), nil
			case f == 0 && math.Signbit(f): // without an exponent it is a DECIMAL, which has no negative zero
				return append(dst, "-0e0"...), nil
			}
			return print(dst, col, row), nil
		}, nil
	case record.TinyInt, record.SmallInt, record.Int, record.BigInt, record.Decimal:
		return func(dst []byte, col arrow.Array, row int) ([]byte, error) { return print(dst, col, row), nil }, nil
	case record.Date, record.Time, record.Timestamp, record.TimestampTZ:
		return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
			return append(print(append(dst, '\''), col, row), '\''), nil
		}, nil
	}
	var buf []byte
	return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
		buf = print(buf[:0], col, row)
		return quoted(dst, buf, backslashes), nil
	}, nil
}

// quoted appends a text in quotes. The connection speaks UTF-8, in which no character has the byte of a quote or a backslash inside.
func quoted(dst, text []byte, backslashes bool) []byte {
	dst = append(dst, '\'')
	from := 0
	for i, c := range text {
		if c == '\'' || (c == '\\' && backslashes) {
			dst = append(append(dst, text[from:i]...), c)
			from = i
		}
	}
	return append(append(dst, text[from:]...), '\'')
}
