package avro

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	arrays "github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/foundation/advice"
)

// write appends value i of an array, which has the type that columns have for the node. The value is not null.
type write func(dst []byte, a arrow.Array, i int) ([]byte, error)

var errNull = advice.Errorf("the value is null, but its type in the Avro schema does not allow null")

// writer returns how to write values of n that may be null. outer are the types around it.
func (n *node) writer(outer ...*node) (write, error) {
	only := n.withoutNull()
	if slices.Contains(outer, only) {
		return nil, fmt.Errorf("%s is recursive in the Avro schema, which a table cannot represent", only.name)
	}
	if only == nil {
		return nil, errors.New("the Avro schema has a union of several types; only unions of null and one type can be written")
	}
	value, err := only.valueWriter(append(slices.Clone(outer), only))
	if err != nil {
		return nil, err
	}
	if n.kind != unionKind {
		if n.kind == nullKind {
			return value, nil
		}
		return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
			if a.IsNull(i) {
				return dst, errNull
			}
			return value(dst, a, i)
		}, nil
	}
	none := slices.IndexFunc(n.members, func(m *node) bool { return m.kind == nullKind })
	some := slices.Index(n.members, only)
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		switch {
		case !a.IsNull(i) && some >= 0:
			return value(binary.AppendVarint(dst, int64(some)), a, i)
		case none < 0:
			return dst, errNull
		}
		return binary.AppendVarint(dst, int64(none)), nil
	}, nil
}

func (n *node) valueWriter(outer []*node) (write, error) {
	switch n.kind {
	case nullKind:
		return func(dst []byte, _ arrow.Array, _ int) ([]byte, error) { return dst, nil }, nil
	case booleanKind:
		return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
			if a.(*arrays.Boolean).Value(i) {
				return append(dst, 1), nil
			}
			return append(dst, 0), nil
		}, nil
	case integerKind:
		return n.integerWriter(), nil
	case floatKind:
		return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
			return binary.LittleEndian.AppendUint32(dst, math.Float32bits(a.(*arrays.Float32).Value(i))), nil
		}, nil
	case doubleKind:
		return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
			return binary.LittleEndian.AppendUint64(dst, math.Float64bits(a.(*arrays.Float64).Value(i))), nil
		}, nil
	case bytesKind, fixedKind, enumKind:
		return n.contentWriter()
	case arrayKind:
		return n.listWriter(outer)
	case mappingKind:
		return n.mapWriter(outer)
	}
	return n.rowWriter(outer)
}

func (n *node) integerWriter() write {
	unit := int64(1) // of the column in one of the schema
	if strings.HasSuffix(n.logical, "-millis") {
		unit = 1000
	}
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		var v int64
		switch a := a.(type) {
		case *arrays.Int32:
			v = int64(a.Value(i))
		case *arrays.Int64:
			v = a.Value(i)
		case *arrays.Date32:
			v = int64(a.Value(i))
		case *arrays.Time64:
			v = int64(a.Value(i))
		case *arrays.Timestamp:
			v = int64(a.Value(i))
		}
		if unit > 1 {
			if v < 0 {
				v -= unit - 1 // round down
			}
			v /= unit
		}
		return binary.AppendVarint(dst, v), nil
	}
}

