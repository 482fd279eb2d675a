package streamload

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

var (
	typeText   = lazyregexp.New(`(?s)^(\w+)(?:\((\d+)(?:, *(\d+))?\)|<(.*)>)?`)
	fieldText  = lazyregexp.New("(?s)^`?([^`: ]+)`?[: ]+(.*)")
	plainKinds = map[string]record.Kind{"boolean": record.Boolean, "tinyint": record.TinyInt, "smallint": record.SmallInt,
		"int": record.Int, "bigint": record.BigInt, "ipv4": record.String, "ipv6": record.String, "variant": record.String}
)

// column returns what a type of DESC can hold. Its Type is NULL if JSON cannot fill it.
func (s *server) column(name, declared string) fit.Column {
	c := fit.Column{Name: name, Declared: declared, Type: record.Of(record.Null), Zone: s.zone}
	m := typeText.FindStringSubmatch(declared)
	if m == nil {
		return c
	}
	size, _ := strconv.Atoi(m[2]) // 0 if absent
	scale, _ := strconv.Atoi(m[3])
	switch base := strings.ToLower(m[1]); base {
	case "largeint":
		c.Type = record.DecimalOf(38, 0)
	case "decimal", "decimalv2", "decimalv3", "decimal32", "decimal64", "decimal128", "decimal256":
		c.Type = record.DecimalOf(min(cmp.Or(size, 9), 38), min(scale, 38))
	case "float":
		c.Type = record.Of(record.Float)
		c.Accepts = func(v arrow.Array, row int) bool { return finite(float64(v.(*array.Float32).Value(row))) }
	case "double":
		c.Type = record.Of(record.Double)
		c.Accepts = func(v arrow.Array, row int) bool { return finite(v.(*array.Float64).Value(row)) }
	case "date", "datev2":
		c.Type = record.Of(record.Date)
	case "datetime", "datetimev2":
		c.Type = record.Of(record.Timestamp)
		if s.product == doris {
			c.Type.Scale = max(size, 1) % 6 // a Scale of 0 stands for 6
		}
	case "char", "varchar", "string", "text":
		c.Type = record.Of(record.String)
		c.Binary = true
		c.Accepts = fitsText(cmp.Or(size, math.MaxInt))
	case "json", "jsonb":
		c.Type = record.Of(record.String)
		c.Accepts = func(v arrow.Array, row int) bool { return json.Valid([]byte(v.(*array.String).Value(row))) }
	case "array", "map", "struct":
		if nested, ok := s.nested(base, m[4]); ok {
			c.Type, c.Children = nested.Type, nested.Children
		}
	default:
		if kind, known := plainKinds[base]; known {
			c.Type = record.Of(kind)
		}
	}
	return c.Within(s.types.Limits(declared))
}

func (s *server) nested(base, members string) (fit.Column, bool) {
	var children []fit.Column
	depth, start := 0, 0
	for i, char := range members + "," {
		switch {
		case char == '<' || char == '(':
			depth++
		case char == '>' || char == ')':
			depth--
		case char == ',' && depth == 0:
			name, declared := "", strings.TrimSpace(members[start:i])
			if m := fieldText.FindStringSubmatch(declared); m != nil && base == "struct" {
				name, declared = m[1], m[2]
			}
			children = append(children, s.column(name, declared))
			start = i + 1
		}
	}
	unsupported := func(c fit.Column) bool { return c.Type.Kind == record.Null }
	if children == nil || (base == "map" && len(children) != 2) || slices.ContainsFunc(children, unsupported) {
		return fit.Column{}, false
	}
	return fit.Nested(map[string]record.Kind{"array": record.Array, "map": record.Map, "struct": record.Row}[base], children...), true
}

func finite(f float64) bool { return !math.IsNaN(f) && !math.IsInf(f, 0) }

// fitsText checks the length in bytes. BYTES are stored as Base64.
func fitsText(limit int) func(arrow.Array, int) bool {
	return func(values arrow.Array, row int) bool {
		if texts, ok := values.(*array.String); ok {
			text := texts.Value(row)
			return len(text) <= limit && utf8.ValidString(text)
		}
		return base64.StdEncoding.EncodedLen(values.(*array.Binary).ValueLen(row)) <= limit
	}
}
