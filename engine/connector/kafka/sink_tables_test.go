//go:build kafka

package kafka

import (
	"cmp"
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestSharedWriterChangesTheSchemaOfOneTable(t *testing.T) {
	t.Parallel()
	ctx, task := t.Context(), plugintest.Task(t, 1)
	targets := []*target{newTarget(t, 1), newTarget(t, 1)}
	job := plugin.Job{Log: task.Log}
	var sinks []plugin.Sink
	for _, g := range targets {
		s, err := newSharingSink(ctx, job, plugintest.Schema(), g.options(""))
		if err != nil {
			t.Fatal(err)
		}
		sinks, job.Previous = append(sinks, s), s
	}
	w, err := sinks[0].Join(sinks).Writer(ctx, task, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	before := plugintest.Batch(plugintest.Schema(), "0", 0, 1)
	defer before.Release()
	names := before.Schema.Names()
	names[0] = "number"
	before.Data.Retain()
	after := before.With(before.Schema.Renamed(names), before.Data)
	defer after.Release()
	change := &record.SchemaChange{Before: before.Schema, After: after.Schema}
	err = cmp.Or(w.Write(ctx, 0, before), w.Write(ctx, 1, before), w.(*joinedWriter).ChangeSchema(ctx, 1, change), w.Write(ctx, 0, before), w.Write(ctx, 1, after))
	if _, failed := w.Prepare(ctx, record.Barrier{}); err != nil || failed != nil {
		t.Fatal(err, failed)
	}
	for table, g := range targets {
		if got := g.messages(g.topic); len(got) != 2 || strings.Contains(string(got[1].Value), "number") != (table == 1) {
			t.Errorf("table %d: %+v", table, got)
		}
	}
}
