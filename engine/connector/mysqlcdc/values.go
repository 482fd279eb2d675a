package mysqlcdc

import (
	"bytes"
	"database/sql/driver"
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	"strconv"
	"time"

	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/record"
)

// value returns a value as the driver returns it for a SELECT. Texts are valid until the next call.
func (d *decoder) value(column int, raw []byte) (driver.Value, error) {
	if raw == nil {
		return nil, nil
	}
	f, c := d.table.formats[column], &d.schema.Columns[column]
	switch f.kind {
	case typeTiny, typeShort, typeInt24, typeLong, typeLongLong:
		n := littleUint(raw)
		if d.table.unsigned[column] {
			if n > math.MaxInt64 {
				return strconv.AppendUint(nil, n, 10), nil
			}
			return int64(n), nil
		}
		shift := 64 - 8*len(raw)
		return int64(n) << shift >> shift, nil
	case typeYear:
		if raw[0] == 0 {
			return int64(0), nil
		}
		return 1900 + int64(raw[0]), nil
	case typeFloat:
		return float64(math.Float32frombits(binary.LittleEndian.Uint32(raw))), nil
	case typeDouble:
		v := math.Float64frombits(binary.LittleEndian.Uint64(raw))
		if scale := d.scales[column]; scale >= 0 {
			return strconv.ParseFloat(strconv.FormatFloat(v, 'f', scale, 64), 64)
		}
		return v, nil
	case typeDecimal:
		d.text = appendDecimal(d.text[:0], raw, f.a, f.b)
		if c.Numeral != nil {
			d.text = mysql.NumeralText(d.text, c.Numeral)
		}
		return d.text, nil
	case typeBit:
		if c.Type.Kind == record.Bytes {
			return raw, nil
		}
		return int64(bigUint(raw)), nil
	case typeEnum:
		i, members := littleUint(raw), d.table.members[column]
		switch {
		case i > uint64(len(members)):
			return nil, unknownMember(i, members)
		case i == 0: // what the server stores for an invalid value
			return []byte{}, nil
		}
		return []byte(members[i-1]), nil
	case typeSet:
		set, members := littleUint(raw), d.table.members[column]
		if last := bits.Len64(set); last > len(members) {
			return nil, unknownMember(uint64(last), members)
		}
		d.text = d.text[:0]
		for i, name := range members {
			if set&(1<<i) != 0 {
				if len(d.text) > 0 {
					d.text = append(d.text, ',')
				}
				d.text = append(d.text, name...)
			}
		}
		return d.text, nil
	case typeDate, typeTime, typeDateTime, typeTimestamp, typeDateTime2, typeTimestamp2, typeTime2:
		d.text = appendMoment(d.text[:0], raw, f)
		return d.text, nil
	case typeJSON:
		var err error
		d.text, err = appendJSON(d.text[:0], raw)
		return d.text, err
	case mariaBlobCompressed, mariaTextCompressed:
		var err error
		if raw, err = unpack(raw); err != nil {
			return nil, err
		}
	case typeString:
		if text := mariaText(c.Source, raw); text != "" {
			return []byte(text), nil
		}
	}
	if c.Type.Kind == record.Bytes {
		if f.kind == typeString && len(raw) < f.a { // zeros at the end are not in the log
			d.text = append(append(d.text[:0], raw...), make([]byte, f.a-len(raw))...)
			return d.text, nil
		}
		return raw, nil
	}
	if decode := d.table.texts[column]; decode != nil {
		d.text = decode(d.text[:0], raw)
		return d.text, nil
	}
	return raw, nil
}

// digitBytes is the number of bytes for a number of decimal digits below nine.
var digitBytes = [...]int{0, 1, 1, 2, 2, 3, 3, 4, 4, 4}

func decimalSize(precision, scale int) int {
	whole := precision - scale
	return whole/9*4 + digitBytes[whole%9] + scale/9*4 + digitBytes[scale%9]
}

