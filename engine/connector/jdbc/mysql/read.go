package mysql

import (
	"bytes"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// mysqlReader has the rows of a query. The result may have hidden columns after those of the schema.
type mysqlReader struct {
	rows  textRows
	meter *rowMeter // of the connection
	texts [][]byte  // of the current row, in the driver's buffer
	forms []form
	zone  *time.Location // of the session
	zoned []int          // see zonedColumns

	schema    *record.Schema
	layout    *arrow.Schema
	added     int // rows since the last batch
	decoders  []decoder
	appenders []func(driver.Value) error
	counted   []uint8 // for each column of the result, 1 if the length of its text adds to the size of a row

	// Buffers of AddRun.
	starts    []uint32 // of each row
	positions []uint32 // of the next value in each row of a block
	earlier   [][]byte // the texts of a row
}

func (d family) ReadRows(ctx context.Context, conn *sql.Conn, statement string, args []any, schema *record.Schema, into *array.RecordBuilder) (dialect.RowReader, error) {
	appenders, err := Appenders(d.target, schema, into)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	r := &mysqlReader{schema: schema, layout: into.Schema(), appenders: appenders}
	named := make([]driver.NamedValue, len(args))
	for i, a := range args {
		named[i] = driver.NamedValue{Ordinal: i + 1, Value: a}
	}
	err = conn.Raw(func(c any) error { return r.start(ctx, c.(*mysqlConn), statement, named) })
	if err != nil {
		return nil, dialect.Failed(d, err, statement)
	}
	for i := range r.rows.Columns() {
		r.forms = append(r.forms, formOf(r.rows.ColumnTypeDatabaseTypeName(i)))
	}
	r.prepare(d, into)
	return r, nil
}

// prepare sets what follows from the forms of the result.
func (r *mysqlReader) prepare(d family, into *array.RecordBuilder) {
	r.texts = make([][]byte, len(r.forms))
	r.counted = make([]uint8, len(r.forms))
	for i, c := range r.schema.Columns {
		var f form
		if i < len(r.forms) { // a statement without a result has no columns
			f = r.forms[i]
			if f == formText {
				r.counted[i] = 1
			}
		}
		r.decoders = append(r.decoders, d.decoder(c, f, into.Field(i)))
	}
}

// start runs the statement.
func (r *mysqlReader) start(ctx context.Context, c *mysqlConn, statement string, args []driver.NamedValue) error {
	rows, err := c.mysqlSession.QueryContext(ctx, c.thenUnlock(statement), args)
	if err != nil {
		return err
	}
	if r.rows, err = newTextRows(rows); err != nil {
		return errors.Join(err, rows.Close())
	}
	r.meter = c.meter
	r.zone = c.zone
	r.zoned = c.zonedColumns(r.rows)
	return nil
}

// next is Next without the guard against large rows. Like query, it converts each TIMESTAMP to UTC.
func (r *mysqlReader) next() error {
	if err := r.rows.nextTexts(r.texts); err != nil {
		return err
	}
	for _, i := range r.zoned {
		r.texts[i] = inUTC(r.texts[i], r.zone)
	}
	return nil
}

// valueBytes is the size of each value, to which that of a text adds its length.
const valueBytes = 8

func (r *mysqlReader) Add() (size int, wrong error) {
	r.added++
	for i := range r.decoders {
		size += valueBytes + len(r.texts[i])*int(r.counted[i])
		if err := r.addText(i, r.texts[i]); wrong == nil {
			wrong = err
		}
	}
	return size, wrong
}

// addText appends a value to a column.
func (r *mysqlReader) addText(column int, text []byte) error {
	if r.decoders[column].decode(text) {
		return nil
	}
	r.decoders[column].flush()
	if err := r.appenders[column](r.forms[column].value(text)); err != nil {
		return advice.Errorf("column %s: %w", advice.Column(r.schema.Columns[column].Name), err)
	}
	return nil
}

func (r *mysqlReader) Batch() arrow.RecordBatch {
	columns := make([]arrow.Array, len(r.decoders))
	for i, decoder := range r.decoders {
		columns[i] = decoder.build()
		defer columns[i].Release()
	}
	rows := r.added
	r.added = 0
	return array.NewRecordBatch(r.layout, columns, int64(rows))
}

func (r *mysqlReader) value(column int) driver.Value { return r.forms[column].value(r.texts[column]) }

// Key returns texts as such, because the server compares bytes in another way.
func (r *mysqlReader) Key(column int) driver.Value {
	switch v := r.value(column).(type) {
	case []byte:
		if r.binary(column) {
			return bytes.Clone(v)
		}
		return string(v)
	case float32:
		return float64(v)
	default:
		return v
	}
}

// binary reports whether a column has bytes. A hidden column never has: it repeats a key that Verbatim gave another type.
func (r *mysqlReader) binary(column int) bool {
	return column < len(r.schema.Columns) && r.schema.Columns[column].Type.Kind == record.Bytes
}

func (r *mysqlReader) Text(column int) string {
	switch v := r.value(column).(type) {
	case nil:
		return "null"
	case []byte:
		if r.binary(column) {
			return fmt.Sprintf("x'%x'", v)
		}
		return strconv.Quote(string(v))
	default:
		return fmt.Sprint(v)
	}
}
