//go:build kafka

package kafka

import (
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestNextMessageHasTheNewColumns(t *testing.T) {
	t.Parallel()
	for _, options := range []string{"", "semantics = EXACTLY_ONCE"} {
		g := newTarget(t, 1)
		w, err := plugin.OpenWriter(t.Context(), g.sink(options), plugintest.Task(t, 1), nil)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = w.Close() }()
		before := plugintest.Batch(plugintest.Schema(), "0", 0, 1)
		defer before.Release()
		names := before.Schema.Names()
		names[0] = "number"
		after := before.With(before.Schema.Renamed(names), before.Data)
		before.Data.Retain()
		defer after.Release()
		after.From, after.To = before.To, record.Position{Rows: 2}
		if err := w.Write(t.Context(), 0, before); err != nil {
			t.Fatal(err)
		}
		if err := w.(plugin.SchemaChanger).ChangeSchema(t.Context(), 0, &record.SchemaChange{Before: before.Schema, After: after.Schema}); err != nil {
			t.Fatal(err)
		}
		if err := w.Write(t.Context(), 0, after); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Prepare(t.Context(), record.Barrier{Checkpoint: 1}); err != nil {
			t.Fatal(err)
		}
		got := g.messages(g.topic)
		if len(got) != 2 || strings.Contains(string(got[0].Value), "number") || !strings.Contains(string(got[1].Value), "number") {
			t.Errorf("%s: %d messages, such as %s", options, len(got), got[0].Value)
		}
	}
}
