package verify

import (
	"bytes"
	"hash/maphash"
	"slices"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/convert"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// logicalOf returns a table with its usual types and the kind of its database if source reads it verbatim, otherwise table and "".
func logicalOf(source plugin.Source, table *record.Schema) (*record.Schema, string) {
	if v, ok := source.(plugin.Verbatim); ok {
		if logical, system := v.Logical(table.Table()); logical != nil {
			return logical, system
		}
	}
	return table, ""
}

// readVerbatim asks source how to interpret the columns of a table.
func (s *side) readVerbatim(source plugin.Source, table *record.Schema) {
	v, ok := source.(plugin.Verbatim)
	if !ok {
		return
	}
	for i, at := range s.index {
		s.literals[i] = v.Literals(table.Columns[at])
	}
}

func (t *Table) noteRounding(own, other record.Column) {
	if rounded(own.Type, other.Type) && !slices.Contains(t.result.Rounded, own.Name) {
		t.result.Rounded = append(t.result.Rounded, own.Name)
	}
}

// compareByMeaning changes the hashing of columns that are read verbatim where equal values may have different texts: 12.5 and
// 12.50 in columns of different types, or an instant in different time zones. source and target have the usual types.
func (t *Table) compareByMeaning(source, target *record.Schema) {
	for i := range t.columns {
		own, other := source.Columns[t.source.index[i]], target.Columns[t.target.index[i]]
		if t.compareLiterals(i, own, other) {
			continue
		}
		a, b := t.source.types[i], t.target.types[i]
		if a.Kind == own.Type.Kind && b.Kind == other.Type.Kind || own.Source == other.Source && own.Type.Kind != record.TimestampTZ {
			continue
		}
		t.noteRounding(own, other)
		switch {
		case numeric(own.Type) && numeric(other.Type):
			bits := floatBits(own.Type, other.Type)
			t.source.hash[i], t.target.hash[i] = numerals(a, bits), numerals(b, bits)
		case own.Type.Kind.Temporal() && other.Type.Kind.Temporal():
			t.source.hash[i], t.target.hash[i] = parsed(a, own.Type, other.Type), parsed(b, other.Type, own.Type)
		}
	}
}

// numerals hashes numbers of any size by their digits, or as floating-point numbers if bits is not 0.
func numerals(t record.Type, bits int) hashing {
	print := convert.Printer(t, convert.Options{})
	if t.Kind == record.Boolean {
		value := integer(t)
		print = func(text []byte, col arrow.Array, i int) []byte { return strconv.AppendInt(text, value(col, i), 10) }
	}
	return func(col arrow.Array, rows []uint64) {
		var text []byte
		eachValue(func(col arrow.Array, i int) uint64 {
			text = print(text[:0], col, i)
			if bits > 0 {
				if v, err := strconv.ParseFloat(string(text), bits); err == nil {
					text = strconv.AppendFloat(text[:0], v, 'f', -1, bits)
				}
			} else if bytes.IndexByte(text, '.') >= 0 {
				text = bytes.TrimSuffix(bytes.TrimRight(text, "0"), []byte("."))
			}
			return maphash.Bytes(seed, text)
		})(col, rows)
	}
}

// parsed hashes a column that is read as type read like one of type own. Texts that own cannot hold, such as infinity, stay texts.
func parsed(read, own, other record.Type) hashing {
	hash := hashingOf(own, other)
	if read.Kind != record.String {
		return hash
	}
	add := convert.Appender(own, convert.Options{})
	return func(col arrow.Array, rows []uint64) {
		b := array.NewBuilder(memory.DefaultAllocator, own.Arrow())
		defer b.Release()
		for i := range rows {
			if col.IsNull(i) {
				b.AppendNull()
			} else if text := col.(*array.String).Value(i); add(b, []byte(text)) != nil {
				rows[i] = mix(rows[i], maphash.String(seed, text))
				if b.Len() == i {
					b.AppendNull()
				}
			}
		}
		values := b.NewArray()
		defer values.Release()
		hash(values, rows)
	}
}
