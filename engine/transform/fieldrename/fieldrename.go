// Package fieldrename is the FieldRename transform, which changes the names of all columns.
package fieldrename

import (
	"cmp"
	"context"
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/column"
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
	Options: append(slices.Clip(naming.Options), option.Option{Key: "specific", Type: option.Objects, Since: "0.5.0", OnceIgnored: true,
		Doc:   "New names for single columns, to which the other options then do not apply.",
		Rules: []option.Rule{option.Required("field_name", "target_name")},
		Fields: []option.Option{
			{Key: "field_name", Main: true, Type: option.String, Doc: "The column."},
			{Key: "target_name", Main: true, Type: option.String, Doc: "Its new name."},
		}}),
	Example: `FieldRename {
  plugin_input = "users"
  plugin_output = "renamed"
  convert_case = UPPER
  replacements_with_regex = [ { replace_from = "^u_", replace_to = "user_" } ]
}`,
}

func open(_ context.Context, job plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	change, err := naming.New(opts)
	if err != nil {
		return nil, err
	}
	specific, err := specificNames(job, input, opts)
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
		name = cmp.Or(specific[c.Name], name)
		if name == "" {
			return nil, opts.Problem("replacements_with_regex", "nothing is left", "column %q gets an empty name", c.Name)
		}
		if other, taken := from[name]; taken {
			key := "replacements_with_regex"
			if specific[other] != "" || specific[c.Name] != "" {
				key = "specific"
			}
			return nil, opts.Problem(key, "", "the columns %s and %s of table %s both become %s", other, c.Name, input.Table(), name)
		}
		names[i], from[name] = name, c.Name
	}
	return table.As(input.Renamed(names)), nil
}

// specificNames returns the new names of the option specific, by the old ones.
func specificNames(job plugin.Job, input *record.Schema, opts *option.Values) (map[string]string, error) {
	names := map[string]string{}
	isForOneTable := len(job.Tables) == 1 || opts.Given(plugin.TablePath)
	for _, o := range opts.Objects("specific") {
		from, to := o.String("field_name"), o.String("target_name")
		if err := column.CheckName(o, "target_name", to); err != nil {
			return nil, err
		}
		if names[from] != "" {
			return nil, o.Problem("field_name", "remove one of the entries", "column %q is listed twice", from)
		}
		if isForOneTable && input.Index(from) < 0 {
			o.Warn(o.Problem("field_name", "a column of the input", "can't find input field(s) [%s] in table %s", from, input.Table()))
		}
		names[from] = to
	}
	return names, nil
}
