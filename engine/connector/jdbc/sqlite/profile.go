package sqlite

import (
	"database/sql/driver"
	"strconv"
	"strings"
	"unicode/utf8"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// profile summarizes the values of a column.
type profile struct {
	column record.Column
	key    bool // the column is in a primary or unique key

	integers, reals, texts, blobs bool // the storage classes that occur

	low, high int64 // of the integers
	length    int64 // of the longest value that exceeds the declared length
	binary    bool  // a value is not UTF-8
	distant   bool  // a time is outside the years that a type with nanoseconds holds

	rejected      bool // the declared type does not hold a value
	foreign       bool // neither would that type with more digits
	whole, places int  // the most digits of a rejected value before and after the point
}

// add notes a value. accepts reports whether the declared type holds it.
func (p *profile) add(v driver.Value, accepts func(driver.Value) bool) {
	temporal := p.column.Type.Kind.Temporal()
	switch x := v.(type) {
	case nil:
		return
	case int64:
		p.integers = true
		p.low, p.high = min(p.low, x), max(p.high, x)
		if temporal { // see integerTimes
			return
		}
	case float64:
		p.reals = true
		if temporal {
			return
		}
	case string:
		p.texts = true
		hasDate := temporal && p.column.Type.Kind != record.Time
		p.distant = p.distant || (hasDate && (x < "1678" || x >= "2262"))
	case []byte:
		p.blobs = true
	}
	if kind := p.column.Type.Kind; kind == record.String || kind == record.Bytes {
		p.addBytes(v)
	}
	if !accepts(v) {
		p.addRejected(v)
	}
}

// addBytes notes a value of a column of texts or blobs.
func (p *profile) addBytes(v driver.Value) {
	limit := p.column.Length
	if limit == nil && p.column.Type.Kind == record.String {
		return
	}
	text := dialect.ViewBytes(textOf(v))
	length := len(text)
	if p.column.Type.Kind == record.Bytes {
		p.binary = p.binary || !utf8.Valid(text)
	} else {
		length = utf8.RuneCount(text)
	}
	if limit != nil && int64(length) > *limit {
		p.length = max(p.length, int64(length))
	}
}

// textOf returns a value as a STRING column delivers it.
func textOf(v driver.Value) string {
	switch x := v.(type) {
	case int64:
		return strconv.FormatInt(x, 10)
	case float64:
		return strconv.FormatFloat(x, 'g', -1, 64)
	case []byte:
		return string(x)
	}
	text, _ := v.(string) // "" for null
	return text
}

func (p *profile) addRejected(v driver.Value) {
	p.rejected = true
	text := textOf(v)
	p.binary = p.binary || !utf8.ValidString(text)
	_, isBlob := v.([]byte)
	switch kind := p.column.Type.Kind; {
	case isBlob:
		p.foreign = true
	case kind == record.Decimal:
		if f, ok := v.(float64); ok {
			text = strconv.FormatFloat(f, 'f', -1, 64)
		}
		whole, fraction, _ := strings.Cut(strings.TrimPrefix(text, "-"), ".")
		p.foreign = p.foreign || whole == "" || strings.Trim(whole+fraction, "0123456789") != ""
		p.whole = max(p.whole, len(strings.TrimLeft(whole, "0")))
		p.places = max(p.places, len(strings.TrimRight(fraction, "0")))
	case kind.Temporal():
		p.foreign = p.foreign || !isTime(dialect.ViewBytes(text), kind)
		p.places = max(p.places, fractionDigits(text))
	}
}

// isTime reports whether a text is a time of day for the kind Time, and a timestamp for the other kinds.
func isTime(text []byte, kind record.Kind) bool {
	if kind == record.Time {
		_, ok := textvalue.ParseTime(text)
		return ok
	}
	_, local := textvalue.ParseDateTime(text)
	_, instant := textvalue.ParseInstant(text)
	return local || instant
}

func (p *profile) hasNumbers() bool { return p.integers || p.reals }

// within reports whether the column has only integers, and a kind holds them.
func (p *profile) within(kind record.Kind) bool {
	low, high := textvalue.IntBounds(kind)
	return !p.reals && !p.texts && !p.blobs && p.low >= low && p.high <= high
}

// fitsDouble reports whether the column has only numbers, and a DOUBLE holds them exactly.
func (p *profile) fitsDouble() bool {
	const exact = 1 << 53
	return !p.texts && !p.blobs && p.low >= -exact && p.high <= exact
}

func (p *profile) untyped() bool {
	return p.column.Source == "" || strings.EqualFold(p.column.Source, "ANY")
}

// choose returns the column with a type that holds all values, or unchanged if its declaration does or if there is no
// such type.
//
// An earlier copy may have written the column to a table that stays. So a type changes only if the declared one
// rejects a value, or if every value keeps its text. For a key, the second is a must, because another text would be
// another row.
func (p *profile) choose() record.Column {
	c := p.column
	kind := c.Type.Kind
	if p.length > 0 {
		c.Length = nil
	}
	if p.untyped() && p.integers && p.within(record.BigInt) {
		c.Type = record.Of(record.BigInt)
	}
	if !p.rejected {
		return c
	}
	t, found := p.widerType()
	staysExact := kind.Integer() && t.Kind != record.Double
	staysTemporal := kind.Temporal() && t.Kind == kind
	keepsScale := kind == record.Decimal && t.Kind == kind && t.Scale == c.Type.Scale
	keepsText := staysExact || staysTemporal || keepsScale
	if found && (keepsText || !p.key) {
		c.Type = t
		c.Length = nil
	}
	return c
}

// widerType returns the most specific type for a column with rejected values.
func (p *profile) widerType() (_ record.Type, found bool) {
	const decimalDigits, microDigits, nanoDigits = 38, 6, 9
	t := p.column.Type
	whole, places := max(p.whole, t.Precision-t.Scale), max(p.places, t.Scale)
	// The unit of a number in a date column depends on the type.
	staysTime := t.Kind.Temporal() && !p.foreign && (t.Kind != record.Date || !p.hasNumbers())
	if t.Kind == record.Date {
		t.Kind = record.Timestamp
	}
	switch {
	case t.Kind.Integer() && p.blobs && !p.texts && !p.hasNumbers(): // POINT contains INT
		return record.Of(record.Bytes), true
	case p.binary: // a number or a time has no bytes, and a text that is not UTF-8 is damaged
		return record.Of(record.Bytes), t.Kind == record.String && p.blobs && !p.hasNumbers()
	case (t.Kind.Integer() || t.Kind == record.Boolean) && p.within(record.BigInt):
		return record.Of(record.BigInt), true
	case t.Kind == record.Decimal && !p.foreign && whole+places <= decimalDigits:
		return record.DecimalOf(whole+places, places), true
	case t.Kind.Numeric() && p.fitsDouble():
		return record.Of(record.Double), true
	case staysTime && p.places <= microDigits:
		return record.Of(t.Kind), true
	case staysTime && p.places <= nanoDigits && !p.distant:
		t.Scale = nanoDigits
		return t, true
	}
	return record.Of(record.String), true
}

// follow returns the column of a foreign key, for which child is chosen so far, with a type that can refer to parent.
func (p *profile) follow(child, parent record.Column) record.Column {
	from, to := child.Type, parent.Type
	empty := !p.hasNumbers() && !p.texts && !p.blobs
	switch {
	case to.Kind.Integer() && (from.Kind.Integer() || p.untyped()) && p.within(to.Kind):
	case to.Kind == record.String && (from.Kind.Integer() || from.Kind == record.String):
	case to.Kind == record.Decimal && from.Kind == to.Kind && from.Scale == to.Scale && from.Precision <= to.Precision:
	case to.Kind.Temporal() && from.Kind == to.Kind && to.Nanos() && !p.distant:
	case empty && p.untyped():
	default:
		return child
	}
	child.Type = to
	if parent.Length == nil {
		child.Length = nil
	}
	return child
}
