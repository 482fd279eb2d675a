// Package typed converts messages to rows whose schema has types of its own, such as those of Avro and Protobuf. Messages of one topic
// may have several versions of their schema.
package typed

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/columnar"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Layout is a schema of messages. It is safe for concurrent use.
type Layout interface {
	Fields() []Field
	// Reader returns how to append the rows of a message to builders, which have the types of the fields with the given indexes.
	Reader(fields []int, into []array.Builder) (Reader, error)
}

// Field is a column as messages have it.
type Field struct {
	Name     string
	Aliases  []string // other names that it has had
	Type     arrow.DataType
	Content  record.Content
	Instants bool          // all timestamps in Type are instants, shown in UTC
	Unit     time.Duration // see record.Meaning
	Mark     string        // what the schema says about the values and Type does not, see fit.Unapplied
	Comment  string
	NotNull  bool
	Default  []byte // text of the value for messages without the field; nil for null
}

// Reader appends the rows of a message to builders and returns their kinds. If there is an error, the rows are complete anyway, but
// will be dropped.
type Reader func(message []byte) ([]record.RowKind, error)

// Loss is the error of a Reader for a message whose rows are kept, although they differ from it.
type Loss struct{ report.Difference }

// Error returns the cause.
func (l Loss) Error() string { return l.Cause }

// Inserted are the kinds of a message that is one new row.
var Inserted = []record.RowKind{record.Insert}

// Columns returns the columns of a table with all fields of messages.
func Columns(fields []Field) ([]record.Column, error) {
	out := make([]record.Column, len(fields))
	for i, f := range fields {
		t, err := fit.TypeOf(f.Type)
		if err != nil {
			return nil, advice.Errorf("field %q: %w", advice.Field(f.Name), err)
		}
		out[i] = record.Column{Name: f.Name, Type: t, Comment: f.Comment, NotNull: f.NotNull}
		out[i].Content = f.Content
		out[i].Unit = f.Unit
	}
	return out, nil
}

// WithZones returns a table in which the timestamps that are read from the instants among fields have their zone.
func WithZones(job plugin.Job, table *record.Schema, fields []Field) *record.Schema {
	columns := slices.Clone(table.Columns)
	for i, c := range columns {
		at, err := find(fields, []string{c.Name}) // the decoder reports an ambiguous name
		if err == nil && at >= 0 && fields[at].Instants && c.Type.Contains(record.Timestamp) {
			columns[i].Zone = job.InstantZone()
		}
	}
	return table.WithColumns(columns)
}

// find returns the index of the field for a column, or -1. names are the column's name and its aliases. If there is no such field, it may
// have the column's name as an alias, or a name that only differs in case.
func find(fields []Field, names []string) (int, error) {
	for _, name := range names {
		if i := slices.IndexFunc(fields, func(f Field) bool { return f.Name == name }); i >= 0 {
			return i, nil
		}
	}
	if i := slices.IndexFunc(fields, func(f Field) bool { return slices.Contains(f.Aliases, names[0]) }); i >= 0 {
		return i, nil
	}
	plain := make([]arrow.Field, len(fields))
	for i, f := range fields {
		plain[i].Name = f.Name
	}
	return fit.FindField(plain, names[0])
}

// part has the messages of one layout during a call of Decode.
type part struct {
	names    []string // of the table's columns
	read     Reader
	builders []array.Builder // of the fields that the table has
	columns  []columnar.Column
	rows     []row
	err      error // why no message can be read

	differences []report.Difference // that Decoder has yet to pass on
}

// row says which message a row comes from.
type row struct {
	message int32
	kind    record.RowKind
}

func newPart(l Layout, table *record.Schema, latest []Field) *part {
	p := &part{names: table.Names(), columns: make([]columnar.Column, len(table.Columns))}
	fields := l.Fields()
	var used []int
	for i, c := range table.Columns {
		names, preset := []string{c.Name}, []byte(nil)
		if at := slices.IndexFunc(latest, func(f Field) bool { return f.Name == c.Name }); at >= 0 {
			names = append(names, latest[at].Aliases...)
			preset = latest[at].Default
		}
		at, err := find(fields, names)
		if err != nil {
			p.err = err
			return p
		}
		p.columns[i] = columnar.Column{Index: -1, Type: c.Type}
		if at < 0 {
			p.columns[i].Convert = constant(c.Type, preset)
			continue
		}
		if p.columns[i].Convert, err = columnar.To(fields[at].Type, c.Type); err != nil {
			p.err = advice.Errorf("column %q: %w", advice.Column(c.Name), err)
			return p
		}
		if fields[at].Mark != "" {
			p.differences = append(p.differences, fit.Unapplied(c.Name, fields[at].Mark))
		}
		p.columns[i].Index = slices.Index(used, at)
		if p.columns[i].Index < 0 {
			p.columns[i].Index = len(used)
			used = append(used, at)
			p.builders = append(p.builders, array.NewBuilder(memory.DefaultAllocator, fields[at].Type))
		}
	}
	if len(used) == 0 && len(table.Columns) > 0 {
		names := make([]string, len(fields))
		for i, f := range fields {
			names[i] = f.Name
		}
		p.err = advice.Errorf("the message has none of the columns %s, only %s",
			advice.Plain(strings.Join(table.Names(), ", ")), advice.Value(strings.Join(names, ", ")))
		return p
	}
	p.read, p.err = l.Reader(used, p.builders)
	return p
}

// add reads message i.
func (p *part) add(i int, message []byte) error {
	if p.err != nil {
		return p.err
	}
	kinds, err := p.read(message)
	for _, k := range kinds {
		p.rows = append(p.rows, row{int32(i), k})
	}
	loss, isLoss := errors.AsType[Loss](err)
	if !isLoss {
		return err
	}
	if at := slices.IndexFunc(p.differences, loss.Repeats); at >= 0 {
		p.differences[at].Count += loss.Count
	} else {
		p.differences = append(p.differences, loss.Difference)
	}
	return nil
}

// convert returns the columns of the table and leaves the builders empty. It calls reject with the message of each wrong value.
func (p *part) convert(reject func(message int32, err error)) ([]arrow.Array, error) {
	read := make([]arrow.Array, len(p.builders))
	for i, b := range p.builders {
		read[i] = b.NewArray()
		defer read[i].Release()
	}
	out := make([]arrow.Array, 0, len(p.columns))
	for i, c := range p.columns {
		from := arrow.Array(array.NewNull(len(p.rows)))
		if c.Index >= 0 {
			from = read[c.Index]
		}
		a, err := c.Convert(from, func(at int,
			err error) {
			reject(p.rows[at].message, advice.Errorf("column %q: %w", advice.Column(p.names[i]), err))
		})
		if err != nil {
			release(out)
			return nil, err
		}
		out = append(out, a)
	}
	return out, nil
}

// constant returns a Converter that makes a column of one value, or of nulls if it has no text.
func constant(t record.Type, text []byte) fit.Converter {
	return func(from arrow.Array, reject fit.Reject) (arrow.Array, error) {
		if text == nil {
			return array.MakeArrayOfNull(memory.DefaultAllocator, t.Arrow(), from.Len()), nil
		}
		b := array.NewBuilder(memory.DefaultAllocator, t.Arrow())
		defer b.Release()
		value := textvalue.Appender(t, textvalue.Options{})
		for i := range from.Len() {
			if err := value(b, text); err != nil {
				reject(i, advice.Errorf("its default: %w", err))
			}
		}
		return b.NewArray(), nil
	}
}

func release(arrays []arrow.Array) {
	for _, a := range arrays {
		a.Release()
	}
}
