package format

import (
	"io"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"

	"seikan/db/query"
	"seikan/engine/foundation/workbook"
)

// xlsxWriter writes an Excel workbook, in which nothing depends on how a program reads text: IDs keep all digits, text never
// runs as a formula, times are times, and every language is shown.
type xlsxWriter struct {
	to      io.Writer
	columns []query.Column
	book    *workbook.Writer
	first   [][]any // rows that tell how wide the columns are
	cells   []byte
}

const (
	measured = 200      // rows
	widest   = 60       // characters
	exactly  = 1e15 - 1 // the highest integer whose digits Excel keeps
)

func newXLSX(to io.Writer, columns []query.Column, _ Options) Writer {
	return &xlsxWriter{to: to, columns: columns}
}

// Row implements Writer.
func (w *xlsxWriter) Row(row []any) error {
	if w.book != nil {
		return w.write(row)
	}
	w.first = append(w.first, row)
	if len(w.first) < measured {
		return nil
	}
	return w.begin()
}

// begin writes the names of the columns and the first rows.
func (w *xlsxWriter) begin() (err error) {
	o := workbook.Options{Sheet: "Result", Header: true}
	for i, c := range w.columns {
		width := widths.StringWidth(c.Name)
		for _, row := range w.first {
			width = max(width, widths.StringWidth(firstLine(string(appendText(nil, row[i])))))
		}
		o.Widths = append(o.Widths, float64(min(width, widest)+2))
		if w.cells, err = workbook.AppendTitle(w.cells, shorten(c.Name)); err != nil {
			return err
		}
	}
	if w.book, err = workbook.New(w.to, o); err == nil {
		err = w.book.Row(w.cells)
	}
	for _, row := range w.first {
		if err == nil {
			err = w.write(row)
		}
	}
	w.first = nil
	return err
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}

func (w *xlsxWriter) write(row []any) (err error) {
	w.cells = w.cells[:0]
	for _, v := range row {
		if w.cells, err = appendCell(w.cells, v); err != nil {
			return err
		}
	}
	return w.book.Row(w.cells)
}

// layoutMS is how the history writes times, in UTC.
const layoutMS = "2006-01-02 15:04:05.000"

func appendCell(to []byte, v any) ([]byte, error) {
	switch v := v.(type) {
	case nil:
		return append(to, workbook.Empty...), nil
	case int64:
		if v <= exactly && v >= -exactly {
			return append(strconv.AppendInt(append(to, workbook.BeginNumber...), v, 10), workbook.EndNumber...), nil
		}
	case float64:
		if !math.IsInf(v, 0) {
			return append(strconv.AppendFloat(append(to, workbook.BeginNumber...), v, 'g', -1, 64), workbook.EndNumber...), nil
		}
	case string:
		if out, ok := appendTime(to, v); ok {
			return out, nil
		}
	}
	return workbook.AppendText(to, shorten(strings.ToValidUTF8(string(appendText(nil, v)), "\uFFFD")))
}

// appendTime appends text as a time if it is one.
func appendTime(to []byte, text string) ([]byte, bool) {
	layout, style := time.DateOnly, workbook.DateOnly
	if len(text) == len(layoutMS) {
		layout, style = layoutMS, workbook.DateAndTimeMillis
	}
	if len(text) != len(layout) {
		return to, false
	}
	at, err := time.Parse(layout, text)
	if err != nil {
		return to, false
	}
	return workbook.AppendMoment(to, at.Unix(), int64(at.Nanosecond()), style)
}

// shorten cuts text that is too long for a cell, and adds a note at its end.
func shorten(text string) string {
	const end = "… (cut: a cell in Excel has at most 32,767 characters)"
	if len(text) <= workbook.MaxText {
		return text
	}
	units := utf16.Encode([]rune(text))
	if len(units) <= workbook.MaxText {
		return text
	}
	return string(utf16.Decode(units[:workbook.MaxText-len(end)])) + end
}

// End implements Writer.
func (w *xlsxWriter) End() error {
	if w.book == nil {
		if err := w.begin(); err != nil {
			return err
		}
	}
	return w.book.Close()
}

// Close implements Writer.
func (w *xlsxWriter) Close() error { return nil }
