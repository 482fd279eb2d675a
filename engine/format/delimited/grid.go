// Package delimited has the common parts of formats with one row per line: it finds rows in a stream of bytes,
// converts their cells to columns, splits files at row boundaries, and writes rows.
package delimited

import (
	"cmp"
	"fmt"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/record/textvalue"
)

// Cell is the position of a value's text in a block: N bytes at offset From. The zero Cell is null.
type Cell struct{ From, N uint32 }

// Flags in N. Blocks are far smaller than 1<<30 bytes.
const (
	Quoted  = 1 << 31 // the text was in quotes, which are not part of the cell, so an empty text is not null
	Escaped = 1 << 30 // Rules.Unescape must be applied to the text
	length  = Escaped - 1
)

// gridRows is the number of rows to find before converting their cells. It is small enough for the cells and the text
// to stay in the CPU cache.
const gridRows = 256

// Grid has the cells of some rows of a block.
type Grid struct {
	Rows    int    // number of rows found so far
	Max     int    // maximum number of rows
	Columns int    // cells per row
	Cells   []Cell // Cells[c*Max+r] is column c of row r
	Spans   []Cell // position of each row, without its line end

	failed map[int]failure
	stop   *stop
}

// stop is an error after which the rest of the file cannot be read.
type stop struct {
	at  int
	err error
}

type failure struct {
	column string
	err    error
}

func newGrid(columns int) *Grid {
	return &Grid{Max: gridRows, Columns: columns, Cells: make([]Cell, columns*gridRows), Spans: make([]Cell, gridRows)}
}

func (g *Grid) reset() {
	g.Rows, g.stop = 0, nil
	if len(g.failed) > 0 {
		clear(g.failed)
	}
}

// Fail rejects a row. If there are several errors, the first one is kept. column may be empty.
func (g *Grid) Fail(row int, column string, err error) {
	if g.failed == nil {
		g.failed = map[int]failure{}
	}
	if f, twice := g.failed[row]; !twice || f.err == errFields { // another error explains more
		g.failed[row] = failure{column, err}
	}
}

// Move adds n to the positions of a row and its cells, if the Scanner got only a part of the block.
func (g *Grid) Move(row, n int) {
	g.Spans[row].From += uint32(n)
	for c := range g.Columns {
		if cell := &g.Cells[c*g.Max+row]; *cell != (Cell{}) {
			cell.From += uint32(n)
		}
	}
}

// Stop ends the file, because of an error at byte at of the block. The Scanner must return no rows with it.
func (g *Grid) Stop(at int, err error) { g.stop = &stop{at, err} }

// FailWidth rejects the row that is being added, because it has too few or too many fields.
func (g *Grid) FailWidth() { g.Fail(g.Rows, "", errFields) }

// rejectValues rejects the rows that have a value in one of some fields.
func (g *Grid) rejectValues(fields []int) {
	for _, c := range fields {
		for row, cell := range g.Cells[c*g.Max:][:g.Rows] {
			if cell.N&length != 0 {
				g.Fail(row, "", textvalue.UnknownField(fmt.Sprint(c+1), false))
			}
		}
	}
}

// FailRow counts the row in bytes [from, to) and rejects it.
func (g *Grid) FailRow(from, to int, err error) {
	for c := range g.Columns {
		g.Cells[c*g.Max+g.Rows] = Cell{}
	}
	g.Spans[g.Rows] = Cell{uint32(from), uint32(to - from)}
	g.Fail(g.Rows, "", err)
	g.Rows++
}

// rejected returns the indexes of the rejected rows, in order. It ignores errors after the last row: they belong to
// an incomplete row, which will be scanned again.
func (g *Grid) rejected() []int {
	rows := make([]int, 0, len(g.failed))
	for r := range g.failed {
		if r < g.Rows {
			rows = append(rows, r)
		}
	}
	slices.SortFunc(rows, cmp.Compare)
	return rows
}

func (f failure) at(place string) error {
	if f.column != "" {
		return advice.Errorf("%s, column %q: %w", advice.Place(place), advice.Column(f.column), f.err)
	}
	return advice.Errorf("%s: %w", advice.Place(place), f.err)
}

// Scanner finds rows in text.
type Scanner interface {
	// Scan finds rows from the start of data and adds them to g, which is empty, until g is full. A row must end in
	// data unless last is set, which means that nothing follows. It returns the number of bytes in the rows that it
	// found.
	Scan(data []byte, last bool, g *Grid) int
}

// Rules are the differences between formats in handling the text of cells.
type Rules struct {
	// Unescape appends the text of an Escaped cell to dst.
	Unescape func(dst, raw []byte) ([]byte, error)
	// QuotedBlankIsNull reads a quoted blank as null, except for STRING and BYTES.
	QuotedBlankIsNull bool
	// JSON indicates that cells are JSON values: strings are Quoted cells, null is the zero Cell, and other values are as
	// written.
	JSON bool
}
