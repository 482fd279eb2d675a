package kafka

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/format/registry"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/keys"
	"seikan/engine/record"
)

const keyFields = "partition_key_fields"

// changeFormats have an envelope that says what happened to a row.
var changeFormats = []string{"debezium_json", "canal_json", "maxwell_json", "ogg_json"}

// wholeFormats bring the keys of their messages.
var wholeFormats = []string{"native", "compatible_debezium_json"}

// needsKey reports whether only a key would keep the changes of a row in one partition: the job has not chosen keys or partitions.
func (c *columns) needsKey(opts *option.Values, format string) bool {
	chosen := opts.Given(keyFields) || opts.Given("partition") || opts.Given("assign_partitions") || c.key >= 0 || c.partition >= 0
	return !chosen && !slices.Contains(wholeFormats, format)
}

// useRowKey makes the key of a change stream the key of its messages, and reports whether it has done so. A job that
// began without must go on so: a key would move a row to another partition, ahead of its earlier changes.
func (c *columns) useRowKey(ctx context.Context, job plugin.Job, table *record.Schema, format string) (bool, error) {
	if changes := job.Captured || (job.Streaming && slices.Contains(changeFormats, format)); !changes {
		return false, nil
	}
	key, err := keys.Choose(ctx, job, table, keys.Sink{
		Changes: true,
		Routes:  true,
		Setting: keyFields + " = [%s]",
		// Messages replace nothing, so no topic can get a row twice because of its key.
		Inspect: func(context.Context, []string) (keys.Target, error) { return keys.Keyed, nil },
	})
	if key == nil {
		return false, err
	}
	for _, name := range key {
		c.keys = append(c.keys, table.Index(name))
	}
	c.keySchema = selected(table, c.keys)
	return true, nil
}

// keyWriting returns how to write keys. A default key is JSON if the format has no schema for it.
func (s *sink) keyWriting(ctx context.Context, job plugin.Job, opts *option.Values, format plugin.MessageFormat, byDefault bool) (plugin.MessageWriting, error) {
	w, err := format.Writing(ctx, job, opts, s.columns.keySchema, s.topic, plugin.KeyPart)
	if err == nil || !byDefault {
		return w, err
	}
	noSchema := !opts.Given("schema_registry_url") || s.topic == "" || errors.Is(err, registry.ErrUnknown)
	if noSchema {
		return findFormat("json").Writing(ctx, job, opts, s.columns.keySchema, s.topic, plugin.KeyPart)
	}
	return nil, advice.Errorf("the primary key as the key of the messages (%s for none): %w", advice.Set(keyFields, "[]"), err)
}

// reportScatteredChanges reports updates and deletes that go to several partitions without a key.
func (e *encoding) reportScatteredChanges(b *record.Batch) {
	if !e.s.keyless || e.toTopic.partitions < 2 {
		return
	}
	if n := countKinds(b, record.UpdateBefore, record.UpdateAfter, record.Delete); n > 0 {
		e.task.ReportFor(e.s.table, report.Difference{Code: report.KeyNotUsed, Count: n, Example: "topic " + e.to,
			Cause:  "updates and deletes have no key, so consumers may get the changes of a row out of order",
			Remedy: setKeyFields})
	}
}

var setKeyFields = advice.Define("%s", advice.Set(keyFields, ""))
