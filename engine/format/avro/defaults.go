package avro

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	arrays "github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/columnar"
)

var _ columnar.Evolving = (*file)(nil)

// Aliases implements columnar.Evolving.
func (f *file) Aliases(column int) []string { return f.top.fields[column].aliases }

// Default implements columnar.Evolving. The value is encoded and read like those of the rows, which applies its logical type.
func (f *file) Default(column int) arrow.Array {
	field := f.top.fields[column]
	data, ok := field.node.appendDefault(nil, field.preset, 0)
	if field.preset == nil || !ok {
		return nil
	}
	b := arrays.NewBuilder(memory.DefaultAllocator, f.fields[column].Type)
	defer b.Release()
	var m message
	m.reset(data)
	if err := field.node.reader(b)(&m); err != nil { // such as "" for a UUID
		return nil
	}
	return b.NewArray()
}

// appendDefault appends the encoding of a default that the schema's parser has returned. ok is false if it has another type than n.
func (n *node) appendDefault(dst []byte, value any, depth int) (_ []byte, ok bool) {
	if depth > maxTypeDepth || len(dst) > maxTypes { // the defaults of a record's fields may contain the record
		return nil, false
	}
	if n.kind == unionKind {
		for i, member := range n.members {
			if out, ok := member.appendDefault(binary.AppendVarint(dst, int64(i)), value, depth+1); ok {
				return out, true
			}
		}
		return nil, false
	}
	switch v := value.(type) {
	case bool:
		if v {
			return append(dst, 1), n.kind == booleanKind
		}
		return append(dst, 0), n.kind == booleanKind
	case int32:
		return binary.AppendVarint(dst, int64(v)), n.name == "int"
	case int64:
		return binary.AppendVarint(dst, v), n.name == "long"
	case float32:
		return binary.LittleEndian.AppendUint32(dst, math.Float32bits(v)), n.kind == floatKind
	case float64:
		return binary.LittleEndian.AppendUint64(dst, math.Float64bits(v)), n.kind == doubleKind
	case string:
		if i := slices.Index(n.symbols, v); i >= 0 {
			return binary.AppendVarint(dst, int64(i)), true
		}
		return appendSized(dst, v), n.name == "string"
	case []byte:
		if n.kind == fixedKind {
			return append(dst, v...), len(v) == n.size
		}
		return appendSized(dst, string(v)), n.name == "bytes"
	case []any:
		ok = n.kind == arrayKind
		for i := 0; ok && i < len(v); i++ { // each element is a block
			dst, ok = n.inner.appendDefault(binary.AppendVarint(dst, 1), v[i], depth+1)
		}
		return append(dst, 0), ok
	case map[string]any:
		return n.appendDefaultMembers(dst, v, depth+1)
	}
	return dst, value == nil && n.kind == nullKind
}

// appendDefaultMembers is appendDefault for a map or a record.
func (n *node) appendDefaultMembers(dst []byte, members map[string]any, depth int) (_ []byte, ok bool) {
	if n.kind == mappingKind {
		for _, key := range slices.Sorted(maps.Keys(members)) {
			if dst, ok = n.inner.appendDefault(appendSized(binary.AppendVarint(dst, 1), key), members[key], depth); !ok {
				return nil, false
			}
		}
		return append(dst, 0), true
	}
	for _, f := range n.fields {
		value, given := members[f.name]
		if !given {
			value = f.preset
		}
		if dst, ok = f.node.appendDefault(dst, value, depth); !ok {
			return nil, false
		}
	}
	return dst, n.kind == recordKind
}

func appendSized(dst []byte, text string) []byte {
	return append(binary.AppendVarint(dst, int64(len(text))), text...)
}
