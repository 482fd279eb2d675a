package excel

import (
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"

	"seikan/engine/format/codec/biff"
	"seikan/engine/format/numfmt"
	"seikan/engine/foundation/retry"
)

// xls reads an .xls workbook.
func (b *book) xls(at io.ReaderAt, size int64) error {
	w, err := biff.Open(at, size)
	switch {
	case errors.Is(err, biff.ErrPassword), errors.Is(err, biff.ErrOld):
		return retry.Permanent(fmt.Errorf("%w; open it in Excel and save it as .xlsx without a password", err))
	case err != nil:
		return retry.Permanent(err)
	}
	b.since1904 = w.Since1904
	known := map[string]*numfmt.Format{}
	for _, s := range w.Styles {
		b.addFormat(known, s.ID, s.Code)
	}
	for _, s := range w.Sheets {
		x := xlsSheet{w, s}
		b.sheets = append(b.sheets, sheet{name: s.Name, hidden: s.Hidden, open: x.open, tall: x.tallCells, annotations: x.annotations})
	}
	return nil
}

// xlsSheet is a sheet in an .xls file.
type xlsSheet struct {
	book  *biff.Book
	sheet biff.Sheet
}

func (x xlsSheet) open() (rowReader, error) {
	cells, err := x.book.Cells(x.sheet)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	return &sheetBIFF{x.book, cells}, nil
}

func (x xlsSheet) tallCells() (tallCells, error) {
	ranges, err := x.book.Merged(x.sheet)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	found := tallCells{}
	for _, r := range ranges {
		found.add(place{int64(r.FirstRow) + 1, int(r.FirstColumn)}, int64(r.LastRow)+1)
	}
	return found, nil
}

func (x xlsSheet) annotations() (found annotations, _ error) {
	hasComments, links, err := x.book.Annotations(x.sheet)
	if err != nil {
		return found, retry.Permanent(err)
	}
	found.hasComments = hasComments
	for _, l := range links {
		found.addLink(l.Address, l.Place)
	}
	return found, nil
}

// sheetBIFF is the rowReader of a sheet in an .xls file.
type sheetBIFF struct {
	book  *biff.Book
	cells []biff.Cell // that are still to be read
}

// Close implements rowReader.
func (s *sheetBIFF) Close() error { return nil }

// next implements rowReader.
func (s *sheetBIFF) next(r *row) error {
	if len(s.cells) == 0 {
		return io.EOF
	}
	r.reset()
	number := s.cells[0].Row
	r.number, r.filled = int64(number)+1, true
	for len(s.cells) > 0 && s.cells[0].Row == number {
		from := s.cells[0]
		s.cells = s.cells[1:]
		c := r.at(int(from.Column))
		*c = cell{present: true, style: int(from.Style), text: c.text[:0]}
		switch from.Kind {
		case biff.Number:
			form := byte('f')
			if v := math.Abs(from.Number()); v >= 1e21 || v < 1e-9 {
				form = 'g'
			}
			c.text = strconv.AppendFloat(c.text, from.Number(), form, -1, 64)
		case biff.Text:
			c.kind, c.text = "str", append(c.text, s.book.Text(from)...)
		case biff.Error:
			c.kind, c.text = "e", append(c.text, s.book.Text(from)...)
		case biff.Bool:
			c.kind, c.text = "b", append(c.text, '0')
			if from.Bool() {
				c.text[0] = '1'
			}
		}
	}
	return nil
}