// appendDecimal writes a decimal number as text. Nine digits appear in four bytes. Of negative numbers, all bits are inverted.
func appendDecimal(dst, raw []byte, precision, scale int) []byte {
	var buf [40]byte
	b := append(buf[:0], raw...)
	if b[0]&0x80 == 0 {
		dst = append(dst, '-')
		for i := range b {
			b[i] ^= 0xff
		}
	}
	b[0] ^= 0x80
	whole := precision - scale
	start := len(dst)
	take := func(digits int) {
		n := digitBytes[digits]
		group := bigUint(b[:n])
		b = b[n:]
		from := len(dst)
		dst = append(dst, make([]byte, digits)...)
		for i := from + digits - 1; i >= from; i-- {
			dst[i] = byte('0' + group%10)
			group /= 10
		}
	}
	if whole%9 > 0 {
		take(whole % 9)
	}
	for range whole / 9 {
		take(9)
	}
	digits := bytes.TrimLeft(dst[start:], "0")
	dst = append(dst[:start], digits...)
	if len(digits) == 0 {
		dst = append(dst, '0')
	}
	if scale == 0 {
		return dst
	}
	dst = append(dst, '.')
	for range scale / 9 {
		take(9)
	}
	if scale%9 > 0 {
		take(scale % 9)
	}
	return dst
}

// appendMoment writes a date or a time as MySQL does. Times of TIMESTAMP columns are in UTC.
func appendMoment(dst, raw []byte, f format) []byte {
	date := func(y, m, d uint64) { dst = fmt.Appendf(dst, "%04d-%02d-%02d", y, m, d) }
	clock := func(h, m, s uint64) { dst = fmt.Appendf(dst, "%02d:%02d:%02d", h, m, s) }
	fraction := func(b []byte) {
		if f.a > 0 {
			n := bigUint(b)
			for range 6 - 2*len(b) {
				n *= 10
			}
			dst = append(dst, fmt.Sprintf(".%06d", n)[:1+f.a]...)
		}
	}
	switch f.kind {
	case typeDate:
		n := littleUint(raw)
		date(n>>9, n>>5&15, n&31)
	case typeTime: // before 5.6
		n := int64(littleUint(raw)) << 40 >> 40
		if n < 0 {
			dst = append(dst, '-')
			n = -n
		}
		clock(uint64(n)/10000, uint64(n)/100%100, uint64(n)%100)
	case typeDateTime: // before 5.6
		n := littleUint(raw)
		date(n/1e10, n/1e8%100, n/1e6%100)
		dst = append(dst, ' ')
		clock(n/1e4%100, n/100%100, n%100)
	case typeTimestamp, typeTimestamp2:
		seconds := bigUint(raw[:4])
		if f.kind == typeTimestamp {
			seconds = littleUint(raw)
		}
		if bigUint(raw) == 0 { // MariaDB has times within the first second
			dst = append(dst, "0000-00-00 00:00:00"...)
		} else {
			dst = time.Unix(int64(seconds), 0).UTC().AppendFormat(dst, time.DateTime)
		}
		fraction(raw[4:])
	case typeDateTime2:
		n := bigUint(raw[:5]) &^ (1 << 39)
		month := n >> 22
		date(month/13, month%13, n>>17&31)
		dst = append(dst, ' ')
		clock(n>>12&31, n>>6&63, n&63)
		fraction(raw[5:])
	case typeTime2:
		digits := 8 * len(raw)
		n := int64(bigUint(raw)) - 1<<(digits-1)
		if n < 0 {
			dst = append(dst, '-')
			n = -n
		}
		part := digits - 24
		whole := uint64(n) >> part
		clock(whole>>12&1023, whole>>6&63, whole&63)
		rest := make([]byte, 8)
		binary.BigEndian.PutUint64(rest, uint64(n)&(1<<part-1))
		fraction(rest[8-part/8:])
	}
	return dst
}
