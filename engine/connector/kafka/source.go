package kafka

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
)

type source struct {
	connection     *connection
	streaming      bool
	tables         []*table
	selections     []*table      // of the blocks with table_per_topic, without columns
	commits        bool          // commit_on_checkpoint
	skipExpired    bool          // on_expired_messages
	ignoreNoLeader bool          // ignore_no_leader_partition
	discovery      time.Duration // how often to look for new partitions; 0: never

	handed json.RawMessage // plugin.Job.HandedPosition
}

var tableList = tables.Syntax{
	Key:        "table_list",
	EmptyLabel: "at least one block",
	Duplicate:  tables.DuplicateAt("topic", `give each block its own schema { table = "…" }`),
}

func newSource(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	c, err := connectionOf(job, opts)
	if err != nil {
		return nil, err
	}
	if c.newGroupAtEnd, err = c.hasJavaDefault(ctx, job, "auto.offset.reset"); err != nil {
		return nil, err
	}
	s := &source{connection: c, streaming: job.Streaming, commits: opts.Bool("commit_on_checkpoint"), skipExpired: opts.String("on_expired_messages") == skipErrors,
		ignoreNoLeader: opts.Bool("ignore_no_leader_partition")}
	s.handed = job.HandedPosition()
	if every := opts.Int("partition-discovery.interval-millis"); every > 0 && s.streaming {
		s.discovery = time.Duration(every) * time.Millisecond
	}
	if !s.streaming {
		opts.Ignore("partition-discovery.interval-millis", "a BATCH job reads the partitions that exist when it starts")
	}
	list, err := tableList.Parse(opts)
	if err != nil {
		return nil, err
	}
	client, err := c.open(ctx)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	saved, err := savedState(ctx, job)
	if err != nil {
		return nil, err
	}
	var entries []tables.Entry // of each table
	for _, entry := range list.Entries {
		found, err := s.tablesOf(ctx, job, client, entry.Own, saved)
		if err != nil {
			return nil, err
		}
		for _, t := range found {
			if err := list.Claim(entry.Own, t.schema.Table()); err != nil {
				return nil, err
			}
			s.tables = append(s.tables, t)
			entries = append(entries, entry)
		}
	}
	if err := s.matchSaved(job, saved, entries); err != nil {
		return nil, err
	}
	return s, nil
}

// tablesOf returns the tables of one block.
func (s *source) tablesOf(ctx context.Context, job plugin.Job, client *kgo.Client, opts *option.Values, saved enumeratorState) ([]*table, error) {
	if !opts.Bool(tablePerTopic) {
		t, err := newTable(ctx, job, s.connection, client, opts)
		return []*table{t}, err
	}
	selection, err := selectTopics(s.connection, opts)
	if err != nil {
		return nil, err
	}
	s.selections = append(s.selections, selection)
	return selection.perTopic(ctx, job, kadm.NewClient(client), opts, saved)
}

func (s *source) find(name string) *table {
	i := slices.IndexFunc(s.tables, func(t *table) bool { return t.schema.Table() == name })
	if i < 0 {
		return nil
	}
	return s.tables[i]
}

// Tables implements plugin.Source.
func (s *source) Tables() []*record.Schema {
	out := make([]*record.Schema, len(s.tables))
	for i, t := range s.tables {
		out[i] = t.schema
	}
	return out
}

// Traits implements plugin.Source. An enumerator that starts again may find other offsets to start and end at.
func (s *source) Traits() plugin.SourceTraits {
	return plugin.SourceTraits{Unbounded: s.streaming, Replayable: true, Stored: true, Concurrent: true, Varies: true,
		Unordered:   slices.ContainsFunc(s.tables, func(t *table) bool { return t.placements != nil }),
		Continues:   s.commits && !slices.ContainsFunc(s.tables, func(t *table) bool { return t.start.mode != groupOffsets }),
		StartsAtEnd: s.handed == nil && slices.ContainsFunc(s.tables, func(t *table) bool { return t.start.mode == latest }),
		HasCascades: slices.ContainsFunc(s.tables, func(t *table) bool { return t.hasSchemas })}
}

var _ plugin.HistorySource = (*source)(nil)

// MayHaveVersions implements plugin.HistorySource. A run that begins at a position and reads to the end gets the newest messages.
func (s *source) MayHaveVersions(_ context.Context, name string, _ []string) (bool, error) {
	return slices.ContainsFunc(s.tables, func(t *table) bool {
		return t.schema.Table() == name && (t.start.until != 0 || t.start.mode == earliest)
	}), nil
}

// Locate implements plugin.Locator. The offset is exact if no message before the row has been compacted away.
func (s *source) Locate(_ context.Context, split plugin.Split, skip int64) (string, error) {
	p, err := partitionOf(split)
	if err != nil {
		return "", err
	}
	return p.at(split.At.Rows + skip), nil
}

// partition is the Data of a split: a partition of a topic, and what to read of it.
type partition struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	ID        string `json:"id,omitempty"` // of the topic; "" if the broker has no IDs
	From      int64  `json:"from"`         // offset of the first message to read
	To        int64  `json:"to"`           // offset after the last message to read; -1 if there is none
	Earliest  bool   `json:"earliest"`     // From is the first message there was, so the next one will do if it has expired
}

// at describes a message.
func (p partition) at(offset int64) string {
	return fmt.Sprintf("topic %s, partition %d, offset %d", p.Topic, p.Partition, offset)
}