func (n *node) contentWriter() (write, error) {
	switch {
	case n.kind == enumKind:
		index := make(map[string]int64, len(n.symbols))
		for i, s := range n.symbols {
			index[s] = int64(i)
		}
		return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
			text := a.(*arrays.String).Value(i)
			at, ok := index[text]
			if !ok {
				return dst, advice.Errorf("%q is not a symbol of %s: %s",
					advice.Value(text), advice.Plain(n.name), advice.Plain(strings.Join(n.symbols, ", ")))
			}
			return binary.AppendVarint(dst, at), nil
		}, nil
	case n.logical == "decimal" && n.scale <= maxDigits:
		return n.decimalWriter(), nil
	case n.kind == fixedKind && n.logical != "":
		return nil, fmt.Errorf("the Avro schema has %s, a %s in %d bytes, which cannot be written", n.name, n.logical, n.size)
	}
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		var v []byte
		switch a := a.(type) {
		case *arrays.String:
			text := a.Value(i)
			return append(binary.AppendVarint(dst, int64(len(text))), text...), nil
		case *arrays.Binary:
			v = a.Value(i)
		}
		if n.kind != fixedKind {
			dst = binary.AppendVarint(dst, int64(len(v)))
		} else if len(v) != n.size {
			return dst, advice.Errorf("the value has %d bytes; %s has %d", len(v), advice.Plain(n.name), advice.Plain(n.size))
		}
		return append(dst, v...), nil
	}, nil
}

// decimalWriter writes two's complement numbers, the highest byte first: as few bytes as possible, or those of a fixed.
func (n *node) decimalWriter() write {
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		v := a.(*arrays.Decimal128).Value(i)
		size := bytesOf(v)
		if n.kind == bytesKind {
			dst = binary.AppendVarint(dst, int64(size))
		} else if size > n.size {
			return dst, advice.Errorf("%s needs %d bytes; %s has %d",
				advice.Value(v.ToString(int32(n.scale))), advice.Value(size), advice.Plain(n.name), advice.Plain(n.size))
		} else {
			size = n.size
		}
		for at := size - 1; at >= 0; at-- {
			dst = append(dst, byteOf(v, at))
		}
		return dst, nil
	}
}

// byteOf returns byte i of a decimal, counted from the lowest.
func byteOf(v decimal128.Num, i int) byte {
	switch {
	case i < 8:
		return byte(v.LowBits() >> (8 * i))
	case i < 16:
		return byte(v.HighBits() >> (8 * (i - 8)))
	}
	return byte(v.HighBits() >> 63)
}

// bytesOf is the number of bytes that a decimal needs, sign included.
func bytesOf(v decimal128.Num) int {
	size := 16
	for size > 1 && byteOf(v, size-1) == byte(int8(byteOf(v, size-2))>>7) {
		size--
	}
	return size
}

func (n *node) listWriter(outer []*node) (write, error) {
	element, err := n.inner.writer(outer...)
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		var err error
		l := a.(arrays.ListLike)
		from, to := l.ValueOffsets(i)
		if from == to {
			return append(dst, 0), nil
		}
		dst = binary.AppendVarint(dst, to-from)
		for values := l.ListValues(); from < to; from++ {
			if dst, err = element(dst, values, int(from)); err != nil {
				return dst, err
			}
		}
		return append(dst, 0), nil
	}, err
}

func (n *node) mapWriter(outer []*node) (write, error) {
	value, err := n.inner.writer(outer...)
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		var err error
		m := a.(*arrays.Map)
		from, to := m.ValueOffsets(i)
		if from == to {
			return append(dst, 0), nil
		}
		dst = binary.AppendVarint(dst, to-from)
		keys, items := m.Keys().(*arrays.String), m.Items()
		for ; from < to; from++ {
			key := keys.Value(int(from))
			dst = append(binary.AppendVarint(dst, int64(len(key))), key...)
			if dst, err = value(dst, items, int(from)); err != nil {
				return dst, err
			}
		}
		return append(dst, 0), nil
	}, err
}

func (n *node) rowWriter(outer []*node) (write, error) {
	fields := make([]write, len(n.fields))
	for i, f := range n.fields {
		var err error
		if fields[i], err = f.node.writer(outer...); err != nil {
			return nil, inField(f.name, err)
		}
	}
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		row := a.(*arrays.Struct)
		for at, f := range fields {
			var err error
			if dst, err = f(dst, row.Field(at), i); err != nil {
				return dst, inField(n.fields[at].name, err)
			}
		}
		return dst, nil
	}, nil
}
