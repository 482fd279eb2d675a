package avro

import (
	"slices"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// Each file has only the schema of its writer, so none of them says how to read the others.
func TestTheValuesOfARenamedFieldArriveOrAreReported(t *testing.T) {
	t.Parallel()
	const older = `{"type":"record","name":"p","fields":[{"name":"id","type":"int"},{"name":"nick","type":"string"},
		{"name":"home","type":{"type":"record","name":"h","fields":[{"name":"zip","type":"int"},{"name":"town","type":"string"}]}}]}`
	const newer = `{"type":"record","name":"p","fields":[{"name":"id","type":"int"},{"name":"name","type":"string","aliases":["nick"],"default":"?"},
		{"name":"home","type":{"type":"record","name":"h","fields":[{"name":"zip","type":"int"},{"name":"city","type":"string","aliases":["town"]}]}},
		{"name":"level","type":"int","default":7}]}`
	files := []plugin.File{
		formattest.File("1.avro", containerOf(older, "null", 1, []byte("\x02\x02a\x02\x02x"))),
		formattest.File("2.avro", containerOf(newer, "null", 1, []byte("\x04\x02b\x04\x02y\x06"))),
	}
	home := func(fields ...string) *record.Schema {
		row := record.Type{Kind: record.Row}
		for _, name := range fields {
			row.Fields = append(row.Fields, record.Field{Name: name, Type: record.Of(record.String)})
		}
		return (&record.Schema{Columns: []record.Column{{Name: "home", Type: row}}}).Freeze()
	}
	for name, c := range map[string]struct {
		declared       *record.Schema
		rows, reported []string
	}{
		"all columns":        {nil, []string{`+I|1|a|{"city":null,"town":"x","zip":1}|∅|∅`, `+I|2|∅|{"city":"y","town":null,"zip":2}|b|3`}, nil},
		"new name":           {formattest.Schema(t, "id int", "name string"), []string{"+I|1|∅", "+I|2|b"}, []string{"name"}},
		"old name":           {formattest.Schema(t, "id int", "nick string"), []string{"+I|1|a", "+I|2|∅"}, []string{"nick"}},
		"new nested name":    {home("zip", "city"), nil, []string{"home.city"}},
		"both nested names":  {home("zip", "town", "city"), nil, nil},
		"some nested fields": {home("zip"), nil, nil},
	} {
		r := formattest.Reading(t, Format{}, "", c.declared)
		schema, err := r.Schema(t.Context(), files)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		task := plugintest.Task(t, 1)
		var rows, reported []string
		for _, f := range files {
			reader, err := r.Open(t.Context(), task, plugin.Split{}, f, plugin.Range{To: -1}, schema)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			defer reader.Close()
			b, err := reader.Next(t.Context())
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			rows = append(rows, plugintest.Rows(b)...)
			b.Release()
		}
		for _, d := range task.Differences.List() {
			reported = append(reported, d.Column)
		}
		if (c.rows != nil && !slices.Equal(rows, c.rows)) || !slices.Equal(reported, c.reported) {
			t.Errorf("%s: rows %q, differences in %q", name, rows, reported)
		}
	}
}
