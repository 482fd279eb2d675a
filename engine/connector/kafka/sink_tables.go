package kafka

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

var (
	_ plugin.JoinableSink   = (*sink)(nil)
	_ plugin.JoinedPreparer = joined{}
	_ plugin.BufferedWriter = (*joinedWriter)(nil)
	_ plugin.SchemaChanger  = (*joinedWriter)(nil)
)

// newSharingSink returns a sink that shares the topics of the previous table, if one client can write both. A sink
// with transactions shares nothing: its IDs and positions are per table.
func newSharingSink(ctx context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
	made, err := newSink(ctx, job, table, opts)
	if err != nil {
		return nil, err
	}
	s := made.(*sink)
	if s.exactlyOnce {
		return s, nil
	}
	if previous, ok := job.Previous.(*sink); ok && !previous.exactlyOnce && s.sameClient(previous) {
		s.c, s.topics = previous.c, previous.topics
	}
	return s, nil
}

// sameClient compares the settings of the client that placeholders can change.
func (s *sink) sameClient(other *sink) bool {
	return slices.Equal(s.c.servers, other.c.servers) && slices.EqualFunc(s.partitioner.assigned, other.partitioner.assigned, bytes.Equal) &&
		maps.EqualFunc(s.c.config.given, other.c.config.given, func(a, b option.Pair) bool { return a.Value == b.Value })
}

// JoinKey implements plugin.JoinableSink. It is equal for the sinks that newSharingSink gave the same topics.
func (s *sink) JoinKey() string { return fmt.Sprintf("%p", s.topics) }

// Join implements plugin.Sink.
func (s *sink) Join(tables []plugin.Sink) plugin.JoinedSink {
	if s.exactlyOnce {
		return transactional{s}
	}
	all := make(joined, len(tables))
	for i, table := range tables {
		all[i] = table.(*sink)
	}
	return all
}

// joined are the sinks of tables that share a client.
type joined []*sink

// PrepareTables implements plugin.JoinedPreparer.
func (j joined) PrepareTables(ctx context.Context, task plugin.Task, tables []int, allowed func() error) error {
	client, err := j[0].c.open(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	for _, i := range tables {
		if err := allowed(); err != nil {
			return err
		}
		if err := j[i].prepare(ctx, task, client); err != nil {
			return fmt.Errorf("prepare %s: %w", strings.TrimSpace("table "+j[i].table), err)
		}
	}
	return nil
}

// PreparesConcurrently implements plugin.JoinedPreparer.
func (joined) PreparesConcurrently() bool { return false }

// Writer implements plugin.JoinedSink.
func (j joined) Writer(ctx context.Context, task plugin.Task, _ [][]plugin.State) (plugin.Writer, error) {
	w, err := j[0].plainWriter(ctx, task)
	if err != nil {
		return nil, err
	}
	return &joinedWriter{shared: w, sinks: slices.Clone(j), encodings: make([]*encoding, len(j)), buffered: make([]atomic.Int64, len(j))}, nil
}

// joinedWriter encodes the rows of each table, and sends them with one writer.
type joinedWriter struct {
	shared    *writer
	sinks     []*sink
	encodings []*encoding // nil until the next row of the table
	buffered  []atomic.Int64
}

// Write implements plugin.Writer.
func (w *joinedWriter) Write(ctx context.Context, table int, b *record.Batch) error {
	if err := w.shared.err(); err != nil || b.Rows() == 0 {
		return err
	}
	out, err := w.encode(ctx, table, b)
	if err != nil {
		return w.inTable(table, err)
	}
	w.buffered[table].Add(int64(len(out.records)))
	done := w.shared.resultsOf(out)
	w.shared.pacer.produce(ctx, w.shared.client, out.records, func(r *kgo.Record, err error) {
		done(r, err)
		if err == nil {
			w.buffered[table].Add(-1)
		}
	})
	return nil
}

// inTable names the table of an error. The engine does that if there is only one.
func (w *joinedWriter) inTable(table int, err error) error {
	if len(w.sinks) == 1 {
		return err
	}
	return advice.Errorf("table %s: %w", advice.Table(w.sinks[table].table), err)
}

func (w *joinedWriter) encode(ctx context.Context, table int, b *record.Batch) (outgoing, error) {
	if w.encodings[table] == nil {
		e, err := w.sinks[table].encoding(w.shared.task)
		if err != nil {
			return outgoing{}, err
		}
		e.client = w.shared.client
		w.encodings[table] = &e
	}
	return w.encodings[table].encode(ctx, b)
}

// ChangeSchema implements plugin.SchemaChanger.
func (w *joinedWriter) ChangeSchema(ctx context.Context, table int, change *record.SchemaChange) error {
	next, err := w.sinks[table].changed(ctx, change.After)
	if err != nil {
		return retry.Permanent(w.inTable(table, err))
	}
	w.sinks[table], w.encodings[table] = next, nil
	return nil
}

// Prepare implements plugin.Writer.
func (w *joinedWriter) Prepare(ctx context.Context, _ record.Barrier) ([]plugin.Prepared, error) {
	return make([]plugin.Prepared, len(w.sinks)), w.shared.flush(ctx)
}

// Buffered implements plugin.BufferedWriter.
func (w *joinedWriter) Buffered(table int) int64 { return w.buffered[table].Load() }

// Close implements plugin.Writer.
func (w *joinedWriter) Close() error { return w.shared.Close() }
