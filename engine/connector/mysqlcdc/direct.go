package mysqlcdc

import (
	"encoding/binary"
	"math"
	"time"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/record/textvalue"
)

// direct returns a function that appends a value without a detour through the values of the driver, or nil. It reports whether it
// could: dates that do not exist, and all values that may be bad, take the detour.
func (d *decoder) direct(column int) func(raw []byte) bool {
	f := d.table.formats[column]
	t := d.schema.Columns[column].Type
	unsigned := d.table.unsigned[column]
	integer := f.kind == typeTiny || f.kind == typeShort || f.kind == typeInt24 || f.kind == typeLong || f.kind == typeLongLong
	integers := func(add func(int64)) func([]byte) bool {
		if !integer {
			return nil
		}
		low, high := textvalue.IntBounds(t.Kind)
		return func(raw []byte) bool {
			n := int64(littleUint(raw))
			if !unsigned {
				shift := 64 - 8*len(raw)
				n = n << shift >> shift
			}
			ok := n >= low && n <= high && (n >= 0 || !unsigned)
			if ok {
				add(n)
			}
			return ok
		}
	}
	switch b := d.into.Field(column).(type) {
	case *array.Int64Builder:
		return integers(b.Append)
	case *array.Int32Builder:
		return integers(func(n int64) { b.Append(int32(n)) })
	case *array.Int16Builder:
		return integers(func(n int64) { b.Append(int16(n)) })
	case *array.Int8Builder:
		return integers(func(n int64) { b.Append(int8(n)) })
	case *array.Float64Builder:
		if f.kind == typeDouble && d.scales[column] < 0 {
			return func(raw []byte) bool {
				b.Append(math.Float64frombits(binary.LittleEndian.Uint64(raw)))
				return true
			}
		}
	case *array.Decimal128Builder:
		if f.kind == typeDecimal && f.a <= 18 && f.b == t.Scale {
			return func(raw []byte) bool {
				b.Append(decimal128.FromI64(smallDecimal(raw, f.a, f.b)))
				return true
			}
		}
	case *array.StringBuilder:
		if (f.kind == typeVarchar || f.kind == typeString || f.kind == typeBlob) && d.table.texts[column] == nil && binaryTexts[d.schema.Columns[column].Source] == 0 {
			return func(raw []byte) bool {
				ok := utf8.Valid(raw)
				if ok {
					b.BinaryBuilder.Append(raw)
				}
				return ok
			}
		}
	case *array.Date32Builder:
		if f.kind == typeDate {
			return func(raw []byte) bool {
				n := littleUint(raw)
				at, ok := day(n>>9, n>>5&15, n&31)
				if ok {
					b.Append(arrow.Date32(at / secondsOfDay))
				}
				return ok
			}
		}
	case *array.TimestampBuilder:
		zone := d.zone
		switch {
		case f.kind == typeDateTime2:
			return func(raw []byte) bool {
				n := bigUint(raw[:5]) &^ (1 << 39)
				month := n >> 22
				at, ok := day(month/13, month%13, n>>17&31)
				if ok {
					b.Append(arrow.Timestamp((at+int64(n>>12&31*3600+n>>6&63*60+n&63))*1e6 + micros(raw[5:])))
				}
				return ok
			}
		case f.kind == typeTimestamp2 && (zone == nil || zone == time.UTC):
			return func(raw []byte) bool {
				at := int64(bigUint(raw[:4]))
				if at > 0 {
					b.Append(arrow.Timestamp(at*1e6 + micros(raw[4:])))
				}
				return at > 0
			}
		}
	}
	return nil
}

const secondsOfDay = 24 * 60 * 60

// day returns the seconds since 1970 of a day, and whether it exists.
func day(year, month, day uint64) (int64, bool) {
	if year == 0 || month == 0 || day == 0 {
		return 0, false
	}
	at := time.Date(int(year), time.Month(month), int(day), 0, 0, 0, 0, time.UTC)
	return at.Unix(), day <= 28 || at.Day() == int(day)
}

// micros returns the fraction of a second that follows a time.
func micros(raw []byte) int64 {
	n := int64(bigUint(raw))
	for range 3 - len(raw) {
		n *= 100
	}
	return n
}

// smallDecimal returns a decimal number of up to 18 digits without its point.
func smallDecimal(raw []byte, precision, scale int) int64 {
	flip := byte(0)
	if raw[0]&0x80 == 0 {
		flip = 0xff
	}
	var n int64
	at := 0
	take := func(digits int) {
		size := digitBytes[digits]
		var group int64
		for i := range size {
			b := raw[at+i] ^ flip
			if at+i == 0 {
				b ^= 0x80
			}
			group = group<<8 | int64(b)
		}
		n = n*powers[digits] + group
		at += size
	}
	whole := precision - scale
	for _, digits := range [...]int{whole % 9, whole / 9 * 9, scale / 9 * 9, scale % 9} {
		for ; digits > 9; digits -= 9 {
			take(9)
		}
		take(digits)
	}
	if flip != 0 {
		return -n
	}
	return n
}

var powers = [...]int64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9}
