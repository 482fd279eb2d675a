package excel

import (
	"fmt"
	"io"
	"maps"

	"seikan/engine/format/numfmt"
	"seikan/engine/record/textvalue"
)

// xml2003 is an XML Spreadsheet 2003, which some programs write into files that end in .xls: the whole workbook is one
// XML document.
type xml2003 struct {
	in     io.ReaderAt
	size   int64
	styles map[string]int // index in book.formats, by ID
}

// xml2003 reads the number formats and the names of the sheets.
func (b *book) xml2003(in io.ReaderAt, size int64) error {
	x := &xml2003{in, size, map[string]int{}}
	p := x.parser()
	known := map[string]*numfmt.Format{}
	annotated := new(annotations) // of the last sheet
	for inVisible := false; ; {
		kind, err := p.next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if kind == charData && inVisible && len(b.sheets) > 0 {
			b.sheets[len(b.sheets)-1].hidden = true // SheetHidden or SheetVeryHidden; others have no such element
		}
		inVisible = false
		if kind != startTag {
			continue
		}
		switch string(p.name) {
		case "Style":
			x.styles[p.attribute("ID")] = len(b.formats)
			if parent, ok := x.styles[p.attribute("Parent")]; ok {
				b.formats = append(b.formats, b.formats[parent])
			} else {
				b.addFormat(known, 0, "")
			}
		case "NumberFormat":
			if last := len(b.formats) - 1; last >= 0 {
				b.formats = b.formats[:last]
				b.addFormat(known, 0, numfmt.Named(p.attribute("Format")))
			}
		case "Date1904":
			b.since1904 = true
		case "Visible":
			inVisible = true
		case "Worksheet":
			n := len(b.sheets)
			own := new(annotations)
			annotated = own
			b.sheets = append(b.sheets, sheet{name: p.attribute("Name"), open: func() (rowReader, error) { return x.open(n) },
				tall:        func() (tallCells, error) { return nil, nil },
				annotations: func() (annotations, error) { return annotations{own.hasComments, maps.Clone(own.links)}, nil }})
		case "Comment":
			annotated.hasComments = true
		case "Cell":
			annotated.addLink(p.attribute("HRef"), "")
			annotated.addFormula(p.attribute("Formula"))
			if n := len(b.sheets) - 1; n >= 0 && p.attribute("MergeDown") != "" { // only such a sheet is read twice
				b.sheets[n].tall = func() (tallCells, error) { return x.tallCells(n) }
			}
		}
	}
}

func (x *xml2003) parser() *parser {
	return newParser(toUTF8(io.NopCloser(io.NewSectionReader(x.in, 0, x.size))))
}

// open goes to the rows of sheet n.
func (x *xml2003) open(n int) (*sheet2003, error) {
	p := x.parser()
	for {
		kind, err := p.next()
		if err != nil {
			return nil, err
		}
		if kind == startTag && string(p.name) == "Worksheet" {
			n--
			if n < 0 {
				return &sheet2003{book: x, parser: p}, nil
			}
		}
	}
}

// tallCells returns those of sheet n.
func (x *xml2003) tallCells(n int) (tallCells, error) {
	s, err := x.open(n)
	if err != nil {
		return nil, err
	}
	s.tall = tallCells{}
	for r := new(row); err == nil; {
		err = s.next(r)
	}
	if err != io.EOF {
		return nil, err
	}
	return s.tall, nil
}

// sheet2003 is the rowReader of a sheet in an XML Spreadsheet 2003.
type sheet2003 struct {
	book   *xml2003
	parser *parser
	span   int64 // rows after the last one that are formatted like it and empty

	table   int   // style of cells that have none, and whose row and column have none
	columns []int // styles of the first columns, or -1

	tall tallCells // collects them, unless it is nil
}

// Close implements rowReader.
func (s *sheet2003) Close() error { return nil }

