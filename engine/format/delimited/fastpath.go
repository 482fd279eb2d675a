package delimited

import (
	"encoding/binary"
	"math"
	"math/bits"
	"sync"
	"time"

	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/format/codec/blocks"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// usualCells converts cells that are spelled in the most common way, which every textvalue.Strictness allows. It stops at the first other
// one, and returns the number of cells that it has converted. It may look at bytes of data next to a cell.
type usualCells[T any] func(out []T, cells []Cell, data []byte) int

// numberMask removes the flags of a cell that do not matter for a number. In JSON, quotes do.
func (r *Rules) numberMask() uint32 {
	if r.JSON {
		return ^uint32(0)
	}
	return ^uint32(Quoted)
}

const zeros = '0' * ones

// allDigits reports whether eight bytes, from each of which '0' was removed, were digits.
func allDigits(w uint64) bool { return (w+0x76*ones|w)&highs == 0 }

// eightDigits returns the number that eight such bytes spell (Lemire, "Number parsing at a gigabyte per second", 2021).
func eightDigits(w uint64) uint64 {
	w = (w*10 + w>>8) & 0x00ff00ff00ff00ff
	w = (w * (100<<16 + 1) >> 16) & 0x0000ffff0000ffff
	return w * (10000<<32 + 1) >> 32
}

// digitsAt returns 1 to 8 bytes for allDigits and eightDigits, after leading zeros. data must have 8 bytes there.
func digitsAt(data []byte, at, n uint32) uint64 {
	return (binary.LittleEndian.Uint64(data[at:at+8]) ^ zeros) << (-n * 8 & 63)
}

// shortNumber parses a number of up to 18 bytes, with an optional minus and point and without leading zeros. It returns its digits as an
// integer, and how many of them follow the point. places is -1 for any other text, and for a negative zero.
func shortNumber(data []byte, at, n uint32) (v int64, places int) {
	if n-1 >= 18 || int(at)+9 > len(data) {
		return 0, -1
	}
	sign := int64(1)
	if data[at] == '-' && n > 1 {
		at = at + 1
		n = n - 1
		sign = -1
	}
	point := n // its index, if there is one
	if n <= 8 {
		w := digitsAt(data, at, n)
		if others := (w + 0x76*ones | w) & highs; others != 0 {
			shift := uint(bits.TrailingZeros64(others)) & 56
			point = n - 8 + uint32(shift/8)
			w = w&(^uint64(0xff)<<shift) | w&(1<<shift-1)<<8
			if data[at+point] != '.' || !allDigits(w) {
				return 0, -1
			}
		}
		v = int64(eightDigits(w))
	} else if high, low := digitsAt(data, at, min(n-8, 8)), digitsAt(data, at+n-8, 8); n <= 16 && allDigits(high) && allDigits(low) {
		v = int64(eightDigits(high)*1e8 + eightDigits(low))
	} else {
		for i, c := range data[at : at+n] {
			if c-'0' <= 9 {
				v = v*10 + int64(c-'0')
			} else if c == '.' && point == n {
				point = uint32(i)
			} else {
				return 0, -1
			}
		}
	}
	if point == 0 || point == n-1 {
		return 0, -1
	}
	if (data[at] == '0' && point > 1) || (sign < 0 && v == 0) { // a leading zero, or minus zero
		return 0, -1
	}
	return sign * v, max(int(n-point)-1, 0)
}

func usualInts[T int8 | int16 | int32 | int64](r *Rules) usualCells[T] {
	mask := r.numberMask()
	return func(out []T, cells []Cell, data []byte) int {
		out = out[:len(cells)]
		for i, cell := range cells {
			n := cell.N & mask
			if n-1 < 8 && int(cell.From)+8 <= len(data) {
				w := digitsAt(data, cell.From, n)
				if v := eightDigits(w); allDigits(w) && v >= smallest[(n-1)&7] && uint64(T(v)) == v {
					out[i] = T(v)
					continue
				}
			}
			v, places := shortNumber(data, cell.From, n)
			if places != 0 || int64(T(v)) != v {
				return i
			}
			out[i] = T(v)
		}
		return len(cells)
	}
}

// smallest has the smallest number with 1 to 8 digits.
var smallest = [8]uint64{0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7}

func usualDecimals(r *Rules, t record.Type) usualCells[decimal128.Num] {
	mask := r.numberMask()
	limit := int64(math.Pow10(min(t.Precision, 18)))
	scale := t.Scale
	return func(out []decimal128.Num, cells []Cell, data []byte) int {
		for i, cell := range cells {
			v, places := shortNumber(data, cell.From, cell.N&mask)
			if places != scale || v >= limit || v <= -limit {
				return i
			}
			out[i] = decimal128.New(v>>63, uint64(v))
		}
		return len(cells)
	}
}

var powersOfTen = [...]float64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16}

func usualDoubles(r *Rules, s textvalue.Strictness) usualCells[float64] {
	mask := r.numberMask()
	unpadded := s == textvalue.Literal && !r.JSON
	return func(out []float64, cells []Cell, data []byte) int {
		for i, cell := range cells {
			v, places := shortNumber(data, cell.From, cell.N&mask)
			if places < 0 || v >= 1e15 || v <= -1e15 {
				return i
			}
			if unpadded && places > 1 && v%10 == 0 {
				return i
			}
			out[i] = float64(v) / powersOfTen[places] // both are exact, so the result is correctly rounded
		}
		return len(cells)
	}
}

