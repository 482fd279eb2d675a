package delimited

import (
	"bytes"
	"slices"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/codec/blocks"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// block is a grid with the bytes that its cells refer to.
type block struct {
	*Grid
	data  []byte
	null  []byte // see builder
	valid bool   // data is valid UTF-8
}

// column collects the values of one column of a batch.
type column interface {
	// add converts the cells of b for column c.
	add(b *block, c int)
	// build returns the column and starts a new one.
	build() arrow.Array
}

// presized is a column that preallocates memory. expect sets the number of rows; the default is that of the last batch.
type presized interface{ expect(rows int) }

// base is the common part of all columns: a name for messages, the type and the validity bitmap, which is created for
// the first null.
type base struct {
	name    string
	typ     record.Type
	rules   *Rules
	opts    textvalue.Options
	rows    int
	nulls   int
	valid   []byte
	scratch []byte
}

func (c *base) null(row int) {
	c.extend(row + 1)
	c.valid[row>>3] &^= 1 << (row & 7)
	c.nulls++
}

// extend extends the bitmap with set bits to the given number of rows.
func (c *base) extend(rows int) {
	for n := len(c.valid); n*8 < rows; n++ {
		c.valid = append(c.valid, 0xff)
	}
}

func (c *base) data(buffers ...*memory.Buffer) arrow.Array {
	if c.nulls > 0 {
		c.extend(c.rows)
		buffers[0] = memory.NewBufferBytes(c.valid)
	}
	d := array.NewData(c.typ.Arrow(), c.rows, buffers, nil, c.nulls, 0)
	defer d.Release()
	c.rows = 0
	c.nulls = 0
	c.valid = nil
	return array.MakeFromData(d)
}

// text returns the text of a cell that is not plain, because it is empty, starts with a space, or was quoted or
// escaped. ok is false if the cell is null or was rejected.
func (c *base) text(b *block, row int, cell Cell) (s []byte, ok bool) {
	s = b.data[cell.From : cell.From+cell.N&length]
	if cell.N&Escaped != 0 {
		var err error
		if c.scratch, err = c.rules.Unescape(c.scratch[:0], s); err != nil {
			b.Fail(row, c.name, err)
			return nil, false
		}
		s = c.scratch
	}
	if c.typ.Kind == record.String && c.opts.Strictness != textvalue.Lenient {
		return s, cell.N != 0
	}
	if cell.N&Quoted == 0 || (c.rules.QuotedBlankIsNull && c.typ.Kind != record.String && c.typ.Kind != record.Bytes) {
		return s, !textvalue.Blank(s)
	}
	return s, true
}

// plain reports whether the bytes of a cell are its text. The text is not empty then.
func plain(data []byte, cell Cell) bool {
	return cell.N-1 < length && data[cell.From] > ' '
}

// form returns what the file says about the type of a cell.
func (c *base) form(cell Cell) textvalue.Form {
	switch {
	case !c.rules.JSON:
		return textvalue.Untyped
	case cell.N&Quoted != 0:
		return textvalue.Text
	}
	return textvalue.Typed
}

func (c *base) wrong(b *block, row int, s []byte) {
	b.Fail(row, c.name, textvalue.Wrong(s, c.typ, c.opts.Expected(c.typ)))
}

// fixed is a column of fixed-width values.
type fixed[T any] struct {
	base
	values    []T
	rowHint   int // number of rows to allocate memory for
	parse     func(s []byte) (T, bool)
	usual     usualCells[T]         // may be nil
	canonical func(s []byte) []byte // see textvalue.Options.Canonical
}

// newFixed returns a column whose values are parsed from the usual notation.
func newFixed[T any](b base, parse func([]byte) (T, bool), usual usualCells[T]) *fixed[T] {
	c := &fixed[T]{base: b, parse: parse, canonical: b.opts.Canonical(b.typ)}
	if c.canonical == nil && !b.opts.HasNull() {
		c.usual = usual
	}
	return c
}

func (c *fixed[T]) expect(rows int) { c.rowHint = rows }

func (c *fixed[T]) room(rows int) []T {
	if c.values == nil {
		c.values = blocks.Unzeroed[T](c.rowHint)
	}
	c.rows += rows
	c.values = slices.Grow(c.values, rows)[:c.rows]
	return c.values[c.rows-rows:]
}

func (c *fixed[T]) add(b *block, col int) {
	start := c.rows
	out := c.room(b.Rows)
	cells := b.Cells[col*b.Max:][:len(out)]
	for i := 0; i < len(cells); i++ {
		if c.usual != nil {
			i += c.usual(out[i:], cells[i:], b.data)
			if i == len(cells) {
				break
			}
		}
		var ok bool
		if out[i], ok = c.value(b, i, cells[i]); !ok {
			c.null(start + i)
		}
	}
}

// value converts any cell. It returns false if the cell is null or was rejected.
func (c *fixed[T]) value(b *block, row int, cell Cell) (zero T, _ bool) {
	s, ok := c.text(b, row, cell)
	if !ok || c.opts.IsNull(s) {
		return zero, false
	}
	form, usual := c.form(cell), s
	parse := func(text []byte) (T, bool) {
		usual = text
		if c.canonical != nil && (form != textvalue.Typed || c.typ.Kind.Temporal()) {
			usual = c.canonical(text)
		}
		return c.parse(usual)
	}
	v, ok := parse(s)
	if !ok && c.opts.Strictness != textvalue.Literal && len(bytes.TrimSpace(s)) > 0 {
		trimmed := bytes.TrimSpace(s)
		if v, ok = parse(trimmed); !ok && c.typ.Kind.Numeric() && !c.rules.JSON {
			v, ok = parse(signFirst(whole(trimmed, c.typ.Kind)))
		} else if !ok && c.typ.Kind == record.Timestamp && len(trimmed) <= len("2024-12-31") { // a day is its midnight
			v, ok = parse(append(bytes.Clone(trimmed), " 00:00:00"...))
		} else if !ok && c.typ.Kind == record.TimestampTZ {
			v, ok = parse(joinZone(trimmed))
		}
	}
	switch {
	case ok && c.opts.Strictness.Allows(&c.typ, usual, form):
		return v, true
	case ok:
		b.Fail(row, c.name, textvalue.Changed(s, c.typ))
	case len(b.null) == 0 || cell.N&Quoted != 0 || !bytes.Equal(bytes.TrimSpace(s), b.null): // with spaces around it
		c.wrong(b, row, s)
	}
	return zero, false
}

// joinZone returns an instant such as 2024-12-31 23:59:58 +0100, or one that ends with UTC, without the blank.
func joinZone(s []byte) []byte {
	i := bytes.LastIndexByte(s, ' ')
	if i < 0 || i+1 == len(s) {
		return s
	}
	switch zone := s[i+1:]; {
	case string(zone) == "UTC", string(zone) == "GMT":
		return append(bytes.Clone(s[:i]), 'Z')
	case zone[0] == '+', zone[0] == '-':
		return append(bytes.Clone(s[:i]), zone...)
	}
	return s
}

// whole returns an integer without the fraction .0 or .00, as pandas writes it in columns with missing values. More zeros
// may be a group of thousands.
func whole(s []byte, kind record.Kind) []byte {
	for _, zeros := range []string{".0", ".00"} {
		if n := len(s) - len(zeros); kind.Integer() && n > 0 && string(s[n:]) == zeros {
			return s[:n]
		}
	}
	return s
}

// signFirst returns a number such as 12.50-, as SAP writes it, with the sign at the start.
func signFirst(s []byte) []byte {
	if n := len(s) - 1; s[n] == '-' && s[0] != '-' {
		return append([]byte{'-'}, s[:n]...)
	}
	return s
}

func (c *fixed[T]) build() arrow.Array {
	var zero T
	size := int(unsafe.Sizeof(zero))
	raw := unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(c.values))), len(c.values)*size)
	c.rowHint, c.values = c.rows+c.rows/8, nil
	return c.data(nil, memory.NewBufferBytes(raw))
}

