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
	e := &messageEncoder{MessageWriting: w}
	if w.Charset.recodes() {
		e.recode = w.Charset.enc.NewEncoder()
	}
	return e, nil
}

type messageEncoder struct {
	*MessageWriting
	recode transform.Transformer // from UTF-8, or nil
	row    []byte                // in UTF-8, if it is converted
	size   int                   // of the average message so far
	ends   []int
}

// Encode implements plugin.MessageEncoder.
func (e *messageEncoder) Encode(_ context.Context, b *record.Batch, messages []plugin.Message) (map[int]error, error) {
	bad := e.Charset.Check(b)
	if e.Reject != nil {
		bad = joined(bad, e.Reject(b))
	}
	rows, print := b.Rows(), e.Bind(b)
	text := blocks.Unzeroed[byte](rows * max(e.size+e.size/8, 64))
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
	return bad, nil
}
