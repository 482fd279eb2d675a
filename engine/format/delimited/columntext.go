package delimited

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/codec/blocks"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// texts is a STRING column.
type texts struct {
	base
	offsets           []int32
	values            []byte
	byteHint, rowHint int // bytes and rows to allocate memory for
}

func (c *texts) expect(rows int) {
	scaled := c.byteHint * (rows + rows/8) / max(c.rowHint, 1)
	c.byteHint = min(scaled, max(c.byteHint, textSize)) // a few rows say little about many
	c.rowHint = rows
}

func (c *texts) add(b *block, col int) {
	if c.offsets == nil {
		c.offsets = make([]int32, 1, c.rowHint+1)
		c.values = blocks.Unzeroed[byte](c.byteHint)
	}
	start := c.rows
	c.rows += b.Rows
	c.offsets = slices.Grow(c.offsets, b.Rows)[:c.rows+1]
	values := c.values
	ends := c.offsets[start+1:]
	json := c.rules.JSON
	embedded := json && c.opts.AsJSON()
	cells := b.Cells[col*b.Max:][:b.Rows]
	for i := 0; i < len(cells); i++ {
		if embedded && cells[i].N != 0 {
			values = textvalue.CompactJSON(values, jsonText(b.data, cells[i]))
			ends[i] = int32(len(values))
			continue
		}
		var n int
		if !embedded {
			values, n = usualTexts(values, ends[i:], cells[i:], b.data, json)
		}
		i += n
		if i == len(cells) {
			break
		}
		cell := cells[i]
		if s, ok := c.text(b, i, cell); !ok {
			c.null(start + i)
		} else if json && cell.N&Quoted == 0 {
			values, _ = textvalue.JSONScalar(values, s, c.typ)
			if c.opts.Strictness == textvalue.Literal {
				b.Fail(i, c.name, advice.Errorf("%.60s is not a JSON string", advice.Value(s)))
			}
		} else {
			values = append(values, s...)
		}
		ends[i] = int32(len(values))
	}
	c.values = values
	if b.valid {
		return
	}
	for i := range b.Rows {
		if s := c.values[c.offsets[start+i]:c.offsets[start+i+1]]; !utf8.Valid(s) {
			b.Fail(i, c.name, notUTF8(s))
		}
	}
}

// jsonText returns the JSON value of a cell that is not null, with the quotes of a string.
func jsonText(data []byte, cell Cell) []byte {
	if cell.N&Quoted != 0 {
		return data[cell.From-1 : cell.From+cell.N&length+1]
	}
	return data[cell.From : cell.From+cell.N&length]
}

func (c *texts) build() arrow.Array {
	if c.offsets == nil {
		c.offsets = make([]int32, 1)
	}
	c.byteHint = min(len(c.values)+len(c.values)/8, longRow) // a long row does not say that others follow
	c.rowHint = c.rows + c.rows/8
	raw := arrow.Int32Traits.CastToBytes(c.offsets)
	a := c.data(nil, memory.NewBufferBytes(raw), memory.NewBufferBytes(c.values))
	c.offsets, c.values = nil, nil
	return a
}

// built is a column that uses an Arrow builder, for rare and nested types.
type built struct {
	base
	builder array.Builder
	append  textvalue.Append
	json    bool
	truths  bool // words such as t and yes mean true
}

func (c *built) add(b *block, col int) {
	for i, cell := range b.Cells[col*b.Max:][:b.Rows] {
		c.addCell(b, i, cell)
	}
}

func (c *built) addCell(b *block, i int, cell Cell) {
	var s []byte
	if c.json && cell.N != 0 {
		s = jsonText(b.data, cell) // a nested type must see the quotes, to reject the value
	} else if t, ok := c.text(b, i, cell); ok {
		s = t
		if c.typ.Kind == record.Boolean || c.typ.Kind.Temporal() {
			s = bytes.TrimSpace(t)
		}
		switch {
		case c.truths:
			s = truth(s)
		case c.typ.Kind == record.Time && c.opts.Strictness != textvalue.Literal && len(s) > 1 && s[1] == ':': // 9:05
			s = append([]byte{'0'}, s...)
		}
	} else {
		c.builder.AppendNull()
		return
	}
	if err := c.append(c.builder, s); err != nil {
		b.Fail(i, c.name, err)
	}
}

// truth returns true or false for other words that mean the same, such as t, which PostgreSQL writes.
func truth(s []byte) []byte {
	switch string(bytes.ToLower(s)) {
	case "t", "yes", "y", "1":
		return []byte("true")
	case "f", "no", "n", "0":
		return []byte("false")
	}
	return s
}

func (c *built) build() arrow.Array { return c.builder.NewArray() }

func notUTF8(s []byte) error {
	for i := 0; i < len(s); {
		r, n := utf8.DecodeRune(s[i:])
		if r == utf8.RuneError && n == 1 {
			err := advice.Errorf("byte %d of the value, 0x%02x, is not UTF-8", i+1, advice.Value(s[i]))
			return advice.Add(err, "name the file's encoding %s, such as windows-1252", InEncoding)
		}
		i += n
	}
	return nil
}
