package mysql

import (
	"bytes"
	"database/sql/driver"
	"fmt"
	"strconv"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// appender returns the function that appends any value of a column, or says why it does not fit.
func (d family) appender(table *record.Schema, c record.Column, builder array.Builder) (func(driver.Value) error, error) {
	t := c.Type
	other := func(v driver.Value) error {
		builder.AppendNull()
		switch x := v.(type) {
		case nil:
			return nil
		case []byte:
			return textvalue.Wrong(x, t, textvalue.Expected(t))
		}
		return textvalue.Wrong(fmt.Append(nil, v), t, textvalue.Expected(t))
	}
	switch b := builder.(type) {
	case *array.Int64Builder:
		return mysqlInts(t, other, func(n int64) { b.Append(n) }), nil
	case *array.Int32Builder:
		return mysqlInts(t, other, func(n int64) { b.Append(int32(n)) }), nil
	case *array.Int16Builder:
		return mysqlInts(t, other, func(n int64) { b.Append(int16(n)) }), nil
	case *array.Int8Builder:
		return mysqlInts(t, other, func(n int64) { b.Append(int8(n)) }), nil
	case *array.BooleanBuilder:
		add := mysqlInts(record.Of(record.BigInt), other, func(n int64) { b.Append(n != 0) })
		return func(v driver.Value) error {
			if n, ok := v.(int64); ok && n != 0 && n != 1 && !d.coerce(table, c, numberAsTrue) {
				b.AppendNull()
				return advice.Errorf("%d is not a BOOLEAN; %s in the source to read tinyint(1) as a number",
					advice.Value(n), advice.Set("int_type_narrowing", "false"))
			}
			return add(v)
		}, nil
	case *array.Float64Builder:
		return func(v driver.Value) error {
			if f, ok := v.(float64); ok {
				b.Append(f)
				return nil
			}
			return other(v)
		}, nil
	case *array.Float32Builder:
		return func(v driver.Value) error {
			if f, ok := v.(float64); ok {
				b.Append(float32(f))
				return nil
			}
			if f, ok := v.(float32); ok { // see DescribeCommand
				b.Append(f)
				return nil
			}
			return other(v)
		}, nil
	case *array.StringBuilder:
		if dropsZeros(c) {
			return textFormAppender(b, other), nil
		}
		return func(v driver.Value) error {
			switch x := v.(type) {
			case []byte:
				if utf8.Valid(x) {
					b.BinaryBuilder.Append(x)
					return nil
				}
			case int64:
				b.Append(strconv.FormatInt(x, 10))
				return nil
			}
			return other(v)
		}, nil
	case *array.BinaryBuilder:
		return func(v driver.Value) error {
			if x, ok := v.([]byte); ok {
				b.Append(x)
				return nil
			}
			return other(v)
		}, nil
	case *array.Decimal128Builder:
		return func(v driver.Value) error {
			switch x := v.(type) {
			case []byte:
				if n, ok := textvalue.ParseDecimal(x, t.Precision, t.Scale); ok {
					b.Append(n)
					return nil
				}
			case int64:
				if t.Scale == 0 {
					b.Append(decimal128.FromI64(x))
					return nil
				}
			}
			return other(v)
		}, nil
	case *array.Date32Builder:
		return d.moments(table, c, builder, other, appendParsed(parseDate, b.Append)), nil
	case *array.Time64Builder:
		return d.moments(table, c, builder, other, appendParsed(parseTime, b.Append)), nil
	case *array.TimestampBuilder:
		return d.moments(table, c, builder, other, appendParsed(d.timestampParser(c), b.Append)), nil
	}
	return nil, fmt.Errorf("MySQL has no values of type %s", t)
}

// appendParsed returns a function that appends the value of a text, or returns false if it has none.
func appendParsed[T any](parse func(text []byte) (T, bool), add func(T)) func(text []byte) bool {
	return func(text []byte) bool {
		value, ok := parse(text)
		if ok {
			add(value)
		}
		return ok
	}
}

func mysqlInts(t record.Type, other func(driver.Value) error, add func(int64)) func(driver.Value) error {
	low, high := textvalue.IntBounds(t.Kind)
	return func(v driver.Value) error {
		switch x := v.(type) {
		case int64:
			if x >= low && x <= high {
				add(x)
				return nil
			}
		case bool: // see DescribeCommand
			var n int64
			if x {
				n = 1
			}
			add(n)
			return nil
		case []byte: // an expression may be a decimal number
			if n, ok := textvalue.ParseInt(x); ok && n >= low && n <= high {
				add(n)
				return nil
			}
		}
		return other(v)
	}
}

// The changes that jdbcurl.Target.Coerced allows.
var (
	numberAsTrue = report.Difference{
		Code:   report.ValuesChanged,
		Cause:  "a tinyint(1) other than 0 and 1 is read as true",
		Remedy: "int_type_narrowing = false keeps the number in a new job",
	}
	zeroDateAsNull = report.Difference{
		Code:   report.ValuesNulled,
		Cause:  "a zero date is read as null",
		Remedy: "set zeroDateTimeBehavior=CONVERT_TO_NULL in the URL if that is intended",
	}
)

// coerce reports whether a value of a column may be changed, and notes the change if so.
func (d family) coerce(table *record.Schema, c record.Column, change report.Difference) bool {
	if d.target == nil || d.target.Coerced == nil {
		return d.target == nil
	}
	change.Table = table.Table()
	change.Column = c.Name
	d.target.Coerced(change)
	return true
}

// WideType implements dialect.Types. A TIME may be negative or exceed a day.
func (server) WideType(c, to record.Column) record.Type {
	if c.Type.Kind == record.Time && dialect.IsPlainText(to) {
		return to.Type
	}
	return c.Type
}

// moments reads dates and times. MySQL can store dates that do not exist, such as 0000-00-00 and 2026-02-00.
func (d family) moments(table *record.Schema, c record.Column, b array.Builder, other func(driver.Value) error, add func(text []byte) bool) func(driver.Value) error {
	behavior := jdbcurl.ZeroIsUnset
	if d.target != nil {
		behavior = d.target.ZeroDates
	}
	return func(v driver.Value) error {
		text, ok := v.([]byte)
		if !ok {
			return other(v)
		}
		if add(text) {
			return nil
		}
		if c.Type.Kind == record.Time {
			return advice.AddColumnType(other(v), "%s%s", fit.TextInNewTarget,
				advice.New(", and with --follow also --restart").For(advice.Console, ""))
		}
		if len(text) < 10 || text[4] != '-' {
			return other(v)
		}
		hasZeroPart := string(text[5:7]) == "00" || string(text[8:10]) == "00"
		if !hasZeroPart { // such as 2021-02-30, which ALLOW_INVALID_DATES stores
			return advice.Add(other(v), "correct the date in the source")
		}
		switch {
		case behavior == jdbcurl.ZeroIsFirst:
			first := []byte("0001-01-01 00:00:00")
			if !add(first[:min(len(text), len(first))]) { // without the time for a DATE
				return other(v)
			}
			return nil
		case behavior == jdbcurl.ZeroIsUnset && c.Verbatim && c.Type.Kind == record.TimestampTZ:
			b.(*array.TimestampBuilder).Append(zeroTimestamp)
			return nil
		case behavior == jdbcurl.ZeroIsNull, behavior == jdbcurl.ZeroIsUnset && !c.NotNull && d.coerce(table, c, zeroDateAsNull):
			b.AppendNull()
			return nil
		case behavior == jdbcurl.ZeroIsUnset && d.target != nil && d.target.Sentinels && !c.Verbatim && appendZeroDate(b, text):
			return nil
		}
		b.AppendNull()
		return advice.Errorf("%s is an invalid date; set zeroDateTimeBehavior=CONVERT_TO_NULL in url to read it as null",
			advice.Value(text))
	}
}

// appendZeroDate appends record.ZeroDate, or returns false if only a part of a date is zero or the type has no sentinels.
func appendZeroDate(b array.Builder, text []byte) bool {
	if bytes.ContainsAny(text, "123456789") {
		return false
	}
	switch b := b.(type) {
	case *array.Date32Builder:
		b.Append(record.ZeroDate.Date())
		return true
	case *array.TimestampBuilder:
		if b.Type().(*arrow.TimestampType).Unit == arrow.Microsecond {
			b.Append(record.ZeroDate.Timestamp())
			return true
		}
	}
	return false
}
