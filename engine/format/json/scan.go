package json

import (
	"bytes"
	"errors"
	"strings"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/header"
	"seikan/engine/record/infer"
	"seikan/engine/record/textvalue"
)

// rowScanner finds the values of one row. It is used by one reader, because it remembers the names in the file.
type rowScanner struct {
	names    *header.Names
	keys     []string      // each name in quotes with a colon, which is what usually precedes a value
	usual    [2][]usualKey // without and with spaces, see usualRow
	full     bool          // such a row was found, which has all columns
	scalar   []bool        // whether a column has a type without parts
	nested   bool          // the value of the first column may be an object
	loose    bool          // the last name is not exactly that of its column
	matched  bool          // an object had a column
	object   int           // number of objects so far
	exact    []int         // the last object that has the exact name of each column
	fixed    bool          // reject arrays with another number of values than there are columns
	observed *infer.Table  // gets the rows; may be nil
}

func newRowScanner(rows *record.Schema) *rowScanner {
	s := &rowScanner{names: header.NewNames(rows.Names()), exact: make([]int, len(rows.Columns))}
	for _, c := range rows.Columns {
		s.keys = append(s.keys, string(append(textvalue.AppendJSONString(nil, c.Name), ':')))
		k := c.Type.Kind
		s.scalar = append(s.scalar, (k == record.String && c.Content != record.JSON) || k.Numeric() || k.Temporal())
	}
	s.usual = [2][]usualKey{usualKeys(s.keys, ""), usualKeys(s.keys, " ")}
	if len(rows.Columns) > 0 {
		k := rows.Columns[0].Type.Kind
		s.nested = k == record.Row || k == record.Map || k == record.SparseFloatVector
	}
	return s
}

// strict reports whether rows are rejected if one of their fields would be lost.
func (s *rowScanner) strict() bool { return s.names.Exact }

// lines is the scanner for files with one row per line.
type lines struct{ *rowScanner }

// oneRowPerLine is the advice for a line that is not one whole row.
const oneRowPerLine = `this file has one row per line, as in {"a":1}, so every line must hold one whole row`

// Scan implements delimited.Scanner.
func (l *lines) Scan(data []byte, last bool, g *delimited.Grid) int {
	at := 0
	for at < len(data) && g.Rows < g.Max {
		end, next := len(data), len(data)
		if i := bytes.IndexByte(data[at:], '\n'); i >= 0 {
			end, next = at+i, at+i+1
		} else if !last {
			break
		}
		from := textvalue.SkipSpace(data[:end], at)
		for end > from && (data[end-1] == ' ' || data[end-1] == '\t' || data[end-1] == '\r') {
			end--
		}
		if from < end {
			if err := l.line(data, from, end, g); err != nil {
				g.FailRow(from, end, err)
			}
		}
		at = next
	}
	return at
}

func (l *lines) line(data []byte, from, end int, g *delimited.Grid) error {
	if l.observed == nil && len(l.keys) > 0 && (usualRow(l.usual[1], data, from, end, g) == end || usualRow(l.usual[0], data, from, end, g) == end) {
		for c := 0; !l.full && c < len(l.keys); c++ {
			l.names.Occurs(c)
		}
		l.names.Rows, l.full = l.names.Rows+1, true
		count(g, from, end)
		return nil
	}
	behind, err := l.row(data[:end], from, g)
	switch {
	case errors.Is(err, textvalue.ErrJSONEnd):
		return advice.Add(err, oneRowPerLine)
	case err != nil:
		return err
	}
	behind = textvalue.SkipSpace(data[:end], behind)
	if behind < end {
		return advice.Add(advice.Errorf("JSON has %.20q after its end", advice.Value(data[behind:end])), oneRowPerLine)
	}
	l.names.Rows++
	count(g, from, end)
	return nil
}

// row finds the values of the row at data[i] and returns the index after it.
func (s *rowScanner) row(data []byte, i int, g *delimited.Grid) (int, error) {
	for c := range g.Columns {
		g.Cells[c*g.Max+g.Rows] = delimited.Cell{}
	}
	var behind int
	var err error
	switch {
	case data[i] == '{':
		if behind, err = s.members(data, i, g); err == nil && s.observed != nil && s.observed.Err() == nil {
			err = s.observed.AddJSON(data[i:behind])
		}
	case s.strict():
		return i, advice.Expected(advice.Errorf("%.20q is not a row", advice.Value(data[i:])), "a JSON object")
	case data[i] == '[':
		behind, err = s.values(data, i, g)
	default:
		return i, advice.Expected(advice.Errorf("%.20q is not a row", advice.Value(data[i:])),
			"a JSON object, or an array of the values in order")
	}
	if err != nil {
		return behind, located(err, behind-i)
	}
	return behind, nil
}

// count counts the row in data[from:to].
func count(g *delimited.Grid, from, to int) {
	g.Spans[g.Rows] = delimited.Cell{From: uint32(from), N: uint32(to - from)}
	g.Rows++
}

// located adds the position of an error in the row.
func located(err error, at int) error {
	if errors.Is(err, textvalue.ErrJSONEnd) {
		return err
	}
	return advice.Errorf("%w (character %d of the row)", err, at+1)
}

