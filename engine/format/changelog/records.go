package changelog

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Records turns the changes of tables into the records that Debezium would write for them, as rows of topic, key and value. It is used by one
// goroutine at a time.
type Records struct {
	Connector, Prefix      string // such as mysql, and the first part of the topics
	KeySchema, ValueSchema bool   // the JSON has the parts schema and payload
	Tombstones             bool   // a record without a value follows each delete
	Decimals               string // precise, double or string
	// IsFormer reports whether a topic keeps the spelling of release 0.4.0, which had the types of Former. It may be nil.
	IsFormer func(topic string) bool
	Former   FormerTypes

	exact  bool // nanoseconds are kept
	tables map[string]*recordTable
}

// RecordSchema is the schema of the rows that Records returns.
var RecordSchema = wholeMessages.Named(record.TablePath{Database: "default", Table: "default"})

// recordTable has the parts of records that all rows of a table share.
type recordTable struct {
	schema                 *record.Schema
	topic, source          string
	keyPrefix, valuePrefix string // empty without a schema
	all, key               []int
	names                  []string // of the columns in quotes, with a colon
	values                 []valueAppender
}

type valueAppender func(dst []byte, column arrow.Array, row int) []byte

// Of returns the records of the rows of b, at the same place of its split. It does not release b.
func (r *Records) Of(b *record.Batch, now time.Time) *record.Batch {
	t := r.table(b.Schema)
	builder := array.NewRecordBuilder(memory.DefaultAllocator, RecordSchema.Arrow())
	defer builder.Release()
	topics := builder.Field(0).(*array.StringBuilder)
	keys := builder.Field(1).(*array.StringBuilder)
	values := builder.Field(2).(*array.StringBuilder)
	changed := changeTimes(b)
	var ordinals, times []int64
	var text []byte
	add := func(row int, value []byte) {
		topics.Append(t.topic)
		if value == nil {
			values.AppendNull()
		} else {
			values.BinaryBuilder.Append(value)
		}
		if t.key == nil {
			keys.AppendNull()
		} else {
			keys.BinaryBuilder.Append(closed(t.appendRow([]byte(t.keyPrefix), b, t.key, row), t.keyPrefix))
		}
		ordinals, times = append(ordinals, b.Ordinal(row)), append(times, changed(row))
	}
	for i := 0; i < b.Rows(); i++ {
		before := -1
		after := i
		op := "c"
		switch kind := b.Kind(i); {
		case b.Kinds == nil:
			op = "r"
		case kind == record.UpdateBefore && i+1 < b.Rows() && b.Kind(i+1) == record.UpdateAfter:
			before = i
			after = i + 1
			op = "u"
			i++
		case kind == record.UpdateBefore: // its new row was rejected
			continue
		case kind == record.UpdateAfter:
			op = "u"
		case kind == record.Delete:
			before = i
			after = -1
			op = "d"
		}
		text = t.appendRow(append(append(text[:0], t.valuePrefix...), `{"before":`...), b, t.all, before)
		text = t.appendRow(append(text, `,"after":`...), b, t.all, after)
		text = strconv.AppendInt(append(text, t.source...), changed(i), 10)
		text = strconv.AppendBool(append(text, `,"snapshot":"`...), op == "r")
		text = strconv.AppendInt(append(append(append(text, `"},"op":"`...), op...), `","ts_ms":`...), now.UnixMilli(), 10)
		text = closed(append(text, `,"transaction":null}`...), t.valuePrefix)
		add(i, text)
		if op == "d" && r.Tombstones && t.key != nil {
			add(i, nil)
		}
	}
	out := record.NewBatch(RecordSchema, builder.NewRecordBatch())
	out.Split = b.Split
	out.From = b.From
	out.To = b.To
	out.Ordinals = ordinals
	if b.Events != nil {
		out.SetTimes(times, now)
	}
	return out
}

// closed ends the object that a prefix with a schema has begun.
func closed(text []byte, prefix string) []byte {
	if prefix == "" {
		return text
	}
	return append(text, '}')
}

