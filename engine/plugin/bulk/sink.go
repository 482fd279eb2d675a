// Package bulk turns an encoder and a sender into a sink. It batches the rows of all tables, keeps the last change per
// key, retries, and reports rejected rows. Start with Sink (sink.go); writer.go follows a row from there. Keyed (keyed.go)
// adds what a target with keys promises: resyncs that delete (prune.go), schema changes (follow.go) and repairs.
//
// A writer never has two requests in flight, so the changes of a key keep their order. It never lets a checkpoint pass
// before the target has acknowledged every row that was not rejected, so delivery is at-least-once.
package bulk

import (
	"context"
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Change is an encoded row.
type Change struct {
	// Key identifies what the change overwrites or deletes, among all tables. It is "" for a row that is appended.
	Key  string
	Data []byte
	// Absent has the fields that the change leaves as they are, although the table has them.
	Absent record.Absent
	// Shard and Replies are for senders that route changes, or get several replies to one.
	Shard, Replies int
	// Err is set by a Sender if this change alone has failed. A permanent error rejects the row; after any other, it is sent again.
	Err error
	// Differs is set by an Encoder or a Sender if the target may not get the row as it is. The writer adds Table and Count.
	Differs *report.Difference
	// Also has further differences that an Encoder or a Sender has found, such as one for each column.
	Also []*report.Difference
	// Origin is what an Encoder leaves for a Sender that may have to encode the row again.
	Origin any

	batch      *record.Batch
	table, row int
}

// Row returns the row that the Encoder was called for. Its batch is valid until the Sender returns.
func (c *Change) Row() int { return c.row }

// Encoder encodes a row of the batch that it was made for, or with remove its deletion. Change.Data is appended to dst, which is empty.
// An error rejects the row.
type Encoder func(dst []byte, row int, remove bool) (Change, error)

// Sender is a connection to the target. Calls do not overlap.
type Sender interface {
	// Send returns when the target has acknowledged the changes, none of which share a Key. After an error that is not permanent,
	// the sender is closed and a new one gets the same changes.
	Send(ctx context.Context, changes []Change) error
	Close() error
}

// SendFunc is a Sender that holds no connection.
type SendFunc func(ctx context.Context, changes []Change) error

// Send calls f.
func (f SendFunc) Send(ctx context.Context, changes []Change) error { return f(ctx, changes) }

// Close does nothing.
func (SendFunc) Close() error { return nil }

// Open returns f, for Sink.Open.
func (f SendFunc) Open(context.Context, plugin.Task) (Sender, error) { return f, nil }

// Sink is the plugin.Sink of one table. A connector may embed it to add optional interfaces.
type Sink struct {
	// Server and Name say where the rows go, without secrets.
	Server, Name string
	// Encode binds an Encoder to a batch. Columns can change between batches.
	Encode func(b *record.Batch) (Encoder, error)
	// Bind replaces Encode in a sink whose encoding depends on the target. It may ask the target, and report differences.
	Bind func(ctx context.Context, task plugin.Task, b *record.Batch) (Encoder, error)
	// Begin, unless nil, is called by each writer before it encodes the first row of the table.
	Begin func(ctx context.Context, task plugin.Task) error
	// Open connects. ctx ends when the writer is closed. If the target allows it, Open fences off the earlier attempts of the task.
	Open func(ctx context.Context, task plugin.Task) (Sender, error)
	// SenderKey is equal for the tables of a Server that can share a Sender.
	SenderKey string
	// AppendOnly indicates that the target has no deletes. Rows of all kinds are then encoded as inserts, as a difference.
	AppendOnly bool
	KeyColumns []int // the columns that a delete needs
	MaxRows    int   // per Send; 0 means plugin.BatchRows
	// Lazy keeps rows until a checkpoint or a size limit, even if the source is idle.
	Lazy  bool
	Retry *retry.Policy // nil means retry.Outage

	keyed *Keyed // that embeds it, or nil
}

// ReplicaOption is accepted by all sinks that SeaTunnel runs for several tables.
var ReplicaOption = option.Option{Key: "multi_table_sink_replica", Group: option.Writing, Type: option.Int, Default: int64(1), Min: 1, Max: 1024, Doc: "Writers per table and subtask."}

// Texts returns a function that prints the values of a row of b. Nested values are JSON, and bytes are Base64.
func Texts(b *record.Batch, null string) func(row int) []string {
	var printers []textvalue.Print
	for _, c := range b.Schema.Columns {
		printers = append(printers, textvalue.Printer(c.Type, textvalue.Options{Base64: true}))
	}
	return func(row int) []string {
		texts := make([]string, len(printers))
		for i, column := range b.Data.Columns() {
			texts[i] = null
			if column.IsValid(row) {
				texts[i] = string(printers[i](nil, column, row))
			}
		}
		return texts
	}
}

// Committer returns nil, because sent rows are final.
func (*Sink) Committer(context.Context, plugin.Task) (plugin.Committer, error) { return nil, nil }

// Key implements plugin.KeyedSink.
func (s *Sink) Key() []int { return s.KeyColumns }

// KeepsUnchanged returns false: an update needs all values of its row.
func (*Sink) KeepsUnchanged() bool { return false }

// NameOf implements plugin.TableNamer.
func (s *Sink) NameOf(string) (system, name string) { return s.Server, s.Name }

// JoinKey implements plugin.JoinableSink.
func (s *Sink) JoinKey() string { return s.Server + " " + s.SenderKey }

// Join implements plugin.Sink.
func (*Sink) Join(tables []plugin.Sink) plugin.JoinedSink {
	all := &joined{}
	for _, t := range tables {
		all.tables = append(all.tables, baseOf(t))
	}
	return all
}

// Base returns s from the sink of a connector that embeds it.
func (s *Sink) Base() *Sink { return s }

func baseOf(s plugin.Sink) *Sink { return s.(interface{ Base() *Sink }).Base() }

type joined struct{ tables []*Sink }

func (j *joined) Writer(ctx context.Context, task plugin.Task, _ [][]plugin.State) (plugin.Writer, error) {
	w := &writer{
		tables:      slices.Clone(j.tables), // see remake
		task:        task,
		buffered:    make([]int64, len(j.tables)),
		begun:       make([]bool, len(j.tables)),
		differences: tally{},
		passes:      map[int]*pass{},
	}
	w.ctx, w.cancel = context.WithCancel(context.WithoutCancel(ctx))
	return w, nil
}
