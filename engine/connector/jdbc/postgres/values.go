package postgres

import (
	"database/sql/driver"
	"fmt"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/record"
)

// Binder gives every value as text, so that the server converts it to the type of its column.
func (d family) Binder(t record.Type) (func(arrow.Array) dialect.Cell, error) {
	if zone := d.writerZone(); zone != nil && t.Kind == record.TimestampTZ {
		return bindInZone(zone), nil
	}
	switch t.Kind {
	case record.Bytes:
		return func(a arrow.Array) dialect.Cell {
			col := a.(*array.Binary)
			return func(i int) (driver.Value, error) { return append([]byte{}, col.Value(i)...), nil }
		}, nil
	case record.String:
		return func(a arrow.Array) dialect.Cell {
			col := a.(*array.String)
			return func(i int) (driver.Value, error) { return col.Value(i), nil }
		}, nil
	case record.Array:
		if typ, err := d.Declare(record.Column{Type: t}); err == nil && typ != "JSONB" {
			return func(a arrow.Array) dialect.Cell {
				col := a.(*array.List)
				return func(i int) (driver.Value, error) { return pgArray(col, i, *t.Elem), nil }
			}, nil
		}
	}
	if _, err := d.Declare(record.Column{Type: t}); err != nil {
		return nil, fmt.Errorf("PostgreSQL has no values of type %s", t)
	}
	print := pgbinary.Printer(t)
	return func(a arrow.Array) dialect.Cell {
		var buf []byte
		return func(i int) (driver.Value, error) {
			buf = print(buf[:0], a, i)
			return string(buf), nil
		}
	}, nil
}

// pgArray returns an array as PostgreSQL writes it: {"a","b",NULL}.
func pgArray(list *array.List, row int, t record.Type) string {
	print := pgbinary.Printer(t)
	from, to := list.ValueOffsets(row)
	values := list.ListValues()
	out := []byte{'{'}
	var buf []byte
	for i := int(from); i < int(to); i++ {
		if i > int(from) {
			out = append(out, ',')
		}
		if values.IsNull(i) {
			out = append(out, "NULL"...)
			continue
		}
		if b, ok := values.(*array.Binary); ok {
			buf = strconv.AppendQuote(buf[:0], fmt.Sprintf(`\x%x`, b.Value(i)))
			out = append(out, buf...)
			continue
		}
		buf = print(buf[:0], values, i)
		out = append(out, '"')
		for _, c := range buf {
			if c == '"' || c == '\\' {
				out = append(out, '\\')
			}
			out = append(out, c)
		}
		out = append(out, '"')
	}
	return string(append(out, '}'))
}
