package changelog

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/delimited"
	"seikan/engine/format/json"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// envelope is what a format writes around rows. The time of the change follows the last part, and then a brace.
type envelope struct {
	insert, remove [2]string
	update         [3]string // around the two rows of an update
	onlyNew        [2]string // around the row of an update whose old row is unknown
	oldFirst       bool      // the old row comes first in update
	time           func(dst []byte, ms int64) []byte
}

// writing is the plugin.MessageWriting of formats with an envelope.
type writing struct {
	envelope envelope
	printer  func(*record.Batch) delimited.RowPrinter
	prefix   string // of messages with a schema, see schemaPrefix
	merge    bool
	keys     []int // columns of the primary key
}

// newWriting returns the writing for a format. Keys of messages have no envelope.
func newWriting(job plugin.Job, opts *option.Values, schema *record.Schema, part plugin.MessagePart, e envelope) (plugin.MessageWriting, error) {
	values, err := textvalue.GivenFormats(opts)
	if err != nil {
		return nil, err
	}
	if err := delimited.Supported(schema, values); err != nil {
		return nil, err
	}
	values.Stripped = job.SeaTunnelZone != nil
	printer := func(b *record.Batch) delimited.RowPrinter { return json.Printer(b, values) }
	if part == plugin.KeyPart {
		return &delimited.MessageWriting{Bind: printer}, nil
	}
	return &writing{envelope: e, printer: printer, merge: opts.Bool(MergeUpdate.Key), keys: keyColumns(schema)}, nil
}

func keyColumns(schema *record.Schema) (columns []int) {
	if schema.PrimaryKey == nil {
		return nil
	}
	for _, c := range schema.PrimaryKey.Columns {
		columns = append(columns, schema.Index(c))
	}
	return columns
}

// Encoder implements plugin.MessageWriting.
func (w *writing) Encoder() (plugin.MessageEncoder, error) { return w, nil }

// Encode implements plugin.MessageEncoder.
func (w *writing) Encode(_ context.Context, b *record.Batch, messages []plugin.Message) (map[int]error, error) {
	row := w.printer(b)
	at := changeTimes(b)
	e := &w.envelope
	text := make([]byte, 0, b.Bytes*2+int64(b.Rows()*(100+len(w.prefix))))
	ends := make([]int, b.Rows())
	for i := range ends {
		kind := b.Kind(i)
		messages[i].Merged = w.merge && kind == record.UpdateBefore && w.merges(b, i)
		if messages[i].Merged {
			ends[i] = len(text)
			continue
		}
		text = append(text, w.prefix...)
		switch {
		case w.merge && kind == record.UpdateAfter && i > 0 && messages[i-1].Merged:
			first, second := i, i-1
			if e.oldFirst {
				first, second = second, first
			}
			text = row(append(text, e.update[0]...), first)
			text = row(append(text, e.update[1]...), second)
			text = append(e.time(append(text, e.update[2]...), at(i)), '}')
		default:
			around := w.around(b, i)
			text = row(append(text, around[0]...), i)
			text = append(e.time(append(text, around[1]...), at(i)), '}')
		}
		text = closed(text, w.prefix)
		ends[i] = len(text)
	}
	from := 0
	for i, end := range ends {
		if !messages[i].Merged {
			messages[i].Value = text[from:end:end]
		}
		from = end
	}
	return nil, nil
}

// around returns the envelope of a row that is a message by itself.
func (w *writing) around(b *record.Batch, i int) *[2]string {
	kind := b.Kind(i)
	oldRowRemoved := i > 0 && b.Kind(i-1) == record.UpdateBefore
	switch {
	case kind == record.UpdateBefore, kind == record.Delete:
		return &w.envelope.remove
	case w.merge && kind == record.UpdateAfter && !oldRowRemoved:
		return &w.envelope.onlyNew
	}
	return &w.envelope.insert
}

// merges reports whether row i and the next one are an update that has not changed the key.
func (w *writing) merges(b *record.Batch, i int) bool {
	if i+1 == b.Rows() || b.Kind(i+1) != record.UpdateAfter {
		return false
	}
	return !slices.ContainsFunc(w.keys, func(c int) bool {
		t, values := b.Schema.Columns[c].Type, b.Data.Column(c)
		return !bytes.Equal(textvalue.AppendJSON(nil, t, values, i), textvalue.AppendJSON(nil, t, values, i+1))
	})
}

// changeTimes returns a function for when a row was changed, in milliseconds since 1970. Without event times, it is the current time.
func changeTimes(b *record.Batch) func(row int) int64 {
	now := time.Now().UnixMilli()
	events, ok := b.Meta[record.EventTime].(*array.Int64)
	return func(row int) int64 {
		if !ok || events.IsNull(row) {
			return now
		}
		return events.Value(row)
	}
}

// quoted returns a JSON string.
func quoted(s string) string { return string(textvalue.AppendJSONString(nil, s)) }
