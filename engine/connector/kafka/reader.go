package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// reader reads the partitions of one subtask with one client.
type reader struct {
	s      *source
	task   plugin.Task
	client *kgo.Client
	admin  *kadm.Client
	size   *fetchSize

	open     map[string]map[int32][]*progress // by topic and partition; several if tables share a topic
	ended    []*progress                      // read to their end, which is not reported yet
	fetched  []piece                          // not decoded yet
	messages []plugin.Message                 // reused
	quiet    time.Time                        // when the last messages came, or when the reader last looked why none do

	warned     plugin.WarnOnce
	committing chan struct{} // closed after the newest commit
}

// progress is how far a partition has been read for a table.
type progress struct {
	partition
	split   string
	at      record.Position
	table   *table
	decoder plugin.MessageDecoder
}

// piece is what came of one partition with one answer of a broker.
type piece struct {
	*progress
	records []*kgo.Record
	shared  bool // another table reads the same records
}

// Reader implements plugin.Source.
func (s *source) Reader(ctx context.Context, task plugin.Task) (plugin.Reader, error) {
	r := &reader{s: s, task: task, size: &fetchSize{limit: cmp.Or(task.ReadAhead, plugin.ReadAhead),
		most: int64(cmp.Or(s.connection.fetchBytes, mostFetch))}, open: map[string]map[int32][]*progress{}, quiet: time.Now()}
	r.size.current = int64(r.size.next(1))
	level := kgo.ReadCommitted()
	if s.connection.uncommitted {
		level = kgo.ReadUncommitted()
	}
	size := int32(r.size.current)
	var err error
	r.client, err = s.connection.open(ctx, append(s.pools(), kgo.ConsumeResetOffset(kgo.NoResetOffset()), kgo.FetchIsolationLevel(level),
		kgo.KeepControlRecords(), // they show that a partition has been read to its end
		kgo.FetchMaxWait(500*time.Millisecond), kgo.FetchMaxBytes(size), kgo.FetchMaxPartitionBytes(size), kgo.WithHooks(r.size))...)
	if err != nil {
		return nil, err
	}
	r.admin = kadm.NewClient(r.client)
	return r, nil
}

// isolation is the isolation level in the requests of a client.
func (r *reader) isolation() int8 {
	if r.s.connection.uncommitted {
		return 0
	}
	return 1
}

// Add implements plugin.Reader.
func (r *reader) Add(_ context.Context, split plugin.Split) error {
	p, err := partitionOf(split)
	if err != nil {
		return err
	}
	t := r.s.find(split.Table)
	if t == nil {
		return retry.Permanent(fmt.Errorf("a split of table %q, which the job does not read", split.Table))
	}
	a := &progress{partition: p, split: split.ID, at: split.At, table: t}
	if a.decoder, err = t.reading.Decoder(); err != nil {
		return err
	}
	if p.To >= 0 && a.at.Rows >= p.To {
		r.ended = append(r.ended, a)
		return nil
	}
	if r.open[p.Topic] == nil {
		r.open[p.Topic] = map[int32][]*progress{}
	}
	for _, all := range r.open[p.Topic] {
		for _, old := range all {
			if old.ID != p.ID { // the enumerator has found a new topic with the same name
				r.end(old)
			}
		}
	}
	r.open[p.Topic][p.Partition] = append(r.open[p.Topic][p.Partition], a)
	r.consume(p.Topic, p.Partition)
	r.quiet = time.Now()
	return nil
}

// consume starts to fetch a partition at the first position that is needed.
func (r *reader) consume(topic string, n int32) {
	at := int64(-1)
	for _, a := range r.open[topic][n] {
		if at < 0 || a.at.Rows < at {
			at = a.at.Rows
		}
	}
	r.client.RemoveConsumePartitions(map[string][]int32{topic: {n}})
	if at >= 0 {
		r.client.ResumeFetchPartitions(map[string][]int32{topic: {n}})
		r.client.AddConsumePartitions(map[string]map[int32]kgo.Offset{topic: {n: kgo.NewOffset().At(at)}})
	}
}

// end ends a partition at its present position.
func (r *reader) end(a *progress) {
	all := r.open[a.Topic][a.Partition]
	i := slices.Index(all, a)
	if i < 0 {
		return
	}
	r.ended = append(r.ended, a)
	r.open[a.Topic][a.Partition] = slices.Delete(slices.Clone(all), i, i+1)
	r.fetched = slices.DeleteFunc(r.fetched, func(p piece) bool { return p.progress == a })
	if len(all) == 1 {
		delete(r.open[a.Topic], a.Partition)
		r.client.PauseFetchPartitions(map[string][]int32{a.Topic: {a.Partition}}) // to remove it would drop what has been fetched of others
	}
	if len(r.open[a.Topic]) == 0 && r.s.streaming {
		r.client.PurgeTopicsFromConsuming(a.Topic) // so that the client accepts a new topic with the same name
	}
}

// patience is how long Poll waits for messages. Barriers wait as long.
const patience = 200 * time.Millisecond

// Poll implements plugin.Reader.
func (r *reader) Poll(ctx context.Context) (record.Event, error) {
	if len(r.ended) == 0 && len(r.fetched) == 0 {
		if err := r.fetch(ctx); err != nil {
			return record.Event{}, err
		}
	}
	if len(r.ended) > 0 {
		a := r.ended[0]
		r.ended = r.ended[1:]
		end := a.at
		end.Done = true
		return record.Event{Batch: &record.Batch{Split: a.split, From: a.at, To: end}}, nil
	}
	if len(r.fetched) == 0 {
		return record.Event{}, nil
	}
	p := &r.fetched[0]
	a := p.progress
	shared := p.shared
	records := p.records[:min(len(p.records), r.task.MaxRows())]
	p.records = p.records[len(records):]
	if len(p.records) == 0 {
		r.fetched = r.fetched[1:]
	}
	b, err := r.decode(ctx, a, records)
	if !shared {
		for _, k := range records {
			k.Recycle()
		}
	}
	return record.Event{Batch: b}, err
}

// fetch waits for messages.
func (r *reader) fetch(ctx context.Context) error {
	wait, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	r.size.adapt(r.client)
	done := clock.Idle(ctx)
	fetches := r.client.PollFetches(wait)
	done()
	for _, f := range fetches {
		for _, t := range f.Topics {
			if t.TopicID != (kadm.TopicID{}) {
				if err := r.sameTopic(t.Topic, kadm.TopicID(t.TopicID).String()); err != nil {
					return err
				}
			}
			for i := range t.Partitions {
				p := &t.Partitions[i]
				if p.Err != nil && !errors.Is(p.Err, context.DeadlineExceeded) && ctx.Err() == nil {
					if err := r.failed(ctx, t.Topic, p.Partition, p.Err); err != nil {
						return err
					}
				}
				for _, a := range r.open[t.Topic][p.Partition] {
					if len(p.Records) > 0 {
						r.fetched = append(r.fetched, piece{a, p.Records, len(r.open[t.Topic][p.Partition]) > 1})
					}
				}
			}
		}
	}
	if len(r.fetched) > 0 {
		r.quiet = time.Now()
	}
	after := quietBatch
	if r.s.streaming {
		after = quietStream
	}
	if time.Since(r.quiet) > after && ctx.Err() == nil {
		r.quiet = time.Now()
		return r.look(ctx)
	}
	return ctx.Err()
}
