package delimited

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// The fast paths accept only what the general parsers read in the same way, and what every strictness allows.
func TestUsualCellsAgreeWithTheGeneralParsers(t *testing.T) {
	t.Parallel()
	rules, money := &Rules{}, record.DecimalOf(9, 2)
	numbers := []string{"0", "7", "-12", "127", "1.25", "-0.05", "12345678", "1234567.25", "123456789012345678", "0.1234567890123456"}
	agree(t, record.Of(record.TinyInt), usualInts[int8](rules), parseInt[int8](rules), numbers)
	agree(t, record.Of(record.BigInt), usualInts[int64](rules), textvalue.ParseInt, numbers)
	agree(t, record.Of(record.Double), usualDoubles(rules, textvalue.Literal), textvalue.ParseDouble, numbers)
	agree(t, money, usualDecimals(rules, money), func(s []byte) (decimal128.Num, bool) { return textvalue.ParseDecimal(s, 9, 2) }, numbers)
	agree(t, record.Of(record.Date), usualDates, textvalue.ParseDate, []string{"2024-02-29", "1900-01-01", "2155-12-31", "2100-02-28"})
	for _, typ := range []record.Type{record.Of(record.Timestamp), record.Of(record.TimestampTZ)} {
		agree(t, typ, usualTimestamps(typ), func(s []byte) (int64, bool) { return textvalue.ParseTimestamp(s, typ) },
			[]string{"2024-02-29 23:59:59", "1969-12-31T00:00:00.5", "2024-01-01T10:20:30.123456", "2024-01-01T10:20:30.12Z", "2024-01-01T10:20:30Z"})
	}
}

func agree[T comparable](t *testing.T, typ record.Type, usual usualCells[T], parse func([]byte) (T, bool), examples []string) {
	r, accepted := rand.New(rand.NewPCG(1, 2)), 0
	for range 100_000 {
		text := []byte(examples[r.IntN(len(examples))])
		for range r.IntN(3) {
			const others = "00123456789.-+:/eTZ \x80\xb0\xff"
			at := r.IntN(len(text) + 1)
			text = slices.Replace(text, at, min(at+r.IntN(2), len(text)), []byte{others[r.IntN(len(others))]}[:min(r.IntN(4), 1)]...)
		}
		var got [1]T
		if usual(got[:], []Cell{{1, uint32(len(text))}}, slices.Clip(slices.Concat([]byte("9"), text, []byte("9999999999")[:r.IntN(11)]))) == 0 {
			continue
		}
		accepted++
		if want, ok := parse(text); !ok || got[0] != want || !textvalue.Literal.Allows(&typ, text, textvalue.Untyped) {
			t.Fatalf("%q as %s: got %v, want %v, %v", text, typ, got[0], want, ok)
		}
	}
	if accepted < 5000 {
		t.Errorf("%s: only %d texts took the fast path", typ, accepted)
	}
}

func TestSeparators(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	for range 10_000 {
		var text [markedBytes]byte
		delim, want := byte(r.IntN(256)), uint64(0)
		for i := range text {
			text[i] = []byte{delim, '\n'}[r.IntN(2)] ^ []byte{0, 1, 0x80, byte(r.IntN(256))}[r.IntN(4)]
			if text[i] == delim || text[i] == '\n' {
				want |= 1 << i
			}
		}
		if a, b := separators64(&text, delim), portableSeparators(&text, delim); a != want || b != want {
			t.Fatalf("%q in %q: got %x and %x, want %x", delim, text, a, b, want)
		}
	}
}

func TestLongIntegersAgreeWithStrconv(t *testing.T) {
	t.Parallel()
	for n := 8; n <= 17; n++ {
		for at := 1; at < n; at++ {
			for _, c := range []byte("09/:e \xb0\xff") {
				digits := []byte("12345678987654321"[:n])
				digits[at] = c
				for _, text := range []string{string(digits), "-" + string(digits)} {
					got, places := shortNumber([]byte("7"+text+"7"), 1, uint32(len(text)))
					want, err := strconv.ParseInt(text, 10, 64)
					if (err != nil) != (places != 0) || (err == nil && got != want) {
						t.Errorf("%q: got %d with %d places", text, got, places)
					}
				}
			}
		}
	}
}
