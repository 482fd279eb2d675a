//go:build kafka

package kafka

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"seikan/appliance/testbed/testlog"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// restored returns a job that continues from a state of its enumerator.
func restored(job plugin.Job, state *plugin.State) plugin.Job {
	job.Saved = func(context.Context, int) (*plugin.State, error) { return state, nil }
	return job
}

func TestRestoreWithOneMoreTopic(t *testing.T) {
	t.Parallel()
	for name, block := range map[string]func(old, added string) string{
		"list": func(old, added string) string { return options(old+","+added, "") },
		"undiscovered": func(old, added string) string {
			return options(added+","+old, "partition-discovery.interval-millis = -1")
		},
		"pattern": func(old, added string) string { return options(old+"|"+added, "pattern = true") },
		"block": func(old, added string) string {
			return "table_list = [{" + options(old, "") + "}, {" + options(added, "") + "}]"
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := shared(t)
			old, added := b.topic(1), b.topic(1)
			b.send(old, 0, numbered(1, 2)...)
			first := begin(t, b.source(streaming, options(old, "")), plugintest.Task(t, 1), nil)
			first.until(2)
			b.send(old, 0, numbered(3, 3)...)
			b.send(added, 0, numbered(10, 11)...)
			state := first.state()
			s := b.source(restored(streaming, state), block(old, added))
			if got := s.Tables()[0].Table(); got != old {
				t.Errorf("the table is called %s, want %s as in the checkpoint", got, old)
			}
			wantRows(t, begin(t, s, plugintest.Task(t, 1), state, first.splits[old+"-0"]).until(3), 3, 10, 11)
		})
	}
}

func TestARestoredBatchJob(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	t.Cleanup(func() { _, _ = b.admin.DeleteGroup(context.Background(), topic) })
	block := options(topic, `consumer.group = "`+topic+`"`)
	read := func(n int) *plugin.State {
		r := begin(t, b.source(plugin.Job{}, block), plugintest.Task(t, 1), nil)
		r.until(n)
		return r.state()
	}
	b.send(topic, 0, numbered(1, 2)...)
	earlier := read(2)
	b.send(topic, 0, numbered(3, 3)...)
	later := read(3)

	for _, step := range []struct {
		state *plugin.State
		want  int64
	}{{earlier, 2}, {later, 3}, {earlier, 3}} {
		if err := b.source(restored(plugin.Job{}, step.state), block).(plugin.EndAcknowledger).AcknowledgeEnd(t.Context(), *step.state); err != nil {
			t.Fatal(err)
		}
		committed, err := b.admin.FetchOffsets(t.Context(), topic)
		if got, _ := committed.Lookup(topic, 0); err != nil || got.At != step.want {
			t.Errorf("the group is at offset %d, want %d; error %v", got.At, step.want, err)
		}
	}

	_, err := b.open(restored(plugin.Job{}, later), options(topic+","+b.topic(1), ""))
	if err == nil || !strings.Contains(err.Error(), "cannot read other topics after a restore") {
		t.Errorf("restore with one more topic: %v", err)
	}
}

func TestRestoreWithOneTopicLessWarns(t *testing.T) {
	t.Parallel()
	b := shared(t)
	kept, removed := b.topic(1), b.topic(1)
	b.send(removed, 0, numbered(1, 1)...)
	first := begin(t, b.source(streaming, options(kept+","+removed, "")), plugintest.Task(t, 1), nil)
	first.until(1)
	job, log := restored(streaming, first.state()), testlog.New()
	job.Log = slog.New(slog.NewTextHandler(log, nil))
	b.source(job, options(kept, ""))
	if !log.Has("WARN", "still reads", "topic="+removed) || log.Has("topic="+kept) {
		t.Errorf("the log is %q", log)
	}
}
