package orc

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// Field numbers are from orc_proto.proto in the ORC specification, version 1.

// field is a field of a protobuf message: a number or bytes.
type field struct {
	id     protowire.Number
	number uint64
	bytes  []byte
}

var errProto = errors.New("a protobuf message is damaged")

// each calls f for each field of a message.
func each(msg []byte, f func(field) error) error {
	for len(msg) > 0 {
		id, kind, n := protowire.ConsumeTag(msg)
		if n < 0 {
			return errProto
		}
		msg = msg[n:]
		out := field{id: id}
		switch kind {
		case protowire.VarintType:
			out.number, n = protowire.ConsumeVarint(msg)
		case protowire.BytesType:
			out.bytes, n = protowire.ConsumeBytes(msg)
		default:
			n = protowire.ConsumeFieldValue(id, kind, msg)
		}
		if n < 0 {
			return errProto
		}
		msg = msg[n:]
		if err := f(out); err != nil {
			return err
		}
	}
	return nil
}

// list appends the values of a repeated number field, packed or not.
func list(to []uint64, f field) ([]uint64, error) {
	if f.bytes == nil {
		return append(to, f.number), nil
	}
	for b := f.bytes; len(b) > 0; {
		v, n := protowire.ConsumeVarint(b)
		if n < 0 {
			return nil, errProto
		}
		to, b = append(to, v), b[n:]
	}
	return to, nil
}

type postscript struct {
	magic  string
	footer uint64 // its length in bytes
	codec  Codec
	block  uint64 // maximum size of a decompressed chunk
	format []uint64

	metadata      uint64 // its length in bytes
	writerVersion uint64
}

// unfinished is the format of files written by early implementations of version 2.
var unfinished = []uint64{1, 9999}

func parsePostscript(msg []byte) (postscript, error) {
	p := postscript{block: 256 << 10}
	err := each(msg, func(f field) (err error) {
		switch f.id {
		case 1:
			p.footer = f.number
		case 2:
			p.codec = Codec(f.number)
		case 3:
			p.block = f.number
		case 4:
			p.format, err = list(p.format, f)
		case 5:
			p.metadata = f.number
		case 6:
			p.writerVersion = f.number
		case 8000:
			p.magic = string(f.bytes)
		}
		return err
	})
	return p, err
}

// Stripe is a group of rows that can be read independently.
type Stripe struct {
	Rows                        int64
	offset, index, data, footer uint64
}

// Bytes returns the stripe's size in the file.
func (s Stripe) Bytes() int64 { return int64(s.index + s.data + s.footer) }

type footer struct {
	encrypted        []uint64 // IDs of types
	stripes          []Stripe
	types            []typeInfo
	writer, calendar uint64
}

// Numbers of CalendarKind.
const (
	calendarUnknown   = 0
	calendarJulian    = 1 // until 1582-10-04
	calendarGregorian = 2 // for all dates
)

// julian reports whether early dates are in the Julian calendar. This is the default of Java's writers.
func (f footer) julian() bool {
	return f.calendar == calendarJulian || (f.calendar == calendarUnknown && f.writer == 0)
}

func parseFooter(msg []byte) (footer, error) {
	var out footer
	err := each(msg, func(f field) error {
		switch f.id {
		case 3:
			s, err := parseStripe(f.bytes)
			if err != nil {
				return err
			}
			out.stripes = append(out.stripes, s)
		case 4:
			t, err := parseType(f.bytes)
			if err != nil {
				return err
			}
			out.types = append(out.types, t)
		case 9:
			out.writer = f.number
		case 10:
			ids, err := parseEncryption(f.bytes)
			out.encrypted = append(out.encrypted, ids...)
			return err
		case 11:
			out.calendar = f.number
		}
		return nil
	})
	return out, err
}

func parseStripe(msg []byte) (s Stripe, err error) {
	err = each(msg, func(f field) error {
		switch f.id {
		case 1:
			s.offset = f.number
		case 2:
			s.index = f.number
		case 3:
			s.data = f.number
		case 4:
			s.footer = f.number
		case 5:
			s.Rows = int64(f.number)
		}
		return nil
	})
	return s, err
}

// typeInfo is a node in the type tree of a file.
type typeInfo struct {
	kind             kind
	subtypes         []uint64
	names            []string
	precision, scale uint64
	mark             string // see Reader.Mark
	encrypted        bool
}

