package json

import (
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/delimited"
	"seikan/engine/plugin/bulk"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Printer returns a function that prints the rows of b as objects with all columns, in order. o has the formats for dates
// and times.
func Printer(b *record.Batch, o textvalue.Options) delimited.RowPrinter { return printer(b, o, nil) }

// printer is Printer. embedded is nil, or says for each column whether its texts are printed as the JSON values that they are.
func printer(b *record.Batch, o textvalue.Options, embedded []bool) delimited.RowPrinter {
	parts := make([]delimited.Part, len(b.Schema.Columns))
	around := []string{"{"}
	for i, c := range b.Schema.Columns {
		col, quote := b.Data.Column(i), ""
		switch k := c.Type.Kind; {
		case embedded != nil && embedded[i] && col.Len() > 0:
			parts[i].Print = embeddedPrinter(col.(*array.String))
		case col.NullN() > 0 || col.Len() == 0:
		case k == record.Int, k == record.BigInt, k == record.Decimal && !o.Stripped:
			parts[i].Print = textvalue.Bind(c.Type, textvalue.Options{}, col)
		case (k == record.Date || k == record.Timestamp) && !o.HasPattern(c.Type):
			parts[i].Print, quote = textvalue.Bind(c.Type, o, col), `"`
		case k == record.String && !textvalue.NeedsJSONEscape(col.(*array.String).ValueBytes()):
			parts[i].Texts, quote = col.(*array.String), `"`
		}
		if parts[i].Print == nil && parts[i].Texts == nil {
			parts[i].Print = func(dst []byte, row int) []byte { return textvalue.AppendJSONAs(dst, c.Type, col, row, o) }
		}
		if i > 0 {
			around[i] += ","
		}
		around[i] += string(textvalue.AppendJSONString(nil, c.Name)) + ":" + quote
		around = append(around, quote)
	}
	around[len(parts)] += "}"
	return delimited.Interleave(parts, around)
}

// BulkEncoder is a bulk.Sink.Encode that writes each row as an object.
func BulkEncoder(b *record.Batch) (bulk.Encoder, error) {
	printRow := Printer(b, textvalue.Options{})
	encode := func(dst []byte, row int, _ bool) (bulk.Change, error) {
		return bulk.Change{Data: printRow(dst, row)}, nil
	}
	return encode, nil
}
