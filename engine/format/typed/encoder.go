package typed

import (
	"context"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/columnar"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Output is a field as messages are written with it.
type Output struct {
	Name     string
	Type     arrow.DataType // type of Field that holds its values; columns are converted to the type that a table has for it
	Required bool           // the table must have the column
	// Append appends value i of a column, which may be null.
	Append func(dst []byte, column arrow.Array, i int) ([]byte, error)
}

// Writing is the plugin.MessageWriting for the rows of one table and one schema.
type Writing struct {
	// Prefix returns what each message begins with; nil for nothing.
	Prefix func(context.Context) ([]byte, error)

	fields  []Output
	columns []int // the table's column for each field, or -1
	convert []fit.Converter
}

// Missing is the error for a column that the messages' schema does not have.
type Missing string

// Error implements error.
func (m Missing) Error() string { return m.Parts().Error() }

// Parts implements advice.Structured.
func (m Missing) Parts() *advice.Message {
	return advice.New("the schema of the messages has no field for column %q; add the field, or exclude the column %s",
		advice.Column(string(m)), fit.InSQL)
}

// NewWriting matches the columns of a table with the fields of a schema, by name.
func NewWriting(fields []Output, table *record.Schema) (*Writing, error) {
	w := &Writing{fields: fields, columns: make([]int, len(fields)), convert: make([]fit.Converter, len(fields))}
	named := make([]arrow.Field, len(fields))
	for i, f := range fields {
		named[i].Name, w.columns[i] = f.Name, -1
	}
	for i, c := range table.Columns {
		at, err := fit.FindField(named, c.Name)
		if err == nil && at < 0 {
			err = Missing(c.Name)
		}
		if err != nil {
			return nil, err
		}
		w.columns[at] = i
	}
	for i, f := range fields {
		t, err := fit.TypeOf(f.Type)
		from := arrow.DataType(arrow.Null)
		if w.columns[i] >= 0 {
			from = table.Columns[w.columns[i]].Type.Arrow()
		} else if f.Required && err == nil {
			err = advice.Errorf("the table has no such column, and the field must not be null")
		}
		if err == nil {
			w.convert[i], err = columnar.To(from, t)
		}
		if err != nil {
			return nil, advice.Errorf("field %q of the messages' schema: %w", advice.Field(f.Name), err)
		}
	}
	return w, nil
}

// Encoder implements plugin.MessageWriting.
func (w *Writing) Encoder() (plugin.MessageEncoder, error) { return w, nil }

// Encode implements plugin.MessageEncoder.
func (w *Writing) Encode(ctx context.Context, b *record.Batch, messages []plugin.Message) (map[int]error, error) {
	var prefix []byte
	if w.Prefix != nil {
		var err error
		if prefix, err = w.Prefix(ctx); err != nil {
			return nil, err
		}
	}
	var rejected map[int]error
	reject := func(row int, field Output, err error) {
		if rejected == nil {
			rejected = map[int]error{}
		}
		if rejected[row] == nil {
			rejected[row] = advice.Errorf("field %q: %w", advice.Field(field.Name), err)
		}
	}
	values, err := w.values(b, reject)
	defer func() { release(values) }()
	if err != nil {
		return nil, err
	}
	out := make([]byte, 0, int(b.Bytes)+b.Rows()*(len(prefix)+len(values)))
	ends := make([]int, b.Rows())
	for row := range ends {
		start := len(out)
		out = append(out, prefix...)
		for i, f := range w.fields {
			var err error
			if out, err = f.Append(out, values[i], row); err != nil {
				reject(row, f, err)
				out = out[:start]
				break
			}
		}
		ends[row] = len(out)
	}
	from := 0
	for i, end := range ends {
		messages[i].Value = out[from:end:end]
		from = end
	}
	return rejected, nil
}

// values converts the columns of a batch. It returns those that it made even if there is an error.
func (w *Writing) values(b *record.Batch, reject func(int, Output, error)) ([]arrow.Array, error) {
	out := make([]arrow.Array, 0, len(w.fields))
	for i, f := range w.fields {
		from := arrow.Array(array.NewNull(b.Rows()))
		if w.columns[i] >= 0 {
			from = b.Data.Column(w.columns[i])
		}
		v, err := w.convert[i](from, func(row int, err error) { reject(row, f, err) })
		if err != nil {
			return out, advice.Errorf("field %q: %w", advice.Field(f.Name), err)
		}
		out = append(out, v)
	}
	return out, nil
}
