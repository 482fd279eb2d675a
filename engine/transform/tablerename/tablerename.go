// Package tablerename is the TableRename transform, which changes the names of tables.
package tablerename

import (
	"context"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/naming"
	"seikan/engine/transform/table"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{
		Spec:      spec,
		Defines:   change.Nothing,
		Sentinels: plugin.PassesSentinels,
		New:       open,
	})
}

var spec = &option.Spec{
	Name:    "TableRename",
	Summary: "Changes the names of tables.",
	Doc:     "Database and schema keep their names. Sinks see the new name, for example in `${table_name}`.",
	Options: naming.Options,
	Example: `TableRename {
  plugin_input = "shop"
  plugin_output = "renamed"
  convert_case = LOWER
  prefix = "ods_"
}`,
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	names, err := naming.New(opts)
	if err != nil {
		return nil, err
	}
	path := input.Path
	if path.Table, err = names.Change(path.Table); err != nil {
		return nil, opts.Problem("replacements_with_regex", "", "table %s: %s", input.Table(), err)
	}
	if path.Table == "" {
		return nil, opts.Problem("replacements_with_regex", "nothing is left", "table %q gets an empty name", input.Table())
	}
	return table.As(input.Named(path)), nil
}
