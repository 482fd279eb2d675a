package plugin

import (
	"fmt"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// Masker is a Transform that hides the values of columns. The engine keeps the values from which they are computed out of
// errors, logs, reports and rejected rows. Its factory has Defines: change.Masks.
type Masker interface {
	Transform
	// Masks returns the masked columns. Each has the same name and position in the input and in Schema.
	Masks() []Mask
}

// Mask is a column that a Masker hides.
type Mask struct {
	Column string
	// Distinct indicates that different values stay different, so a key of the input identifies the rows of the output.
	Distinct bool
}

// Reason returns the text of an error for a plugin that stores it instead of returning it, without values that a Masker hides.
func (t Task) Reason(err error) string { return t.Message(err).Error() }

// Message is Reason with the parts of the error, for advice.Pack.
func (t Task) Message(err error) *advice.Message {
	if t.Conceal != nil {
		err = t.Conceal(err)
	}
	return advice.Of(err)
}

// Cell is the text of one column of a rejected row.
type Cell struct{ Column, Text string }

// Cells are the columns of a rejected row.
type Cells []Cell

// CellsOf returns the cells of a row of a table.
func CellsOf(table *record.Schema, text func(column int) string) Cells {
	cells := make(Cells, len(table.Columns))
	for i, c := range table.Columns {
		cells[i] = Cell{c.Name, text(i)}
	}
	return cells
}

// Text returns the cells in the form of record.Batch.RowText.
func (cells Cells) Text() (text []byte) {
	for i, c := range cells {
		if i > 0 {
			text = append(text, ", "...)
		}
		text = fmt.Appendf(text, "%s = %s", c.Column, c.Text)
	}
	return text
}
