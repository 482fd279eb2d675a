package bulk

import (
	"context"
	"log/slog"
	"testing"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestASchemaChangeKeepsADerivedKeyOrFails(t *testing.T) {
	table := func(a, b string) *record.Schema {
		return &record.Schema{Columns: []record.Column{{Name: a}, {Name: b}}}
	}
	for name, c := range map[string]struct {
		after *record.Schema
		fails bool
	}{
		"another column is renamed": {after: table("code", "value")},
		"the key is renamed":        {after: table("number", "v"), fails: true},
	} {
		m := new(memory)
		remake := func(_ context.Context, job plugin.Job, table *record.Schema, _ *option.Values) (plugin.Sink, error) {
			made := m.sink(t, job, Facts{})
			made.facts.Upserts = len(job.Key.Columns) == 1 && table.Index(job.Key.Columns[0]) >= 0
			return made, nil
		}
		sink := m.sink(t, plugin.Job{Key: plugin.Key{Columns: []string{"code"}}}, Facts{New: remake})
		w, err := plugin.OpenWriter(t.Context(), sink, plugin.Task{Log: slog.New(slog.DiscardHandler)}, nil)
		if err != nil {
			t.Fatal(err)
		}
		err = w.(*writer).ChangeSchema(t.Context(), 0, &record.SchemaChange{Before: table("code", "v"), After: c.after})
		if (err != nil) != c.fails {
			t.Errorf("%s: %v", name, err)
		}
		if err := w.Close(); err != nil {
			t.Error(err)
		}
	}
}
