package mysqlcdc

import (
	"bytes"
	"database/sql/driver"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	jdbcmysql "seikan/engine/connector/jdbc/mysql"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// decoder implements cdc.Decoder for the rows of a table. Their format is that of the table's newest map in the log.
type decoder struct {
	table   *table
	schema  *record.Schema
	into    *array.RecordBuilder
	fast    []func(raw []byte) bool    // see direct
	cells   []func(driver.Value) error // for all other values
	version int                        // of the format that fast is for
	scales  []int                      // the digits with which the server prints a DOUBLE(M,D); -1 for other columns
	zone    *time.Location
	text    []byte
	hint    record.SizeHint
}

func (l *log) newDecoder(t *table) (*decoder, error) {
	d := &decoder{table: t, schema: t.schema, text: []byte{}, fast: make([]func([]byte) bool, len(t.schema.Columns)), zone: l.db.conn.Target.Zone, into: array.NewRecordBuilder(memory.DefaultAllocator, t.schema.Arrow())}
	for _, c := range t.schema.Columns {
		scale := -1
		if c.Type.Kind == record.Double && len(typeOf(c).args) == 2 {
			scale = int(typeOf(c).arg(1))
		}
		d.scales = append(d.scales, scale)
	}
	var err error
	if d.cells, err = jdbcmysql.Appenders(l.db.conn.Target, t.schema, d.into); err != nil {
		d.into.Release()
		return nil, err
	}
	return d, nil
}

// Add implements cdc.Decoder.
func (d *decoder) Add(row [][]byte) (wrong error) {
	d.hint.Reserve(d.into)
	if d.version != d.table.version {
		d.version = d.table.version
		for i := range d.fast {
			d.fast[i] = d.direct(i)
		}
	}
	for i, raw := range row {
		if raw != nil && d.fast[i] != nil && d.fast[i](raw) {
			continue
		}
		v, err := d.value(i, raw)
		if err != nil {
			v = nil
			err = errors.Join(err, d.cells[i](nil))
		} else {
			err = d.cells[i](v)
		}
		if err != nil && wrong == nil {
			wrong = advice.Errorf("column %s: %w", advice.Column(d.schema.Columns[i].Name), err)
		}
	}
	return wrong
}

func (d *decoder) Key(column int, raw []byte) any {
	v, err := d.value(column, raw)
	if text, ok := v.([]byte); ok && err == nil {
		if d.schema.Columns[column].Type.Kind == record.Bytes {
			return bytes.Clone(text)
		}
		return string(text)
	}
	return v
}

func (d *decoder) Text(column int, raw []byte) string {
	switch v, err := d.value(column, raw); x := v.(type) {
	case nil:
		if err != nil {
			return fmt.Sprintf("x'%x'", raw)
		}
		return "null"
	case []byte:
		if d.schema.Columns[column].Type.Kind == record.Bytes {
			return fmt.Sprintf("x'%x'", x)
		}
		return strconv.Quote(string(x))
	default:
		return fmt.Sprint(x)
	}
}

func (d *decoder) Build() arrow.RecordBatch { return d.hint.Build(d.into) }

func (d *decoder) Release() { d.into.Release() }
