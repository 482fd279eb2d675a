package pgbinary

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// A numeric value has a header of four 16-bit numbers (digits, weight of the first one, sign, digits after the point to show),
// and then its digits in base 10000.
const (
	numericHeader    = 8
	numericBase      = 10000
	negative         = 0x4000
	notANumber       = 0xC000
	infinite         = 0xD000
	negativeInfinite = 0xF000
)

// checkNumeric returns an error unless v has the form of a numeric value. The parsers rely on that form.
func checkNumeric(v []byte) error {
	if len(v) < numericHeader || len(v) != numericHeader+2*int(binary.BigEndian.Uint16(v)) {
		return fmt.Errorf("a damaged numeric value: its header does not match its %d bytes", len(v))
	}
	switch sign := binary.BigEndian.Uint16(v[4:]); sign {
	case 0, negative, notANumber, infinite, negativeInfinite:
	default:
		return fmt.Errorf("a damaged numeric value: its sign is %#x", sign)
	}
	for i := numericHeader; i < len(v); i += 2 {
		if binary.BigEndian.Uint16(v[i:]) >= numericBase {
			return errors.New("a damaged numeric value: a digit is above 9999")
		}
	}
	return nil
}

// NaN stands for that value in a verbatim DECIMAL column. It has more digits than any number there.
var NaN = record.NaN.Decimal()

var powers = func() (out [20]uint64) {
	p := uint64(1)
	for i := range out {
		out[i] = p
		p *= 10
	}
	return out
}()

// uint128 is an unsigned number.
type uint128 struct{ hi, lo uint64 }

// times returns n × by + add, or false if that has more than 127 bits.
func (n uint128) times(by, add uint64) (uint128, bool) {
	over, hi := bits.Mul64(n.hi, by)
	carry, lo := bits.Mul64(n.lo, by)
	hi, c := bits.Add64(hi, carry, 0)
	lo, c2 := bits.Add64(lo, add, 0)
	hi, c3 := bits.Add64(hi, 0, c2)
	return uint128{hi, lo}, over == 0 && c == 0 && c3 == 0 && hi < 1<<63
}

// by returns n / by and the rest. by must not be 0.
func (n uint128) by(by uint64) (uint128, uint64) {
	hi, rest := n.hi/by, n.hi%by
	lo, rest := bits.Div64(rest, n.lo, by)
	return uint128{hi, lo}, rest
}

func decimalDecoder(oid uint32, t record.Type, b *array.Decimal128Builder) func(v []byte) error {
	if oid == moneyOID {
		return func(v []byte) error {
			b.Append(decimal128.FromI64(int64(binary.BigEndian.Uint64(v))))
			return nil
		}
	}
	limit := decimal128.GetMaxValue(int32(t.Precision))
	return func(v []byte) error {
		n, err := decimalOf(v, &t, &limit)
		if err == nil {
			b.Append(n)
		}
		return err
	}
}

func decimalOf(v []byte, t *record.Type, limit *decimal128.Num) (decimal128.Num, error) {
	if err := checkNumeric(v); err != nil {
		return decimal128.Num{}, err
	}
	if n, minus, ok := parseShort(v, t.Scale); ok && (t.Precision > 19 || n < powers[t.Precision]) {
		if minus {
			return decimal128.FromI64(-int64(n)), nil
		}
		return decimal128.FromI64(int64(n)), nil
	}
	n, minus, err := parseNumeric(v, t.Scale)
	if errors.Is(err, errOverflow) {
		return decimal128.Num{}, tooLarge(*t)
	}
	if err != nil {
		return decimal128.Num{}, err
	}
	d := decimal128.New(int64(n.hi), n.lo)
	if limit.Less(d) {
		return d, tooLarge(*t)
	}
	if minus {
		d = d.Negate()
	}
	return d, nil
}

// parseShort returns a value of up to four digits times 10^scale, if that is a whole number of usual size.
func parseShort(v []byte, scale int) (n uint64, minus, ok bool) {
	if len(v) > numericHeader+8 {
		return 0, false, false
	}
	head := binary.BigEndian.Uint64(v)
	digits := int(head >> 48)
	exponent := (int(int16(head>>32))-digits+1)*4 + scale
	minus = uint16(head>>16) == negative
	if (!minus && uint16(head>>16) != 0) || exponent < -3 {
		return 0, false, false
	}
	if digits == 0 {
		return 0, false, true
	}
	last := len(v) - 2
	for i := numericHeader; i < last; i += 2 {
		n = n*10000 + uint64(v[i])<<8 + uint64(v[i+1])
	}
	rest := uint64(v[last])<<8 + uint64(v[last+1])
	switch exponent { // division by a constant is fast
	case 1, 2, 3, 4:
		return (n*10000 + rest) * powers[exponent], minus, digits < 4
	case 0:
		return n*10000 + rest, minus, true
	case -1:
		return n*1000 + rest/10, minus, rest%10 == 0
	case -2:
		return n*100 + rest/100, minus, rest%100 == 0
	case -3:
		return n*10 + rest/1000, minus, rest%1000 == 0
	}
	return 0, false, false
}

func tooLarge(t record.Type) error {
	return castError{advice.New("a number with more than %d digits before the point does not fit into %s",
		t.Precision-t.Scale, advice.Plain(t)), castColumn}
}

