package jobgen

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// The options of a source that infers a column for a field with several types. By default, all its values are JSON, as in release 0.2.0.
const (
	MixedTypesKey = "mixed-types"
	JSONFieldsKey = "json-fields"
)

// formSample is how many bytes of a target show the form of its columns.
const formSample = 16 << 20

// ChooseForms gives fields with several types the type of most values, except where the target has them as JSON.
// It also leaves out the column for other fields, and generated columns, where an existing table lacks them.
func (d *Database) ChooseForms(ctx context.Context) error {
	d.omitGenerated(ctx)
	if err := d.omitExtra(ctx); err != nil {
		return err
	}
	if !choosesForms(d.From, d.To) {
		return nil
	}
	_, block, err := d.tablesSource(false)
	if err != nil {
		return err
	}
	return chooseForms(ctx, &d.From, block, d.To, d.Follow, func(t *record.Schema) string { return record.TablePath{Table: t.Path.Table}.Quoted() })
}

// chooseForms is Database.ChooseForms for one table.
func (c *Copy) chooseForms(ctx context.Context) error {
	if err := c.omitExtra(ctx); err != nil {
		return err
	}
	if !choosesForms(c.From, c.To) || c.From.Table == "" || c.Query != "" { // a query may rename the columns
		return nil
	}
	name := cmp.Or(c.To.Table, c.From.Name())
	return chooseForms(ctx, &c.From, c.From.sourceBlock(), c.To, false, func(*record.Schema) string { return name })
}

// choosesForms reports whether a copy chooses the form. Only a SQL database tells a later copy which form it has.
func choosesForms(from, to Endpoint) bool {
	hasOption := plugin.FindSpec("source", from.Scheme.Plugin).Find(MixedTypesKey) != nil
	return hasOption && to.URL != "" && !from.sets(MixedTypesKey) && !from.sets(JSONFieldsKey)
}

// chooseForms sets the options of the source with a block. follows indicates that the job may find further tables.
func chooseForms(ctx context.Context, from *Endpoint, block *conf.Node, to Endpoint, follows bool, target func(*record.Schema) string) error {
	source, err := newSource(ctx, from.Scheme.Plugin, block)
	if errors.As(err, new(conf.Diagnostics)) { // the job reports them with their places
		return nil
	}
	mixed := plugin.ResolveSource(source).DocumentSource
	if err != nil || mixed == nil {
		return err
	}
	matters := follows
	var kept []string
	for _, t := range source.Tables() {
		usual := mixed.UsualColumns(t.Table())
		if len(usual) == 0 {
			continue
		}
		matters = true
		to.Table = target(t)
		fields, err := to.jsonFields(ctx, mixed, usual)
		if err != nil {
			return advice.Errorf("find the form of table %s in the target: %w; to choose it, %s in the source",
				to.Table, err, advice.Set(MixedTypesKey, ""))
		}
		for _, field := range fields {
			kept = append(kept, t.Table()+"."+field)
		}
	}
	if matters {
		from.Settings = append(slices.Clip(from.Settings), conf.Entry(MixedTypesKey, "usual"))
	}
	if kept != nil {
		from.Settings = append(from.Settings, conf.Entry(JSONFieldsKey, kept))
	}
	return nil
}

// jsonFields returns the names of some columns that the table of a place has as JSON.
func (p Endpoint) jsonFields(ctx context.Context, source plugin.DocumentSource, usual []record.Column) (names []string, _ error) {
	if info, err := p.inspect(ctx, p.Table); err != nil || info.Columns == nil {
		return nil, err
	}
	p.Settings = nil // they are options of the sink
	stored, err := newSource(ctx, p.Scheme.Plugin, p.sourceBlock())
	if err != nil {
		return nil, err
	}
	columns := stored.Tables()[0].Columns
	texts := make([][]string, len(columns))
	ignore := func(context.Context, plugin.DirtyRow) error { return nil } // the other rows show the form
	task := plugin.Task{Parallelism: 1, First: plugin.BatchRows, Log: unlogged.Log, Dirty: ignore}
	_, err = plugin.ReadSample(ctx, task, stored, formSample, func(b *record.Batch) {
		for i, column := range b.Data.Columns() {
			values, isText := column.(*array.String)
			for row := 0; isText && row < values.Len(); row++ {
				if values.IsValid(row) {
					texts[i] = append(texts[i], strings.Clone(values.Value(row)))
				}
			}
		}
	})
	for _, c := range usual {
		i := slices.IndexFunc(columns, func(own record.Column) bool { return strings.EqualFold(own.Name, c.Name) })
		if i >= 0 && source.HasJSONForm(c, columns[i], texts[i]) {
			names = append(names, c.Name)
		}
	}
	return names, err
}

// newSource returns a source that is only looked at.
func newSource(ctx context.Context, name string, block *conf.Node) (plugin.Source, error) {
	factory, _ := plugin.FindSource(name)
	opts, problems := factory.Spec.Parse(block)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	return factory.New(ctx, unlogged, opts)
}
