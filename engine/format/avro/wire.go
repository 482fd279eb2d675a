package avro

import (
	"encoding/binary"
	"math"

	"seikan/engine/foundation/advice"
)

// message reads the bytes of a message.
type message struct {
	rest  []byte
	size  int
	empty int // elements without bytes that arrays may still have
	depth int
}

const (
	maxEmpty = 1 << 16 // a few bytes could ask for billions of elements that have none
	maxDepth = 500     // of types that contain themselves
)

func (m *message) reset(data []byte) { *m = message{rest: data, size: len(data), empty: maxEmpty} }

// at is the number of bytes read.
func (m *message) at() int { return m.size - len(m.rest) }

var errShort = advice.Errorf("the message is truncated")

// long reads an int or a long.
func (m *message) long() (int64, error) {
	if len(m.rest) > 0 && m.rest[0] < 0x80 {
		v := int64(m.rest[0])
		m.rest = m.rest[1:]
		return v>>1 ^ -(v & 1), nil
	}
	v, n := binary.Varint(m.rest)
	if n > 0 {
		m.rest = m.rest[n:]
		return v, nil
	}
	if n == 0 {
		return 0, errShort
	}
	return 0, advice.Errorf("a number is longer than 64 bits")
}

func (m *message) take(n int) ([]byte, error) {
	if n < 0 || n > len(m.rest) {
		return nil, errShort
	}
	v := m.rest[:n]
	m.rest = m.rest[n:]
	return v, nil
}

// bytes reads bytes or a string.
func (m *message) bytes() ([]byte, error) {
	n, err := m.long()
	switch {
	case err != nil:
		return nil, err
	case n < 0:
		return nil, advice.Errorf("a string has the length %d", advice.Value(n))
	case n > int64(len(m.rest)):
		return nil, advice.Errorf("a string of %d bytes is longer than the rest of the message, %d", advice.Value(n), len(m.rest))
	}
	return m.take(int(n))
}

func (m *message) boolean() (bool, error) {
	v, err := m.take(1)
	if err == nil && v[0] > 1 {
		err = advice.Errorf("a boolean is %d, not 0 or 1", advice.Value(v[0]))
	}
	return err == nil && v[0] == 1, err
}

func (m *message) float() (float32, error) {
	v, err := m.take(4)
	if err != nil {
		return 0, err
	}
	return math.Float32frombits(binary.LittleEndian.Uint32(v)), nil
}

func (m *message) double() (float64, error) {
	v, err := m.take(8)
	if err != nil {
		return 0, err
	}
	return math.Float64frombits(binary.LittleEndian.Uint64(v)), nil
}

// choice reads the index of a type of a union or of a symbol of an enum.
func (m *message) choice(what string, of int) (int, error) {
	v, err := m.long()
	if err == nil && (v < 0 || v >= int64(of)) {
		err = advice.Errorf("%s %d is not one of %d", advice.Plain(what), advice.Value(v), advice.Plain(of))
	}
	return int(v), err
}

// block reads the number of elements that follow; 0 ends the array or map. least is the size of the smallest element.
func (m *message) block(least int) (int, error) {
	n, err := m.long()
	if err == nil && n < 0 {
		n = -n
		_, err = m.long() // size in bytes
	}
	switch {
	case err != nil:
		return 0, err
	case n < 0, least > 0 && n > int64(len(m.rest)/least):
		return 0, advice.Errorf("%d elements do not fit into the rest of the message, %d bytes", advice.Value(uint64(n)), len(m.rest))
	case least == 0:
		if n > int64(m.empty) {
			return 0, advice.Errorf("more than %d elements have no content", maxEmpty)
		}
		m.empty -= int(n)
	}
	return int(n), nil
}

// least is the size of the smallest value.
func (n *node) least() int { return n.leastWithin(0) }

func (n *node) leastWithin(depth int) int {
	switch n.kind {
	case nullKind:
		return 0
	case floatKind:
		return 4
	case doubleKind:
		return 8
	case fixedKind:
		return n.size
	case recordKind:
		if depth > 8 { // less than the truth is fine
			return 0
		}
		sum := 0
		for _, f := range n.fields {
			sum = min(sum+f.node.leastWithin(depth+1), 1<<20)
		}
		return sum
	}
	return 1
}

// skip reads a value that nobody needs.
func (n *node) skip(m *message) error {
	var err error
	switch n.kind {
	case nullKind:
	case booleanKind:
		_, err = m.boolean()
	case integerKind:
		_, err = m.long()
	case floatKind:
		_, err = m.take(4)
	case doubleKind:
		_, err = m.take(8)
	case bytesKind:
		_, err = m.bytes()
	case fixedKind:
		_, err = m.take(n.size)
	case enumKind:
		_, err = m.choice("symbol", len(n.symbols))
	case unionKind:
		i, err := m.choice("type", len(n.members))
		if err != nil {
			return err
		}
		return n.members[i].skip(m)
	case recordKind:
		m.depth++
		if m.depth > maxDepth {
			return errDeep
		}
		defer func() { m.depth-- }()
		for _, f := range n.fields {
			if err := f.node.skip(m); err != nil {
				return err
			}
		}
	case arrayKind, mappingKind:
		return n.elements(m, func(int) error {
			if n.kind == mappingKind {
				if _, err := m.bytes(); err != nil {
					return err
				}
			}
			return n.inner.skip(m)
		})
	}
	return err
}

var errDeep = advice.Errorf("values are nested more than %d levels deep", maxDepth)

// elements calls each for the elements of an array or map.
func (n *node) elements(m *message, each func(i int) error) error {
	least := n.inner.least()
	if n.kind == mappingKind {
		least++
	}
	m.depth++
	if m.depth > maxDepth {
		return errDeep
	}
	defer func() { m.depth-- }()
	for at := 0; ; {
		count, err := m.block(least)
		if err != nil || count == 0 {
			return err
		}
		for range count {
			if err := each(at); err != nil {
				return err
			}
			at++
		}
	}
}
