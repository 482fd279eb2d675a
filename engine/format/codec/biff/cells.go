package biff

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"slices"
)

// Kind is what a cell holds.
type Kind uint8

// Kinds of cells.
const (
	Number Kind = iota
	Text
	Bool
	Error
)

// Cell is a cell with a value. Row and Column count from 0.
type Cell struct {
	Row, Column, Style uint16
	Kind               Kind
	value              uint64 // a number's bits, the index of a text, or the code of a Bool or an Error
}

// Number returns the number of a cell.
func (c Cell) Number() float64 { return math.Float64frombits(c.value) }

// Bool returns the value of a Bool.
func (c Cell) Bool() bool { return c.value != 0 }

var errorTexts = map[uint64]string{0x00: "#NULL!", 0x07: "#DIV/0!", 0x0F: "#VALUE!", 0x17: "#REF!", 0x1D: "#NAME?", 0x24: "#NUM!", 0x2A: "#N/A"}

// Text returns the text of a Text or an Error.
func (b *Book) Text(c Cell) string {
	if c.Kind == Error {
		return errorTexts[c.value]
	}
	return b.texts[c.value]
}

// each visits the records of a sheet.
func (b *Book) each(s Sheet, visit func(*records) error) error {
	r, err := b.at(s.offset)
	if err != nil {
		return err
	}
	for depth := 0; ; {
		if err := r.next(); err != nil {
			return cut(err)
		}
		switch {
		case r.kind == typeBOF:
			depth++
		case depth == 0:
			return fmt.Errorf("the workbook is damaged: sheet %s is not where the list of sheets says", s.Name)
		case r.kind == typeEOF:
			depth--
		case depth == 1: // deeper ones are charts inside the sheet
			if err := visit(r); err != nil {
				return err
			}
		}
		if depth == 0 {
			return nil
		}
	}
}

// Range is a rectangle of cells. Rows and columns count from 0.
type Range struct{ FirstRow, LastRow, FirstColumn, LastColumn uint16 }

// Merged returns the merged ranges of a sheet.
func (b *Book) Merged(s Sheet) (all []Range, _ error) {
	u16 := binary.LittleEndian.Uint16
	err := b.each(s, func(r *records) error {
		for at := 2; r.kind == typeMergeCells && at+8 <= len(r.data); at += 8 {
			d := r.data[at:]
			all = append(all, Range{u16(d), u16(d[2:]), u16(d[4:]), u16(d[6:])})
		}
		return nil
	})
	return all, err
}

// Cells returns the cells of a sheet, row by row.
func (b *Book) Cells(s Sheet) ([]Cell, error) {
	var cells []Cell
	err := b.each(s, func(r *records) (err error) {
		cells, err = b.cells(cells, r)
		return err
	})
	if err != nil {
		return nil, err
	}
	// Excel writes cells in order, others do not always. The last one counts if a cell comes twice.
	order := func(a, b Cell) int { return cmp.Or(cmp.Compare(a.Row, b.Row), cmp.Compare(a.Column, b.Column)) }
	if !slices.IsSortedFunc(cells, order) {
		slices.SortStableFunc(cells, order)
	}
	return cells, nil
}

// shortest has the minimum lengths of the records of cells.
var shortest = map[uint16]int{typeMulRK: 6, typeRK: 10, typeNumber: 14, typeLabelSST: 10, typeLabel: 8, typeRString: 8, typeBoolErr: 8, typeFormula: 14}

// cells appends the cells of a record.
func (b *Book) cells(dst []Cell, r *records) ([]Cell, error) {
	d := r.data
	if r.kind == 0x0206 || r.kind == 0x0406 { // types of older versions, which some programs continue writing
		r.kind = typeFormula
	}
	if need, ok := shortest[r.kind]; !ok {
		return dst, nil
	} else if len(d) < need {
		return dst, short(r.kind)
	}
	u16 := binary.LittleEndian.Uint16
	u32 := binary.LittleEndian.Uint32
	u64 := binary.LittleEndian.Uint64
	c := Cell{Row: u16(d), Column: u16(d[2:]), Style: u16(d[4:])}
	switch r.kind {
	case typeMulRK:
		for at := 4; at+6 <= len(d)-2; at += 6 {
			c.Style, c.value = u16(d[at:]), math.Float64bits(rk(u32(d[at+2:])))
			dst = append(dst, c)
			c.Column++
		}
		return dst, nil
	case typeRK:
		c.value = math.Float64bits(rk(u32(d[6:])))
	case typeNumber:
		c.value = u64(d[6:])
	case typeLabelSST:
		c.Kind, c.value = Text, uint64(u32(d[6:]))
		if c.value >= uint64(len(b.texts)) {
			return dst, fmt.Errorf("the workbook is damaged: there is no shared string %d", c.value)
		}
	case typeLabel, typeRString:
		return b.label(dst, c, b.textOf(r, 6, true))
	case typeBoolErr:
		c.Kind, c.value = Bool, uint64(d[6])
		if d[7] != 0 {
			c.Kind = Error
		}
	case typeFormula:
		c.value = u64(d[6:])
		if c.value>>48 != 0xFFFF {
			break
		}
		switch value := uint64(d[8]); d[6] {
		case 0:
			return b.result(dst, c, r)
		case 1:
			c.Kind, c.value = Bool, value
		case 2:
			c.Kind, c.value = Error, value
		default: // an empty text
			b.texts = append(b.texts, "")
			c.Kind, c.value = Text, uint64(len(b.texts)-1)
		}
	}
	return append(dst, c), nil
}

// label appends a cell with its own text.
func (b *Book) label(dst []Cell, c Cell, t *text) ([]Cell, error) {
	s, err := t.text()
	if err != nil {
		return dst, err
	}
	b.texts = append(b.texts, s)
	c.Kind, c.value = Text, uint64(len(b.texts)-1)
	return append(dst, c), nil
}

// result appends the cell of a formula whose text is in one of the next records.
func (b *Book) result(dst []Cell, c Cell, r *records) ([]Cell, error) {
	for {
		head, err := r.in.Peek(2)
		if err != nil && err != io.EOF {
			return dst, err
		}
		if len(head) < 2 {
			return dst, cut(io.EOF)
		}
		switch kind := binary.LittleEndian.Uint16(head); kind {
		case typeString:
			if err := r.next(); err != nil {
				return dst, cut(err)
			}
			return b.label(dst, c, b.textOf(r, 0, true))
		case 0x04BC, 0x0221, 0x0236, typeContinue: // what formulas share, arrays, tables
			if err := r.next(); err != nil {
				return dst, cut(err)
			}
		default: // there is no text
			b.texts = append(b.texts, "")
			c.Kind, c.value = Text, uint64(len(b.texts)-1)
			return append(dst, c), nil
		}
	}
}
