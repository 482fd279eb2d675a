package delimited

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/header"
	"seikan/engine/record/textvalue"
)

// UseHeader is the option that says how the fields of a file are assigned to the columns of the schema.
var UseHeader = option.Option{Key: "csv_use_header_line", Main: true, Type: option.Bool,
	Doc: "csv, text and excel: true reads the columns by the names in the header of each file, false by position. " +
		"If not set, they are read by name if the header has them, and otherwise by position."}

// ShortRows is the option that accepts rows without their last fields.
var ShortRows = option.Option{Key: "csv_allow_short_rows", Type: option.Bool, Default: false, Since: "0.3.0",
	Doc: "csv: whether a row may omit its last fields, which are then null. Otherwise, such a row is rejected."}

// HeaderMode returns the value of UseHeader.
func HeaderMode(opts *option.Values) header.Mode {
	switch {
	case !opts.Given(UseHeader.Key):
		return header.Auto
	case opts.Bool(UseHeader.Key):
		return header.ByName
	}
	return header.ByPosition
}

// Fields finds the columns of a schema in files with one row per line.
type Fields struct {
	Columns []string // of the schema
	Mode    header.Mode
	// Delimiter is the field_delimiter of the job, or "" if it has none.
	Delimiter string
	// Others has the other usual delimiters and their scanners.
	Others []Alternative
	// Numbers are the columns with numeric types.
	Numbers    []string
	ownNumbers bool // the job says how numbers are written
	// Escaped are the rules for files in which \" is a quote inside a quoted field, or nil if such files are not recognized.
	Escaped *Rules
	strict  bool   // fields that the schema lacks are errors
	anyNull bool   // the job does not say how null is written
	end     []byte // see Source.End
	folder  *header.Folder

	reportsSkipped bool // see plugin.OmittedLines
	acceptsSkipped bool // see plugin.AcceptsOmitted
}

// usual are the delimiters that people use. Blanks are also in texts, so they need a header.
var usual = []string{",", ";", "\t", "|", "\x01", " "}

// FindFields makes the source find the columns in each file by its header and its first rows. scanner returns the
// scanner for a delimiter.
func (s *Source) FindFields(opts *option.Values, scanner func(delim string) Splitter) {
	s.Fields = &Fields{Columns: s.Cells, Mode: HeaderMode(opts), Delimiter: opts.String(FieldDelimiter.Key), strict: s.Values.Strictness != textvalue.Lenient, anyNull: s.guessed, end: s.End,
		ownNumbers: s.Values.Canonical(record.Of(record.Double)) != nil}
	s.Fields.reportsSkipped = plugin.ReportsOmitted(opts, plugin.OmittedLines)
	s.Fields.acceptsSkipped = plugin.AcceptsOmitted(opts)
	for _, c := range s.Rows.Columns {
		if c.Type.Kind.Numeric() {
			s.Fields.Numbers = append(s.Fields.Numbers, c.Name)
		}
	}
	for _, delim := range usual {
		if l, ok := s.Scanner.(*Lines); !ok || string(l.Delim) != delim {
			s.Fields.Others = append(s.Fields.Others, Alternative{delim, scanner(delim)})
		}
	}
}

// Alternative is a delimiter that a file may have in place of the expected one.
type Alternative struct {
	Delimiter string
	Scanner   Splitter
}

// delimiterTrial is how a file looks with a certain delimiter.
type delimiterTrial struct {
	header.Match
	scanner  Splitter
	width    int  // number of fields that all rows have, or 0 if they differ
	fits     bool // the first row has as many fields as there are columns, and most others, too
	surplus  bool // a row has a value after the last column
	rowNames bool // rows have one field more than the header

	above       []report.Difference // see RowsAbove
	hasComments bool                // see Layout.HasComments
}

// named reports whether the file has a header with all columns.
func (f *delimiterTrial) named() bool { return f.Header != nil && len(f.Missing) == 0 }

