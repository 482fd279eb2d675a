//go:build databases || cdc

package differential

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// similarTexts are one key in some collations.
var similarTexts = []string{"a", "A", "á", "a\u0301", "a ", "a  ", "ss", "ß", "", " ", "😀", "😁", "1", "01", "1.0"}

func isSimilarText(expression string) bool { return strings.Contains(expression, "'á'") }

// awkwardTexts mean something in SQL, COPY, LOAD DATA, arrays or JSON, or look like values of other types.
var awkwardTexts = []string{"NULL", `\N`, `\.`, `\`, `\\`, "'", `"`, `\'`, "?", "%_", "\t", "a\nb", "\r", "\x1a", "\x01\x7f", "{a,b}", "[1]", "1e5", "-0", "0x1F", "true",
	"2024-01-01", "<&>", "\ufeffa", "\u2028", "\ufffd", "\uffff", "\U0010ffff", "日本語", "שלום", " a"}

// textType returns a type for texts of up to length characters.
func textType(name string, length int, literal func(string) string) columnType {
	all := slices.Concat(similarTexts, awkwardTexts, []string{strings.Repeat("x", min(length, 70000)), strings.Repeat("😀", min(length, 300))})
	all = slices.DeleteFunc(all, func(s string) bool { return utf8.RuneCountInString(s) > length })
	return columnType{name: name, values: mapped(all, literal), key: true, plain: true, random: func(r *rand.Rand) string {
		var text []rune
		for range r.IntN(min(length, 12) + 1) {
			text = append(text, oneOf(r, []rune("abAB01 ,.'\"\\\t\n{}%éÉñж中😀")))
		}
		return literal(string(text))
	}}
}

