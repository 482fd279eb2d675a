package xml

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/delimited"
	"seikan/engine/format/rowwise"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/header"
	"seikan/engine/record/textvalue"
)

// maxDepth is the maximum nesting of elements.
const maxDepth = 1000

// scanner finds the rows of a file. It checks itself that elements are well-formed, because xml.Decoder only does so
// together with namespaces, which would take much of its time.
type scanner struct {
	in      io.ReadCloser
	limit   *rowwise.Limit
	decoder *xml.Decoder
	reading *reading
	names   *header.Names
	file    plugin.File
	appends []textvalue.Append
	types   []record.Type

	path    []string        // open elements
	attrs   [][]xml.Attr    // of each of them
	own     int             // column for the text of the row itself, or -1
	parents map[string]bool // fields whose attributes and inner elements may be columns
	opened  map[string]bool // those of the parents that had one
	open    []*row          // rows among the open elements, outermost first
	row     *row            // the current row
	free    []*row
	found   int64
	parent  parent

	complete []*row // rows that have ended, and follow the current one

	places  [2]bool  // whether there were fields in child elements, and in attributes
	recodes bool     // U+FFFD stands for bytes that could not be decoded
	tags    []string // some names of elements that are not rows
	omitted omitted
	flush   func(*delimited.Findings) // is called at the end of the file
}

// row is an element being read.
type row struct {
	depth   int // number of open elements, including this one
	line    int
	number  int64
	cells   []cell
	in      int // column of the open field, or -1
	inDepth int // number of open elements, including that field
	bytes   int
	wrong   error

	inherited map[int][]byte // parent.values
}

// cell is the text of a field.
type cell struct {
	text      []byte
	given     bool
	attribute bool // the text is from an attribute
	borrowed  bool // no field has the name of the column so far
}

func newScanner(in io.ReadCloser, f plugin.File, r *reading, schema *record.Schema, flush func(*delimited.Findings)) *scanner {
	s := &scanner{in: in, file: f, reading: r, names: header.NewNames(schema.Names()), flush: flush,
		own: schema.Index(local(r.tag) + textSuffix), parents: map[string]bool{}, opened: map[string]bool{}}
	for _, c := range schema.Columns {
		s.types = append(s.types, c.Type)
		s.appends = append(s.appends, appender(c.Type, r.values.Field(c.Name)))
		for i := range c.Name {
			if c.Name[i] == '_' {
				s.parents[c.Name[:i]] = true
			}
		}
	}
	s.limit = rowwise.NewLimit(in)
	text := s.text()
	s.decoder = xml.NewDecoder(text)
	s.decoder.CharsetReader = func(label string, input io.Reader) (io.Reader, error) {
		if text != io.Reader(s.limit) { // already decoded
			return input, nil
		}
		c, err := delimited.FindCharset(label)
		if err != nil {
			return nil, err
		}
		s.recodes = true
		return c.Reader(input), nil
	}
	return s
}

// text returns the file in UTF-8 if the option or a byte order mark determines its character set. Otherwise it
// returns the file itself, which may declare a character set.
func (s *scanner) text() io.Reader {
	mark, err := s.limit.Peek(3)
	if err != nil && err != io.EOF {
		return s.limit // the decoder will get the error again
	}
	switch {
	case s.reading.given && s.reading.charset != nil:
		s.recodes = true
		return s.reading.charset.Reader(s.limit)
	case bytes.HasPrefix(mark, []byte("\xef\xbb\xbf")):
		_, _ = io.CopyN(io.Discard, s.limit, 3) // cannot fail: the bytes are buffered
		return io.MultiReader(s.limit)
	case bytes.HasPrefix(mark, []byte("\xfe\xff")), bytes.HasPrefix(mark, []byte("\xff\xfe")):
		if utf16, err := delimited.FindCharset("UTF-16"); err == nil {
			s.recodes = true
			return utf16.Reader(s.limit)
		}
	case s.reading.given: // UTF-8, even if the file declares something else
		return io.MultiReader(s.limit)
	}
	return s.limit
}

// Next implements rowwise.Rows.
func (s *scanner) Next() error {
	if s.row != nil {
		if len(s.complete) == 0 { // or else the values of a parent would stay in memory once for each row
			s.free = append(s.free, s.row)
		}
		s.row = nil
	}
	for !s.takeRow() {
		s.limit.Reset()
		token, err := s.decoder.RawToken()
		if err == io.EOF {
			switch {
			case len(s.path) > 0:
				return retry.Permanent(advice.Errorf("the file ends inside element %s", advice.Value(s.path[len(s.path)-1])))
			case s.found == 0 && s.decoder.InputOffset() > 0 && !s.began():
				return retry.Permanent(advice.Errorf("the file is not xml: it has no element"))
			}
			if err := s.check(); err != nil {
				return retry.Permanent(err)
			}
			return io.EOF
		}
		if err != nil {
			var syntax *xml.SyntaxError
			if errors.As(err, &syntax) || errors.Is(err, rowwise.ErrTooLong) {
				err = retry.Permanent(err)
			}
			return err
		}
		switch t := token.(type) {
		case xml.StartElement:
			if err := s.start(t); err != nil {
				return retry.Permanent(err)
			}
		case xml.EndElement:
			if err := s.end(t); err != nil {
				return retry.Permanent(err)
			}
		case xml.CharData:
			s.characters(t)
		}
	}
	return nil
}