// look changes the layout of a file to what its first rows show.
func (c *Fields) look(ctx context.Context, h Head, l *Layout) error {
	if at, _ := FindEnd(h.Text, c.end); at < 0 && h.Grows { // the header may be cut off
		return ErrShortHead
	}
	m, err := c.match(h, l)
	if err != nil {
		return err
	}
	l.Scanner = m.scanner
	l.Fields = m.Fields
	l.Width = m.Width
	l.Header = m.Header
	l.HasComments = m.hasComments
	l.Skip = h.skip(m.scanner, m.Skip)
	if lines, ok := m.scanner.(*Lines); ok && c.Escaped != nil && h.escapes(lines, l) {
		escaped := *lines
		escaped.Escape = '\\'
		l.Scanner, l.Rules = &escaped, c.Escaped
		l.Note("escape", escapedQuotes, "file", h.File.Name())
	}
	if !m.named() && h.foreign(c.Columns) {
		err := advice.Errorf("the file is not in UTF-8, so the names of its columns cannot be read")
		return advice.Add(err, "%s, such as windows-1252", advice.Set(Encoding.Key, ""))
	}
	c.notice(h, l)
	l.Differ(m.above...)
	if m.rowNames {
		l.Differ(report.Difference{Code: report.ColumnOmitted, Example: h.File.Name(),
			Cause:  "rows have one field more than the header; the first one is left out, as if it were the name of the row",
			Remedy: readByPosition})
	}
	if m.Header != nil && m.Skip > 0 && c.Mode == header.Auto && !IsPlainHeader(m.Match, c.Columns) {
		l.Note("header", skippedHeader,
			"file", h.File.Name(), "header", strings.Join(m.Header, ", "))
	}
	if m.Doubt != nil {
		l.Note("doubt", header.DoubtText, "file", h.File.Name(), "row", conceal.Value(strings.Join(m.Doubt, ", ")))
	}
	if err := c.complete(ctx, h.File, &m, l); err != nil || !c.strict || m.rowNames {
		return err
	}
	return l.findUnread()
}

// findUnread sets Unnamed, and fails if the header has a name that the schema lacks.
func (l *Layout) findUnread() error {
	read := map[int]bool{}
	for _, field := range l.Fields {
		read[field] = true
	}
	for field, name := range l.Header {
		switch {
		case read[field]:
		case strings.TrimSpace(name) != "":
			return textvalue.UnknownField(name, false)
		default:
			l.Unnamed = append(l.Unnamed, field)
		}
	}
	return nil
}

// match finds the delimiter and the columns of a file.
func (c *Fields) match(h Head, l *Layout) (delimiterTrial, error) {
	expected := l.Scanner.(Splitter)
	rows := h.rows(expected)
	separator := separatorLine(rows)
	if separator {
		rows = rows[1:]
	}
	m, err := c.find(h, rows, expected)
	if blanks, every := spaced(rows, expected); err == nil && blanks && c.Mode != header.ByPosition {
		if every && c.Delimiter == "" {
			lines := *expected.(*Lines)
			lines.Delim = append(bytes.Clone(lines.Delim), ' ')
			m, err = c.find(h, rows, &lines)
			l.Note("blanks", spacedDelimiter, "file", h.File.Name())
		} else {
			l.Note("blanks", leadingSpaces, "file", h.File.Name())
		}
	}
	if err == nil && !m.named() && len(c.Columns) > 1 && c.Mode != header.ByPosition {
		err = c.otherDelimiter(h, separator, &m, l)
	}
	if separator {
		m.Skip++
	}
	return m, err
}

// spaced reports whether a blank follows most delimiters in several rows, and whether it follows every one:
// 1, "Anna", 12.5.
func spaced(rows [][]byte, s Splitter) (most, every bool) {
	l, ok := s.(*Lines)
	if !ok || len(l.Delim) != 1 || l.Delim[0] == ' ' {
		return false, false
	}
	delims := 0
	blanks := 0
	several := 0
	for _, row := range rows {
		n := bytes.Count(row, l.Delim)
		delims += n
		blanks += bytes.Count(row, append(l.Delim[:1:1], ' '))
		if n > 0 {
			several++
		}
	}
	return several > 1 && blanks*4 > delims*3, several > 1 && blanks == delims
}

// separatorLine reports whether the first row is "sep=;", which tells Excel the delimiter.
func separatorLine(rows [][]byte) bool {
	return len(rows) > 0 && len(rows[0]) <= len("sep=,") && bytes.HasPrefix(bytes.ToLower(rows[0]), []byte("sep="))
}

