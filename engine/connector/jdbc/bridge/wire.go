// Package bridge is a database/sql driver that runs JDBC drivers in a child JVM. It knows nothing of SQL dialects; see package generic.
package bridge

import (
	"database/sql/driver"
	"encoding/binary"
	"fmt"
	"math"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record/textvalue"
)

// A frame is the number of a session and the length of the rest, both in four bytes, an operation, and values. All numbers are big-endian.
// A session has one request at a time. In a response, the operation is 'K', or opFailed with a message, an SQLSTATE and a vendor code.
const (
	opConnect     = 'O' // URL, class, two flags of Config, names and values of properties → Server
	opDisconnect  = 'D'
	opAbort       = 'A' // ends the session, even during a request, and has no response
	opPing        = 'P'
	opControl     = 'T' // verb of a transaction statement, savepoint
	opExecute     = 'X' // SQL, numbers of rows and of parameters, arguments → update counts
	opQuery       = 'Q' // SQL, row limit, number of parameters, arguments → Columns
	opMetadata    = 'M' // see Conn.Metadata
	opFetch       = 'F' // a Tag for each column → rows
	opCloseResult = 'C'
	opFailed      = 'E'

	headerSize = 8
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

// Plain returns a copy of v in a type that positions can store. Times, and decimals other than integers, become text; see Typed. An Invalid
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

// parse is the inverse of Plain for text. What it does not recognize is left to the database.
func parse(tag Tag, text string) Value {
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

// appendValue encodes a Value or a type that Plain returns.
func appendValue(dst []byte, x any) ([]byte, error) {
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
		v = Value{Tag: String, Data: dialect.ViewBytes(x)}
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
		return nil, fmt.Errorf("a %T cannot be passed to a JDBC driver", x)
	}
	dst = append(dst, byte(v.Tag))
	switch {
	case v.Tag >= Date:
		dst = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(dst, uint64(v.Number)), uint32(v.Nanos))
	case v.Tag >= Boolean:
		dst = binary.BigEndian.AppendUint64(dst, uint64(v.Number))
	case v.Tag != Null:
		dst = append(binary.BigEndian.AppendUint32(dst, uint32(len(v.Data))), v.Data...)
	}
	return dst, nil
}

// response is the unread values of a frame.
type response []byte

func (r *response) next() Value {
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

func (r *response) text() string { return string(r.next().Data) }
func (r *response) number() int  { return int(r.next().Number) }