// bytesType returns a type for up to length bytes. literal has a verb for them.
func bytesType(name string, length int, literal string) columnType {
	every := make([]byte, 256)
	for i := range every {
		every[i] = byte(i)
	}
	c := columnType{name: name, key: true, random: func(r *rand.Rand) string {
		return fmt.Sprintf(literal, mapped(make([]byte, r.IntN(min(length, 20)+1)), func(byte) byte { return byte(r.Uint32()) }))
	}}
	for _, v := range []string{"", "\x00", "a", "A", "a ", "a\x00", "\xff", "\xc3\x28", `\`, "'", `\x41`, "123", string(every), strings.Repeat("\xfe", min(length, 70000))} {
		if len(v) <= length {
			c.values = append(c.values, fmt.Sprintf(literal, v))
		}
	}
	return c
}

func integerType(name string, low int64, high uint64) columnType {
	return columnType{name: name, key: true, plain: true, values: []string{"0", "1", fmt.Sprint(low), fmt.Sprint(low + 1), fmt.Sprint(high), fmt.Sprint(high - 1)},
		random: func(r *rand.Rand) string {
			if low < 0 && r.IntN(2) == 0 {
				return fmt.Sprint(-r.Int64N(-(low + 1)) >> r.IntN(8))
			}
			return fmt.Sprint(r.Uint64N(high) >> r.IntN(8))
		}}
}

// decimalType returns a type whose values have up to so many digits before and after the point.
func decimalType(name string, before, after int) columnType {
	number := func(whole, fraction string) string { return strings.TrimSuffix("0"+whole+"."+fraction, ".") }
	most := number(strings.Repeat("9", before), strings.Repeat("9", after))
	c := columnType{name: name, key: true, plain: true, wide: before+after > 38 || after > 30, values: []string{"0", most, "-" + most}, random: func(r *rand.Rand) string {
		digits := func(most int) string {
			return string(mapped(make([]byte, r.IntN(most+1)), func(byte) byte { return "0012345678999"[r.IntN(13)] }))
		}
		return oneOf(r, []string{"", "-"}) + number(digits(before), digits(after))
	}}
	if after > 0 {
		least := number("", strings.Repeat("0", after-1)+"1")
		c.values = append(c.values, least, "-"+least)
	}
	return c
}

// floatType returns a type for floating-point numbers of 32 or 64 bits.
func floatType(name string, bits int) columnType {
	text := func(f float64) string {
		if bits == 32 {
			f = float64(float32(f))
		}
		return strconv.FormatFloat(f, 'e', -1, 64)
	}
	values := []float64{0, math.Copysign(0, -1), 1, 0.1, -1.0 / 3, 16777216, 1e15, 1e22, 1e-7, math.MaxFloat32, -math.MaxFloat32, math.SmallestNonzeroFloat32}
	if bits == 64 {
		values = append(values, math.MaxFloat64, -math.MaxFloat64, math.SmallestNonzeroFloat64, 1<<53+2, 1<<63, 0.30000000000000004)
	}
	return columnType{name: name, key: true, plain: true, values: mapped(values, text), random: func(r *rand.Rand) string {
		return text(math.Ldexp(r.NormFloat64(), r.IntN(200)-100))
	}}
}

// Layouts of temporal values.
const (
	dateLayout     = "2006-01-02"
	timeLayout     = "15:04:05"
	dateTimeLayout = dateLayout + " " + timeLayout
)

// temporalType returns a type for dates or times with some digits of fractions, in a range of years.
func temporalType(name, layout string, digits, firstYear, lastYear int) columnType {
	if digits > 0 {
		layout += "." + strings.Repeat("0", digits)
	}
	first := time.Date(firstYear, 1, 1, 0, 0, 0, 0, time.UTC)
	end := time.Date(lastYear+1, 1, 1, 0, 0, 0, 0, time.UTC)
	c := columnType{name: name, key: true, plain: true, random: func(r *rand.Rand) string {
		return time.Unix(first.Unix()+r.Int64N(end.Unix()-first.Unix()), r.Int64N(1e9)).UTC().Format("'" + layout + "'")
	}}
	for _, at := range []time.Time{first, end.Add(-1), time.Unix(0, 0), time.Unix(0, -1), time.Date(2024, 2, 29, 12, 0, 0, 1000, time.UTC),
		time.Date(2021, 3, 28, 2, 30, 0, 0, time.UTC), time.Date(1582, 10, 10, 0, 0, 0, 1e8, time.UTC)} {
		if !at.Before(first) {
			c.values = append(c.values, at.UTC().Format("'"+layout+"'"))
		}
	}
	return c
}

// documents are valid JSON.
var documents = []string{`null`, `true`, `0`, `"a"`, `""`, `[]`, `{}`, `[1, 2.5, -3e10, null]`, `{"b": 1, "a": {"": [[]]}}`, `{"a":1,  "a":2}`, `"\"\\\n\u00e9😀"`,
	`9223372036854775807`, `[18446744073709551615, 0.1, 1.0]`, `{"n": 12345678901234567890.123456789}`, `[1e300, -0.0]`}

// with returns the type with more values that must arrive.
func (c columnType) with(values ...string) columnType {
	c.values = slices.Concat(c.values, values)
	return c
}

// beyond returns the type with more values that may be rejected.
func (c columnType) beyond(limits ...string) columnType {
	c.limits = slices.Concat(c.limits, limits)
	return c
}

// keyless returns the type for columns outside indexes.
func (c columnType) keyless() columnType {
	c.key = false
	return c
}

// wrapped returns the type with another expression for each value.
func (c columnType) wrapped(f func(string) string) columnType {
	c.values, c.limits = mapped(c.values, f), mapped(c.limits, f)
	if random := c.random; random != nil {
		c.random = func(r *rand.Rand) string { return f(random(r)) }
	}
	return c
}

// quoteText returns a literal of standard SQL.
func quoteText(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// quoteName returns an identifier of standard SQL.
func quoteName(s string) string { return `"` + strings.ReplaceAll(s, `"`, `""`) + `"` }

// listed returns a type whose values are given as texts.
func listed(name string, key bool, values ...string) columnType {
	return columnType{name: name, key: key, values: mapped(values, quoteText)}
}
