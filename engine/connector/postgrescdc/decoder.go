package postgrescdc

import (
	"encoding/binary"
	"fmt"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/record"
)

// decoder decodes the rows of a table like the Jdbc source does.
type decoder struct {
	s        *stream
	table    int
	schema   *record.Schema
	layout   *layout // nil before the first row
	builders *array.RecordBuilder
	rows     *pgbinary.Decoder
}

// Decoder implements cdc.Log.
func (s *stream) Decoder(table int) (cdc.Decoder, error) {
	return &decoder{s: s, table: table, schema: s.tables[table]}, nil
}

// prepare is called once the log has said which types its values have.
func (d *decoder) prepare() error {
	if d.layout != nil {
		return nil
	}
	d.layout = d.s.layouts[d.table]
	columns := make([]pgbinary.Column, len(d.schema.Columns))
	for i, c := range d.schema.Columns {
		columns[i] = pgbinary.Column{Name: c.Name, OID: d.layout.columns[i].oid, Type: c.Type, Verbatim: c.Verbatim}
		columns[i].Sentinels = d.s.db.conn.Target.Sentinels
		columns[i].Rounded = pgbinary.Rounding(d.s.db.conn.Target.Rounded, d.schema, i)
		columns[i].Logged = true
		columns[i].Numeral = c.Numeral
	}
	d.builders = array.NewRecordBuilder(memory.DefaultAllocator, d.schema.Arrow())
	var err error
	d.rows, err = pgbinary.NewDecoder(columns, d.builders.Fields())
	return err
}

func (d *decoder) Add(row [][]byte) error {
	if err := d.prepare(); err != nil {
		return err
	}
	return d.rows.Row(row)
}

func (d *decoder) Build() arrow.RecordBatch {
	columns, rows := d.rows.Build()
	defer func() {
		for _, c := range columns {
			c.Release()
		}
	}()
	return array.NewRecordBatch(d.schema.Arrow(), columns, int64(rows))
}

const uuidOID = 2950

func (d *decoder) Key(column int, value []byte) any {
	if value == nil {
		return nil
	}
	if d.schema.Columns[column].Type.Kind == record.String && (d.prepare() != nil || d.layout.columns[column].oid != uuidOID) {
		return string(value)
	}
	return value
}

func (d *decoder) Text(column int, v []byte) string {
	switch kind := d.schema.Columns[column].Type.Kind; {
	case v == nil:
		return "null"
	case d.schema.Columns[column].Numeral != nil:
		if text, err := pgbinary.AppendNumeral(nil, v, 0); err == nil {
			return string(text)
		}
	case kind == record.String && (d.layout == nil || d.layout.columns[column].oid != uuidOID):
		return strconv.Quote(string(v))
	case kind == record.SmallInt && len(v) == 2:
		return fmt.Sprint(int16(binary.BigEndian.Uint16(v)))
	case kind == record.Int && len(v) == 4:
		return fmt.Sprint(int32(binary.BigEndian.Uint32(v)))
	case kind == record.BigInt && len(v) == 8:
		return fmt.Sprint(int64(binary.BigEndian.Uint64(v)))
	}
	return fmt.Sprintf("x'%x'", v)
}

func (d *decoder) Release() {
	if d.builders != nil {
		d.builders.Release()
	}
}
