package handover

import "slices"

// This file reads the stream format of the Java Object Serialization Specification. A value is nil, an int64 for any
// primitive, a string (also for an enum constant), a []byte, an *object (also for an array), or a *class.

// The type codes of the stream.
const (
	tcNull          = 0x70
	tcReference     = 0x71
	tcClassDesc     = 0x72
	tcObject        = 0x73
	tcString        = 0x74
	tcArray         = 0x75
	tcClass         = 0x76
	tcBlockData     = 0x77
	tcEndBlockData  = 0x78
	tcBlockDataLong = 0x7a
	tcLongString    = 0x7c
	tcEnum          = 0x7e
)

// The flags of a class.
const (
	scWriteMethod    = 1
	scExternalizable = 4
	scBlockData      = 8
)

const (
	streamHeader = 0xaced0005
	firstHandle  = 0x7e0000
)

var primitiveSizes = map[byte]uint64{'B': 1, 'Z': 1, 'C': 2, 'S': 2, 'I': 4, 'F': 4, 'J': 8, 'D': 8}

type class struct {
	name   string
	flags  uint64
	fields []field
	super  *class
}

type field struct {
	kind byte
	name string
}

type object struct {
	class  string // without its package
	fields map[string]any
	items  []any // the elements of an array, or the objects that a class has written itself, as collections do
}

// javaStream is one serialized object. After an error, all reads return zero values.
type javaStream struct {
	*parser
	rest    []byte
	handles []any
	depth   int
}

// deserialize returns the object in data.
func (p *parser) deserialize(data []byte) *object {
	s := &javaStream{parser: p, rest: data}
	if s.uint(4) != streamHeader {
		p.fail("a state is not a serialized Java object")
	}
	v := s.value()
	if len(s.rest) > 0 {
		p.fail("a state continues after its end")
	}
	return p.object(v)
}

func (s *javaStream) take(n uint64) []byte {
	if n > uint64(len(s.rest)) {
		s.fail("a state is truncated")
	}
	if s.err != nil {
		return nil
	}
	taken := s.rest[:n]
	s.rest = s.rest[n:]
	return taken
}

func (s *javaStream) uint(size uint64) (n uint64) {
	for _, b := range s.take(size) {
		n = n<<8 | uint64(b)
	}
	return n
}

// utf reads a string. Java's encoding is UTF-8, except for NUL and the supplementary planes, whose names then match nothing.
func (s *javaStream) utf() string { return string(s.take(s.uint(2))) }

func (s *javaStream) register(v any) any {
	s.handles = append(s.handles, v)
	return v
}

func (s *javaStream) value() any {
	s.depth++
	defer func() { s.depth-- }()
	if s.depth > maxDepth {
		s.fail("a state is nested too deeply")
	}
	s.spend(1)
	switch code := s.uint(1); code {
	case tcNull:
	case tcReference:
		if handle := s.uint(4) - firstHandle; handle < uint64(len(s.handles)) {
			return s.handles[handle]
		}
		s.fail("a state refers to an object that it lacks")
	case tcString:
		return s.register(s.utf())
	case tcLongString:
		return s.register(string(s.take(s.uint(8))))
	case tcClassDesc:
		return s.classDescription()
	case tcClass:
		return s.register(s.class())
	case tcEnum:
		s.class()
		handle := len(s.handles)
		s.register(nil)
		name := s.value()
		s.handles[handle] = name
		return name
	case tcArray:
		return s.array()
	case tcObject:
		return s.instance()
	default:
		s.fail("a state has the unknown type code %#x", code)
	}
	return nil
}

func (s *javaStream) class() *class {
	c, ok := s.value().(*class)
	if !ok {
		s.fail("an object has no class")
		return &class{}
	}
	return c
}

func (s *javaStream) classDescription() *class {
	c := &class{name: simpleName(s.utf())}
	s.take(8) // serialVersionUID
	handle := len(s.handles)
	s.register(nil) // until it is complete, so that no class extends itself
	c.flags = s.uint(1)
	for n := s.uint(2); n > 0 && s.spend(1); n-- {
		f := field{kind: byte(s.uint(1))}
		f.name = s.utf()
		if primitiveSizes[f.kind] == 0 {
			s.value() // the name of its type
		}
		c.fields = append(c.fields, f)
	}
	s.annotation()
	c.super, _ = s.value().(*class)
	s.handles[handle] = c
	return c
}

func (s *javaStream) valueOfKind(kind byte) any {
	size := primitiveSizes[kind]
	if size == 0 {
		return s.value()
	}
	s.spend(1)
	unused := 64 - 8*size
	return int64(s.uint(size)<<unused) >> unused
}

func (s *javaStream) array() any {
	name := s.class().name
	if name == "[B" {
		return s.register(s.take(s.uint(4)))
	}
	kind := byte('L')
	if len(name) == 2 && name[0] == '[' {
		kind = name[1]
	}
	array := &object{class: arrayClass}
	s.register(array)
	for n := s.uint(4); n > 0 && s.err == nil; n-- {
		array.items = append(array.items, s.valueOfKind(kind))
	}
	return array
}

func (s *javaStream) instance() *object {
	own := s.class()
	o := &object{class: own.name, fields: map[string]any{}}
	s.register(o)
	if own.flags&scExternalizable != 0 {
		if own.flags&scBlockData == 0 {
			s.fail("class %.80q has a format of its own", own.name)
		}
		o.items = s.annotation()
		return o
	}
	var lineage []*class
	for c := own; c != nil && s.spend(1); c = c.super {
		lineage = append(lineage, c)
	}
	for _, c := range slices.Backward(lineage) {
		for _, f := range c.fields {
			if s.err != nil {
				return o
			}
			o.fields[f.name] = s.valueOfKind(f.kind)
		}
		if c.flags&scWriteMethod != 0 {
			o.items = append(o.items, s.annotation()...)
		}
	}
	return o
}

// annotation returns the objects up to the end of a block, without the primitive data between them.
func (s *javaStream) annotation() (items []any) {
	for s.err == nil {
		before := s.rest
		switch s.uint(1) {
		case tcEndBlockData:
			return items
		case tcBlockData:
			s.take(s.uint(1))
		case tcBlockDataLong:
			s.take(s.uint(4))
		default:
			s.rest = before
			items = append(items, s.value())
		}
	}
	return nil
}
