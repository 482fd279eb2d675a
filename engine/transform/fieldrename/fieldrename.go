// Package fieldrename is the FieldRename transform, which changes the names of all columns.
package fieldrename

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
		Spec:         spec,
		Defines:      change.Columns,
		Sentinels:    plugin.PassesSentinels,
		PicksColumns: true,
		New:          open,
	})
}

var spec = &option.Spec{
	Name:    "FieldRename",
	Summary: "Changes the names of all columns.",
	Doc:     "Primary and other keys have the new names as well.",
	Options: naming.Options,
	Example: `FieldRename {
  plugin_input = "users"
  plugin_output = "renamed"
  convert_case = UPPER
  replacements_with_regex = [ { replace_from = "^u_", replace_to = "user_" } ]
}`,
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	change, err := naming.New(opts)
	if err != nil {
		return nil, err
	}
	names := make([]string, len(input.Columns))
	from := map[string]string{}
	for i, c := range input.Columns {
		name, err := change.Change(c.Name)
		if err != nil {
			return nil, opts.Problem("replacements_with_regex", "", "column %s: %s", c.Name, err)
		}
		if name == "" {
			return nil, opts.Problem("replacements_with_regex", "nothing is left", "column %q gets an empty name", c.Name)
		}
		if other, taken := from[name]; taken {
			return nil, opts.Problem("replacements_with_regex", "", "the columns %s and %s of table %s both become %s", other, c.Name, input.Table(), name)
		}
		names[i], from[name] = name, c.Name
	}
	return table.As(input.Renamed(names)), nil
}
