package cdc

import (
	"context"
	"encoding/json"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// moreCapture finds another split of the table t.
type moreCapture struct{ Capture }

func (moreCapture) Only(context.Context, []string, plugin.Task, *plugin.State) (plugin.Enumerator, error) {
	return moreEnumerator{}, nil
}

type moreEnumerator struct{ plugin.Enumerator }

func (moreEnumerator) Discover(context.Context) (plugin.Discovery, error) {
	return plugin.Discovery{Splits: []plugin.Split{{ID: "t:2", Table: "t"}}}, nil
}

// TestRestoreWhenAllSplitsFoundSoFarWereRead restores a checkpoint taken while splits were still being planned.
func TestRestoreWhenAllSplitsFoundSoFarWereRead(t *testing.T) {
	table := (&record.Schema{}).Named(record.TablePath{Table: "t"})
	data, err := json.Marshal(progress{Tables: []*record.Schema{table}, Reading: []string{"t"}, Unread: map[string]bool{}})
	if err != nil {
		t.Fatal(err)
	}
	e, err := NewSource(Config{Capture: moreCapture{}}).Enumerator(t.Context(), plugin.Task{}, &plugin.State{Version: 1, Data: data})
	if err != nil {
		t.Fatal(err)
	}
	if d, err := e.Discover(t.Context()); err != nil || len(d.Splits) != 1 {
		t.Errorf("%+v, %v", d, err)
	}
}
