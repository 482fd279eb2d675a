package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"seikan/engine/format/registry"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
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

// usePrimaryKey makes the primary key of a change stream the key of its messages, and reports whether it has done so.
func (c *columns) usePrimaryKey(job plugin.Job, table *record.Schema, format string) bool {
	changes := job.Captured || job.Streaming && slices.Contains(changeFormats, format)
	if !changes || table.PrimaryKey == nil {
		return false
	}
	if job.OldDefaults || !job.Upgraded("0.3.0") { // a key would move a row to another partition, ahead of its earlier changes
		job.Report(report.Difference{Code: report.KeyNotUsed, Table: table.Table(),
			Cause: "the job began with an earlier release, so its messages have no key, " +
				"and the changes of a row may be spread over partitions",
			Remedy: "set " + keyFields + " once consumers have caught up"})
		return false
	}
	for _, name := range table.PrimaryKey.Columns {
		c.keys = append(c.keys, table.Index(name))
	}
	c.keySchema = selected(table, c.keys)
	return true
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
	return nil, fmt.Errorf("the primary key as the key of the messages (set %s = [] for none): %w", keyFields, err)
}

// reportScatteredChanges reports updates and deletes that go to several partitions without a key.
func (e *encoding) reportScatteredChanges(b *record.Batch) {
	if !e.s.keyless || e.toTopic.partitions < 2 {
		return
	}
	if n := countKinds(b, record.UpdateBefore, record.UpdateAfter, record.Delete); n > 0 {
		e.task.ReportFor(e.s.table, report.Difference{Code: report.KeyNotUsed, Count: n, Example: "topic " + e.to,
			Cause:  "updates and deletes have no key, so consumers may get the changes of a row out of order",
			Remedy: "set " + keyFields})
	}
}