const noRowTag = "no element of the file has the name in xml_row_tag, so it has no rows"

// check looks at all rows at the end of the file.
func (s *scanner) check() error {
	var found delimited.Findings
	defer s.flush(&found)
	if s.found == 0 && len(s.tags) <= 1 { // an empty root
		found.Note("tag", noRowTag, "file", s.file.Name(), "xml_row_tag", s.reading.tag, "elements", strings.Join(s.tags, ", "))
		return nil
	}
	if s.found == 0 {
		found.Differ(report.Difference{Code: report.InputSkipped, Cause: noRowTag,
			Remedy:  setRowTag,
			Example: s.file.Name() + " has the elements " + strings.Join(s.tags, ", ")})
		return nil
	}
	s.reportOmitted(&found)
	s.names.Rows = int(s.found)
	missing, err := s.names.Missing(func(column int) bool {
		_, ok := s.file.Partition(s.names.Columns[column])
		return ok
	})
	if err != nil {
		return advice.Add(err, "check xml_use_attr_format, which says whether fields are attributes")
	}
	if attributes := s.places[1]; s.places[0] != attributes && attributes != s.reading.attributes {
		found.Advise("place", advice.New("the fields are attributes instead of elements, or vice versa; %s",
			advice.Set(readAttributes.Key, strconv.FormatBool(attributes))), "file", s.file.Name())
	}
	others := slices.DeleteFunc(slices.Clone(s.names.Other()), func(name string) bool { return s.opened[name] })
	if s.reading.values.Strictness != textvalue.Lenient {
		for _, name := range others {
			found.Differ(report.Difference{Code: report.ColumnOmitted, Column: name, Example: s.file.Name(),
				Cause:  "fields that the schema lacks are left out",
				Remedy: "add the field to the schema; if its element repeats, read it as another table by naming it in xml_row_tag"})
		}
	}
	if len(missing) > 0 {
		found.Missing(header.MissingText, s.file.Name(), missing, others)
	}
	return nil
}

// began reports whether there was an element.
func (s *scanner) began() bool { return s.path != nil }

func name(n xml.Name) string {
	if n.Space != "" {
		return n.Space + ":" + n.Local
	}
	return n.Local
}

func (s *scanner) start(t xml.StartElement) error {
	full := name(t.Name)
	if len(s.path) >= maxDepth {
		return advice.Errorf("elements are nested deeper than %d", maxDepth)
	}
	s.attrs = append(s.attrs[:len(s.path)], t.Attr)
	s.path = append(s.path, full)
	if n := len(s.open); n > 0 {
		s.open[n-1].enter(s, t)
	}
	isRow := s.atRow()
	if isRow || len(s.open) > 0 {
		s.omitType(full, t.Attr)
	}
	if isRow {
		s.begin()
		return nil
	}
	if len(s.open) == 0 {
		s.omitAttributes(full, t.Attr)
		if err := s.enterParent(t); err != nil {
			return err
		}
	}
	if s.found == 0 && len(s.tags) < 10 && !slices.Contains(s.tags, full) {
		s.tags = append(s.tags, full)
	}
	return nil
}

// textSuffix follows the name of a row's element in the name of the column with its own text.
const textSuffix = "_text"

func local(name string) string { return name[strings.LastIndexByte(name, ':')+1:] }

// atRow reports whether the innermost open element is a row.
func (s *scanner) atRow() bool {
	is := func(full, wanted string) bool { return full == wanted || local(full) == wanted }
	last, outer := len(s.path)-1, s.reading.outer
	return is(s.path[last], s.reading.tag) && last >= len(outer) && slices.EqualFunc(s.path[last-len(outer):last], outer, is)
}

// isData reports whether an attribute is not one of XML itself.
func isData(a xml.Attr) bool {
	return a.Name.Space != "xmlns" && a.Name.Local != "xmlns" && a.Name.Space != "xsi"
}

func (r *row) fail(err error) {
	if r.wrong == nil {
		r.wrong = err
	}
}

