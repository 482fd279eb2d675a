package changelog

import (
	"cmp"
	"context"
	"slices"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/delimited"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// decoder is the plugin.MessageDecoder of all formats.
type decoder struct {
	*reading
	rows    *delimited.MessageDecoder
	parser  parser
	changes changes
	texts   [][]byte // the rows of each message
	omitted []bool   // columns that reportOmitted has reported
}

// Decode implements plugin.MessageDecoder.
func (d *decoder) Decode(ctx context.Context, messages []plugin.Message) (plugin.Decoded, error) {
	c := &d.changes
	c.text = c.text[:0]
	c.kinds = c.kinds[:0]
	c.starts = c.starts[:0]
	c.ends = c.ends[:0]
	var rejected []plugin.RejectedMessage
	for i := range messages {
		c.begin()
		if len(messages[i].Value) > 0 { // not a tombstone
			if err := d.parser.parse(&messages[i], c); err != nil {
				c.undo()
				rejected = append(rejected, plugin.RejectedMessage{Index: i, Err: err})
			}
		}
		c.end()
	}
	d.texts = d.texts[:0]
	from := 0
	for _, end := range c.ends {
		d.texts = append(d.texts, c.text[from:end.text])
		from = end.text
	}
	out, err := d.rows.DecodeTexts(ctx, d.texts)
	if err != nil {
		return out, err
	}
	addRejected(&out, rejected)
	out.Kinds = c.kindsOf(out)
	if d.extra && out.Data != nil {
		all := out.Data
		out.Data = array.NewRecordBatch(d.schema.Arrow(), all.Columns()[1:], all.NumRows())
		all.Release()
	}
	if d.tables != nil {
		d.tables.reportNoMatch()
		d.reportOmitted(out, messages)
		out.Differences = d.tables.takeDifferences()
	}
	return out, nil
}

// addRejected adds messages to those that out rejects, keeping their order.
func addRejected(out *plugin.Decoded, rejected []plugin.RejectedMessage) {
	out.Rejected = append(out.Rejected, rejected...)
	slices.SortFunc(out.Rejected, func(a, b plugin.RejectedMessage) int { return cmp.Compare(a.Index, b.Index) })
}

// changes are the rows of some messages. Those of one message are a JSON object, or an array of objects.
type changes struct {
	values *values
	text   []byte
	kinds  []record.RowKind // of all rows
	starts []int            // of all rows in text
	ends   []end            // of all messages
	from   end              // start of the current message
}

// end is where the rows of a message end.
type end struct{ text, rows int }

func (c *changes) begin() { c.from = end{len(c.text), len(c.kinds)} }

func (c *changes) undo() {
	c.text = c.text[:c.from.text]
	c.kinds = c.kinds[:c.from.rows]
	c.starts = c.starts[:c.from.rows]
}

func (c *changes) end() {
	if len(c.kinds)-c.from.rows > 1 {
		c.text[c.from.text] = '['
		c.text = append(c.text, ']')
	}
	c.ends = append(c.ends, end{len(c.text), len(c.kinds)})
}

// next starts a row of the current message.
func (c *changes) next(kind record.RowKind) {
	separator := byte(',')
	if len(c.kinds) == c.from.rows {
		separator = ' ' // which end replaces if there are several rows
	}
	c.text = append(c.text, separator)
	c.kinds = append(c.kinds, kind)
	c.starts = append(c.starts, len(c.text))
}

// add adds a row of the current message. form says how its values are written, see values.
func (c *changes) add(kind record.RowKind, row []byte, form *rowForm) (err error) {
	c.next(kind)
	c.text, err = c.values.append(c.text, row, form)
	return err
}

// addOld adds the row that an update has replaced. old has only the values that were different.
func (c *changes) addOld(kind record.RowKind, row, old []byte, form *rowForm) error {
	if err := c.add(kind, row, form); err != nil {
		return err
	}
	if emptyObject(old) {
		return nil
	}
	// The members of old follow those of the row, because the last value counts if a name is repeated.
	joint := len(c.text) - 1
	var err error
	if c.text, err = c.values.append(c.text[:joint], old, form); err != nil {
		return err
	}
	c.text[joint] = ','
	if emptyObject(row) {
		c.text[joint] = ' '
	}
	return nil
}

// emptyObject reports whether the JSON object has no members.
func emptyObject(object []byte) bool {
	i := textvalue.SkipSpace(object, 1)
	return i < len(object) && object[i] == '}'
}

// kindsOf returns the kinds of the rows in decoded, or nil if all are inserts.
func (c *changes) kindsOf(decoded plugin.Decoded) []record.RowKind {
	if !slices.ContainsFunc(c.kinds, func(k record.RowKind) bool { return k != record.Insert }) {
		return nil
	}
	if decoded.Data == nil {
		return nil
	}
	if decoded.Of == nil || len(decoded.Of) == len(c.kinds) {
		return slices.Clone(c.kinds)
	}
	out := make([]record.RowKind, 0, len(decoded.Of))
	for i, message := range decoded.Of { // a rejected message has no rows, any other has all
		if i == 0 || decoded.Of[i-1] != message {
			first := 0
			if message > 0 {
				first = c.ends[message-1].rows
			}
			out = append(out, c.kinds[first:c.ends[message].rows]...)
		}
	}
	return out
}
