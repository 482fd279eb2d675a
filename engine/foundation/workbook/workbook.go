// Package workbook writes Excel workbooks with one sheet, row by row (ECMA-376 part 1, 18).
//
// It exists beside excelize, which rounds numbers to 15 digits, replaces control characters and adds 5 MB to the program.
// Start with New and Writer.Row; cell.go encodes the cells. It must never alter a text or a time to make it fit.
package workbook

import (
	"archive/zip"
	"bufio"
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// Limits of a sheet.
const (
	MaxRows     = 1 << 20
	MaxText     = 32767 // UTF-16 code units in a cell
	ExactDigits = 15    // decimal digits that a number cell always preserves
)

// The parts of a workbook, except for the sheet itself.
const (
	contentTypes = xml.Header + `<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"><Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/><Default Extension="xml" ContentType="application/xml"/><Override PartName="/xl/workbook.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/><Override PartName="/xl/styles.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.styles+xml"/><Override PartName="/xl/worksheets/sheet1.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.worksheet+xml"/></Types>`
	packageRels  = xml.Header + `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="rId1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument" Target="xl/workbook.xml"/></Relationships>`
	bookRels     = xml.Header + `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="rId1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet" Target="worksheets/sheet1.xml"/><Relationship Id="rId2" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/styles" Target="styles.xml"/></Relationships>`
	bookStart    = xml.Header + `<workbook xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main" xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships"><sheets><sheet name="`
	bookEnd      = `" sheetId="1" r:id="rId1"/></sheets></workbook>`
	styles       = xml.Header + `<styleSheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><numFmts count="7"><numFmt numFmtId="164" formatCode="yyyy\-mm\-dd"/><numFmt numFmtId="165" formatCode="hh:mm:ss"/><numFmt numFmtId="166" formatCode="yyyy\-mm\-dd\ hh:mm:ss"/><numFmt numFmtId="167" formatCode="hh:mm:ss.000"/><numFmt numFmtId="168" formatCode="yyyy\-mm\-dd\ hh:mm:ss.000"/><numFmt numFmtId="169" formatCode="yyyy\-mm\-dd\ hh:mm:ss&quot; UTC&quot;"/><numFmt numFmtId="170" formatCode="yyyy\-mm\-dd\ hh:mm:ss.000&quot; UTC&quot;"/></numFmts><fonts count="2"><font><sz val="11"/><name val="Calibri"/></font><font><b/><sz val="11"/><name val="Calibri"/></font></fonts><fills count="2"><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills><borders count="1"><border><left/><right/><top/><bottom/><diagonal/></border></borders><cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs><cellXfs count="9"><xf numFmtId="0" fontId="0" fillId="0" borderId="0" xfId="0"/><xf numFmtId="164" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/><xf numFmtId="165" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/><xf numFmtId="166" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/><xf numFmtId="167" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/><xf numFmtId="168" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/><xf numFmtId="0" fontId="1" fillId="0" borderId="0" xfId="0" applyFont="1"/><xf numFmtId="169" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/><xf numFmtId="170" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/></cellXfs></styleSheet>`
	sheetStart   = xml.Header + `<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main">`
)

// Options are the properties of a sheet.
type Options struct {
	Sheet  string    // its name
	Widths []float64 // of the columns, in characters; nil: Excel's default
	Header bool      // the first row stays visible
}

// Writer writes a workbook.
type Writer struct {
	zip   *zip.Writer
	sheet *bufio.Writer
	row   int // number of the last row

	placed  []byte   // reused by place
	columns []string // how the cells of each column begin
}

// New begins a workbook.
func New(out io.Writer, o Options) (*Writer, error) {
	w := &Writer{zip: zip.NewWriter(out)}
	var name strings.Builder
	_ = xml.EscapeText(&name, []byte(o.Sheet)) // a Builder never fails
	for _, part := range []struct{ name, text string }{
		{"[Content_Types].xml", contentTypes}, {"_rels/.rels", packageRels}, {"xl/workbook.xml", bookStart + name.String() + bookEnd},
		{"xl/_rels/workbook.xml.rels", bookRels}, {"xl/styles.xml", styles}, {"xl/worksheets/sheet1.xml", sheetStart + o.layout() + "<sheetData>"},
	} {
		to, err := w.zip.Create(part.name)
		if err != nil {
			return nil, fmt.Errorf("beginning a workbook: %w", err)
		}
		w.sheet = bufio.NewWriterSize(to, 64<<10)
		_, _ = w.sheet.WriteString(part.text) // Flush returns the error
		if err := w.sheet.Flush(); err != nil {
			return nil, fmt.Errorf("beginning a workbook: %w", err)
		}
	}
	return w, nil
}

// layout returns what appears before the rows.
func (o Options) layout() string {
	var b strings.Builder
	if o.Header {
		b.WriteString(`<sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews>`)
	}
	if len(o.Widths) > 0 {
		b.WriteString("<cols>")
		for i, width := range o.Widths {
			fmt.Fprintf(&b, `<col min="%d" max="%d" width="%g" customWidth="1"/>`, i+1, i+1, width)
		}
		b.WriteString("</cols>")
	}
	return b.String()
}

// Row writes a row. cells is what the Append functions of this package have made.
func (w *Writer) Row(cells []byte) error {
	if w.row == MaxRows {
		return fmt.Errorf("a sheet has at most %d rows", MaxRows)
	}
	w.row++
	start := append(w.sheet.AvailableBuffer(), `<row r="`...)
	start = strconv.AppendInt(start, int64(w.row), 10)
	start = append(start, `">`...)
	_, _ = w.sheet.Write(start) // after an error, a bufio.Writer returns it from every call
	_, _ = w.sheet.Write(w.place(cells))
	if _, err := w.sheet.WriteString("</row>"); err != nil {
		return fmt.Errorf("writing row %d of the sheet: %w", w.row, err)
	}
	return nil
}

// place adds the place of each cell, such as A1. Excel does without it, but Gnumeric does not.
func (w *Writer) place(cells []byte) []byte {
	const begin = "<c"
	w.placed = w.placed[:0]
	for column := 0; len(cells) > 0; column++ {
		if column == len(w.columns) {
			w.columns = append(w.columns, begin+` r="`+columnName(column))
		}
		w.placed = append(w.placed, w.columns[column]...)
		w.placed = strconv.AppendInt(w.placed, int64(w.row), 10)
		w.placed = append(w.placed, '"')
		rest := cells[len(begin):]
		end := bytes.Index(rest, []byte(begin)) // texts have &lt;
		if end < 0 {
			end = len(rest)
		}
		w.placed = append(w.placed, rest[:end]...)
		cells = rest[end:]
	}
	return w.placed
}

// columnName returns the letters of a column, which is counted from 0.
func columnName(column int) (name string) {
	for column++; column > 0; column = (column - 1) / 26 {
		name = string(rune('A'+(column-1)%26)) + name
	}
	return name
}

// Rows returns how many rows were written.
func (w *Writer) Rows() int { return w.row }

// Close ends the workbook.
func (w *Writer) Close() error {
	_, _ = w.sheet.WriteString("</sheetData></worksheet>") // Flush returns the error
	if err := w.sheet.Flush(); err != nil {
		return fmt.Errorf("ending the workbook: %w", err)
	}
	if err := w.zip.Close(); err != nil {
		return fmt.Errorf("ending the workbook: %w", err)
	}
	return nil
}