// appendRow appends some columns of a row as an object, or null for row -1.
func (t *recordTable) appendRow(dst []byte, b *record.Batch, columns []int, row int) []byte {
	if row < 0 {
		return append(dst, "null"...)
	}
	separator := byte('{')
	for _, c := range columns {
		dst = append(append(dst, separator), t.names[c]...)
		separator = ','
		dst = t.values[c].appendOrNull(dst, b.Data.Column(c), row)
	}
	return append(dst, '}')
}

func (a valueAppender) appendOrNull(dst []byte, column arrow.Array, row int) []byte {
	if column.IsNull(row) {
		return append(dst, "null"...)
	}
	return a(dst, column, row)
}

// notInTopic matches what Debezium replaces in the names of topics.
var notInTopic = lazyregexp.New(`[^a-zA-Z0-9._-]`)

// InTopic returns a name as Debezium spells it in the name of a topic.
func InTopic(name string) string { return notInTopic.ReplaceAllString(name, "_") }

// Topic returns the topic of the records of a table.
func (r *Records) Topic(table record.TablePath) string {
	return InTopic(r.Prefix + "." + cmp.Or(table.Schema, table.Database) + "." + table.Table)
}

func (r *Records) table(s *record.Schema) *recordTable {
	if t := r.tables[s.Table()]; t != nil && t.schema == s {
		return t
	}
	topic := r.Topic(s.Path)
	isFormer := r.IsFormer != nil && r.IsFormer(topic)
	source := `,"source":{"version":"seikan",`
	encoding, prefix := r.debeziumEncoding, connectPrefix
	if isFormer {
		source = `,"source":{`
		encoding, prefix = r.formerEncoding, schemaPrefix
	}
	source += `"connector":` + quoted(r.Connector) + `,"name":` + quoted(r.Prefix) + `,"db":` + quoted(s.Path.Database)
	if s.Path.Schema != "" {
		source = source + `,"schema":` + quoted(s.Path.Schema)
	}
	t := &recordTable{schema: s, topic: topic, source: source + `,"table":` + quoted(s.Path.Table) + `,"ts_ms":`}
	var fields, keyFields []connectType
	for i, c := range s.Columns {
		typ, appender := encoding(c)
		typ.Field, typ.Optional = c.Name, true // the old row of PostgreSQL may have only the key
		fields = append(fields, typ)
		t.all = append(t.all, i)
		t.names = append(t.names, quoted(c.Name)+":")
		t.values = append(t.values, appender)
	}
	if s.PrimaryKey != nil {
		for _, name := range s.PrimaryKey.Columns {
			field := fields[s.Index(name)]
			field.Optional = false
			t.key = append(t.key, s.Index(name))
			keyFields = append(keyFields, field)
		}
	}
	if r.KeySchema {
		t.keyPrefix = prefix(connectType{Type: "struct", Name: t.topic + ".Key", Fields: keyFields})
	}
	if r.ValueSchema {
		envelope := r.envelope(t.topic, fields)
		if source := envelope.field("source"); !isFormer {
			source.Fields = slices.Insert(source.Fields, 0, connectType{Field: "version", Type: "string"})
		}
		t.valuePrefix = prefix(envelope)
	}
	if r.tables == nil {
		r.tables = map[string]*recordTable{}
	}
	r.tables[s.Table()] = t
	return t
}

func (r *Records) envelope(topic string, columns []connectType) connectType {
	field := func(name, typ string) connectType { return connectType{Field: name, Type: typ, Optional: true} }
	row := func(name string) connectType {
		return connectType{Field: name, Type: "struct", Optional: true, Name: topic + ".Value", Fields: columns}
	}
	return connectType{Type: "struct", Name: topic + ".Envelope", Fields: []connectType{row("before"), row("after"),
		{Field: "source", Type: "struct", Name: "io.debezium.connector." + r.Connector + ".Source", Fields: []connectType{field("connector", "string"), field("name", "string"),
			field("db", "string"), field("schema", "string"), field("table", "string"), field("ts_ms", "int64"), field("snapshot", "string")}},
		{Field: "op", Type: "string"}, field("ts_ms", "int64"),
		{Field: "transaction", Type: "struct", Optional: true, Fields: []connectType{field("id", "string")}}}}
}

func schemaPrefix(t connectType) string {
	text, _ := json.Marshal(t) // it has only texts and truth values
	return `{"schema":` + string(text) + `,"payload":`
}

