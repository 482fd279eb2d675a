package sqlite

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"slices"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Verbatim implements dialect.ExactTyper. Any column can hold any value, so it becomes a STRING of literals.
func (files) Verbatim(c record.Column) record.Column {
	c.Verbatim = true
	if hasLiterals(c) {
		c.Type = record.Of(record.String)
	}
	return c
}

func hasLiterals(c record.Column) bool { return c.Verbatim && !c.Native.Typed }

// ReadRows implements dialect.Types.
func (d files) ReadRows(ctx context.Context, conn *sql.Conn, statement string, args []any, schema *record.Schema, into *array.RecordBuilder) (dialect.RowReader, error) {
	rows, err := dialect.ReadValues(ctx, conn, d, statement, args, schema, into, d.rowReader)
	if err != nil {
		return nil, err
	}
	values := rows.(*dialect.ValueReader)
	values.Rows = interruptibleRows{values.Rows, d.InterruptOn(ctx, conn)}
	for i, c := range schema.Columns {
		if hasLiterals(c) {
			values.Cells[i] = literalReader(into.Field(i).(*array.StringBuilder))
		}
	}
	return rows, nil
}

func literalReader(b *array.StringBuilder) func(driver.Value) error {
	var buf []byte
	return func(v driver.Value) error {
		if v == nil {
			b.AppendNull()
			return nil
		}
		buf = appendLiteral(buf[:0], v)
		b.BinaryBuilder.Append(buf)
		return nil
	}
}

func bindLiterals(a arrow.Array) dialect.Cell {
	col := a.(*array.String)
	return func(i int) (driver.Value, error) { return parseLiteral(col.Value(i)) }
}

// Stored implements dialect.DynamicTyper.
func (files) Stored(c record.Column) func(arrow.Array) dialect.Cell {
	if !hasLiterals(c) {
		return nil
	}
	return bindLiterals
}

// BindColumn implements dialect.Types.
func (d files) BindColumn(s *dialect.Target, i int) func(arrow.Array) dialect.Cell {
	from := s.Input.Columns[i]
	if to := s.Existing(i); to != nil && converts(from, *to) {
		t, _ := sqliteType(from.Source)
		if t.Kind.Temporal() && !slices.Contains(s.Keys, i) { // a key must keep the form that the old rows have
			return d.bindNormalized(t, bindMillis(t.Kind))
		}
		return d.bindNormalized(t, bindLiterals)
	}
	if to := s.Existing(i); to != nil && from.LocalZone != nil && to.Type.Kind != record.TimestampTZ { // its rows have no offset
		from.Type.Kind = record.Timestamp
		local, _ := d.Binder(from.Type) // which exists for every timestamp
		return local
	}
	if to := s.Existing(i); to != nil && dialect.RestoresInstants(d, from, *to) {
		from.Type.Kind = record.TimestampTZ
		exact, _ := d.Binder(from.Type) // which exists for every timestamp
		return func(a arrow.Array) dialect.Cell { return exact(fit.Rezone(a, from.Zone, time.UTC)) }
	}
	return d.Stored(from)
}

// converts reports whether values are normalized for an existing column, as they are in a job with a transform. Its type asks for
// a different form than the source's, and its old rows have that form.
func converts(from, to record.Column) bool {
	if !hasLiterals(from) || strings.EqualFold(from.Source, to.Source) || affinityOf(to.Source) == noAffinity {
		return false
	}
	t, _ := sqliteType(from.Source)
	if t.Kind == record.String {
		return affinityOf(to.Source) == textAffinity && affinityOf(from.Source) != textAffinity
	}
	return t.Kind.Temporal() || t.Kind == record.Decimal || t.Kind == record.Boolean
}

// Keeps implements dialect.DynamicTyper.
func (files) Keeps(from, to record.Column) bool {
	a := affinityOf(to.Source)
	return hasLiterals(from) && hasLiterals(to) && !converts(from, to) && (a == noAffinity || a == affinityOf(from.Source))
}

// Convert implements dialect.DynamicTyper.
func (d files) Convert(values arrow.Array, t record.Type) arrow.Array {
	return d.convert(values, bindLiterals(values), t)
}

func (d files) convert(values arrow.Array, stored dialect.Cell, t record.Type) arrow.Array {
	b := array.NewBuilder(memory.DefaultAllocator, t.Arrow())
	defer b.Release()
	add, unreadable := d.reader(t, b)
	for i := range values.Len() {
		if unreadable == nil && values.IsValid(i) {
			if v, err := stored(i); err == nil && add(v) == nil {
				continue
			}
		}
		if b.Len() == i {
			b.AppendNull()
		} else { // add has appended a zero value before it failed
			b.SetNull(i)
		}
	}
	return b.NewArray()
}

// bindNormalized binds the values that parse finds in literals as those of type t. Those that it cannot hold stay as they are.
func (d files) bindNormalized(t record.Type, parse func(arrow.Array) dialect.Cell) func(arrow.Array) dialect.Cell {
	bind, err := d.Binder(t)
	if err != nil {
		return bindLiterals
	}
	return func(a arrow.Array) dialect.Cell {
		typed := d.convert(a, parse(a), t)
		stored, normalized := bindLiterals(a), bind(typed)
		return func(i int) (driver.Value, error) {
			if typed.IsNull(i) {
				return stored(i)
			}
			return normalized(i)
		}
	}
}
