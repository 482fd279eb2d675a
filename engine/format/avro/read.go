package avro

import (
	"errors"

	"github.com/apache/arrow-go/v18/arrow"
	arrays "github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/foundation/advice"
)

// read appends the next value of a message to a builder. It appends one value even if it returns an error, so that builders stay in step.
type read func(m *message) error

// reader returns how to read values of n into b, which has the type of arrowType.
func (n *node) reader(b arrays.Builder) read {
	if n.kind == unionKind {
		if only := n.withoutNull(); only != nil {
			return n.optional(b, only.reader(b))
		}
	}
	switch b := b.(type) {
	case *arrays.NullBuilder:
		return func(*message) error {
			b.AppendNull()
			return nil
		}
	case *arrays.BooleanBuilder:
		return func(m *message) error {
			v, err := m.boolean()
			b.Append(v)
			return err
		}
	case *arrays.Float32Builder:
		return func(m *message) error {
			v, err := m.float()
			b.Append(v)
			return err
		}
	case *arrays.Float64Builder:
		return func(m *message) error {
			v, err := m.double()
			b.Append(v)
			return err
		}
	case *arrays.Int32Builder:
		return small(b)
	case *arrays.Date32Builder:
		return small(b)
	case *arrays.Time32Builder:
		return small(b)
	case *arrays.Int64Builder:
		return func(m *message) error {
			v, err := m.long()
			b.Append(v)
			return err
		}
	case *arrays.Time64Builder:
		return func(m *message) error {
			v, err := m.long()
			b.Append(arrow.Time64(v))
			return err
		}
	case *arrays.TimestampBuilder:
		return func(m *message) error {
			v, err := m.long()
			b.Append(arrow.Timestamp(v))
			return err
		}
	case *arrays.Decimal128Builder:
		return n.decimal(b)
	case *arrays.StringBuilder:
		return n.text(b)
	case *arrays.BinaryBuilder:
		return func(m *message) error {
			v, err := n.content(m)
			b.Append(v)
			return err
		}
	case *arrays.MapBuilder:
		return n.mapping(b)
	case *arrays.ListBuilder:
		element := n.inner.reader(b.ValueBuilder())
		return func(m *message) error {
			b.Append(true)
			return n.elements(m, func(int) error { return element(m) })
		}
	}
	return n.row(b.(*arrays.StructBuilder))
}

// optional reads a union of null and one other type.
func (n *node) optional(b arrays.Builder, value read) read {
	return func(m *message) error {
		i, err := m.choice("type", len(n.members))
		if err != nil || n.members[i].kind == nullKind {
			b.AppendNull()
			return err
		}
		return value(m)
	}
}

func small[T ~int32](b interface{ Append(T) }) read {
	return func(m *message) error {
		v, err := m.long()
		if err == nil && int64(int32(v)) != v {
			err = advice.Errorf("%d is out of range for an int", advice.Value(v))
		}
		b.Append(T(v))
		return err
	}
}

// content reads the bytes of a bytes, string or fixed.
func (n *node) content(m *message) ([]byte, error) {
	if n.kind == fixedKind {
		return m.take(n.size)
	}
	return m.bytes()
}

func (n *node) decimal(b *arrays.Decimal128Builder) read {
	return func(m *message) error {
		v, err := n.content(m)
		if err != nil {
			b.AppendEmptyValue()
			return err
		}
		d, ok := decimalOf(v)
		ok = ok && d.FitsInPrecision(int32(min(n.precision, maxDigits)))
		if !ok {
			err = advice.Errorf("a decimal of %d bytes has more than %d digits", len(v), advice.Plain(min(n.precision, maxDigits)))
		}
		b.Append(d)
		return err
	}
}

// decimalOf reads a two's complement number, the highest byte first.
func decimalOf(v []byte) (decimal128.Num, bool) {
	if len(v) == 0 {
		return decimal128.Num{}, true
	}
	sign := byte(int8(v[0]) >> 7)
	for len(v) > 16 && v[0] == sign {
		v = v[1:]
	}
	if len(v) > 16 || byte(int8(v[0])>>7) != sign {
		return decimal128.Num{}, false
	}
	hi, lo := int64(int8(sign)), uint64(int64(int8(sign)))
	for _, c := range v {
		hi, lo = hi<<8|int64(lo>>56), lo<<8|uint64(c)
	}
	return decimal128.New(hi, lo), true
}

// text reads strings, and whatever else is held as text.
func (n *node) text(b *arrays.StringBuilder) read {
	if n.kind == bytesKind && n.logical != "duration" && !n.printsDecimal() {
		return func(m *message) error {
			v, err := m.bytes()
			b.BinaryBuilder.Append(v)
			return err
		}
	}
	var text []byte
	return func(m *message) (err error) {
		value := n
		if n.kind == unionKind {
			i, err := m.choice("type", len(n.members))
			if err != nil || n.members[i].kind == nullKind {
				b.AppendNull()
				return err
			}
			value = n.members[i]
		}
		switch value.kind {
		case bytesKind, fixedKind, enumKind:
			text, err = value.appendText(text[:0], m)
		default:
			text, err = n.appendBranch(text[:0], m, value)
		}
		b.BinaryBuilder.Append(text)
		return err
	}
}

func (n *node) mapping(b *arrays.MapBuilder) read {
	keys := b.KeyBuilder().(*arrays.StringBuilder)
	value := n.inner.reader(b.ItemBuilder())
	return func(m *message) error {
		b.Append(true)
		return n.elements(m, func(int) error {
			k, err := m.bytes()
			keys.BinaryBuilder.Append(k)
			if err != nil {
				b.ItemBuilder().AppendNull()
				return err
			}
			return value(m)
		})
	}
}

func (n *node) row(b *arrays.StructBuilder) read {
	fields := make([]read, len(n.fields))
	for i, f := range n.fields {
		fields[i] = f.node.reader(b.FieldBuilder(i))
	}
	return func(m *message) error {
		b.Append(true)
		for i, f := range fields {
			if err := f(m); err != nil {
				for rest := i + 1; rest < len(fields); rest++ {
					b.FieldBuilder(rest).AppendNull()
				}
				return inField(n.fields[i].name, err)
			}
		}
		return nil
	}
}

// fieldError is an error in a field; names nest.
type fieldError struct {
	path string
	error
}

func (e fieldError) Unwrap() error { return e.error }
func (e fieldError) Error() string { return e.Parts().Error() }

// Parts implements advice.Structured.
func (e fieldError) Parts() *advice.Message {
	return advice.New("field %q: %w", advice.Field(e.path), e.error)
}

func inField(name string, err error) error {
	if inner, ok := errors.AsType[fieldError](err); ok {
		return fieldError{name + "." + inner.path, inner.error}
	}
	return fieldError{name, err}
}
