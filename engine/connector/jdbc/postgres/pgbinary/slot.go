package pgbinary

import (
	"bytes"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
)

// slot is a column that is written. The values of frequent types are taken from its buffers and always fit into their target.
type slot struct {
	oid    uint32
	scale  int
	column arrow.Array
	nulls  bool
	layout layout

	longs      []int64
	ints       []int32
	days       []arrow.Date32
	timestamps []arrow.Timestamp
	decimals   []decimal128.Num
	bytes      []byte
	ends       []int32

	put put // for others
}

func (s *slot) bind(column arrow.Array) {
	s.column = column
	s.nulls = column.NullN() > 0
	s.layout = other
	switch c := column.(type) {
	case *array.Int64:
		if s.oid == int8OID {
			s.layout, s.longs = eight, c.Int64Values()
		}
	case *array.Int32:
		if s.oid == int4OID {
			s.layout, s.ints = four, c.Int32Values()
		}
	case *array.Date32:
		if s.oid == dateOID {
			s.layout, s.days = days, c.Date32Values()
		}
	case *array.Timestamp:
		if (s.oid == timestampOID || s.oid == timestamptzOID) && c.DataType().(*arrow.TimestampType).Unit == arrow.Microsecond {
			s.layout, s.timestamps = micros, c.TimestampValues()
		}
	case *array.Decimal128:
		if s.oid == numericOID {
			s.layout, s.decimals = numerics, c.Values()
		}
	case *array.String:
		switch s.oid {
		case textOID, varcharOID, bpcharOID, nameOID, xmlOID, jsonOID:
			// PostgreSQL takes no NUL: if there is one, each text is looked at.
			if all := c.ValueBytes(); c.Len() > 0 && bytes.IndexByte(all, 0) < 0 {
				s.layout = texts
				s.bytes = all
				s.ends = c.ValueOffsets()
			}
		}
	}
}