// members finds the values of an object. If a name is repeated, its last value counts; if a column has several names that differ in
// case, its exact name counts.
func (s *rowScanner) members(data []byte, i int, g *delimited.Grid) (int, error) {
	s.object++
	at := textvalue.SkipSpace(data, i+1)
	if at < len(data) && data[at] == '}' {
		return at + 1, nil
	}
	for next := 0; ; {
		i, column, err := s.key(data, at, next)
		if err != nil {
			return i, err
		}
		cell, behind, err := scanCell(data, i)
		if err != nil {
			return behind, err
		}
		if s.strict() && s.losesMember(column) {
			end, _ := textvalue.ScanString(data, at) // key has checked it
			g.Fail(g.Rows, "", textvalue.UnknownField(string(data[at+1:end-1]), column >= 0))
		}
		if column >= 0 {
			if data[i] == '{' && s.scalar[column] && !s.strict() {
				cell = extended(data, i, cell)
			}
			if !s.loose {
				s.exact[column] = s.object
			}
			if !s.loose || s.exact[column] != s.object {
				g.Cells[column*g.Max+g.Rows] = cell
			}
			next, s.matched = column+1, true
		}
		behind = textvalue.SkipSpace(data, behind)
		if behind == len(data) {
			return behind, textvalue.ErrJSONEnd
		}
		switch data[behind] {
		case ',':
		case '}':
			return behind + 1, nil
		default:
			return behind, textvalue.Unexpected(data, behind, "a comma or }")
		}
		at = textvalue.SkipSpace(data, behind+1)
	}
}

// key parses the member name at data[i]. It returns the start of the value and the column, or -1 if there is no such
// column. next is the most likely column.
func (s *rowScanner) key(data []byte, i, next int) (at, column int, err error) {
	if next < len(s.keys) {
		if k := s.keys[next]; len(data)-i > len(k) && string(data[i:i+len(k)]) == k {
			s.loose = false
			s.names.Occurs(next)
			return textvalue.SkipSpace(data, i+len(k)), next, nil
		}
	}
	if at, err = textvalue.ScanKey(data, i); err != nil {
		return at, -1, err
	}
	end, escaped, err := textvalue.ScanText(data, i)
	if err != nil {
		return end, -1, err
	}
	name := data[i+1 : end-1]
	if escaped {
		if name, err = textvalue.UnescapeJSON(nil, name); err != nil {
			return i, -1, err
		}
	}
	column = s.names.Column(name)
	s.loose = s.names.Mixed && column >= 0 && string(name) != s.names.Columns[column]
	return at, column, nil
}

func (s *rowScanner) values(data []byte, i int, g *delimited.Grid) (int, error) {
	i = textvalue.SkipSpace(data, i+1)
	if i < len(data) && data[i] == ']' {
		return i + 1, nil
	}
	for column := 0; ; column++ {
		if column < len(s.keys) {
			s.names.Occurs(column)
		}
		cell, behind, err := scanCell(data, i)
		if err != nil {
			return behind, err
		}
		if column < g.Columns {
			g.Cells[column*g.Max+g.Rows] = cell
		}
		behind = textvalue.SkipSpace(data, behind)
		if behind == len(data) {
			return behind, textvalue.ErrJSONEnd
		}
		switch data[behind] {
		case ',':
		case ']':
			if s.fixed && column+1 != len(s.keys) {
				return behind, advice.Errorf("an array with %d values, expected %d: %s",
					column+1, len(s.keys), advice.Plain(strings.Join(s.names.Columns, ", ")))
			}
			return behind + 1, nil
		default:
			return behind, textvalue.Unexpected(data, behind, "a comma or ]")
		}
		i = textvalue.SkipSpace(data, behind+1)
	}
}

// scanCell checks the value at data[i] and returns the index after it.
func scanCell(data []byte, i int) (delimited.Cell, int, error) {
	if i < len(data) && data[i] == '"' {
		end, escaped, err := textvalue.ScanText(data, i)
		if err != nil {
			return delimited.Cell{}, end, err
		}
		n := uint32(end-i-2) | delimited.Quoted
		if escaped {
			n |= delimited.Escaped
		}
		return delimited.Cell{From: uint32(i + 1), N: n}, end, nil
	}
	end, err := textvalue.ScanJSON(data, i)
	if err != nil || data[i] == 'n' {
		return delimited.Cell{}, end, err
	}
	return delimited.Cell{From: uint32(i), N: uint32(end - i)}, end, nil
}

// extendedNames are the names with which MongoDB writes the type of a value: {"$oid":"65b9f0"}.
var extendedNames = []string{`"$oid"`, `"$date"`, `"$numberInt"`, `"$numberLong"`, `"$numberDouble"`, `"$numberDecimal"`, `"$uuid"`}

// extended returns the text in an object of MongoDB's Extended JSON, or the cell of any other object at data[i].
func extended(data []byte, i int, cell delimited.Cell) delimited.Cell {
	i = textvalue.SkipSpace(data, i+1)
	if i+1 >= len(data) || data[i+1] != '$' {
		return cell
	}
	end := int(cell.From + cell.N)
	for _, name := range extendedNames {
		if !bytes.HasPrefix(data[i:], []byte(name)) {
			continue
		}
		at, err := textvalue.ScanKey(data, i)
		if err != nil || data[at] != '"' {
			break
		}
		if text, behind, err := scanCell(data, at); err == nil && textvalue.SkipSpace(data, behind) == end-1 {
			return text
		}
	}
	return cell
}

// losesMember reports whether a member has no column, or one that its object has already filled.
func (s *rowScanner) losesMember(column int) bool {
	if column < 0 {
		return s.observed == nil
	}
	return s.exact[column] == s.object
}
