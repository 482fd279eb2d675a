package transformtest

import (
	"slices"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// checkMeanings gives each input column its name as its Content. An output column must have that Content if it is a
// copy of the column, and may have it only with the column's values.
func checkMeanings(t *testing.T, name string, input *record.Schema, options, rows string, kinds []record.RowKind) {
	columns := slices.Clone(input.Columns)
	for i, c := range columns {
		if c.Type.Kind != record.Array { // its elements may get the Content
			columns[i].Content = record.Content(c.Name)
		}
	}
	input = input.WithColumns(columns)
	tr := MustOpen(t, name, input, options)
	defer func() { _ = tr.Close() }()
	in := Batch(t, input, rows, kinds...)
	defer in.Release()
	out, err := tr.Apply(t.Context(), plugintest.Task(t, 1), in)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Release()
	copier := plugin.ResolveTransform(tr).ColumnCopier
	multiplies := plugin.ResolveTransform(tr).RowMultiplier != nil
	for i, c := range tr.Schema().Columns {
		if flows := out.Schema.Columns[i].Meaning; flows != c.Meaning {
			t.Errorf("%s has the meaning %+v in the schema, and %+v in a batch", c.Name, c.Meaning, flows)
		}
		values := out.Data.Column(i)
		copied := slices.Index(in.Data.Columns(), values)
		if copied < 0 && copier != nil && !multiplies {
			copied = copier.CopiedFrom(i)
		}
		if copied >= 0 && c.Meaning != columns[copied].Meaning {
			t.Errorf("%s is a copy of %s, but has the meaning %+v", c.Name, columns[copied].Name, c.Meaning)
		}
		if c.Content == "" {
			continue
		}
		origin := in.Data.Column(input.Index(string(c.Content)))
		for row := range out.Rows() {
			was := origin.ValueStr(int(out.Ordinal(row) - in.Ordinal(0)))
			if is := values.ValueStr(row); is != was {
				t.Errorf("%s keeps the meaning of %s, but %q became %q; see record.Column.Rewritten", c.Name, c.Content, was, is)
			}
		}
	}
}
