package document

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// The functions of this file convert a BSON value, and report whether the result is equal to it.

func asInteger[T int8 | int16 | int32 | int64](v bsoncore.Value) (T, bool) {
	var n int64
	ok := false
	switch v.Type {
	case bsoncore.TypeInt32, bsoncore.TypeInt64:
		n, ok = v.AsInt64OK()
	case bsoncore.TypeDouble:
		f := v.Double()
		n, ok = int64(f), f == math.Trunc(f) && f >= -1<<63 && f < 1<<63
	case bsoncore.TypeDecimal128:
		d, whole := asDecimal(v, maxDigits, 0)
		n = int64(d.LowBits())
		ok = whole && d == decimal128.FromI64(n)
	}
	return T(n), ok && int64(T(n)) == n
}

func asDouble(v bsoncore.Value) (float64, bool) {
	switch v.Type {
	case bsoncore.TypeInt32, bsoncore.TypeInt64:
		n := v.AsInt64()
		return float64(n), -1<<53 <= n && n <= 1<<53
	case bsoncore.TypeDecimal128:
		text := bson.NewDecimal128(v.Decimal128()).String()
		f, err := strconv.ParseFloat(text, 64)
		return f, err == nil && !math.IsNaN(f) && textvalue.FitsFloat([]byte(text), 64)
	}
	return v.DoubleOK()
}

func asFloat(v bsoncore.Value) (float32, bool) {
	f, ok := asDouble(v)
	return float32(f), ok && (float64(float32(f)) == f || math.IsNaN(f) || widen(float32(f)) == f)
}

// widen returns the double that is printed like f.
func widen(f float32) float64 {
	wide, _ := strconv.ParseFloat(strconv.FormatFloat(float64(f), 'g', -1, 32), 64) // it reads all that it prints
	return wide
}

// significand returns a finite number as n × 10^exponent.
func significand(v bsoncore.Value) (n decimal128.Num, exponent int, ok bool) {
	var high, low uint64
	switch v.Type {
	case bsoncore.TypeInt32, bsoncore.TypeInt64:
		return decimal128.FromI64(v.AsInt64()), 0, true
	case bsoncore.TypeDecimal128:
		high, low = v.Decimal128()
	case bsoncore.TypeDouble:
		d, err := bson.ParseDecimal128(strconv.FormatFloat(v.Double(), 'g', -1, 64))
		high, low = d.GetBytes()
		if err != nil {
			return n, 0, false
		}
	default:
		return n, 0, false
	}
	// IEEE 754 has a sign, 14 bits of exponent and 113 of significand. If the exponent begins with 11, the value is not a finite number.
	n = decimal128.New(int64(high&(1<<49-1)), low)
	if high>>63 == 1 {
		n = n.Negate()
	}
	return n, int(high>>49&(1<<14-1)) + bson.MinDecimal128Exp, high>>61&3 != 3
}

func asDecimal(v bsoncore.Value, precision, scale int) (decimal128.Num, bool) {
	n, exponent, ok := significand(v)
	switch shift := exponent + scale; {
	case !ok || n.Sign() == 0:
		return n, ok
	case shift >= precision || shift < -maxDigits:
		return n, false
	case shift >= 0:
		return n.Mul(decimal128.GetScaleMultiplier(shift)), n.FitsInPrecision(int32(precision - shift))
	default:
		quotient, rest := n.Div(decimal128.GetScaleMultiplier(-shift))
		return quotient, rest.Sign() == 0 && quotient.FitsInPrecision(int32(precision))
	}
}

// The years 1 to 9999, in milliseconds.
const minDate, maxDate = -62135596800000, 253402300799999

func asInstant(v bsoncore.Value) (time.Time, bool) {
	ms, ok := v.DateTimeOK()
	return time.UnixMilli(ms), ok && ms >= minDate && ms <= maxDate
}

// asTimestamp shows a TIMESTAMP in a zone.
func asTimestamp(v bsoncore.Value, t record.Type, zone *time.Location) (arrow.Timestamp, bool) {
	at, ok := asInstant(v)
	switch {
	case v.Type == bsoncore.TypeTimestamp:
		seconds, _ := v.Timestamp() // the increment is a counter
		at, ok = time.Unix(int64(seconds), 0), true
	case v.Type == bsoncore.TypeString:
		n, ok := textvalue.ParseTimestamp(stringOf(v), t)
		return arrow.Timestamp(n), ok && textvalue.Exact.Allows(&t, stringOf(v), textvalue.Untyped)
	}
	if t.Kind == record.Timestamp {
		at = wallClock(at.In(zone))
	}
	if t.Nanos() {
		return arrow.Timestamp(at.UnixNano()), ok && time.Unix(0, at.UnixNano()).Equal(at)
	}
	return arrow.Timestamp(at.UnixMicro()), ok
}

