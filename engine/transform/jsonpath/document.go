package jsonpath

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
	"seikan/engine/record/javacompat/jsonpath"
	"seikan/engine/record/textvalue"
)

// document is the JSON in a column of the current row. It is checked once for all paths.
type document struct {
	field int
	name  string
	typ   record.Type

	text  []byte // nil if the column is null
	value []byte // the JSON value in text
	err   error  // set if text is not valid JSON
	buf   []byte
}

func (d *document) load(data arrow.RecordBatch, row int) {
	col := data.Column(d.field)
	d.text = nil
	if col.IsNull(row) {
		return
	}
	d.buf = d.buf[:0]
	switch d.typ.Kind {
	case record.String:
		d.buf = append(d.buf, col.(*array.String).Value(row)...)
	case record.Bytes:
		d.buf = append(d.buf, col.(*array.Binary).Value(row)...)
	case record.Row:
		s := col.(*array.Struct)
		d.buf = append(d.buf, '[')
		for i, f := range d.typ.Fields {
			if i > 0 {
				d.buf = append(d.buf, ',')
			}
			d.buf = textvalue.AppendJSON(d.buf, f.Type, s.Field(i), row)
		}
		d.buf = append(d.buf, ']')
	default:
		d.buf = textvalue.AppendJSON(d.buf, d.typ, col, row)
	}
	d.text = d.buf
	if d.text == nil {
		d.text = []byte{}
	}
	d.value, d.err = jsonpath.Check(d.text)
}
