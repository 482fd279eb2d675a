package delimited

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// constant is a column that the rows of a file do not have. Its value comes from the path of the file, or is null.
type constant struct {
	builder array.Builder
	append  func() error
	rows    int
}

func newConstant(c record.Column, f plugin.File) (*constant, error) {
	out := &constant{builder: array.NewBuilder(memory.DefaultAllocator, c.Type.Arrow())}
	out.append = func() error {
		out.builder.AppendNull()
		return nil
	}
	if value, ok := f.Partition(c.Name); ok {
		parse := textvalue.Appender(c.Type, textvalue.Options{})
		out.append = func() error { return parse(out.builder, []byte(value)) }
	}
	err := out.append()
	out.builder.NewArray().Release()
	if err != nil {
		return nil, advice.Errorf("column %q, from the path: %w", advice.Column(c.Name), err)
	}
	return out, nil
}

// add implements column.
func (c *constant) add(b *block, _ int) { c.rows += b.Rows }

// build implements column.
func (c *constant) build() arrow.Array {
	c.builder.Reserve(c.rows)
	for ; c.rows > 0; c.rows-- {
		_ = c.append() // newConstant has checked it
	}
	return c.builder.NewArray()
}
