package document

import (
	"cmp"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// Decoder collects documents as the rows of a table.
type Decoder struct {
	// OmitsNulls keeps null fields without a column out of Extra, so that a later column for such a field changes no row.
	OmitsNulls bool
	// Lossless rejects a document that needs the column Extra if the table lacks it. Otherwise other fields are not read.
	Lossless bool

	table      *record.Schema
	rows       *array.RecordBuilder
	columns    []appender
	index      map[string]int // of the columns that are fields
	filled     []bool
	extra, all int // the column Extra, and the one with the whole document, or -1
	rest       []byte
	inExtra    map[string]int64 // see TakeExtra
	misfit     string
	zone       *time.Location
}

// appender reports whether a value fits its builder, and appends it if so and if write is set.
type appender func(v bsoncore.Value, write bool) bool

// NewDecoder returns a decoder for the documents of a table. It shows dates and local times in a zone. For a column
// with a zone of its own, it undoes the conversion of an Encoder.
func NewDecoder(table *record.Schema, zone *time.Location) *Decoder {
	d := &Decoder{table: table, rows: array.NewRecordBuilder(memory.DefaultAllocator, table.Arrow()), index: map[string]int{}, filled: make([]bool, len(table.Columns)),
		extra: slices.IndexFunc(table.Columns, isExtra), inExtra: map[string]int64{}, zone: zone}
	d.all = slices.IndexFunc(table.Columns, func(c record.Column) bool { return isRaw(c) || c.Source == Whole })
	for i, c := range table.Columns {
		add := d.appender(d.rows.Field(i), c.Type, c.Source, c.Meaning)
		takesAny := slices.Contains([]string{"", fromJSON, fromPlainJSON, orUUID, orObjectID, orDocument}, c.Source)
		if c.Name == ID && c.Type.Kind == record.String && (!takesAny || d.all >= 0) {
			add = texts(d.rows.Field(i), asKey, cmp.Or(c.Source, fromObjectID))
		} else if c.Name == ID && c.NotNull && c.Type.Kind < record.Array {
			add = d.values(d.rows.Field(i), c.Type, c.Source, c.Meaning)
		}
		d.columns = append(d.columns, add)
		if i != d.extra && i != d.all {
			d.index[c.Name] = i
		}
	}
	return d
}

// Add adds a row, even if it returns an error, which rejects that row.
func (d *Decoder) Add(doc []byte) (err error) {
	clear(d.filled)
	d.rest = d.rest[:0]
	for name, v := range fields(doc) {
		i, known := d.index[string(name)]
		switch {
		case known && !d.filled[i] && d.columns[i](v, true):
			d.filled[i] = true
		case d.OmitsNulls && !known && v.Type == bsoncore.TypeNull:
		case d.extra >= 0 && !(known && string(name) == ID):
			d.rest = bsoncore.AppendValueElement(d.rest, string(name), v)
			if known {
				d.displace(d.table.Columns[i], v)
			} else if v.Type != bsoncore.TypeNull {
				d.countUnknown(name)
			}
		case !known && v.Type == bsoncore.TypeNull:
		case d.keepsAll() && string(name) != ID && err == nil:
			err = advice.Errorf("field %s: no column holds the %s %.100s; to keep such values, %s",
				advice.Field(string(name)), advice.Plain(v.Type), advice.Value(v), addExtra)
		case known && err == nil:
			err = advice.Errorf(
				"field %s: the %s %.100s does not fit the type %s; declare a type in schema that holds it, such as string",
				advice.Field(string(name)), advice.Plain(v.Type), advice.Value(v), advice.Plain(d.table.Columns[i].Type))
		}
	}
	if len(d.rest) > 0 {
		err = cmp.Or(err, d.put(d.extra, bsoncore.BuildDocument(nil, d.rest)))
	}
	if d.all >= 0 {
		err = cmp.Or(err, d.put(d.all, doc))
	}
	for i, filled := range d.filled {
		if !filled {
			d.rows.Field(i).AppendNull()
		}
	}
	if err != nil {
		return advice.Errorf("document %.100s: %w", advice.Value(bsoncore.Document(doc).Lookup(ID)), err)
	}
	return nil
}

var addExtra = advice.New("add the JSON column _extra_fields to the target, and remove the collection from without-extra-fields").
	For(advice.Copy, "use --evolve, which adds the column _extra_fields")

// keepsAll reports whether a value must be kept exactly by its column, or else by Extra.
func (d *Decoder) keepsAll() bool { return d.extra >= 0 || (d.Lossless && d.all < 0) }

func (d *Decoder) displace(c record.Column, v bsoncore.Value) {
	isExpected := c.Comment == setsAside && !(c.Type.Kind.Numeric() && isNumber(v.Type))
	if d.misfit == "" && !isExpected {
		d.misfit = fmt.Sprintf("values of the field %s do not fit the type %s, so they are only in %s", c.Name, c.Type, Extra)
	}
	d.inExtra[c.Name]++
}

// MaxNamedFields is the number of fields without a column that are counted by name. Some documents have values as their keys.
const MaxNamedFields = 20

func (d *Decoder) countUnknown(name []byte) {
	if _, counted := d.inExtra[string(name)]; !counted && len(d.inExtra) >= MaxNamedFields {
		name = nil
	}
	d.inExtra[string(name)]++
}

// TakeExtra returns the number of values that went to Extra since the last call, by field. Those of fields beyond MaxNamedFields
// are under "".
func (d *Decoder) TakeExtra() map[string]int64 {
	counts := d.inExtra
	d.inExtra = map[string]int64{}
	return counts
}

// Misfit describes the first column whose value went to Extra, without that value. It returns "" if there was none.
func (d *Decoder) Misfit() string { return d.misfit }

// put fills a column with a document.
func (d *Decoder) put(column int, doc []byte) (err error) {
	switch b := d.rows.Field(column).(type) {
	case *array.BinaryBuilder:
		b.Append(doc)
	case *array.StringBuilder:
		doc, err = toJSON(doc, false)
		b.BinaryBuilder.Append(doc)
	}
	d.filled[column] = true
	return err
}

// Build returns the rows since the last call.
func (d *Decoder) Build() arrow.RecordBatch { return d.rows.NewRecordBatch() }

// Release frees the rows that have not been built.
func (d *Decoder) Release() { d.rows.Release() }

func (d *Decoder) appender(b array.Builder, t record.Type, source string, m record.Meaning) appender {
	add, nested := d.values(b, t, source, m), t.Kind >= record.Array
	return func(v bsoncore.Value, write bool) bool {
		if v.Type != bsoncore.TypeNull && (v.Type != bsoncore.TypeUndefined || d.keepsAll()) {
			return (!nested || !write || add(v, false)) && add(v, write) // a builder cannot take back half a value
		}
		if write {
			b.AppendNull()
		}
		return true
	}
}

// values is appender for values that are not null.
func (d *Decoder) values(builder array.Builder, t record.Type, source string, m record.Meaning) appender {
	switch b := builder.(type) {
	case *array.StringBuilder:
		return texts(b, asText, textSource(source))
	case *array.BooleanBuilder:
		return scalars(b.Append, bsoncore.Value.BooleanOK)
	case *array.Int8Builder:
		return scalars(b.Append, asInteger[int8])
	case *array.Int16Builder:
		return scalars(b.Append, asInteger[int16])
	case *array.Int32Builder:
		return scalars(b.Append, asInteger[int32])
	case *array.Int64Builder:
		return scalars(b.Append, asInteger[int64])
	case *array.Float32Builder:
		return scalars(b.Append, asFloat)
	case *array.Float64Builder:
		return scalars(b.Append, asDouble)
	case *array.Decimal128Builder:
		return scalars(b.Append, func(v bsoncore.Value) (decimal128.Num, bool) { return asDecimal(v, t.Precision, t.Scale) })
	case *array.BinaryBuilder:
		return scalars(b.Append, func(v bsoncore.Value) ([]byte, bool) {
			subtype, data, ok := v.BinaryOK()
			return data, ok && (subtype == bson.TypeBinaryGeneric || !d.keepsAll())
		})
	case *array.Date32Builder:
		return scalars(b.Append, func(v bsoncore.Value) (arrow.Date32, bool) { return asDate(v, d.zone) })
	case *array.Time64Builder:
		return scalars(b.Append, func(v bsoncore.Value) (arrow.Time64, bool) { return asTime(v, t) })
	case *array.TimestampBuilder:
		return scalars(b.Append, func(v bsoncore.Value) (arrow.Timestamp, bool) {
			at, ok := asWrittenTimestamp(v, t, m, d.zone)
			return at, ok && (v.Type == bsoncore.TypeDateTime || !d.keepsAll())
		})
	case *array.ListBuilder:
		add := d.appender(b.ValueBuilder(), elementOf(t), source, m)
		return containers(bsoncore.TypeArray, b.Append, func(_ []byte, v bsoncore.Value, write bool) bool { return add(v, write) })
	case *array.MapBuilder:
		keys, named := b.KeyBuilder().(*array.StringBuilder)
		add := d.appender(b.ItemBuilder(), elementOf(t), source, m)
		return containers(bsoncore.TypeEmbeddedDocument, b.Append, func(name []byte, v bsoncore.Value, write bool) bool {
			if write {
				keys.BinaryBuilder.Append(name)
			}
			return named && utf8.Valid(name) && add(v, write)
		})
	case *array.StructBuilder:
		return d.members(b, t, source, m)
	}
	return func(bsoncore.Value, bool) bool { return false }
}

// elementOf returns the type of the values in an array, a map or a vector.
func elementOf(t record.Type) record.Type {
	if t.Elem == nil {
		return record.Of(record.Float)
	}
	return *t.Elem
}

func scalars[T any](add func(T), as func(bsoncore.Value) (T, bool)) appender {
	return func(v bsoncore.Value, write bool) bool {
		value, ok := as(v)
		if ok && write {
			add(value)
		}
		return ok
	}
}

func texts(b array.Builder, as func([]byte, bsoncore.Value, string) ([]byte, bool), source string) appender {
	scratch := make([]byte, 0, 36)
	return scalars(b.(*array.StringBuilder).BinaryBuilder.Append, func(v bsoncore.Value) ([]byte, bool) { return as(scratch, v, source) })
}

func containers(kind bsoncore.Type, begin func(valid bool), add func(name []byte, v bsoncore.Value, write bool) bool) appender {
	return func(v bsoncore.Value, write bool) bool {
		if v.Type != kind {
			return false
		}
		if write {
			begin(true)
		}
		for name, member := range fields(v.Data) {
			if !add(name, member, write) {
				return false
			}
		}
		return true
	}
}

// members appends documents to a ROW. If the table keeps all fields, one with other members does not fit.
func (d *Decoder) members(b *array.StructBuilder, t record.Type, source string, m record.Meaning) appender {
	index := map[string]int{}
	members := make([]appender, len(t.Fields))
	filled := make([]bool, len(t.Fields))
	for i, f := range t.Fields {
		index[f.Name] = i
		members[i] = d.appender(b.FieldBuilder(i), f.Type, memberSource(source, f.Name), m)
	}
	add := containers(bsoncore.TypeEmbeddedDocument, b.Append, func(name []byte, v bsoncore.Value, write bool) bool {
		i, known := index[string(name)]
		if !known || filled[i] {
			return !known && !d.keepsAll()
		}
		filled[i] = true
		return members[i](v, write)
	})
	return func(v bsoncore.Value, write bool) bool {
		clear(filled)
		ok := add(v, write)
		for i := range filled {
			if write && !filled[i] {
				b.FieldBuilder(i).AppendNull()
			}
		}
		return ok
	}
}
