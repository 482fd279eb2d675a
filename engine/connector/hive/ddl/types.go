package ddl

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/hive/metastore"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

var scalars = map[string]record.Kind{
	"boolean": record.Boolean, "tinyint": record.TinyInt, "smallint": record.SmallInt, "int": record.Int, "bigint": record.BigInt, "float": record.Float,
	"double": record.Double, "string": record.String, "binary": record.Bytes, "date": record.Date, "timestamp": record.Timestamp,
}

// ParseColumn returns the values that a column holds. Timestamps have microseconds.
func ParseColumn(column metastore.Column) (fit.Column, error) {
	p := newParser(column.Type)
	c := p.dataType(0)
	c.Name = column.Name
	if p.err != nil || len(p.tokens) > 0 {
		return c, fmt.Errorf("column %s has the type %s, which is not supported", column.Name, column.Type)
	}
	return c, nil
}

// dataType parses a type. Declared is its spelling in the metastore.
func (p *parser) dataType(depth int) fit.Column {
	name := strings.ToLower(p.name())
	name = cmp.Or(map[string]string{"integer": "int", "numeric": "decimal"}[name], name)
	c := fit.Column{Declared: name, Type: record.Of(scalars[name])}
	switch name {
	case "array", "map", "struct":
		return p.nestedType(name, depth)
	case "decimal":
		c.Type = record.DecimalOf(10, 0)
		if p.accept("(") {
			c.Type.Precision = p.number(1, 38)
			if p.accept(",") {
				c.Type.Scale = p.number(0, c.Type.Precision)
			}
			p.expect(")")
		}
		c.Declared = c.Type.Text()
	case "char", "varchar":
		p.expect("(")
		length := p.number(1, 65535)
		p.expect(")")
		c.Type = record.Of(record.String)
		c.Declared = fmt.Sprintf("%s(%d)", name, length)
		c.Accepts = func(values arrow.Array, row int) bool {
			text := values.(*array.String).Value(row)
			return len(text) <= length || utf8.RuneCountInString(text) <= length
		}
	}
	if c.Type.Kind == record.Null {
		p.fail("the type %s is not supported", name)
	}
	return c.Within(Types.Limits(c.Declared))
}

func (p *parser) nestedType(name string, depth int) fit.Column {
	if depth > textvalue.MaxDepth {
		p.fail("a type is nested too deeply")
	}
	var children []fit.Column
	var declared []string
	p.list("<", ">", func() {
		var field, label string
		if name == "struct" {
			field = p.name()
			label = field + ":"
			p.expect(":")
		}
		child := p.dataType(depth + 1)
		child.Name = field
		children = append(children, child)
		declared = append(declared, label+child.Declared)
	})
	badArray := name == "array" && len(children) != 1
	badMap := name == "map" && (len(children) != 2 || children[0].Children != nil)
	if badArray || badMap {
		p.fail("%s<%s> is not a valid type", name, strings.Join(declared, ","))
		return fit.Column{}
	}
	c := fit.Nested(map[string]record.Kind{"array": record.Array, "map": record.Map, "struct": record.Row}[name], children...)
	c.Declared = name + "<" + strings.Join(declared, ",") + ">"
	return c
}