func tooPrecise(scale int) error {
	return castError{advice.New("a number with more than %d digits after the point", scale), castColumn}
}

// errOverflow is the error of parseNumeric for a result of more than 127 bits.
var errOverflow = advice.Errorf("the number is too large")

// parseNumeric returns a value times 10^scale.
func parseNumeric(v []byte, scale int) (n uint128, minus bool, err error) {
	digits := int(binary.BigEndian.Uint16(v))
	weight := int(int16(binary.BigEndian.Uint16(v[2:])))
	sign := binary.BigEndian.Uint16(v[4:])
	switch sign {
	case 0:
	case negative:
		minus = true
	case notANumber:
		return n, false, errNaN
	default:
		return n, false, infinity(sign != infinite)
	}
	if digits == 0 {
		return n, false, nil
	}
	ok := true
	last := binary.BigEndian.Uint16(v[len(v)-2:])
	for i := numericHeader; i < len(v)-2 && ok; i += 2 {
		n, ok = n.times(10000, uint64(binary.BigEndian.Uint16(v[i:])))
	}
	// The last digit has up to three zeros at its end that the scale may cut.
	exponent := (weight-digits+1)*4 + scale
	by, rest := uint64(10000), uint64(last)
	for exponent < 0 && exponent > -4 {
		if rest%10 != 0 {
			return n, false, tooPrecise(scale)
		}
		by /= 10
		rest /= 10
		exponent++
	}
	if exponent < 0 {
		return n, false, tooPrecise(scale)
	}
	if ok {
		n, ok = n.times(by, rest)
	}
	for ; exponent > 0 && ok; exponent -= 19 {
		n, ok = n.times(powers[min(exponent, 19)], 0)
	}
	if !ok {
		return n, false, errOverflow
	}
	return n, minus, nil
}

// appendNumeric appends the value n / 10^scale, without its length.
func appendNumeric(dst []byte, n decimal128.Num, scale int) []byte {
	sign := uint16(0)
	if n.Sign() < 0 {
		sign, n = negative, n.Negate()
	}
	v := uint128{uint64(n.HighBits()), n.LowBits()}
	if v.hi == 0 && scale <= 4 {
		return appendShort(dst, v.lo, scale, sign)
	}
	if n == NaN {
		return binary.BigEndian.AppendUint64(dst, notANumber<<16)
	}
	// Digits in base 10000, the last one first. The first of them has 1 to 4 digits after the point, or none.
	var digits [12]uint16
	count, after := 0, scale/4 // after: how many are after the point
	if part := scale % 4; part > 0 {
		rest := uint64(0)
		v, rest = v.by(powers[part])
		digits[0] = uint16(rest * powers[4-part])
		count = 1
		after++
	}
	for v != (uint128{}) {
		chunk := v.lo
		if v.hi == 0 {
			v = uint128{}
		} else {
			v, chunk = v.by(1e16)
		}
		for i := 0; chunk > 0 || (v != (uint128{}) && i < 4); i++ {
			digits[count] = uint16(chunk % 10000)
			chunk /= 10000
			count++
		}
	}
	weight := count - after - 1
	first := 0 // zeros at the end are left out
	for first < count && digits[first] == 0 {
		first++
	}
	for count > first && digits[count-1] == 0 {
		count--
		weight--
	}
	if count == first {
		weight, sign = 0, 0
	}
	dst = binary.BigEndian.AppendUint16(dst, uint16(count-first))
	dst = binary.BigEndian.AppendUint16(dst, uint16(int16(weight)))
	dst = binary.BigEndian.AppendUint16(dst, sign)
	dst = binary.BigEndian.AppendUint16(dst, uint16(scale))
	for i := count - 1; i >= first; i-- {
		dst = binary.BigEndian.AppendUint16(dst, digits[i])
	}
	return dst
}

// appendShort appends v / 10^scale for a scale of 4 at most.
func appendShort(dst []byte, v uint64, scale int, sign uint16) []byte {
	part := uint64(0) // the only digit after the point
	if scale == 2 {   // division by a constant is faster
		v, part = v/100, v%100*100
	} else {
		v, part = v/powers[scale], v%powers[scale]*powers[4-scale]
	}
	var digits [5]uint16 // before the point, the last one first
	count := 0
	for ; v > 0; v /= 10000 {
		digits[count] = uint16(v % 10000)
		count++
	}
	weight, first := count-1, 0
	if part == 0 { // zeros at the end are left out
		for first < count && digits[first] == 0 {
			first++
		}
	}
	n := count - first
	switch {
	case part > 0:
		n++
	case count == 0:
		weight, sign = 0, 0
	}
	dst = binary.BigEndian.AppendUint64(dst, uint64(n)<<48|uint64(uint16(weight))<<32|uint64(sign)<<16|uint64(scale))
	for i := count - 1; i >= first; i-- {
		dst = binary.BigEndian.AppendUint16(dst, digits[i])
	}
	if part > 0 {
		dst = binary.BigEndian.AppendUint16(dst, uint16(part))
	}
	return dst
}

// appendWhole appends an integer as numeric.
func appendWhole(dst []byte, v int64) []byte { return appendNumeric(dst, decimal128.FromI64(v), 0) }
