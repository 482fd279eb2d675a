package clickhouse

import (
	"fmt"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Between ClickHouse tables, a string may have any bytes.

var _ plugin.VerbatimSource = (*source)(nil)

// Logical implements plugin.VerbatimSource, so that a comparison reads the strings of the target as it reads those of the source.
func (s *source) Logical(table string) (*record.Schema, string) {
	if t := s.find(table); t != nil && s.anyBytes {
		return t.schema, pluginName
	}
	return nil, ""
}

// Printer implements plugin.VerbatimSource.
func (*source) Printer(record.Column) func(dst []byte, values arrow.Array, row int) []byte {
	return nil
}

// Literals implements plugin.VerbatimSource.
func (*source) Literals(record.Column) plugin.Literals { return nil }

// hasFixedString reports whether a stored column or one of its parts is a FixedString.
func hasFixedString(stored fit.Column) bool {
	return (stored.Binary && stored.Accepts != nil) || slices.ContainsFunc(stored.Children, hasFixedString)
}

// withAllBytes returns a value with a String for each FixedString: a text without the NULs that pad it, and anything else with all of
// its bytes. depth keeps the parameters of nested lambdas apart.
func withAllBytes(value string, stored fit.Column, depth int) string {
	if !hasFixedString(stored) {
		return value
	}
	each := func(list string, element fit.Column) string {
		name := fmt.Sprint("element", depth)
		return fmt.Sprintf("arrayMap(%s -> %s, %s)", name, withAllBytes(name, element, depth+1), list)
	}
	switch stored.Type.Kind {
	case record.Array:
		return each(value, stored.Children[0])
	case record.Map:
		keys := each("mapKeys("+value+")", stored.Children[0])
		values := each("mapValues("+value+")", stored.Children[1])
		return "mapFromArrays(" + keys + ", " + values + ")"
	case record.Row:
		var fields []string
		for i, field := range stored.Children {
			fields = append(fields, withAllBytes(fmt.Sprintf("tupleElement(%s, %d)", value, i+1), field, depth))
		}
		return "tuple(" + strings.Join(fields, ", ") + ")"
	}
	return fmt.Sprintf("if(isValidUTF8(%s), toString(%[1]s), substring(%[1]s, 1))", value)
}

// acceptBytes lets the strings in a readable column have any bytes.
func acceptBytes(c *fit.Column, stored fit.Column) {
	if stored.Binary && c.Type.Kind == record.String {
		c.Accepts = nil
	}
	if len(c.Children) != len(stored.Children) { // the job has declared another type
		return
	}
	for i, child := range stored.Children {
		acceptBytes(&c.Children[i], child)
	}
}
