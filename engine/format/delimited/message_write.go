package delimited

import (
	"context"

	"golang.org/x/text/transform"

	"seikan/engine/format/codec/blocks"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// MessageWriting is a plugin.MessageWriting for formats that print each row alone.
type MessageWriting struct {
	Charset *Charset
	Bind    func(b *record.Batch) RowPrinter
	// Reject returns an error for each row that the format cannot write. It may be nil.
	Reject func(b *record.Batch) map[int]error
	// Lossy finds the values that a reader will understand differently. It may be nil.
	Lossy Losses
}

var _ plugin.LossyWriting = (*MessageWriting)(nil)

// Losses implements plugin.LossyWriting.
func (w *MessageWriting) Losses(b *record.Batch) []report.Difference { return w.Lossy.Of(b) }

// Encoder implements plugin.MessageWriting.
func (w *MessageWriting) Encoder() (plugin.MessageEncoder, error) {
	e := &MessageEncoder{MessageWriting: w}
	if w.Charset.recodes() {
		e.recode = w.Charset.enc.NewEncoder()
	}
	return e, nil
}

// MessageEncoder is the encoder of a MessageWriting.
type MessageEncoder struct {
	*MessageWriting
	recode transform.Transformer // from UTF-8, or nil
	row    []byte                // in UTF-8, if it is converted
	size   int                   // of the average message so far
	ends   []int
}

// Encode implements plugin.MessageEncoder.
func (e *MessageEncoder) Encode(_ context.Context, b *record.Batch, messages []plugin.Message) (map[int]error, error) {
	return e.EncodeInto(blocks.Unzeroed[byte](e.ExpectedSize(b)), b, messages), nil
}

// ExpectedSize is a number of bytes that probably holds the messages of b.
func (e *MessageEncoder) ExpectedSize(b *record.Batch) int {
	return b.Rows() * max(e.size+e.size/8, 64)
}

// EncodeInto is Encode with a buffer for the values, which it overwrites. If they do not fit, they get a new one. It sets the
// value of every message, and no other field.
func (e *MessageEncoder) EncodeInto(buffer []byte, b *record.Batch, messages []plugin.Message) map[int]error {
	bad := e.Charset.Check(b)
	if e.Reject != nil {
		bad = joined(bad, e.Reject(b))
	}
	rows, print := b.Rows(), e.Bind(b)
	text := buffer[:0]
	e.ends = e.ends[:0]
	for row := range rows {
		switch {
		case bad != nil && bad[row] != nil:
		case e.recode == nil:
			text = print(text, row)
		default:
			e.row = print(e.row[:0], row)
			longer, _, err := transform.Append(e.recode, text, e.row)
			if err != nil { // in the name of a column or field: Check knows the values
				bad = joined(bad, map[int]error{row: errNotInCharset(e.Charset.name, e.row)})
			} else {
				text = longer
			}
		}
		e.ends = append(e.ends, len(text))
	}
	from := 0
	for row, end := range e.ends { // only now, because the text has moved while it grew
		messages[row].Value = text[from:end:end]
		from = end
	}
	e.size = len(text) / max(rows, 1)
	return bad
}