// inMilliseconds are the types of MySQL and PostgreSQL that Debezium writes in that unit.
var inMilliseconds = lazyregexp.New(`^(datetime$|(datetime|timestamp)\([0-3]\))`)

var connectNames = map[record.Kind]string{record.Boolean: "boolean", record.TinyInt: "int16", record.SmallInt: "int16", record.Int: "int32", record.BigInt: "int64",
	record.Float: "float", record.Double: "double", record.String: "string", record.Bytes: "bytes"}

// encoding returns how Debezium describes and writes the values of a type by default. source is its name in the database.
func (r *Records) encoding(t record.Type, source string) (connectType, valueAppender) {
	plain := func(dst []byte, column arrow.Array, row int) []byte { return textvalue.AppendJSON(dst, t, column, row) }
	quote := func(dst []byte, column arrow.Array, row int) []byte {
		return textvalue.AppendJSONString(dst, string(plain(nil, column, row)))
	}
	instant := func(column arrow.Array, row int) time.Time {
		return column.(*array.Timestamp).Value(row).ToTime(column.DataType().(*arrow.TimestampType).Unit)
	}
	number := func(typ, name string, of func(column arrow.Array, row int) int64) (connectType, valueAppender) {
		return connectType{Type: typ, Name: "io.debezium.time." + name}, func(dst []byte, column arrow.Array, row int) []byte { return textvalue.AppendInt(dst, of(column, row)) }
	}
	switch {
	case connectNames[t.Kind] != "":
		return connectType{Type: connectNames[t.Kind]}, plain
	case t.Kind == record.Decimal && r.Decimals == "string":
		return connectType{Type: "string"}, quote
	case t.Kind == record.Decimal && r.Decimals == "double":
		return connectType{Type: "double"}, plain
	case t.Kind == record.Decimal:
		return connectType{Type: "bytes", Name: "org.apache.kafka.connect.data.Decimal",
			Parameters: map[string]string{"scale": strconv.Itoa(t.Scale), "connect.decimal.precision": strconv.Itoa(t.Precision)}}, plain
	case t.Kind == record.Date:
		return number("int32", "Date", func(column arrow.Array, row int) int64 { return int64(column.(*array.Date32).Value(row)) })
	case t.Kind == record.Time && r.exact && t.Nanos():
		return number("int64", "NanoTime", func(column arrow.Array, row int) int64 { return int64(column.(*array.Time64).Value(row)) })
	case t.Kind == record.Timestamp && r.exact && t.Nanos():
		return number("int64", "NanoTimestamp", func(column arrow.Array, row int) int64 { return instant(column, row).UnixNano() })
	case t.Kind == record.Time:
		return number("int64", "MicroTime", func(column arrow.Array, row int) int64 {
			return int64(column.(*array.Time64).Value(row)) * int64(column.DataType().(*arrow.Time64Type).Unit.Multiplier()) / int64(time.Microsecond)
		})
	case t.Kind == record.Timestamp && inMilliseconds.MatchString(source):
		return number("int64", "Timestamp", func(column arrow.Array, row int) int64 { return instant(column, row).UnixMilli() })
	case t.Kind == record.Timestamp:
		return number("int64", "MicroTimestamp", func(column arrow.Array, row int) int64 { return instant(column, row).UnixMicro() })
	case t.Kind == record.TimestampTZ:
		return connectType{Type: "string", Name: "io.debezium.time.ZonedTimestamp"}, plain
	case t.Kind == record.Array:
		items, element := r.encoding(*t.Elem, source)
		items.Optional = true
		return connectType{Type: "array", Items: &items}, func(dst []byte, column arrow.Array, row int) []byte {
			list := column.(array.ListLike)
			from, to := list.ValueOffsets(row)
			dst = append(dst, '[')
			for i := from; i < to; i++ {
				dst = append(element.appendOrNull(dst, list.ListValues(), int(i)), ',')
			}
			return append(slices.Delete(dst, len(dst)-int(min(1, to-from)), len(dst)), ']')
		}
	}
	return connectType{Type: "string", Name: "io.debezium.data.Json"}, quote
}
