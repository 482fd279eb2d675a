// Package definesinktype is the DefineSinkType transform, which sets the column types of tables that a sink creates.
package definesinktype

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/column"
	"seikan/engine/transform/table"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{
		Spec:      spec,
		Defines:   change.Types,
		Sentinels: plugin.PassesSentinels,
		New:       open,
	})
}

var spec = &option.Spec{
	Name:    "DefineSinkType",
	Summary: "Sets the column types of tables that a sink creates.",
	Doc:     "It has an effect only if the sink is a database and creates the table (`schema_save_mode`). Rows do not change.",
	Options: []option.Option{
		{Key: "columns", Main: true, Type: option.Objects, Doc: "The columns and their types.", Fields: []option.Option{
			{Key: "column", Main: true, Type: option.String, Doc: "Name of the column."},
			{Key: "type", Main: true, Type: option.String, Doc: "Column type in the SQL dialect of the target database.", Example: "datetime(6)"},
		}, Rules: []option.Rule{option.Required("column", "type")}},
	},
	Rules: []option.Rule{option.Required("columns")},
	Example: `DefineSinkType {
  plugin_input = "users"
  plugin_output = "typed"
  columns = [ { column = created, type = "datetime(6)" } ]
}`,
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	columns := slices.Clone(input.Columns)
	for _, o := range opts.Objects("columns") {
		i, err := column.Find(input, o, "column", o.String("column"))
		if err != nil {
			return nil, err
		}
		if !isType(o.String("type")) {
			return nil, o.Problem("type", "such as varchar(20)", "%q is not the name of a type", o.String("type"))
		}
		columns[i].Sink = o.String("type")
	}
	return table.As(input.WithColumns(columns)), nil
}

// isType reports whether text can only be a type in a column definition: words, and lists in balanced parentheses. It becomes part of
// a CREATE TABLE statement.
func isType(text string) bool {
	depth, quoted := 0, false
	for _, r := range text {
		switch {
		case r == '\'':
			quoted = !quoted
		case r == '\\' || r < ' ':
			return false
		case quoted:
		case r == '(':
			depth++
		case r == ')':
			depth--
		case r == ',' && depth == 0, strings.ContainsRune("-/*#`\"$;", r):
			return false
		}
		if depth < 0 {
			return false
		}
	}
	return depth == 0 && !quoted && strings.TrimSpace(text) != ""
}
