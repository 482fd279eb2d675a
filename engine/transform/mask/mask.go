// Package mask is the Mask transform, which replaces the values of columns by null, their last characters, or a keyed hash.
//
// Start with open in mask.go. rule.go has the three masks, and text.go the text of a value that they work on. The package never
// rejects a row, and never puts a value into an error. The result for a value must never change, because targets have it in
// their keys.
package mask

import (
	"context"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/column"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{
		Spec:      spec,
		New:       open,
		Defines:   change.Masks,
		KeepsRows: true,
		Sentinels: plugin.PassesSentinels,
	})
}

// minKeyLength keeps out passwords, which anyone who knows one value and its hash could guess.
const minKeyLength = 32

var spec = &option.Spec{
	Name:    "Mask",
	Summary: "Hides the values of columns.",
	Doc: "Null stays null. The original values appear in no log, error, report or rejected row. " +
		"A column or table name that matches nothing is an error.",
	Options: []option.Option{
		{Key: "columns", Main: true, Type: option.Map, Since: "0.3.0", Example: `{ email = "hash" }`,
			Doc: "The mask of each column: `null`, `keep_last:N` for the last N characters, or `hash`. " +
				"A key column allows only `hash`."},
		{Key: "hash_key", Type: option.String, Sensitive: true, Inherited: true, Group: option.Connection,
			Since: "0.3.0", Defines: change.Masks,
			Doc: "The key of `hash`, with at least 32 characters. Set it to get the same hashes in several installations. " +
				"By default, each cluster or local state has its own."},
	},
	Rules: []option.Rule{option.Required("columns")},
	Example: `Mask {
  columns { email = "hash", phone = "keep_last:4", birth_date = "null" }
}`,
}

// transform masks some columns of one table.
type transform struct {
	*column.Layout
	columns []*masked
	key     []byte // nil until the first batch, unless the job file has it
	findKey func(context.Context) ([]byte, error)
}

var (
	_ plugin.Masker        = (*transform)(nil)
	_ plugin.ColumnCopier  = (*transform)(nil)
	_ plugin.ColumnDeriver = (*transform)(nil)
)

func open(_ context.Context, job plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	t := &transform{findKey: job.HashKey}
	if opts.Given("hash_key") {
		t.key = []byte(opts.String("hash_key"))
		if len(t.key) < minKeyLength {
			return nil, opts.Problem("hash_key", "such as the output of openssl rand -hex 32",
				"the key has fewer than %d characters", minKeyLength)
		}
	}
	var columns []record.Column
	for _, entry := range opts.Map("columns") {
		m, err := parseColumn(job, input, opts, entry)
		if err != nil {
			return nil, err
		}
		t.columns = append(t.columns, m)
		columns = append(columns, m.rule.column(input.Columns[m.index]))
	}
	if len(columns) == 0 {
		return nil, opts.Problem("columns", "at least one column", "the list is empty")
	}
	t.Layout = column.Put(withoutLostKeys(input, t.Masks()), columns...)
	return t, nil
}

// parseColumn returns the mask that an entry of the option columns gives to a column.
func parseColumn(job plugin.Job, input *record.Schema, opts *option.Values, entry option.Pair) (*masked, error) {
	index, err := column.Find(input, opts, "columns", entry.Key)
	if err != nil {
		return nil, column.At(entry.KeyPos, err)
	}
	problem := func(label, format string, args ...any) error {
		message := advice.New("cannot mask column %s of table %s: %s",
			advice.Column(entry.Key), advice.Table(input.Table()), advice.New(format, args...))
		return column.At(entry.Pos, opts.Problem("columns", label, "%s", message))
	}
	if entry.Null {
		entry.Value = "null"
	}
	r, err := ParseRule(entry.Value)
	if err != nil {
		return nil, problem("null, keep_last:N or hash", "%v", err)
	}
	m := &masked{name: entry.Key, index: index, rule: r, text: textOf(job.Source, input, index)}
	inKey := input.PrimaryKey != nil && slices.Contains(input.PrimaryKey.Columns, entry.Key)
	switch {
	case inKey && r.kind != hashed:
		return nil, problem("use hash", "it is part of the key, and %s would give different rows the same key", entry.Value)
	case !r.accepts(m.text.logical):
		return nil, problem("use null", "%s does not apply to the type %s", entry.Value, m.text.logical)
	}
	return m, nil
}

// withoutLostKeys returns a table without the indexes and unique keys of the columns whose values do not stay distinct.
func withoutLostKeys(table *record.Schema, masks []plugin.Mask) *record.Schema {
	lost := func(c record.KeyColumn) bool { return slices.Contains(masks, plugin.Mask{Column: c.Name}) }
	hidden := func(c record.KeyColumn) bool {
		return slices.ContainsFunc(masks, func(m plugin.Mask) bool { return m.Column == c.Name })
	}
	out := *table
	out.Constraints = slices.DeleteFunc(slices.Clone(table.Constraints), func(k record.ConstraintKey) bool {
		return slices.ContainsFunc(k.Columns, lost) || (k.Kind == record.PrefixKey && slices.ContainsFunc(k.Columns, hidden))
	})
	return &out
}

// Masks implements plugin.Masker.
func (t *transform) Masks() []plugin.Mask {
	masks := make([]plugin.Mask, len(t.columns))
	for i, m := range t.columns {
		masks[i] = plugin.Mask{Column: m.name, Distinct: m.rule.kind == hashed}
	}
	return masks
}

// DerivedFrom implements plugin.ColumnDeriver.
func (*transform) DerivedFrom(column int) []int { return []int{column} }

// Apply implements plugin.Transform.
func (t *transform) Apply(ctx context.Context, _ plugin.Task, in *record.Batch) (*record.Batch, error) {
	if in.Data == nil {
		return in.With(t.Schema(), nil), nil
	}
	if err := t.loadKey(ctx); err != nil {
		return nil, err
	}
	arrays := make([]arrow.Array, len(t.columns))
	for i, m := range t.columns {
		arrays[i] = m.apply(in.Data.Column(m.index), t.key)
	}
	return t.Layout.Apply(in, arrays), nil
}

// loadKey gets the key of the installation, if a hash needs it. That may create the key, which planning must not.
func (t *transform) loadKey(ctx context.Context) (err error) {
	if t.key != nil || !slices.ContainsFunc(t.columns, func(m *masked) bool { return m.rule.kind == hashed }) {
		return nil
	}
	if t.findKey == nil {
		return advice.Errorf("the hash key of the installation is not available here; %s", advice.Set("hash_key", ""))
	}
	t.key, err = t.findKey(ctx)
	return err
}

// Close implements plugin.Transform.
func (*transform) Close() error { return nil }
