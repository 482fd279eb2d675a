package avro

import (
	"fmt"
	"strings"

	"github.com/twmb/avro"

	"seikan/engine/record"
)

// kind is what a value is on the wire.
type kind uint8

const (
	nullKind kind = iota
	booleanKind
	integerKind // int and long, which have the same form
	floatKind
	doubleKind
	bytesKind // bytes and string
	fixedKind
	enumKind
	arrayKind
	mappingKind
	recordKind
	unionKind
)

// node is a type of a schema. Types that contain themselves are cycles of nodes.
type node struct {
	kind    kind
	name    string // type as in the schema: "int", or the full name of a record, an enum or a fixed
	logical string // logical type, or the semantic type that Kafka Connect and Debezium name; "" for none
	size    int    // bytes of a fixed
	connect string // the name of the type in Kafka Connect, or ""
	mark    string // see markOf
	texts   record.Content
	fields  []field
	inner   *node   // elements of an array, values of a map
	members []*node // types of a union
	symbols []string
	// precision and scale of a decimal
	precision, scale int
	// inFile says that the schema is that of a container file. Instants then have a zone, and a decimal that is read as text has its
	// digits. Messages keep the types that their targets already have.
	inFile bool
}

type field struct {
	name    string
	aliases []string
	doc     string
	node    *node
	preset  any // default
}

// parseSchema reads the JSON text of a schema, and before it those that it refers to. Its names may have letters that Avro does not allow,
// because names of columns often do.
func parseSchema(text string, references ...string) (*node, error) {
	var all avro.SchemaCache
	lax := avro.WithLaxNames(nil)
	named := map[string]*node{}
	for _, r := range references {
		s, err := all.Parse(r, lax)
		if err != nil {
			return nil, fmt.Errorf("the Avro schema is invalid: %w", err)
		}
		build(s.Root(), named, "")
	}
	s, err := all.Parse(text, lax)
	if err != nil {
		return nil, fmt.Errorf("the Avro schema is invalid: %w", err)
	}
	return build(s.Root(), named, ""), nil
}

// build converts a type. named has the records, enums and fixed types so far by their full names, space is the namespace around the type.
func build(s *avro.SchemaNode, named map[string]*node, space string) *node {
	n := &node{name: s.Type, logical: logicalOf(s), precision: s.Precision, scale: s.Scale, size: s.Size, symbols: s.Symbols}
	n.texts = contentOf(s)
	n.mark = markOf(s)
	n.connect, _ = s.Props["connect.name"].(string)
	switch s.Type {
	case "null":
		n.kind = nullKind
	case "boolean":
		n.kind = booleanKind
	case "int", "long":
		n.kind = integerKind
	case "float":
		n.kind = floatKind
	case "double":
		n.kind = doubleKind
	case "bytes", "string":
		n.kind = bytesKind
	case "array":
		n.kind, n.inner = arrayKind, build(s.Items, named, space)
	case "map":
		n.kind, n.inner = mappingKind, build(s.Values, named, space)
	case "union":
		n.kind = unionKind
		for i := range s.Branches {
			n.members = append(n.members, build(&s.Branches[i], named, space))
		}
	case "fixed", "enum", "record", "error":
		n.name = fullName(s.Name, s.Namespace)
		named[n.name] = n
		space = n.name[:max(0, strings.LastIndexByte(n.name, '.'))]
		switch s.Type {
		case "fixed":
			n.kind = fixedKind
		case "enum":
			n.kind = enumKind
		default:
			n.kind = recordKind
			for i := range s.Fields {
				f := &s.Fields[i]
				n.fields = append(n.fields, field{name: f.Name, aliases: f.Aliases, doc: f.Doc, node: build(&f.Type, named, space), preset: f.Default})
			}
		}
	default:
		if known := named[fullName(s.Type, space)]; known != nil {
			return known
		}
		return named[s.Type]
	}
	return n
}

func fullName(name, space string) string {
	if space == "" || strings.Contains(name, ".") {
		return name
	}
	return space + "." + name
}

// semantics are the types that Debezium writes as numbers, in words of Avro.
var semantics = map[string]string{
	"io.debezium.time.Date":           "date",
	"io.debezium.time.Time":           "time-millis",
	"io.debezium.time.MicroTime":      "time-micros",
	"io.debezium.time.NanoTime":       "time-nanos",
	"io.debezium.time.Timestamp":      "local-timestamp-millis",
	"io.debezium.time.MicroTimestamp": "local-timestamp-micros",
	"io.debezium.time.NanoTimestamp":  "local-timestamp-nanos",
}

func logicalOf(s *avro.SchemaNode) string {
	if s.OkLogicalType() {
		return s.LogicalType
	}
	name, _ := s.Props["connect.name"].(string)
	return semantics[name]
}

func contentOf(s *avro.SchemaNode) record.Content {
	name, _ := s.Props["connect.name"].(string)
	switch {
	case logicalOf(s) == "uuid", s.Type == "string" && name == "io.debezium.data.Uuid":
		return record.UUID
	case s.Type == "string" && name == "io.debezium.data.Json":
		return record.JSON
	}
	return ""
}

// textContent returns the content of a text, or of the texts in an array.
func (n *node) textContent() record.Content {
	n = n.withoutNull()
	switch {
	case n == nil:
		return ""
	case n.kind == arrayKind:
		return n.inner.textContent()
	}
	return n.texts
}

// withoutNull returns the only type of a union besides null. It returns n itself for other types, and nil for unions of several types.
func (n *node) withoutNull() *node {
	if n.kind != unionKind {
		return n
	}
	var only *node
	for _, m := range n.members {
		if m.kind == nullKind {
			continue
		}
		if only != nil {
			return nil
		}
		only = m
	}
	if only == nil {
		return &node{kind: nullKind, name: "null"}
	}
	return only
}

// nullable reports whether values may be null.
func (n *node) nullable() bool {
	if n.kind == unionKind {
		for _, m := range n.members {
			if m.kind == nullKind {
				return true
			}
		}
	}
	return n.kind == nullKind
}
