package schemaconf

import (
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/record"
)

// FieldsOf writes columns as the "fields" of a schema block, which ParseSchema reads.
func FieldsOf(columns []record.Column) *conf.Node {
	out := &conf.Node{Kind: conf.Object}
	for _, c := range columns {
		out.Fields = append(out.Fields, conf.Entry(c.Name, typeNode(c.Type)))
	}
	return out
}

// typeNode writes a type: a row as a block.
func typeNode(t record.Type) *conf.Node {
	if t.Kind != record.Row {
		return conf.TextAt(conf.Pos{}, t.Text())
	}
	out := &conf.Node{Kind: conf.Object}
	for _, f := range t.Fields {
		out.Fields = append(out.Fields, conf.Entry(f.Name, typeNode(f.Type)))
	}
	return out
}

// ParseTypeName reads a type that someone has typed on a command line, where the names of other systems are accepted, too.
func ParseTypeName(text string) (record.Type, error) {
	if t, err := record.ParseType(otherNames[strings.ToLower(text)]); err == nil {
		return t, nil
	}
	return record.ParseType(text)
}

// ColumnsOf is like FieldsOf for the "columns" of a schema block, which also have lengths.
func ColumnsOf(columns []record.Column) *conf.Node {
	out := &conf.Node{Kind: conf.List}
	for _, c := range columns {
		column := conf.ObjectOf("name", c.Name, "type", typeNode(c.Type))
		out.Items = append(out.Items, column)
		if c.Length != nil {
			column.Put("columnLength", int(*c.Length))
		}
	}
	return out
}
