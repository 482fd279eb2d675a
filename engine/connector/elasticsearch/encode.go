package elasticsearch

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// maxID is the length limit of an ID, in bytes. A longer one would fail the whole request.
const maxID = 512

// keyOf returns the bulk.Change.Key of a document.
func keyOf(index, id string) string { return index + "/" + id }

// bind is bulk.Sink.Bind.
func (s *sink) bind(ctx context.Context, task plugin.Task, b *record.Batch) (bulk.Encoder, error) {
	index, err := s.indexTemplate(ctx, task, b.Pass)
	if err != nil {
		return nil, err
	}
	indexOf, err := index.Bind(b)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	byIndex, err := s.documentsOf(ctx, task, b, indexOf)
	if err != nil {
		return nil, err
	}
	return func(dst []byte, row int, remove bool) (c bulk.Change, _ error) {
		index, err := indexOf(row)
		if err != nil {
			return c, err
		}
		d := byIndex[string(index)]
		id, differs, err := d.idOf(row)
		c.Differs = differs
		action := "index"
		switch {
		case err != nil:
			return c, err
		case s.id == nil && b.Kind(row) != record.Insert:
			return c, advice.Errorf("updates and deletes need primary_keys")
		case s.id == nil:
			action = "create" // data streams accept nothing else
		case len(id) == 0 || len(id) > maxID || !utf8.Valid(id):
			return c, advice.Errorf("the ID of a document must be text of 1 to %d bytes", maxID)
		case remove:
			action = "delete"
		case d.merge:
			action = "update"
			c.Absent = b.Note(row).Absent
		}

		dst = append(append(append(dst, `{"`...), action...), `":{"_index":`...)
		dst = textvalue.AppendJSONString(dst, d.index)
		if s.id != nil {
			dst = textvalue.AppendJSONString(append(dst, `,"_id":`...), string(id))
			c.Key = keyOf(d.index, string(id))
			c.Shard = addressOf(b.Kind(row))
		}
		c.Data = append(dst, "}}\n"...)
		if action != "delete" {
			c.Origin = d
			err = d.appendRow(&c, row)
		}
		return c, err
	}, nil
}

// documentsOf returns the encoders for the indexes of a batch, by their names as indexOf spells them.
func (s *sink) documentsOf(ctx context.Context, task plugin.Task, b *record.Batch,
	indexOf func(row int) ([]byte, error)) (map[string]*documents, error) {
	rows := 1
	if s.target.perRow {
		rows = b.Rows()
	}
	byIndex := map[string]*documents{}
	for row := range rows {
		name, err := indexOf(row)
		if err != nil || byIndex[string(name)] != nil { // the encoder rejects a row without a name
			continue
		}
		index := strings.ToLower(string(name))
		l, err := s.layoutOf(ctx, task, index, b)
		if err != nil {
			return nil, err
		}
		d := batchPart{sink: s, task: task, batch: b, index: index, merge: s.merge.Load() && s.id != nil}.with(l)
		if d.idOf, err = s.bindID(d.kept); err != nil {
			return nil, retry.Permanent(err)
		}
		byIndex[string(name)] = d // before indexOf reuses the bytes of name
		if d.omitted, err = s.omittedFields(ctx, task, b, d, indexOf); err != nil {
			return nil, err
		}
	}
	return byIndex, nil
}

// batchPart is the rows of a batch that go to one index or alias.
type batchPart struct {
	sink    *sink
	task    plugin.Task
	batch   *record.Batch
	index   string
	omitted []record.Absent // by row, or nil; see omittedFields
	merge   bool
}

// with returns an encoder for the rows, without idOf.
func (p batchPart) with(l *layout) *documents {
	kept := l.converted(p.batch)
	d := &documents{batchPart: p, layout: l, kept: kept, columns: kept.Data.Columns(), exactOnly: p.sink.exactOnly}
	for i, c := range kept.Schema.Columns {
		d.exact = append(d.exact, l.members[i].exactTest(c.Type))
	}
	return d
}

// documents encodes the rows of a batch for one index. It is not safe for concurrent use.
type documents struct {
	batchPart
	*layout
	idOf      idFunc
	kept      *record.Batch // see layout.converted
	columns   []arrow.Array
	exact     []fit.ValueTest // by column; nil if the field indexes all digits
	exactOnly bool
	shapes    shaper
	text      []byte
	objects   [][]byte // the names of the members of the last row that have JSON objects
}

// appendRow completes the action in c.Data with a row.
func (d *documents) appendRow(c *bulk.Change, row int) error {
	if d.merge {
		return d.appendUpdate(c, row)
	}
	err := d.append(c, row)
	c.Data = append(c.Data, '\n')
	return err
}