func (c *Fields) find(h Head, rows [][]byte, s Splitter) (delimiterTrial, error) {
	sample := header.Sample{}
	for _, row := range h.Skipped {
		sample.Skipped = append(sample.Skipped, s.Split(row))
	}
	width := -1
	fit := 0
	rest := 0
	for _, row := range rows {
		fields := s.Split(row)
		sample.Rows = append(sample.Rows, fields)
		if len(row) == 0 {
			continue
		}
		if width < 0 {
			width = len(fields)
		} else if width != len(fields) {
			width = 0
		}
		if len(fields) == len(c.Columns) {
			fit++
		} else if rest++; fit == 0 {
			rest = len(rows)
		}
	}
	m, err := header.Find(c.Columns, sample, c.Mode)
	if lines, ok := s.(*Lines); ok && lines.Fixed && !lines.Short && err == nil && m.Header != nil {
		if names := header.WithoutSurplus(m.Header, sample.Rows[m.Skip:]); slices.Max(m.Fields) < len(names) {
			m.Header, m.Width = names, len(names)
		}
	}
	f := delimiterTrial{Match: m, scanner: s, width: max(width, 0), fits: fit > 0 && fit >= rest}
	f.above = RowsAbove(h.File.Name(), sample, m, c.reportsSkipped)
	f.hasComments = err == nil && hasCommentsAbove(sample, m)
	if c.reportsSkipped {
		f.above = append(f.above, DoubtfulRow(h.File.Name(), sample.Rows[m.Skip:], m, c.Mode)...)
	}
	f.surplus = slices.ContainsFunc(sample.Rows, func(row []string) bool { return strings.Join(row[min(len(row), len(c.Columns)):], "") != "" })
	if err == nil && len(rows) > m.Skip && !slices.ContainsFunc(rows, func(row []byte) bool { return len(row) > 0 && row[0] != '"' }) {
		f.rowNames = f.RowNames(sample.Rows[m.Skip:]) // R puts them in quotes, like the header
	}
	return f, err
}

// otherDelimiter checks whether the file has a different delimiter than the expected one: whether only that one finds a
// header with all columns, or as many fields as there are columns.
func (c *Fields) otherDelimiter(h Head, separator bool, m *delimiterTrial, l *Layout) error {
	var named, fit []Alternative
	also := "" // a delimiter that fits as well as the default
	matches := map[string]delimiterTrial{}
	for _, a := range c.Others {
		if a.Delimiter == " " && len(named)+len(fit) > 0 {
			break
		}
		rows := h.rows(a.Scanner) // which may have line ends in quoted fields
		if separator {
			rows = rows[1:]
		}
		other, err := c.find(h, rows, a.Scanner)
		if err != nil {
			continue
		}
		matches[a.Delimiter] = other
		if other.named() {
			named = append(named, a)
		} else if m.width == 1 && other.fits && a.Delimiter != " " {
			fit = append(fit, a)
		} else if m.width == len(c.Columns) && other.width == m.width && a.Delimiter != " " {
			also = a.Delimiter
		}
	}
	if len(named) == 0 {
		named = fit
	}
	if len(named) != 1 {
		if also != "" && c.Delimiter == "" {
			l.Note("also", twoDelimiters,
				"file", h.File.Name(), "other delimiter", also)
		}
		return nil
	}
	a := named[0]
	if c.Delimiter != "" {
		err := advice.Errorf("the fields are separated by %q, not by %q", advice.Plain(a.Delimiter), advice.Plain(c.Delimiter))
		return advice.Add(err, "%s", setText("field_delimiter", string(a.Delimiter)))
	}
	l.Note("delimiter", otherDelimiter,
		"file", h.File.Name(), "field_delimiter", a.Delimiter)
	*m = matches[a.Delimiter]
	return nil
}

