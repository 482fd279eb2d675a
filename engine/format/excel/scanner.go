package excel

import (
	"errors"
	"fmt"
	"io"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// scanner is the rowwise.Rows of a sheet.
type scanner struct {
	book    *book
	sheet   *sheet
	rows    rowReader
	reading *reading
	appends []textvalue.Append // for texts
	plain   []textvalue.Append // for other cells, whose values have no notation
	fixed   [][]byte           // values of columns that only the path of the file has
	first   int64              // number of the first row that may have data
	footer  footer
	merged  filler
	row     row
	buf     []byte
}

// newScanner returns a scanner for the columns of a schema. It takes ownership of the book.
func newScanner(b *book, r *reading, l *layout, schema *record.Schema) (*scanner, error) {
	s := &scanner{book: b, sheet: l.sheet, reading: r, first: l.first, footer: l.footer, row: row{cells: make([]cell, len(schema.Columns))}, fixed: make([][]byte, len(schema.Columns))}
	for i, from := range r.from {
		s.appends = append(s.appends, r.appender(schema.Columns[i].Type, r.values.Field(schema.Columns[i].Name)))
		s.plain = append(s.plain, r.appender(schema.Columns[i].Type, textvalue.Options{}))
		s.fixed[i] = l.fixed[from]
		if l.fields[from] < 0 {
			continue
		}
		for len(s.row.wanted) <= l.fields[from] {
			s.row.wanted = append(s.row.wanted, -1)
		}
		s.row.wanted[l.fields[from]] = i
	}
	var err error
	if s.merged.tall, err = l.sheet.tall(); err != nil {
		return nil, advice.Errorf("sheet %s: %w", advice.Place(l.sheet.name), err)
	}
	s.rows, err = l.sheet.open()
	return s, err
}

// Next implements rowwise.Rows. It skips rows without values.
func (s *scanner) Next() error {
	for {
		if s.book.texts.err != nil {
			return s.book.texts.err
		}
		err := s.rows.next(&s.row)
		if err == io.EOF && s.row.number < s.reading.skip {
			return retry.Permanent(advice.Errorf("skip_header_row_number is %d, but the sheet has only %d rows",
				advice.Plain(s.reading.skip), advice.Plain(s.row.number)))
		}
		if err == nil && s.footer.has(s.row.number) {
			return io.EOF
		}
		if err != nil {
			return err
		}
		if s.row.filled && s.row.number >= s.first {
			s.merged.fill(&s.row)
			return nil
		}
	}
}

// Append implements rowwise.Rows.
func (s *scanner) Append(columns []array.Builder) error {
	var wrong error
	for i := range s.row.cells {
		if err := s.append(columns[i], &s.row.cells[i], i); err != nil && wrong == nil {
			wrong = advice.Errorf("column %q: %w", advice.Column(s.reading.schema.Columns[i].Name), err)
		}
	}
	return wrong
}

func (s *scanner) append(b array.Builder, c *cell, column int) error {
	if s.fixed[column] != nil {
		return s.plain[column](b, s.fixed[column])
	}
	text, err := s.value(c, s.reading.schema.Columns[column].Type)
	if err != nil || text == nil {
		b.AppendNull()
		return err
	}
	if c.isText() {
		return s.appends[column](b, text)
	}
	return s.plain[column](b, text)
}

// Bytes implements rowwise.Rows.
func (s *scanner) Bytes() int {
	n := 0
	for i := range s.row.cells {
		n += len(s.row.cells[i].text) + 8
	}
	return n
}

// Raw implements rowwise.Rows.
func (s *scanner) Raw() []byte {
	var out []byte
	for i := range s.row.cells {
		if i > 0 {
			out = append(out, '\t')
		}
		c := &s.row.cells[i]
		if text, err := s.shown(c); err == nil {
			out = append(out, text...)
		} else {
			out = append(out, c.text...)
		}
	}
	return out
}

// Location implements rowwise.Rows.
func (s *scanner) Location() string {
	return fmt.Sprintf("sheet %s, row %d", s.sheet.name, s.row.number)
}

// Close implements rowwise.Rows.
func (s *scanner) Close() error { return errors.Join(s.rows.Close(), s.book.Close()) }
