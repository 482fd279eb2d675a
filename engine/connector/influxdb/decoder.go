package influxdb

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// decoder collects the rows of series in a batch.
type decoder struct {
	table   *record.Schema
	unit    int64 // see epochUnit
	builder *array.RecordBuilder
	parsers []textvalue.Append
	scratch []byte

	count, bytes int
	rejected     map[int]error
	truncated    int64 // times that were more precise than unit
}

func newDecoder(table *record.Schema, unit int64) *decoder {
	d := &decoder{table: table, unit: unit, builder: array.NewRecordBuilder(memory.DefaultAllocator, table.Arrow()), rejected: map[int]error{}}
	for _, c := range table.Columns {
		d.parsers = append(d.parsers, parser(c.Type))
	}
	return d
}

// parser refuses values that a type would change, except that FLOAT rounds: InfluxDB has only doubles.
func parser(t record.Type) textvalue.Append {
	if t.Kind == record.Float || t.Kind == record.String {
		return textvalue.Appender(t, textvalue.Options{})
	}
	parse := textvalue.Appender(t, textvalue.Options{Base64: true, Strictness: textvalue.Exact})
	return func(b array.Builder, text []byte) error {
		err := parse(b, text)
		if err == nil && t.Kind < record.Array && !textvalue.Exact.Allows(&t, text, textvalue.Untyped) {
			return textvalue.Changed(text, t)
		}
		return err
	}
}

func (d *decoder) add(s series) error {
	positions := make([]int, len(d.parsers))
	tags := make([][]byte, len(d.parsers))
	for i, c := range d.table.Columns {
		positions[i] = slices.Index(s.Columns, c.Name)
		if s.Tags[c.Name] != "" {
			tags[i] = textvalue.AppendJSONString(nil, s.Tags[c.Name])
		}
	}
	d.bytes += len(s.Values)
	var cells [][]byte
	return textvalue.JSONElements(s.Values, func(row []byte) error {
		cells = cells[:0]
		if err := textvalue.JSONElements(row, func(cell []byte) error {
			cells = append(cells, cell)
			return nil
		}); err != nil || len(cells) != len(s.Columns) {
			return advice.Errorf("the result has the invalid row %.200s", advice.Value(row))
		}
		for i, cell := range tags {
			if positions[i] >= 0 {
				cell = cells[positions[i]]
			}
			if err := d.addValue(i, cell); err != nil {
				d.rejected[d.count] = advice.Errorf("point %.200s: column %s: %w", advice.Value(row),
					advice.Column(d.table.Columns[i].Name), err)
			}
		}
		d.count++
		return nil
	})
}

// addValue appends exactly one entry to a column.
func (d *decoder) addValue(i int, cell []byte) (err error) {
	c, b := &d.table.Columns[i], d.builder.Field(i)
	switch {
	case cell == nil || string(cell) == "null":
		b.AppendNull()
		return nil
	case hasReplacedBytes(cell):
		b.AppendNull()
		return advice.Errorf("the stored text is not valid UTF-8, and the server has replaced its invalid bytes")
	case cell[0] == '"':
		d.scratch, err = textvalue.UnescapeJSON(d.scratch[:0], cell[1:len(cell)-1])
		cell = d.scratch
	case c.Name == timeColumn:
		var nanos int64
		nanos, err = strconv.ParseInt(string(cell), 10, 64)
		if timestamps, ok := b.(*array.TimestampBuilder); ok {
			return cmp.Or(err, appendTimestamp(timestamps, c.Type, nanos))
		}
		if nanos%d.unit != 0 {
			d.truncated++
		}
		d.scratch = strconv.AppendInt(d.scratch[:0], nanos/d.unit, 10)
		cell = d.scratch
	}
	return cmp.Or(err, d.parsers[i](b, cell))
}

// hasReplacedBytes relies on the server's JSON encoder, which escapes U+FFFD only where it stands for an invalid byte.
func hasReplacedBytes(cell []byte) bool {
	escape := []byte(`\ufffd`)
	return bytes.Contains(cell, escape) && bytes.Contains(bytes.ReplaceAll(cell, []byte(`\\`), nil), escape)
}

func appendTimestamp(b *array.TimestampBuilder, t record.Type, nanos int64) error {
	if t.Nanos() {
		b.Append(arrow.Timestamp(nanos))
	} else if b.Append(arrow.Timestamp(nanos / 1000)); nanos%1000 != 0 {
		return advice.Errorf(`the time has nanoseconds; declare it as "timestamp(9)" or "timestamp_tz(9)"`)
	}
	return nil
}

// take returns the collected rows, and the errors of those that are invalid.
func (d *decoder) take() (*record.Batch, map[int]error) {
	rejected := d.rejected
	d.count = 0
	d.bytes = 0
	d.rejected = map[int]error{}
	return record.NewBatch(d.table, d.builder.NewRecordBatch()), rejected
}
