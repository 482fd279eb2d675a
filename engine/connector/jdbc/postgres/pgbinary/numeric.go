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
	var digits uint64
	for i, b := range v[numericHeader:min(len(v), numericHeader+2*shortDigits)] {
		digits |= uint64(b) << ((56 - 8*i) & 63)
	}
	if n, ok := parseShort(binary.BigEndian.Uint64(v), digits, t); ok {
		return decimal128.FromI64(n), nil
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

// shortDigits is the number of digits that one uint64 holds.
const shortDigits = 4

// parseShort returns a value times 10^scale, if it is valid, has at most shortDigits, and fits exactly into t and into 18 decimal digits.
// head is its header, and digits are the 8 bytes after that, which may reach beyond the value.
func parseShort(head, digits uint64, t *record.Type) (_ int64, ok bool) {
	const lanes = 0x0001_0001_0001_0001
	count, sign := head>>48, uint16(head>>16)
	if count > shortDigits || sign&^negative != 0 {
		return 0, false
	}
	digits >>= 16 * (shortDigits - count)
	if (digits|(digits+(0x8000-numericBase)*lanes))&(0x8000*lanes) != 0 { // a digit is above 9999
		return 0, false
	}
	pairs := digits>>16&0xffff_0000_ffff*numericBase + digits&0xffff_0000_ffff
	n := pairs>>32*(numericBase*numericBase) + pairs&0xffff_ffff
	var lost uint64
	switch exponent := (int(int16(head>>32))-int(count)+1)*4 + t.Scale; { // division by a constant is fast
	case exponent == -2:
		n, lost = n/100, n%100
	case uint(exponent) < uint(len(powers)):
		lost, n = bits.Mul64(n, powers[exponent])
	case exponent == -1:
		n, lost = n/10, n%10
	case exponent == -3:
		n, lost = n/1000, n%1000
	default:
		return 0, false
	}
	minus := int64(sign / negative)
	return (int64(n) ^ -minus) + minus, lost == 0 && n < powers[min(t.Precision, 18)]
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
	if head, digits, ok := shortForm(n, scale); ok {
		end := len(dst) + numericHeader + 2*int(head>>48)
		return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(dst, head), digits)[:end]
	}
	sign := uint16(0)
	if n.Sign() < 0 {
		sign, n = negative, n.Negate()
	}
	v := uint128{uint64(n.HighBits()), n.LowBits()}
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

// shortForm is the inverse of parseShort, for a value with at most 12 decimal digits before the point and 4 after it.
func shortForm(n decimal128.Num, scale int) (head, digits uint64, ok bool) {
	minus := int64(n.LowBits()) >> 63
	if n.HighBits() != minus || uint(scale) > 4 {
		return 0, 0, false
	}
	v := (n.LowBits() ^ uint64(minus)) - uint64(minus)
	var whole, part uint64
	if scale == 2 { // division by a constant is faster
		whole, part = v/100, v%100*100
	} else {
		whole, part = v/powers[scale], v%powers[scale]*powers[4-scale]
	}
	if whole >= 1e12 {
		return 0, 0, false
	}
	upper := whole / numericBase
	digits = upper/numericBase<<48 | upper%numericBase<<32 | whole%numericBase<<16 | part
	if digits == 0 {
		return uint64(scale), 0, true
	}
	leading, trailing := uint64(bits.LeadingZeros64(digits))/16, uint64(bits.TrailingZeros64(digits))/16 // zeros, which are left out
	count, weight := shortDigits-leading-trailing, uint16(2-leading)
	return count<<48 | uint64(weight)<<32 | uint64(minus)&negative<<16 | uint64(scale), digits << (16 * leading & 63), true
}

// appendWhole appends an integer as numeric.
func appendWhole(dst []byte, v int64) []byte { return appendNumeric(dst, decimal128.FromI64(v), 0) }