// next implements rowReader.
func (s *sheet2003) next(r *row) error {
	p := s.parser
	for {
		kind, err := p.next()
		if err != nil {
			return err
		}
		switch {
		case kind == startTag && string(p.name) == "Table":
			s.table = s.book.styles[p.attribute("StyleID")]
		case kind == startTag && string(p.name) == "Column":
			if err := s.column(); err != nil {
				return err
			}
		case kind == endTag && string(p.name) == "Worksheet":
			return io.EOF
		case kind == startTag && string(p.name) == "Row":
			number, err := p.position("Index", r.number+1+s.span)
			if err != nil {
				return err
			}
			r.number = number
			if s.span, err = p.position("Span", 0); err != nil {
				return err
			}
			return s.row(r)
		}
	}
}

// column notes the style of one or several columns.
func (s *sheet2003) column() error {
	at, err := s.parser.position("Index", int64(len(s.columns))+1)
	if err != nil {
		return err
	}
	more, err := s.parser.position("Span", 0)
	if err != nil {
		return err
	}
	for int64(len(s.columns)) < min(at-1, maxColumns) {
		s.columns = append(s.columns, -1)
	}
	style, ok := s.book.styles[s.parser.attribute("StyleID")]
	if !ok {
		style = -1
	}
	for ; more >= 0 && len(s.columns) < maxColumns; more-- {
		s.columns = append(s.columns, style)
	}
	return nil
}

// position returns the whole number in an attribute. Without the attribute, or if it is lower, it is least.
func (p *parser) position(name string, least int64) (int64, error) {
	text := p.attribute(name)
	n, ok := textvalue.ParseInt([]byte(text))
	if text == "" {
		return least, nil
	}
	if !ok || n < least || n > maxRows {
		return 0, damaged(fmt.Errorf("%s %q comes where %d was expected", name, text, least))
	}
	return n, nil
}

// row reads the cells up to the end of the row.
func (s *sheet2003) row(r *row) error {
	p := s.parser
	r.reset()
	rowStyle, styled := s.book.styles[p.attribute("StyleID")]
	var c *cell
	var column, merged int64
	data, comment := false, false
	for {
		kind, err := p.next()
		if err != nil {
			return err
		}
		switch name := string(p.name); {
		case kind == charData && data && !comment:
			from := len(c.text)
			if c.text, err = p.appendChars(c.text); err != nil {
				return err
			}
			for i := from; i < len(c.text); i++ {
				if c.text[i] == '\r' { // a line break, as Excel for Mac writes it
					c.text[i] = '\n'
				}
			}
		case kind == charData:
		case name == "Comment":
			comment = kind == startTag
		case kind == endTag && name == "Row":
			return nil
		case kind == endTag:
			data = data && name != "Data"
		case name == "Cell":
			style, known := s.book.styles[p.attribute("StyleID")]
			if column, err = p.position("Index", column+1+merged); err != nil {
				return err
			}
			if merged, err = p.position("MergeAcross", 0); err != nil {
				return err
			}
			if column > maxColumns {
				return damaged(fmt.Errorf("it has more than %d columns", maxColumns))
			}
			if s.tall != nil && p.attribute("MergeDown") != "" {
				down, isNumber := textvalue.ParseInt([]byte(p.attribute("MergeDown")))
				if !isNumber {
					return damaged(fmt.Errorf("a merged cell in row %d has no valid height", r.number))
				}
				s.tall.add(place{r.number, int(column - 1)}, r.number+down)
			}
			c = r.at(int(column - 1))
			switch {
			case known:
				c.style = style
			case styled:
				c.style = rowStyle
			case column <= int64(len(s.columns)) && s.columns[column-1] >= 0:
				c.style = s.columns[column-1]
			default:
				c.style = s.table
			}
		case name == "Data" && c != nil && !comment:
			data = true
			c.present = true
			r.filled = true
			c.kind = map[string]string{"Number": "n", "Boolean": "b", "DateTime": "d", "Error": "e"}[p.attribute("Type")]
			if c.kind == "" {
				c.kind = "str"
			}
		}
	}
}
