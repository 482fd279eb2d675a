package excel

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"seikan/engine/format/codec/biff"
	"seikan/engine/format/numfmt"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// book is an open workbook.
type book struct {
	file      func() error // closes the file
	sheets    []sheet
	since1904 bool             // days are counted from January 1, 1904
	formats   []*numfmt.Format // number formats, by the style of a cell
	texts     shared
}

// sheet is a sheet of cells.
type sheet struct {
	name   string
	hidden bool
	open   func() (rowReader, error)
	tall   func() (tallCells, error)

	annotations func() (annotations, error)
	spans       func(last int64) ([]span, error) // nil unless the workbook is an .xlsx file
}

// rowReader reads the rows of a sheet.
type rowReader interface {
	// next reads the next row. It returns io.EOF after the last one.
	next(r *row) error
	Close() error
}

// row is a row of a sheet.
type row struct {
	number  int64  // in the sheet, from 1
	filled  bool   // a cell has a value
	cells   []cell // those that are to be read
	wanted  []int  // index in cells for each column of the sheet, or -1
	all     bool   // read all cells, one for each column of the sheet
	skipped cell
}

// cell is a cell of the current row.
type cell struct {
	kind    string // as in an .xlsx file: s, str, inlineStr, b, e or d; "" and n are numbers
	style   int
	text    []byte
	present bool // the cell has a value
	formula bool
}

// reset empties the row.
func (r *row) reset() {
	r.filled = false
	if r.all {
		r.cells = r.cells[:0]
	}
	for i := range r.cells {
		r.cells[i] = cell{text: r.cells[i].text[:0]}
	}
}

// at returns the cell of a column.
func (r *row) at(column int) *cell {
	if column < len(r.wanted) && r.wanted[column] >= 0 {
		return &r.cells[r.wanted[column]]
	}
	if r.all {
		for len(r.cells) <= column {
			r.cells = append(r.cells, cell{})
		}
		return &r.cells[column]
	}
	r.skipped = cell{text: r.skipped.text[:0]}
	return &r.skipped
}

func openBook(ctx context.Context, f plugin.File) (*book, error) {
	at, size, closer, err := randomAccess(ctx, f)
	if err != nil {
		return nil, err
	}
	b := &book{file: closer}
	if err := b.read(at, size); err != nil {
		return nil, errors.Join(err, closer())
	}
	return b, nil
}

// Close closes the workbook.
func (b *book) Close() error { return errors.Join(b.texts.close(), b.file()) }

// randomAccess copies a stream to a temporary file, because the directory of a zip file is at its end.
func randomAccess(ctx context.Context, f plugin.File) (io.ReaderAt, int64, func() error, error) {
	at, err := f.OpenAt(ctx)
	if err == nil && f.Size() >= 0 {
		return at, f.Size(), at.Close, nil
	}
	if err == nil {
		err = errors.Join(plugin.ErrNotSeekable, at.Close())
	}
	if !errors.Is(err, plugin.ErrNotSeekable) {
		return nil, 0, nil, err
	}
	in, err := f.Open(ctx)
	if err != nil {
		return nil, 0, nil, err
	}
	defer in.Close()
	spool, err := os.CreateTemp("", "seikan-excel-")
	if err != nil {
		return nil, 0, nil, fmt.Errorf("creating a temporary file: %w", err)
	}
	closer := func() error { return errors.Join(spool.Close(), os.Remove(spool.Name())) }
	size, err := io.Copy(spool, in)
	if err != nil {
		return nil, 0, nil, errors.Join(fmt.Errorf("unpacking into the temporary file %s: %w", spool.Name(), err), closer())
	}
	return spool, size, closer, nil
}

// read reads all but the sheets.
func (b *book) read(at io.ReaderAt, size int64) error {
	start := make([]byte, 4096)
	n, err := at.ReadAt(start, 0)
	if err != nil && err != io.EOF {
		return err
	}
	start = start[:n]
	switch {
	case strings.HasPrefix(string(start), "PK"):
		err = b.xlsx(at, size)
	case biff.Start(start):
		err = b.xls(at, size)
	case isXML2003(start):
		err = b.xml2003(at, size)
	default:
		err = retry.Permanent(foreign(start))
	}
	if err == nil && len(b.sheets) == 0 {
		err = retry.Permanent(errors.New("the workbook has no worksheet"))
	}
	return err
}

// find returns a sheet, or the first one that is not hidden if name is "".
func (b *book) find(name string) (*sheet, error) {
	var names []string
	for i := range b.sheets {
		s := &b.sheets[i]
		if (name == "" && !s.hidden) || (name != "" && strings.EqualFold(s.name, name)) {
			return s, nil
		}
		names = append(names, s.name)
	}
	if name == "" {
		return &b.sheets[0], nil
	}
	return nil, retry.Permanent(fmt.Errorf("the workbook has no sheet %q; it has %s", name, strings.Join(names, ", ")))
}

var general = numfmt.Parse(numfmt.General)

// format returns the number format of a style.
func (b *book) format(style int) *numfmt.Format {
	if style < 0 || style >= len(b.formats) {
		return general
	}
	return b.formats[style]
}

// addFormat adds the format of the next style. code is "" for a built-in one.
func (b *book) addFormat(known map[string]*numfmt.Format, id int, code string) {
	if code == "" || numfmt.Regional(id) {
		code = numfmt.Builtin(id)
	}
	f, ok := known[code]
	if !ok {
		f = numfmt.Parse(code)
		known[code] = f
	}
	b.formats = append(b.formats, f)
}
