// Package tablemerge is the TableMerge transform, which gives several tables one name.
package tablemerge

import (
	"cmp"
	"context"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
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
	Name:    "TableMerge",
	Summary: "Gives several tables one name, so that a sink writes them to one table.",
	Doc:     "Choose the tables with `table_match_regex`. They must have the same columns. Rows of different tables with the same primary key overwrite each other in a sink that updates by key.",
	Options: []option.Option{
		{Key: "table", Main: true, Type: option.String, Doc: "Name of the common table."},
		{Key: "database", Main: true, Type: option.String, Doc: "Its database; without it, that of each table."},
		{Key: "schema", Main: true, Type: option.String, Doc: "Its schema; without it, that of each table."},
	},
	Rules: []option.Rule{option.Required("table")},
	Example: `TableMerge {
  plugin_input = "shop"
  plugin_output = "merged"
  table_match_regex = "shop\\.order_\\d+"
  table = "orders"
}`,
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	if opts.String("table") == "" {
		return nil, opts.Problem("table", "the name of a table", "the name is empty")
	}
	return table.As(input.Named(record.TablePath{
		Database: cmp.Or(opts.String("database"), input.Path.Database),
		Schema:   cmp.Or(opts.String("schema"), input.Path.Schema),
		Table:    opts.String("table"),
	})), nil
}
