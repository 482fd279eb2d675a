package assert

import (
	"context"
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestOnlyTheExpectedRowsMayArrive(t *testing.T) {
	t.Parallel()
	s := schema(t, "id bigint", "city string", "price decimal(10,2)")
	const rows = `[{"id":1,"city":"Ulm","price":"2.50"},{"id":2,"city":null,"price":null}]`
	for _, c := range []struct {
		rule string
		want []string // in the error; none if the rule is kept
	}{
		{`[ { fields = [2, null, null] }, { fields = [1, "Ulm", 2.5] } ]`, nil},
		{`[ { fields = { city = "Ulm" } }, { fields = { } } ]`, nil},
		{`[ { fields = [1, "Ulm", 2.5] } ]`, []string{"\n  + {\"id\": 2, \"city\": null, \"price\": null}"}},
		{`[ { fields = { id = 1 } }, { fields = { id = 2 } }, { fields = { id = 2 } } ]`, []string{"\n  - {\"id\": 2}"}},
		{`[ { fields = { id = 1 } }, { kind = DELETE, fields = { id = 2 } } ]`, []string{"\n  - -D {\"id\": 2}", "\n  + {\"id\": 2}"}},
		{`[]`, []string{"+ {\"id\": 1", "+ {\"id\": 2"}},
	} {
		sink, err := newSink(t, plugin.Job{}, s, "rules { rows = "+c.rule+" }")
		if err != nil {
			t.Errorf("%s: %v", c.rule, err)
			continue
		}
		ctx := context.Background()
		var commits []plugin.State
		all := batch(t, s, rows)
		for subtask := range 2 { // each writes a row, restarts, and ends
			w, _ := plugin.OpenWriter(ctx, sink, plugin.Task{Subtask: subtask}, nil)
			if err := w.Write(ctx, 0, all.Slice(subtask, subtask+1)); err != nil {
				t.Fatal(err)
			}
			saved, err := plugintest.Prepare(ctx, w, record.Barrier{Checkpoint: 1})
			if err != nil {
				t.Fatal(err)
			}
			w, err = plugin.OpenWriter(ctx, sink, plugin.Task{Subtask: subtask}, []plugin.State{saved.Writer})
			if err != nil {
				t.Fatal(err)
			}
			end, err := plugintest.Prepare(ctx, w, record.Barrier{Checkpoint: 2, Kind: record.CompletedPoint})
			if err != nil {
				t.Fatal(err)
			}
			commits = append(commits, end.Commits...)
		}
		committer, _ := sink.Committer(ctx, plugin.Task{})
		err = committer.Commit(ctx, commits)
		if (err == nil) != (c.want == nil) {
			t.Errorf("%s: %v", c.rule, err)
		}
		for _, want := range c.want {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v lacks %q", c.rule, err, want)
			}
		}
	}
	for rule, want := range map[string]string{`[ { fields = [1] } ]`: "3 columns", `[ { fields = { town = 1 } } ]`: `no column "town"`, `[ { fields = { id = x } } ]`: `"id"`, `[ { } ]`: "missing", "7": "a list"} {
		if _, err := newSink(t, plugin.Job{}, s, "rules { rows = "+rule+" }"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", rule, err)
		}
	}
}