// firstYear is that of monthStarts, which has the days since 1970 for the months of 256 years, and for the one after them.
const firstYear = 1900

var monthStarts = sync.OnceValue(func() *[256*12 + 1]int32 {
	var days [256*12 + 1]int32
	for i := range days {
		days[i] = int32(time.Date(firstYear, time.Month(i+1), 1, 0, 0, 0, 0, time.UTC).Unix() / 86400)
	}
	return &days
})

// usualDate parses the date in the first ten bytes of a text, if it is like 2024-12-31.
func usualDate(s []byte, starts *[256*12 + 1]int32) (int32, bool) {
	const dashes = 0xff0000ff00000000
	w := binary.LittleEndian.Uint64(s) ^ 0x2d30302d30303030
	digits := w&0xffffffff | w>>8&0xffff00000000 | uint64(binary.LittleEndian.Uint16(s[8:])^0x3030)<<48
	pairs := digits*10 + digits>>8
	year := pairs&0xff*100 + pairs>>16&0xff - firstYear
	month := pairs>>32&0xff - 1
	day := pairs>>48&0xff - 1
	if w&dashes != 0 || !allDigits(digits) || year > 255 || month > 11 {
		return 0, false
	}
	first := starts[year*12+month]
	return first + int32(day), day < uint64(starts[year*12+month+1]-first)
}

func usualDates(out []int32, cells []Cell, data []byte) int {
	starts := monthStarts()
	for i, cell := range cells {
		ok := cell.N&^Quoted == 10
		if ok {
			out[i], ok = usualDate(data[cell.From:], starts)
		}
		if !ok {
			return i
		}
	}
	return len(cells)
}

// usualTimestamps is for values such as 2024-12-31 23:59:58.123456, with a Z if they are instants.
func usualTimestamps(t record.Type) usualCells[int64] {
	if t.Nanos() {
		return nil
	}
	starts, zone := monthStarts(), uint32(t.Kind-record.Timestamp) // length of the Z
	return func(out []int64, cells []Cell, data []byte) int {
		for i, cell := range cells {
			n := cell.N&^Quoted - zone
			if n-19 > 7 || n == 20 {
				return i
			}
			s := data[cell.From:]
			days, ok := usualDate(s, starts)
			const colons = 0x0000ff0000ff0000
			w := binary.LittleEndian.Uint64(s[11:]) ^ 0x30303a30303a3030
			pairs := w*10 + w>>8
			hour := pairs & 0xff
			minute := pairs >> 24 & 0xff
			second := pairs >> 48 & 0xff
			if !ok || (s[10] != ' ' && s[10] != 'T') {
				return i
			}
			if w&colons != 0 || !allDigits(w) || hour > 23 || minute > 59 || second > 59 {
				return i
			}
			if zone > 0 && s[n] != 'Z' {
				return i
			}
			out[i] = (int64(days)*86400 + int64(hour*3600+minute*60+second)) * 1e6
			if n > 19 {
				fraction := (binary.LittleEndian.Uint64(s[n-8:]) ^ zeros) >> ((28 - n) * 8) << 16
				out[i] += int64(eightDigits(fraction))
				if s[19] != '.' || !allDigits(fraction) {
					return i
				}
			}
		}
		return len(cells)
	}
}

// shortTexts copies plain cells of up to blocks.Slack bytes to values[size:] as long as it has room, and returns the new size and
// their number. Without calls, this loop fits the registers.
//
//go:noinline
func shortTexts(values []byte, size int, ends []int32, cells []Cell, data []byte) (int, int) {
	values, data = values[:len(values):len(values)], data[:len(data):len(data)]
	ends = ends[:len(cells)]
	for i, cell := range cells {
		from := int(cell.From)
		if cell.N-1 >= blocks.Slack || from+blocks.Slack > len(data) || size+blocks.Slack > len(values) {
			return size, i
		}
		text := data[from : from+blocks.Slack : from+blocks.Slack]
		if text[0] <= ' ' {
			return size, i
		}
		blocks.CopySlack(values[size:size+blocks.Slack:size+blocks.Slack], text)
		size += int(cell.N)
		ends[i] = int32(size)
	}
	return size, len(cells)
}

// usualTexts is like a usualCells for cells whose bytes are their text. It appends them to values, and stores where they end.
func usualTexts(values []byte, ends []int32, cells []Cell, data []byte, onlyQuoted bool) ([]byte, int) {
	size, i := len(values), 0
	if !onlyQuoted {
		size, i = shortTexts(values[:cap(values)], size, ends, cells, data)
	}
	for values = values[:size]; i < len(cells); i++ {
		cell := cells[i]
		if cell.N&(Quoted|Escaped) != Quoted && (onlyQuoted || !plain(data, cell)) {
			return values, i
		}
		values = blocks.Append(values, data, int(cell.From), int(cell.From+cell.N&length))
		ends[i] = int32(len(values))
	}
	return values, len(cells)
}
