package jvm

import (
	"database/sql/driver"
	"encoding/binary"
	"fmt"
	"math"
	"strings"
	"time"
	"unsafe"

	"seikan/engine/record/textvalue"
)

// Tag is the type of a Value, and its first byte in a frame.
type Tag byte

// The tags. An upper-case one is followed by a length and Data, a lower-case one by Number, and those from Date on also by Nanos.
const (
	Null      Tag = '0'
	Bytes     Tag = 'B'
	Invalid   Tag = 'E' // Data says why the driver cannot read the value
	Decimal   Tag = 'N'
	String    Tag = 'S'
	Boolean   Tag = 'b'
	Float     Tag = 'f'
	Double    Tag = 'g'
	Integer   Tag = 'i'
	Date      Tag = 'w'
	Time      Tag = 'x'
	Timestamp Tag = 'y'
	Instant   Tag = 'z'
)

// Value is an argument or a field of a row.
type Value struct {
	Tag    Tag
	Nanos  int32
	Number int64 // an integer, the bits of a float64, or seconds since 1970
	Data   []byte
}

var layouts = map[Tag]string{Date: time.DateOnly, Time: "15:04:05.999999999", Timestamp: "2006-01-02 15:04:05.999999999", Instant: "2006-01-02 15:04:05.999999999Z07:00"}

// remoteTime is the text of a time whose year does not have four digits.
const remoteTime = "%d s %d ns after 1970"

// Plain returns a copy of v in a type that positions can store. Times, and decimals other than integers, become text; see Parse. An Invalid
// value becomes nil.
func (v Value) Plain() driver.Value {
	switch v.Tag {
	case Null, Invalid:
		return nil
	case Boolean:
		return v.Number != 0
	case Integer:
		return v.Number
	case Float, Double:
		return math.Float64frombits(uint64(v.Number))
	case Bytes:
		return append([]byte{}, v.Data...)
	case Date, Time, Timestamp, Instant:
		if at := time.Unix(v.Number, int64(v.Nanos)).UTC(); 0 <= at.Year() && at.Year() <= 9999 {
			return at.Format(layouts[v.Tag])
		}
		return fmt.Sprintf(remoteTime, v.Number, v.Nanos)
	case Decimal:
		if n, ok := textvalue.ParseInt(v.Data); ok {
			return n
		}
	}
	return string(v.Data)
}

// Parse is the inverse of Plain for text. What it does not recognize is left to the database.
func Parse(tag Tag, text string) Value {
	v := Value{Tag: tag, Data: []byte(text)}
	if tag == Decimal {
		if !strings.ContainsAny(text, "0123456789") {
			v.Tag = String
		}
	} else if at, err := time.Parse(layouts[tag], text); err == nil {
		if tag == Time {
			at = at.AddDate(1970, 0, 0)
		}
		v.Number, v.Nanos = at.Unix(), int32(at.Nanosecond())
	} else if _, err := fmt.Sscanf(text, remoteTime, &v.Number, &v.Nanos); err != nil {
		v.Tag = String
	}
	return v
}

// Append encodes a Value or a type that Plain returns.
func Append(dst []byte, x any) ([]byte, error) {
	v := Value{Tag: Null}
	switch x := x.(type) {
	case nil:
	case Value:
		v = x
	case int:
		v = Value{Tag: Integer, Number: int64(x)}
	case int64:
		v = Value{Tag: Integer, Number: x}
	case float64:
		v = Value{Tag: Double, Number: int64(math.Float64bits(x))}
	case string:
		v = Value{Tag: String, Data: unsafe.Slice(unsafe.StringData(x), len(x))}
	case bool:
		v.Tag = Boolean
		if x {
			v.Number = 1
		}
	case []byte:
		if x != nil {
			v = Value{Tag: Bytes, Data: x}
		}
	default:
		return nil, fmt.Errorf("a %T cannot be passed to a JVM", x)
	}
	return v.AppendTo(dst), nil
}

// AppendTo encodes v.
func (v Value) AppendTo(dst []byte) []byte {
	dst = append(dst, byte(v.Tag))
	switch {
	case v.Tag >= Date:
		dst = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(dst, uint64(v.Number)), uint32(v.Nanos))
	case v.Tag >= Boolean:
		dst = binary.BigEndian.AppendUint64(dst, uint64(v.Number))
	case v.Tag != Null:
		dst = append(binary.BigEndian.AppendUint32(dst, uint32(len(v.Data))), v.Data...)
	}
	return dst
}

// Values are the unread values of a frame.
type Values []byte

// Next removes the first value. Its Data is a part of the frame.
func (r *Values) Next() Value {
	v, rest := Value{Tag: Tag((*r)[0])}, (*r)[1:]
	switch {
	case v.Tag >= Date:
		v.Number = int64(binary.BigEndian.Uint64(rest))
		v.Nanos = int32(binary.BigEndian.Uint32(rest[8:]))
		rest = rest[12:]
	case v.Tag >= Boolean:
		v.Number, rest = int64(binary.BigEndian.Uint64(rest)), rest[8:]
	case v.Tag != Null:
		end := 4 + binary.BigEndian.Uint32(rest)
		v.Data, rest = rest[4:end], rest[end:]
	}
	*r = rest
	return v
}

// Text removes a String, or a Null, for which it returns "".
func (r *Values) Text() string { return string(r.Next().Data) }

// Number removes an Integer or a Boolean.
func (r *Values) Number() int { return int(r.Next().Number) }
