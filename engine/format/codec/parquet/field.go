package parquet

import (
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/google/uuid"

	"seikan/engine/record"
)

// Field has what a table format such as Iceberg adds to a column, or to a part of a nested one. Decimals of up to 18 digits are then
// stored as integers.
type Field struct {
	ID       int32
	Required bool
	Width    int     // of each value of BYTES, or 0 for any
	UUID     bool    // a STRING is stored as a UUID
	Children []Field // the element of an ARRAY, the key and value of a MAP, or the fields of a ROW
}

func (n *node) annotate(f Field) {
	n.id = f.ID
	if f.Required {
		n.repetition = required
	}
	children := n.children
	switch {
	case n.converted == convList:
		children = children[0].children
		children[0].name = "element"
	case n.converted == convMap:
		children = children[0].children
	case f.UUID:
		n.setContent(record.UUID)
	case f.Width > 0:
		n.physical, n.width = fixed, f.Width
	case n.converted == convDecimal && n.precision <= 9:
		n.physical, n.width = int32s, 4
	case n.converted == convDecimal && n.precision <= 18:
		n.physical, n.width = int64s, 8
	}
	for i, c := range children {
		c.annotate(f.Children[i])
	}
}

// setContent gives a STRING the logical type for its content, if there is one.
func (n *node) setContent(content record.Content) {
	switch content {
	case record.UUID:
		n.physical, n.width = fixed, 16
		n.converted, n.logical = convNone, empty(14)
	case record.JSON:
		n.converted, n.logical = convJSON, empty(12)
	}
}

func (c *column) uuids(texts *array.String, at []int32) ([]byte, error) {
	if at == nil {
		at = topLevel(texts.Len()).at
	}
	out := c.fixed[:0]
	for _, p := range at {
		id, err := uuid.Parse(texts.Value(int(p)))
		if err != nil {
			return nil, fmt.Errorf("column %q: %w", c.node.name, err)
		}
		out = append(out, id[:]...)
	}
	return out, nil
}

// Chunk has the statistics of a column in a row group.
type Chunk struct {
	Values, Nulls int64
	Min, Max      []byte // in PLAIN encoding without a length; nil if unknown
}

// Chunks returns the statistics of a column for each written row group, or nil if the column is nested.
func (w *Writer) Chunks(column int) (out []Chunk) {
	if leaf := slices.Index(w.columns, w.root.children[column].column); leaf >= 0 {
		for _, g := range w.groups {
			m := g.columns[leaf]
			out = append(out, Chunk{m.values, m.nulls, m.min, m.max})
		}
	}
	return out
}

// GroupOffsets returns where each written row group begins.
func (w *Writer) GroupOffsets() (out []int64) {
	for _, g := range w.groups {
		out = append(out, g.offset)
	}
	return out
}
