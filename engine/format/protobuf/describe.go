package protobuf

import (
	"fmt"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// describe returns the text of a .proto file for the columns of a table. Fields may be unset, so that nulls stay nulls.
func describe(columns []record.Column) (string, error) {
	fields := make([]record.Field, len(columns))
	for i, c := range columns {
		fields[i] = record.Field{Name: c.Name, Type: c.Type}
	}
	var out strings.Builder
	out.WriteString("syntax = \"proto3\";\n\nimport \"google/protobuf/timestamp.proto\";\n\n")
	err := message(&out, "", recordName, fields)
	return out.String(), err
}

const recordName = "SeaTunnelRecord"

var fieldName = lazyregexp.New(`^[A-Za-z][A-Za-z0-9_]*$`)

func message(out *strings.Builder, indent, name string, fields []record.Field) error {
	fmt.Fprintf(out, "%smessage %s {\n", indent, name)
	for i, f := range fields {
		if !fieldName.MatchString(f.Name) {
			return advice.Errorf("column %q: names in Protobuf have only the letters a to z, digits and _; rename it %s",
				f.Name, fit.InSQL)
		}
		t := f.Type
		label := "optional "
		if t.Kind == record.Array {
			t, label = *t.Elem, "repeated "
		}
		inner := "Row_" + f.Name
		if t.Kind == record.Map {
			label = ""
		}
		row := t
		if t.Kind == record.Map {
			row = *t.Elem
		}
		if row.Kind == record.Row {
			if err := message(out, indent+"  ", inner, row.Fields); err != nil {
				return err
			}
		}
		typ, err := typeName(t, inner)
		if err != nil {
			return fmt.Errorf("column %q: %w", f.Name, err)
		}
		fmt.Fprintf(out, "%s  %s%s %s = %d;\n", indent, label, typ, f.Name, i+1)
	}
	fmt.Fprintf(out, "%s}\n", indent)
	return nil
}

var typeNames = map[record.Kind]string{
	record.Boolean: "bool", record.TinyInt: "int32", record.SmallInt: "int32", record.Int: "int32", record.BigInt: "int64",
	record.Float: "float", record.Double: "double", record.Bytes: "bytes",
	record.Timestamp: "google.protobuf.Timestamp", record.TimestampTZ: "google.protobuf.Timestamp",
	record.String: "string", record.Decimal: "string", record.Date: "string", record.Time: "string", record.Null: "string",
}

// typeName returns the type of a field. inner is the name of its message, if it is a ROW.
func typeName(t record.Type, inner string) (string, error) {
	if name, ok := typeNames[t.Kind]; ok {
		return name, nil
	}
	switch t.Kind {
	case record.Row:
		return inner, nil
	case record.Map:
		key, err := typeName(*t.Key, "")
		if err != nil || key == "float" || key == "double" || key == "bytes" || strings.Contains(key, ".") || key == "" {
			return "", fmt.Errorf("keys of maps cannot be %s in Protobuf", t.Key)
		}
		value, err := typeName(*t.Elem, inner)
		if err == nil && t.Elem.Kind != record.Map {
			return "map<" + key + ", " + value + ">", nil
		}
	}
	return "", fmt.Errorf("the format protobuf has no type for %s", t)
}