// newColumn returns the column for a type.
func newColumn(name string, t record.Type, rules *Rules, opts textvalue.Options) column {
	b := base{name: name, typ: t, rules: rules, opts: opts}
	switch t.Kind {
	case record.TinyInt:
		return newInts[int8](b)
	case record.SmallInt:
		return newInts[int16](b)
	case record.Int:
		return newInts[int32](b)
	case record.BigInt:
		return newInts[int64](b)
	case record.Float:
		return newFixed(b, textvalue.ParseFloat, nil)
	case record.Double:
		return newFixed(b, textvalue.ParseDouble, usualDoubles(rules, opts.Strictness))
	case record.Decimal:
		return newFixed(b, func(s []byte) (decimal128.Num, bool) { return textvalue.ParseDecimal(s, t.Precision, t.Scale) }, usualDecimals(rules, t))
	case record.Date:
		return newFixed(b, textvalue.ParseDate, usualDates)
	case record.Timestamp, record.TimestampTZ:
		return newFixed(b, func(s []byte) (int64, bool) { return textvalue.ParseTimestamp(s, t) }, usualTimestamps(t))
	case record.String:
		return &texts{base: b}
	}
	out := &built{base: b, builder: array.NewBuilder(memory.DefaultAllocator, t.Arrow())}
	out.json = rules.JSON
	if out.json {
		out.append = textvalue.JSONPart(t, opts)
	} else {
		out.append = textvalue.Appender(t, opts)
		out.truths = t.Kind == record.Boolean && opts.Canonical(t) == nil && opts.Strictness != textvalue.Literal
	}
	return out
}

func newInts[T int8 | int16 | int32 | int64](b base) column {
	return newFixed(b, parseInt[T](b.rules), usualInts[T](b.rules))
}

func parseInt[T int8 | int16 | int32 | int64](rules *Rules) func(s []byte) (T, bool) {
	parse := textvalue.ParseInt
	if rules.JSON {
		parse = textvalue.ParseJSONInt
	}
	return func(s []byte) (T, bool) {
		v, ok := parse(s)
		return T(v), ok && int64(T(v)) == v
	}
}
