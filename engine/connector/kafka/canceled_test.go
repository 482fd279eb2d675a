//go:build kafka

package kafka

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestARestoreAfterACancelReportsAPossibleGap(t *testing.T) {
	t.Parallel()
	b := shared(t)
	whole := b.topic(1)
	expired := b.topic(1)
	b.send(whole, 0, numbered(1, 4)...)
	b.send(expired, 0, numbered(1, 4)...)
	var deleted, committed kadm.Offsets
	deleted.AddOffset(expired, 0, 2, -1)
	if _, err := b.admin.DeleteRecords(t.Context(), deleted); err != nil {
		t.Fatal(err)
	}
	committed.AddOffset(expired, 0, 3, -1)
	err := repeated(t.Context(), func() error { return b.admin.CommitAllOffsets(t.Context(), expired, committed) })
	if err != nil {
		t.Fatal(err)
	}
	causes := func(topic, options string, deletedCheckpoint int64) (all string) {
		task := plugintest.Task(t, 1)
		task.DeletedCheckpoint = deletedCheckpoint
		s := b.source(plugin.Job{}, schemaN+`topic = "`+topic+`", consumer.group = "`+topic+`", `+options)
		if err := plugin.ReadAll(t.Context(), s, task, func(*record.Batch) error { return nil }); err != nil {
			t.Fatal(err)
		}
		for _, d := range task.Differences.List() {
			all += d.Cause
		}
		return all
	}

	const resetToEnd = "kafka.config { auto.offset.reset = latest }"
	for _, c := range []struct{ topic, options, want string }{
		{whole, "start_mode = latest", "starts after the last message"},
		{whole, resetToEnd, "starts after the last message"},
		{whole, "start_mode = earliest", ""},
		{expired, "start_mode = earliest", "expired"},
		{expired, "start_mode = timestamp, start_mode.timestamp = 1", "expired"},
		{expired, resetToEnd, ""}, // the group has an offset
	} {
		if got := causes(c.topic, c.options, 0); got != "" {
			t.Errorf("%s: a new job reports %q", c.options, got)
		}
		got := causes(c.topic, c.options, 7)
		if !strings.Contains(got, c.want) || (c.want == "" && got != "") {
			t.Errorf("%s, topic %s: the job reports %q, want %q", c.options, c.topic, got, c.want)
		}
	}
}
