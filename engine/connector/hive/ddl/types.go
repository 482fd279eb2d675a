package ddl

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"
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

// Hive's years are 1 to 9999. These are the days since 1970.
const (
	firstDay, lastDay = -719162, 2932896
	microsPerDay      = 86_400_000_000
)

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
	case "date":
		c.Min, c.Max = firstDay, lastDay
	case "timestamp":
		c.Min, c.Max = firstDay*microsPerDay, (lastDay+1)*microsPerDay-1
	}
	if c.Type.Kind == record.Null {
		p.fail("the type %s is not supported", name)
	}
	return c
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
	if name == "array" && len(children) != 1 || name == "map" && (len(children) != 2 || children[0].Children != nil) {
		p.fail("%s<%s> is not a valid type", name, strings.Join(declared, ","))
		return fit.Column{}
	}
	c := fit.Nested(map[string]record.Kind{"array": record.Array, "map": record.Map, "struct": record.Row}[name], children...)
	c.Declared = name + "<" + strings.Join(declared, ",") + ">"
	return c
}

// typeName returns the type of a new column. Hive has no TIME, and few engines read its type for instants.
func typeName(t record.Type) (name string, err error) {
	part := func(t record.Type) string {
		name, invalid := typeName(t)
		err = cmp.Or(err, invalid)
		return name
	}
	t = fit.Plain(t)
	switch t.Kind {
	case record.Null, record.Time:
		name = "string"
	case record.Bytes:
		name = "binary"
	case record.Timestamp, record.TimestampTZ:
		name = "timestamp"
	case record.Array:
		name = "array<" + part(*t.Elem) + ">"
	case record.Map:
		name = "map<" + part(*t.Key) + "," + part(*t.Elem) + ">"
	case record.Row:
		var fields []string
		for _, f := range t.Fields {
			if strings.ContainsFunc(f.Name, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
				return "", fmt.Errorf("the name of the field %q is not valid in Hive; rename it, or cast the column to a string", f.Name)
			}
			fields = append(fields, f.Name+":"+part(f.Type))
		}
		name = "struct<" + strings.Join(fields, ",") + ">"
	default:
		name = t.Text()
	}
	return name, err
}