// begin starts a row.
func (s *scanner) begin() {
	var r *row
	if n := len(s.free); n > 0 {
		r, s.free = s.free[n-1], s.free[:n-1]
		for i := range r.cells {
			r.cells[i] = cell{text: r.cells[i].text[:0]}
		}
		r.bytes, r.wrong = 0, nil
	} else {
		r = &row{cells: make([]cell, len(s.types))}
	}
	s.found++
	r.depth = len(s.path)
	r.in = -1
	r.number = s.found
	r.line, _ = s.decoder.InputPos()
	s.open = append(s.open, r)
	for _, a := range slices.Concat(s.attrs[len(s.path)-1-len(s.reading.outer):]...) {
		if !isData(a) && s.reading.values.Strictness != textvalue.Lenient {
			continue
		}
		column := s.names.Column([]byte(s.fieldName(name(a.Name))))
		if column < 0 {
			continue
		}
		c := &r.cells[column]
		if c.given {
			r.fail(advice.Errorf("attribute %s appears twice in the row", advice.Value(a.Name.Local)))
		}
		c.given = true
		c.attribute = true
		s.places[1] = true
		c.text = append(c.text, a.Value...)
		r.bytes += len(a.Value)
	}
}

// end handles the end of an element.
func (s *scanner) end(t xml.EndElement) error {
	full := name(t.Name)
	n := len(s.path)
	if n == 0 || s.path[n-1] != full {
		expected := "no element is open"
		if n > 0 {
			expected = "expected </" + s.path[n-1] + ">"
		}
		return advice.Errorf("element %s is closed, but %s", advice.Value(full), advice.Value(expected))
	}
	s.path = s.path[:n-1]
	k := len(s.open)
	if k == 0 {
		s.parent.leave(n - 1)
		return nil
	}
	switch r := s.open[k-1]; r.depth {
	case n:
		s.open = s.open[:k-1]
		s.finish(r)
		if k > 1 && s.open[k-2].depth == n-1 { // the row was also a field of another row
			s.open[k-2].in = -1
		}
	default:
		if r.inDepth == n {
			r.in = -1
		}
	}
	return nil
}

func (s *scanner) characters(text []byte) {
	n := len(s.open)
	if p := &s.parent; n == 0 && p.depth > 0 && p.in >= 0 && len(p.values[p.in]) <= delimited.MaxRow {
		p.values[p.in] = append(p.values[p.in], text...)
		return
	}
	if n == 0 {
		s.omitText(text)
		return
	}
	r := s.open[n-1]
	column := r.in
	isOwnText := len(s.path) == r.depth && s.own >= 0
	if isOwnText && (r.cells[s.own].borrowed || (!r.cells[s.own].given && !textvalue.Blank(text))) {
		column = s.own
		r.cells[column].given, r.cells[column].borrowed = true, true
		s.names.Occurs(column)
	} else if column < 0 || len(s.path) != r.inDepth {
		s.omitText(text)
		return
	}
	r.bytes += len(text)
	if r.bytes > delimited.MaxRow {
		r.fail(advice.Errorf("the row is longer than %d MiB", delimited.MaxRow>>20))
		return
	}
	c := &r.cells[column]
	c.text = append(c.text, text...)
}

// Append implements rowwise.Rows. A blank field is an empty string, or null for other types.
func (s *scanner) Append(columns []array.Builder) error {
	wrong := s.row.wrong
	for i, c := range s.row.cells {
		text := c.text
		if !c.given {
			if value, ok := s.file.Partition(s.names.Columns[i]); ok {
				text, c.given = []byte(value), true
			}
		}
		if s.types[i].Kind != record.String {
			text = bytes.TrimSpace(text)
		}
		if !c.given || (len(text) == 0 && s.types[i].Kind != record.String) {
			columns[i].AppendNull()
			continue
		}
		err := s.appends[i](columns[i], text)
		if err == nil && bytes.ContainsRune(text, '\uFFFD') && s.recodes {
			err = advice.Add(advice.Errorf("bytes that are invalid in the character set"), "name the file's encoding %s",
				delimited.InEncoding)
		}
		if err != nil && wrong == nil {
			wrong = advice.Errorf("field %q: %w", advice.Field(s.reading.schema.Columns[i].Name), err)
		}
	}
	return wrong
}

// Bytes implements rowwise.Rows.
func (s *scanner) Bytes() int { return s.row.bytes + 16 }

// Raw implements rowwise.Rows. It formats the row again, because the original text is not kept.
func (s *scanner) Raw() []byte {
	var b strings.Builder
	b.WriteString("<" + s.reading.tag + ">")
	for i, c := range s.row.cells {
		if !c.given {
			continue
		}
		field := s.reading.schema.Columns[i].Name
		b.WriteString("<" + field + ">")
		_ = xml.EscapeText(&b, c.text) // a Builder never fails
		b.WriteString("</" + field + ">")
	}
	b.WriteString("</" + s.reading.tag + ">")
	return []byte(b.String())
}

// Location implements rowwise.Rows.
func (s *scanner) Location() string {
	if s.row == nil {
		line, column := s.decoder.InputPos()
		return fmt.Sprintf("line %d, column %d", line, column)
	}
	return fmt.Sprintf("row %d at line %d", s.row.number, s.row.line)
}

// Close implements rowwise.Rows.
func (s *scanner) Close() error { return s.in.Close() }

var setRowTag = advice.Define("%s to the name of the elements that are rows", advice.Set("xml_row_tag", ""))