// appendUpdate completes the action that merges a row into its document. The server merges objects too, and would keep the
// members that a JSON value has lost, so another action clears these fields first.
func (d *documents) appendUpdate(c *bulk.Change, row int) error {
	header := len(c.Data)
	c.Data = append(c.Data, `{"doc_as_upsert":true,"doc":`...)
	err := d.append(c, row)
	c.Data = append(c.Data, "}\n"...)
	if err != nil || len(d.objects) == 0 {
		return err
	}
	d.text = append(append(d.text[:0], c.Data[:header]...), `{"doc":{`...)
	for _, name := range d.objects {
		d.text = append(append(d.text, name...), "null,"...)
	}
	d.text = append(d.text[:len(d.text)-1], "}}\n"...)
	c.Data = slices.Insert(c.Data, 0, d.text...)
	c.Replies = 2
	return nil
}

// append adds a row to c.Data as a JSON object.
func (d *documents) append(c *bulk.Change, row int) error {
	d.objects = d.objects[:0]
	absent := c.Absent
	if d.omitted != nil && d.omitted[row] != nil {
		absent = d.omitted[row]
	}
	dst := append(c.Data, '{')
	for i, values := range d.columns {
		own := d.members[i]
		column := &d.table.Columns[i]
		if own.name == nil || (values.IsNull(row) && absent.Lacks(column.Name)) {
			continue
		}
		dst = append(dst, own.name...)
		start := len(dst)
		changed, cut := false, false
		switch {
		case values.IsNull(row):
			dst = append(dst, "null"...)
		case own.form != asString:
			dst, changed = d.appendText(dst, own, values.(*array.String).Value(row))
			if dst[start] == '{' && own.form != asOriginal {
				d.objects = append(d.objects, own.name)
			}
		default:
			dst = textvalue.AppendJSON(dst, column.Type, values, row)
			changed = d.exact[i] != nil && !d.exact[i](values, row)
			if column.Type.Kind == record.Decimal && !textvalue.FitsFloat(dst[start:], 64) { // an update would round a number
				dst = append(slices.Insert(dst, start, '"'), '"')
			}
		}
		if within := absent[column.Name]; within != nil {
			d.text = append(d.text[:0], dst[start:]...)
			dst = appendWithoutAbsent(dst[:start], d.text, within)
		}
		if own.dates != nil {
			var err error
			d.text = append(d.text[:0], dst[start:]...)
			if dst, err = own.dates.rewrite(dst[:start], d.text, &cut); err != nil {
				return err
			}
		}
		if cut && d.exactOnly {
			err := advice.Errorf("column %s: %.100s has more digits than the date format of its field keeps",
				advice.Column(column.Name), advice.Value(d.text))
			return advice.Add(err, "%s, or %s", advice.Text(own.cut.Remedy), fit.AllowRounding)
		}
		if cut {
			c.Also = append(c.Also, &own.cut)
			changed = false
		}
		if changed && d.exactOnly && own.form != asJSON {
			const text = "column %s: %.100s has more digits than its %s field keeps"
			err := advice.Errorf(text, advice.Column(column.Name), advice.Value(dst[start:]), advice.Plain(own.field.declared()))
			return advice.Add(err, "%s, or %s", advice.Text(own.changed.Remedy), fit.AllowRounding)
		}
		if changed {
			c.Also = append(c.Also, &own.changed)
		}
		dst = append(dst, ',')
	}
	c.Data = append(bytes.TrimSuffix(dst, []byte(",")), '}')
	return nil
}

// appendText appends a text that may be embedded as JSON. It reports whether member.changed applies.
func (d *documents) appendText(dst []byte, own *member, text string) ([]byte, bool) {
	d.text = append(d.text[:0], text...)
	if own.form == asJSON {
		if d.shapes.shapeOf(d.text)&refusedBy(own.field, d.merge) != 0 {
			return appendEscaped(dst, text, own.field.takesObjects() || own.field.disabled()), true
		}
		return appendOneLine(dst, d.text), false
	}
	trimmed := bytes.TrimSpace(d.text)
	isNull := own.form == asObject && string(trimmed) == "null"
	if !isNull && (bytes.IndexAny(trimmed, "{[") != 0 || !isJSON(trimmed)) {
		return textvalue.AppendJSONString(dst, text), false
	}
	rounded := own.form == asObject && d.merge && d.shapes.shapeOf(trimmed)&hasLongFraction != 0
	return appendOneLine(dst, trimmed), rounded
}