// complete handles columns that the file does not have.
func (c *Fields) complete(ctx context.Context, f plugin.File, m *delimiterTrial, l *Layout) error {
	missing := m.Missing
	if m.Header == nil && m.width > 0 && m.width < len(c.Columns) { // all rows are too short
		missing = c.Columns[m.width:]
	}
	if lines, ok := m.scanner.(*Lines); m.Header == nil && m.surplus && !c.strict && (!ok || lines.Quote == 0) {
		if m.width > 0 {
			l.Width = m.width
			l.Differ(report.Difference{Code: report.ColumnOmitted, Example: fmt.Sprintf("%s has %d fields", f.Name(), m.width),
				Cause:  "the lines have more fields than the schema has columns; only the first ones are read",
				Remedy: nameAllFields})
		}
		l.Whole = m.width == 0 // a short first piece might not show that the rows differ
	}
	if len(missing) == 0 {
		return nil
	}
	lacking := slices.DeleteFunc(slices.Clone(missing), func(name string) bool {
		_, ok := f.Partition(name)
		return ok
	})
	if len(lacking) > 0 {
		none, err := c.folder.Lacks(ctx, lacking)
		switch {
		case err != nil:
			return err
		case len(none) > 0 && m.Header == nil:
			return nil // the rows will be rejected
		case len(none) > 0:
			return NoColumn(none, m.Header, c.Columns)
		}
		l.MissingInFolder(c.folder, f.Name(), lacking, m.Header, m.Fields)
	}
	if m.Header == nil {
		l.Width = m.width
	}
	for _, name := range missing {
		l.Fields[slices.Index(c.Columns, name)] = -1
	}
	return nil
}

// Unread returns the names in a header that are not among the fields of the columns.
func Unread(header []string, fields []int) (names []string) {
	for field, name := range header {
		if strings.TrimSpace(name) != "" && !slices.Contains(fields, field) {
			names = append(names, name)
		}
	}
	return names
}

// NoColumn returns the error for columns of the schema that the header of a file does not have.
func NoColumn(missing, header, columns []string) error {
	err := advice.Errorf("the header has no column %s. It has %s",
		advice.Plain(strings.Join(missing, ", ")), advice.Value(strings.Join(header, ", ")))
	return advice.Add(err, "the schema has %s. Name the columns in the schema like those in the file, or %s to read them by position",
		advice.Plain(strings.Join(columns, ", ")), advice.Set(UseHeader.Key, "false"))
}

// names returns the columns that a file has, for header.Folder. Without a header, these are as many as there are
// fields in its rows.
func (c *Fields) names(s *Source) func(context.Context, plugin.File) ([]string, error) {
	return func(ctx context.Context, f plugin.File) ([]string, error) {
		in, err := s.input(ctx, f, -1, headSize)
		if err != nil {
			return nil, err
		}
		defer in.close.Close()
		in.findLineEnds()
		skipped, err := s.skipHeader(ctx, in)
		if err != nil {
			return nil, err
		}
		m, err := c.match(Head{File: f, Skipped: skipped, Text: in.data(), Last: in.eof}, &Layout{Scanner: s.Scanner})
		if err != nil || m.Header != nil {
			return m.Header, err
		}
		return c.Columns[:min(m.width, len(c.Columns))], nil
	}
}

// Remedies and warnings.
var (
	escapedQuotes  = advice.Define(`\" is read as a quote inside a field; %s`, advice.Set("escape_char", `"\\"`))
	readByPosition = advice.Define("name all fields in the schema, and %s and %s",
		advice.Set("csv_use_header_line", "false"), advice.Set("skip_header_row_number", "1").Worded("skip_header_row_number = 1"))
	skippedHeader = advice.Define("the file begins with a header, which is not read as data; %s to the number of lines before the data",
		advice.Set("skip_header_row_number", ""))
	spacedDelimiter = advice.Define("a space follows every delimiter, so it is not part of the values; %s to both",
		advice.Set("field_delimiter", ""))
	leadingSpaces = advice.Define("most strings have a leading space, which is kept; remove it with TRIM %s", fit.InSQL)
	twoDelimiters = advice.Define("two delimiters give the right number of fields; the default one is used. %s to the right one",
		fit.SetFirst("field_delimiter"))
	otherDelimiter = advice.Define("the fields are not separated by the default delimiter, but by another one; %s to it",
		advice.Set("field_delimiter", ""))
	nameAllFields = advice.Define("name all fields in the schema, and choose among them %s", fit.WithReadColumns)
)
