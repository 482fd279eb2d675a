package jobgen

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// extraColumn is where a source of documents keeps what no other column holds. withoutExtraKey lists its tables without that column.
const (
	extraColumn     = "_extra_fields"
	withoutExtraKey = "without-extra-fields"
)

// omitExtra leaves out extraColumn for the existing tables that lack it.
func (d *Database) omitExtra(ctx context.Context) error {
	if d.Follow || d.Evolve || !mayOmitExtra(d.From, d.To) {
		return nil
	}
	_, block, err := d.tablesSource(false)
	if err != nil {
		return err
	}
	return omitExtra(ctx, &d.From, block, d.To, func(t *record.Schema) string { return record.TablePath{Table: t.Path.Table}.Quoted() })
}

// omitExtra is Database.omitExtra for one table, unless the user chooses the columns or their types.
// Types become a schema, with which the source would ignore other fields.
func (c *Copy) omitExtra(ctx context.Context) error {
	choice := c.onlyChoice()
	chosen := c.Query != "" || len(c.Types)+len(choice.Include)+len(choice.Exclude)+len(choice.Rename) > 0
	if chosen || c.Evolve || c.From.Table == "" || !mayOmitExtra(c.From, c.To) {
		return nil
	}
	name := cmp.Or(c.To.Table, c.From.Name())
	return omitExtra(ctx, &c.From, c.From.sourceBlock(), c.To, func(*record.Schema) string { return name })
}

func mayOmitExtra(from, to Endpoint) bool {
	hasOption := plugin.FindSpec("source", from.Scheme.Plugin).Find(withoutExtraKey) != nil
	return hasOption && to.URL != "" && !from.sets(withoutExtraKey) && !from.sets("schema") && !to.sets("evolve_schema")
}

// omitExtra sets withoutExtraKey of the source with a block. target returns the name of a table in the target.
func omitExtra(ctx context.Context, from *Endpoint, block *conf.Node, to Endpoint, target func(*record.Schema) string) error {
	source, err := newSource(ctx, from.Scheme.Plugin, block)
	if errors.As(err, new(conf.Diagnostics)) { // the job reports them with their places
		return nil
	}
	if err != nil {
		return err
	}
	var lacking []string
	for _, t := range source.Tables() {
		stored, err := to.inspect(ctx, target(t))
		if err != nil {
			return err
		}
		if stored.Columns != nil && !containsName(table{stored: stored}.storedColumns(), extraColumn) {
			lacking = append(lacking, t.Table())
		}
	}
	if lacking != nil {
		from.Settings = append(slices.Clip(from.Settings), conf.Entry(withoutExtraKey, lacking))
	}
	return nil
}