func parseType(msg []byte) (t typeInfo, err error) {
	err = each(msg, func(f field) (err error) {
		switch f.id {
		case 1:
			t.kind = kind(f.number)
		case 2:
			t.subtypes, err = list(t.subtypes, f)
		case 3:
			t.names = append(t.names, string(f.bytes))
		case 5:
			t.precision = f.number
		case 6:
			t.scale = f.number
		case 7:
			mark, err := parseAttribute(f.bytes)
			t.mark = cmp.Or(t.mark, mark)
			return err
		}
		return err
	})
	return t, err
}

// parseAttribute returns the type that an attribute of Spark or Iceberg gives to a stored integer or binary, or "".
func parseAttribute(msg []byte) (mark string, err error) {
	var key, value string
	err = each(msg, func(f field) error {
		switch f.id {
		case 1:
			key = string(f.bytes)
		case 2:
			value = string(f.bytes)
		}
		return nil
	})
	isTemporal := strings.HasPrefix(value, "interval") || strings.HasPrefix(value, "time")
	switch {
	case key == "spark.sql.catalyst.type" && isTemporal && value != "timestamp":
		return value, err
	case key == "iceberg.long-type" && value == "TIME", key == "iceberg.binary-type" && value == "UUID":
		return strings.ToLower(value), err
	}
	return "", err
}

// parseEncryption returns the IDs of the types whose values are encrypted. The file also has masked values for them.
func parseEncryption(msg []byte) (ids []uint64, err error) {
	err = each(msg, func(variant field) error {
		if variant.id != 3 {
			return nil
		}
		return each(variant.bytes, func(f field) error {
			if f.id == 1 {
				ids = append(ids, f.number)
			}
			return nil
		})
	})
	return ids, err
}

// section is a stream of a stripe.
type section struct {
	kind   streamKind
	column uint64
	length uint64
}

type encoding struct {
	kind       encodingKind
	dictionary uint64 // number of entries
}

type stripeFooter struct {
	sections  []section
	encodings []encoding
	zone      string
}

func parseStripeFooter(msg []byte) (out stripeFooter, err error) {
	err = each(msg, func(f field) error {
		switch f.id {
		case 1:
			var s section
			err := each(f.bytes, func(f field) error {
				switch f.id {
				case 1:
					s.kind = streamKind(f.number)
				case 2:
					s.column = f.number
				case 3:
					s.length = f.number
				}
				return nil
			})
			out.sections = append(out.sections, s)
			return err
		case 2:
			var e encoding
			err := each(f.bytes, func(f field) error {
				switch f.id {
				case 1:
					e.kind = encodingKind(f.number)
				case 2:
					e.dictionary = f.number
				}
				return nil
			})
			out.encodings = append(out.encodings, e)
			return err
		case 3:
			out.zone = string(f.bytes)
		}
		return nil
	})
	return out, err
}

// message builds a protobuf message.
type message []byte

func (m *message) number(id protowire.Number, v uint64) {
	*m = protowire.AppendVarint(protowire.AppendTag(*m, id, protowire.VarintType), v)
}

func (m *message) signed(id protowire.Number, v int64) { m.number(id, protowire.EncodeZigZag(v)) }

func (m *message) double(id protowire.Number, bits uint64) {
	*m = protowire.AppendFixed64(protowire.AppendTag(*m, id, protowire.Fixed64Type), bits)
}

func (m *message) bytes(id protowire.Number, v []byte) {
	*m = protowire.AppendBytes(protowire.AppendTag(*m, id, protowire.BytesType), v)
}

func (m *message) packed(id protowire.Number, v ...uint64) {
	var b []byte
	for _, n := range v {
		b = protowire.AppendVarint(b, n)
	}
	m.bytes(id, b)
}

type kind uint64

// The kinds of types.
const (
	kBoolean kind = iota
	kByte
	kShort
	kInt
	kLong
	kFloat
	kDouble
	kString
	kBinary
	kTimestamp
	kList
	kMap
	kStruct
	kUnion
	kDecimal
	kDate
	kVarchar
	kChar
	kInstant
)

var kindNames = []string{"boolean", "tinyint", "smallint", "int", "bigint", "float", "double", "string", "binary",
	"timestamp", "array", "map", "struct", "uniontype", "decimal", "date", "varchar", "char", "timestamp with local time zone"}

func (k kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return fmt.Sprintf("type kind %d", uint64(k))
}

type streamKind uint64

const (
	present        streamKind = 0
	data           streamKind = 1
	length         streamKind = 2
	dictionaryData streamKind = 3
	secondary      streamKind = 5
	// The following kinds are indexes.
)

type encodingKind uint64

const (
	direct       encodingKind = 0
	dictionaryV1 encodingKind = 1
	directV2     encodingKind = 2
	dictionaryV2 encodingKind = 3
)