// asWrittenTimestamp is asTimestamp for a column that may be stored in the other form of instants: that of a native
// collection if it has a Zone, and that of an old one if it has a LocalZone.
func asWrittenTimestamp(v bsoncore.Value, t record.Type, m record.Meaning, zone *time.Location) (arrow.Timestamp, bool) {
	switch {
	case m.Zone != nil:
		t.Kind = record.TimestampTZ
	case m.LocalZone != nil:
		t.Kind = record.Timestamp
	default:
		return asTimestamp(v, t, zone)
	}
	unit := arrow.Microsecond
	if t.Nanos() {
		unit = arrow.Nanosecond
	}
	n, ok := asTimestamp(v, t, zone)
	stored := n.ToTime(unit)
	var at time.Time
	if m.Zone != nil {
		at = wallClock(stored.In(m.Zone))
	} else {
		at, _ = local(stored, m.LocalZone) // a time that the zone skips has not been written, and will differ
	}
	return n + arrow.Timestamp(at.Sub(stored)/unit.Multiplier()), ok
}

// wallClock returns the instant at which UTC shows what the zone of at shows.
func wallClock(at time.Time) time.Time {
	_, offset := at.Zone()
	return at.Add(time.Duration(offset) * time.Second)
}

// asDate takes midnight in a zone or in UTC.
func asDate(v bsoncore.Value, zone *time.Location) (arrow.Date32, bool) {
	const day = 86400_000
	at, ok := asInstant(v)
	if at.UnixMilli()%day != 0 {
		at = wallClock(at.In(zone))
	}
	return arrow.Date32(at.UnixMilli() / day), ok && at.UnixMilli()%day == 0
}

func asTime(v bsoncore.Value, t record.Type) (arrow.Time64, bool) {
	if v.Type != bsoncore.TypeString {
		return 0, false
	}
	nanos, ok := textvalue.ParseTime(stringOf(v))
	if t.Nanos() {
		return arrow.Time64(nanos), ok
	}
	return arrow.Time64(nanos / 1000), ok && nanos%1000 == 0
}

func isUUID(v bsoncore.Value) bool {
	subtype, data, ok := v.BinaryOK()
	return ok && subtype == bson.TypeBinaryUUID && len(data) == 16
}

// asText returns a value for a STRING with a record.Column.Source. It may use scratch.
func asText(scratch []byte, v bsoncore.Value, source string) ([]byte, bool) {
	switch {
	case source == orUUID && isUUID(v):
		source = fromUUID
	case source == orUUID, source == orObjectID, source == orDocument:
		source = ""
	}
	either := source == ""
	switch {
	case source == fromPlainJSON:
		return printPlainJSON(scratch, v)
	case source == fromAnyKey:
		return asAnyKey(scratch, v)
	case v.Type == bsoncore.TypeString && (either || source == fromString):
		return stringOf(v), utf8.Valid(stringOf(v))
	case v.Type == bsoncore.TypeObjectID && (either || source == fromObjectID):
		return hex.AppendEncode(scratch, v.Data), true
	case v.Type == bsoncore.TypeDecimal128 && strings.HasPrefix(source, fromNumeral):
		text := bson.NewDecimal128(v.Decimal128()).String()
		if n, finite := new(big.Rat).SetString(text); finite {
			_, exponent, _ := significand(v)
			places, _ := strconv.Atoi(source[len(fromNumeral):]) // Sources has printed it
			text = n.FloatString(max(places, -exponent))
		}
		return append(scratch, text...), true
	case source == fromUUID && isUUID(v):
		_, u := v.Binary()
		return fmt.Appendf(scratch, "%x-%x-%x-%x-%x", u[:4], u[4:6], u[6:8], u[8:10], u[10:]), true
	case source == fromJSON, source == "" && v.Type == bsoncore.TypeEmbeddedDocument:
		text, err := toJSON(single("", v), false)
		if err != nil {
			return nil, false
		}
		return text[len(`{"":`) : len(text)-1], true
	case source == "":
		text, err := toJSON(single(wrapper, v), true)
		return text, err == nil
	}
	return nil, false
}

// asKey is asText for ID. It wraps the values of other types, so that no two have the same text.
func asKey(scratch []byte, v bsoncore.Value, source string) ([]byte, bool) {
	if text, ok := asText(scratch, v, source); (ok && !isWrapped(text)) || source == fromUUID {
		return text, ok
	}
	text, err := toJSON(single(wrapper, Canonical(v)), false)
	return text, err == nil
}

// Canonical returns the same value for a whole number of any type, because the server takes 1 and 1.0 for the same key.
func Canonical(v bsoncore.Value) bsoncore.Value {
	if n, whole := asInteger[int64](v); whole {
		return bsoncore.Value{Type: bsoncore.TypeInt64, Data: bsoncore.AppendInt64(nil, n)}
	}
	return v
}

// wrapsValue reports whether asText may have made a text, which it does only of arrays, booleans and values with a type, as in {"$date":…}.
func wrapsValue(text string) bool {
	value, found := strings.CutPrefix(text, `{"`+wrapper+`"`)
	value = strings.TrimLeft(value, ": ")
	if !found || value == "" {
		return false
	}
	return strings.ContainsAny(value[:1], "[tf") || (value[0] == '{' && strings.HasPrefix(strings.TrimSpace(value[1:]), `"$`))
}

func isWrapped(text []byte) bool { return bytes.HasPrefix(text, []byte(`{"`+wrapper+`"`)) }
