package schemadrift

import (
	"errors"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// ErrMisfit is wrapped by the error for a value that does not fit the old type of its column.
var ErrMisfit = errors.New("a value does not fit the type that the target keeps")

// Projection gives rows other columns.
type Projection struct {
	To *record.Schema
	// Columns has, for each column of To, its index in the rows, or -1 if it gets null.
	Columns []int
}

// ByName returns the projection that matches columns by their names, or nil if the rows of both definitions are the same.
func ByName(from, to *record.Schema) *Projection {
	return projectionBy(from, to, func(name string) string { return name })
}

// Projection returns the projection from rows of the source to a definition, usually Target. Columns that wait for approval get
// null. from may have further columns than Source. The result is nil if the rows stay as they are.
func (d *Drift) Projection(from, to *record.Schema) *Projection {
	return projectionBy(from, to, func(name string) string {
		if d.Target.Index(name) >= 0 {
			return schemadiff.NameAfter(name, d.Changes)
		}
		becameName := func(old record.Column) bool { return schemadiff.NameAfter(old.Name, d.Changes) == name }
		if slices.ContainsFunc(d.Target.Columns, becameName) {
			return name
		}
		return ""
	})
}

// projectionBy fills each column of to from the column of from that origin names.
func projectionBy(from, to *record.Schema, origin func(name string) string) *Projection {
	p := &Projection{To: to}
	same := from.SameRow(to)
	for i, c := range to.Columns {
		p.Columns = append(p.Columns, from.Index(origin(c.Name)))
		same = same && p.Columns[i] == i
	}
	if same {
		return nil
	}
	return p
}

// convertible reports whether each value of one type either is a value of another, or is recognized as not fitting.
func convertible(from, to record.Type) bool {
	bothDecimal := from.Kind == record.Decimal && to.Kind == record.Decimal
	staysExact := from.Kind.Integer() && exact(to)
	keepsScale := bothDecimal && from.Scale <= to.Scale
	return from.Equal(to) || staysExact || keepsScale
}

// Missing returns the columns of To that get null.
func (p *Projection) Missing() (names []string) {
	for i, c := range p.Columns {
		if c < 0 {
			names = append(names, p.To.Columns[i].Name)
		}
	}
	return names
}

// Places maps indexes of columns in the rows to those after the projection. p may be nil.
func (p *Projection) Places(columns []int) (out []int) {
	if p == nil {
		return slices.Clone(columns)
	}
	for i, c := range p.Columns {
		if slices.Contains(columns, c) {
			out = append(out, i)
		}
	}
	return out
}

// Apply returns data with the columns of To. It takes ownership of data. The error may wrap ErrMisfit, and quotes no value.
func (p *Projection) Apply(data arrow.RecordBatch) (arrow.RecordBatch, error) {
	defer data.Release()
	columns := make([]arrow.Array, len(p.Columns))
	for i, c := range p.Columns {
		want := p.To.Arrow().Field(i).Type
		switch {
		case c < 0:
			columns[i] = array.MakeArrayOfNull(memory.DefaultAllocator, want, int(data.NumRows()))
		case arrow.TypeEqual(data.Column(c).DataType(), want):
			columns[i] = data.Column(c)
			continue
		default:
			var err error
			if columns[i], err = convert(data.Column(c), p.To.Columns[i]); err != nil {
				return nil, err
			}
		}
		defer columns[i].Release()
	}
	return array.NewRecordBatch(p.To.Arrow(), columns, data.NumRows()), nil
}

// convert returns values with the type of a column.
func convert(values arrow.Array, to record.Column) (arrow.Array, error) {
	misfit := advice.Errorf("column %s: %w, %s; %s", advice.Column(to.Name), ErrMisfit, advice.Plain(typeOf(to)), advice.Text(Remedy))
	from, err := fit.TypeOf(values.DataType())
	if err != nil || !convertible(from, to.Type) {
		return nil, misfit
	}
	converter, err := fit.NewConverter(values.DataType(), to.Type)
	if err != nil {
		return nil, err
	}
	fits := true
	out, err := converter(values, func(int, error) { fits = false })
	if err != nil || fits {
		return out, err
	}
	out.Release()
	return nil, misfit
}

// Batch is Apply for a batch with rows. It takes ownership of b.
func (p *Projection) Batch(b *record.Batch) (*record.Batch, error) {
	defer b.Release()
	b.Data.Retain()
	data, err := p.Apply(b.Data)
	if err != nil {
		return nil, err
	}
	return b.With(p.To, data), nil
}
