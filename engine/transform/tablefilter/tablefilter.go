// Package tablefilter is the TableFilter transform, which lets whole tables through or not.
package tablefilter

import (
	"context"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/javacompat/regex"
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
	Name:    "TableFilter",
	Summary: "Keeps or drops whole tables.",
	Doc:     "The patterns are regular expressions for the whole name. One that is not set matches every table. The source still reads dropped tables.",
	Options: []option.Option{
		{Key: "table_pattern", Main: true, Type: option.String, Doc: "Names of tables.", Example: `order_\\d+`},
		{Key: "schema_pattern", Main: true, Type: option.String, Doc: "Names of their schemas."},
		{Key: "database_pattern", Main: true, Type: option.String, Doc: "Names of their databases."},
		{Key: "pattern_mode", Main: true, Type: option.Enum, Default: "INCLUDE", Choices: []string{"INCLUDE", "EXCLUDE"}, Doc: "Whether to keep or to drop the tables that match."},
	},
	Example: `TableFilter {
  plugin_input = "shop"
  plugin_output = "kept"
  table_pattern = "tmp_.*"
  pattern_mode = EXCLUDE
}`,
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	match := true
	for _, part := range []struct{ key, name string }{
		{"database_pattern", input.Path.Database}, {"schema_pattern", input.Path.Schema}, {"table_pattern", input.Path.Table},
	} {
		if !opts.Given(part.key) {
			continue
		}
		re, err := regex.Full(opts.String(part.key), 0)
		if err != nil {
			return nil, opts.Problem(part.key, "", "%s", err)
		}
		ok, err := re.Match(part.name)
		if err != nil {
			return nil, opts.Problem(part.key, "", "%s", err)
		}
		match = match && ok
	}
	if match != (opts.String("pattern_mode") == "INCLUDE") {
		return table.As(nil), nil
	}
	return table.As(input), nil
}
