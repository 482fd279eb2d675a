package kafka

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/engine/format/changelog"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// system is the plugin.Job.TargetSystem of sources whose rows go to Kafka.
const system = "Kafka"

func init() { plugin.RegisterSinkFunc("Kafka", sinkFactory) }

func sinkFactory() *plugin.SinkFactory {
	return &plugin.SinkFactory{Promises: promises, Prototype: (*sink)(nil),
		Spec: sinkSpec(), Guarantee: guarantee, New: newSharingSink, Connect: listTopics,
		System: func(*option.Values) string { return system }}
}

func guarantee(opts *option.Values) plugin.Guarantee {
	if opts.String("semantics") == exactlyOnce {
		return plugin.Ledger
	}
	return plugin.AtLeastOnce
}

// sink writes the rows of one table.
type sink struct {
	c           *connection
	table       string
	topic       string // "" if a column has it
	exactlyOnce bool
	lasting     time.Duration // of a transaction
	prefix      string        // of transactional IDs and groups
	columns     columns
	value, key  plugin.MessageWriting // key is nil without columns.keys
	partitioner partitioner
	kinds       bool // the messages say what happened to a row
	tombstones  bool // deleted rows are messages without a value
	ordersByKey bool // the partition of each change follows from its key
	keyless     bool // nothing keeps the changes of a row in one partition
	topics      *topics
	namesakes   sync.Map            // the topics that have the name of one that is read, and are in another cluster
	original    *table              // of a Kafka source whose rows arrive unchanged, or nil
	defines     bool                // copy_definition
	retains     bool                // a copy of messages has not set copy_definition, see keepRetention
	handedOver  bool                // SeaTunnel has written the earlier messages
	records     plugin.RecordSource // may be nil
	// changed returns the sink for the table with other columns.
	changed func(ctx context.Context, table *record.Schema) (*sink, error)
}

func newSink(ctx context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
	c, err := connectionOf(job, opts)
	if err != nil {
		return nil, err
	}
	if err := c.chooseCompression(ctx, job); err != nil {
		return nil, err
	}
	s := &sink{c: c, table: table.Table(), prefix: opts.String("transaction_prefix"), tombstones: opts.Bool("tombstones"),
		// Positions of a source that does not read the same rows again mean nothing. The plan rejects such a job, or warns.
		exactlyOnce: opts.String("semantics") == exactlyOnce && job.Replayable,
		topics:      &topics{c: c, create: newTopic{partitions: int32(opts.Int("topic_partitions")), replicas: int16(opts.Int("topic_replicas"))}}}
	s.records = plugin.ResolveSource(job.Origin).RecordSource
	s.handedOver = job.HandedOver != nil && !job.KeepsTypes
	s.lasting = batchTransaction
	if job.Streaming {
		s.lasting = streamTransaction
	}
	if s.columns, err = columnsOf(table, opts); err != nil {
		return nil, err
	}
	if s.topic, err = s.columns.topicOf(table, opts); err != nil {
		return nil, err
	}
	if s.partitioner, err = partitionerOf(opts); err != nil {
		return nil, err
	}
	format := findFormat(opts.String("format"))
	s.original = originalOf(job, table)
	s.chooseDefinition(opts, format)
	needsKey := s.columns.needsKey(opts, format.Name())
	defaultKey := false
	if needsKey {
		if defaultKey, err = s.columns.useRowKey(ctx, job, table, format.Name()); err != nil {
			return nil, err
		}
	}
	s.keyless = needsKey && !defaultKey
	isPlaced := opts.Given("partition") || s.columns.partition >= 0
	s.ordersByKey = job.Captured && len(s.columns.keys) > 0 && s.topic != "" && !isPlaced
	if err := checkSharedTopic(job, opts, table, s.topic); err != nil {
		return nil, err
	}
	if s.tombstones && len(s.columns.keys) == 0 && s.columns.key < 0 {
		return nil, opts.Problem("tombstones", "", "needs partition_key_fields or message_columns.key, because a tombstone deletes a key")
	}
	s.kinds = !slices.Contains([]string{"json", "text", "csv", "avro", "protobuf"}, format.Name())
	if s.value, err = format.Writing(ctx, job, opts, s.columns.valueSchema, s.topic, plugin.ValuePart); err != nil {
		return nil, err
	}
	s.changed = func(ctx context.Context, table *record.Schema) (*sink, error) {
		next, err := newSink(ctx, job, table, opts)
		if err != nil {
			return nil, err
		}
		next.(*sink).topics = s.topics
		return next.(*sink), nil
	}
	if len(s.columns.keys) > 0 {
		s.key, err = s.keyWriting(ctx, job, opts, format, defaultKey)
	}
	return s, err
}

var oneColumn = lazyregexp.New(`^\$\{([^}]+)\}$`)

// topicOf returns the topic of all rows, or sets the column that has it.
func (c *columns) topicOf(table *record.Schema, opts *option.Values) (string, error) {
	topic := opts.String("topic")
	if m := oneColumn.FindStringSubmatch(topic); m != nil {
		c.topic = table.Index(m[1])
		if c.topic < 0 {
			return "", opts.Problem("topic", "", "table %s has no column %q", table.Table(), m[1]).
				Labeled("one of %s", strings.Join(table.Names(), ", "))
		}
		return "", nil
	}
	if strings.Contains(topic, "${") {
		return "", opts.Problem("topic", "", "a column can only be the whole topic, as in topic = \"${column}\"")
	}
	if c.topic >= 0 {
		return "", nil
	}
	if name := table.Path.Table; name != "" {
		topic = strings.Replace(topic, name, changelog.InTopic(name), 1)
	}
	if err := checkTopicName(topic); err != nil {
		return "", opts.Problem("topic", "", "%v", err)
	}
	return topic, nil
}

// checkSharedTopic fails if another table has the same name once the characters that a topic cannot have are replaced.
func checkSharedTopic(job plugin.Job, opts *option.Values, table *record.Schema, topic string) error {
	if topic == "" || topic == opts.String("topic") {
		return nil
	}
	for _, other := range job.Tables {
		if other != table.Table() && changelog.InTopic(other) == changelog.InTopic(table.Table()) {
			return opts.Problem("topic", "rename or exclude one of them", "tables %s and %s would share the topic %s", table.Table(), other, topic)
		}
	}
	return nil
}
