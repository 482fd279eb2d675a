package columnar

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/predicate"
)

// Positions also count the rows of the blocks that are skipped, so they do not depend on the plugin.Pushdown.

// Summarized is a File with statistics for each block.
type Summarized interface {
	// Bounds describes the values of a column in its own Type. Statistics that are missing or damaged prove nothing.
	Bounds(block, column int) predicate.Bounds
}

// Accept returns the part of an offer that applies to files with a schema, see plugin.PushdownSource.
func (r *Reading) Accept(schema *record.Schema, offer plugin.Pushdown) (out plugin.Pushdown) {
	if r.Summarizes == nil {
		return out
	}
	out.Omitted = slices.DeleteFunc(slices.Clone(offer.Omitted), func(name string) bool { return schema.Index(name) < 0 })
	typeOf := func(test *predicate.Predicate) record.Type { return schema.Columns[schema.Index(test.Column)].Type }
	out.Where = offer.Where.Map(func(test *predicate.Predicate) *predicate.Predicate {
		if schema.Index(test.Column) < 0 || (test.Compares() && !r.hasBounds(typeOf(test).Kind)) {
			return nil
		}
		return test
	})
	unquoted := func(name string) string { return name }
	out.Condition = out.Where.SQL(unquoted, func(test *predicate.Predicate) string { return test.Value.Literal(typeOf(test)) })
	return out
}

// narrow applies a Pushdown before the first block is opened.
func (r *reader) narrow(p plugin.Pushdown) {
	r.where = p.Where
	r.columns = nil
	for i, c := range r.out.columns {
		if slices.Contains(p.Omitted, r.out.schema.Columns[i].Name) {
			r.out.columns[i] = Column{Index: -1, Type: c.Type, Convert: sharedNulls(c.Type)}
		} else if c.Index >= 0 {
			r.columns = append(r.columns, c)
		}
	}
}

// sharedNulls is fit.Nulls with one array for consecutive batches of the same length.
func sharedNulls(t record.Type) fit.Converter {
	var nulls arrow.Array
	return func(like arrow.Array, _ fit.Reject) (arrow.Array, error) {
		if nulls == nil || nulls.Len() != like.Len() {
			nulls = array.MakeArrayOfNull(memory.DefaultAllocator, t.Arrow(), like.Len())
		}
		nulls.Retain()
		return nulls, nil
	}
}

// skipBlocks moves past the next blocks that have no wanted row. If a wanted block follows them, it returns an empty batch that
// advances the position, and otherwise nil.
func (r *reader) skipBlocks() *record.Batch {
	from := r.at
	for len(r.blocks) > 0 && !r.where.MayAdmit(r.nextBounds) {
		r.at += r.in.Blocks()[r.blocks[0]].Rows - r.skip
		r.skip = 0
		r.blocks = r.blocks[1:]
	}
	if r.at == from || len(r.blocks) == 0 {
		return nil
	}
	empty := array.NewRecordBuilder(memory.DefaultAllocator, r.out.schema.Arrow())
	defer empty.Release()
	b := record.NewBatch(r.out.schema, empty.NewRecordBatch())
	b.From = record.Position{Rows: from}
	b.To = record.Position{Rows: r.at}
	return b
}

// nextBounds describes a column of the next block, unless the job converts its values.
func (r *reader) nextBounds(name string) predicate.Bounds {
	c := r.out.columns[r.out.schema.Index(name)]
	file, isSummarized := r.in.File.(Summarized)
	if !isSummarized || c.Index < 0 {
		return predicate.Bounds{}
	}
	own, err := r.in.Type(c.Index)
	if wall, ok := r.in.File.(WallClocked); ok && wall.StoresInstants(c.Index) && c.Type.Kind == record.TimestampTZ {
		own.Kind = record.TimestampTZ
	}
	unchanged := own.Equal(c.Type) || (own.Kind.Integer() && c.Type.Kind.Integer())
	if err != nil || !unchanged {
		return predicate.Bounds{}
	}
	return file.Bounds(r.blocks[0], c.Index)
}
