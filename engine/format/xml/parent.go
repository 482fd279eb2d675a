package xml

import (
	"bytes"
	"encoding/xml"
	"slices"
	"strings"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record/header"
)

var parentTag = option.Option{Key: "xml_parent_tag", Since: "0.6.0", Type: option.String, Example: "order",
	Doc: "xml: name of an element around the rows. Its attributes and its simple elements fill columns such as `order_id`."}

// parent is the element of parentTag that is being read.
type parent struct {
	depth  int            // number of open elements, including this one; 0 outside it
	values map[int][]byte // by column
	in     int            // column of the open field, or -1

	// The rows wait for the end of their parent, because fields may follow them.
	waiting int // the number of those at the end of scanner.complete
	bytes   int // the memory of all its rows so far
}

// isLarge reports whether the rows have stopped waiting.
func (p *parent) isLarge() bool { return p.bytes > delimited.MaxRow }

// enterParent handles the start of an element outside the rows.
func (s *scanner) enterParent(t xml.StartElement) error {
	p := &s.parent
	p.in = -1
	element := s.path[len(s.path)-1]
	switch {
	case s.reading.parent == "":
	case element == s.reading.parent || local(element) == s.reading.parent:
		*p = parent{depth: len(s.path), values: map[int][]byte{}, in: -1}
		for _, a := range t.Attr {
			if column := s.parentColumn(a.Name.Local); column >= 0 && isData(a) {
				p.values[column] = []byte(a.Value)
			}
		}
	case p.depth > 0 && len(s.path) == p.depth+1:
		p.in = s.parentColumn(t.Name.Local)
		if p.in < 0 {
			return nil
		}
		if _, repeats := p.values[p.in]; repeats || p.isLarge() {
			return advice.Errorf("element %s of %s repeats, or follows more than %d MiB of rows; to read the rows without it, %s",
				advice.Value(element), advice.Value(s.reading.parent), delimited.MaxRow>>20, advice.Set(parentTag.Key, `""`))
		}
		p.values[p.in] = nil
	}
	return nil
}

// parentNames returns the names of the column for a field of a parent: the usual one, and one for rows that have such a field too.
func parentNames(parent, field string) (usual, spare string) {
	return local(parent) + "_" + field, local(parent) + "__" + field
}

// parentColumn returns the column for a field of the parent, or -1.
func (s *scanner) parentColumn(field string) int {
	usual, spare := parentNames(s.reading.parent, field)
	if column := slices.Index(s.names.Columns, spare); column >= 0 {
		return column
	}
	return slices.Index(s.names.Columns, usual)
}

// leave handles the end of an element outside the rows, after which some elements are open.
func (p *parent) leave(open int) {
	p.in = -1
	if open < p.depth {
		*p = parent{in: -1}
	}
}

// finish queues a row whose element has ended.
func (s *scanner) finish(r *row) {
	s.complete = append(s.complete, r)
	p := &s.parent
	r.inherited = p.values
	if p.depth == 0 {
		return
	}
	const rowMemory, cellMemory = 128, 32
	p.bytes += r.bytes + rowMemory + cellMemory*len(r.cells)
	p.waiting++
	if p.isLarge() {
		p.waiting = 0
	}
}

// takeRow makes the first complete row the current one, unless it waits for its parent.
func (s *scanner) takeRow() bool {
	if len(s.complete) == s.parent.waiting {
		return false
	}
	s.row = s.complete[0]
	if len(s.complete) == 1 {
		s.complete = s.complete[:0] // which keeps its memory
	} else {
		s.complete = s.complete[1:]
	}
	s.inherit(s.row)
	return true
}

// inherit gives a row the values of its parent, unless it has fields of the same names.
func (s *scanner) inherit(r *row) {
	for column, text := range r.inherited {
		c := &r.cells[column]
		if c.given {
			if own := bytes.TrimSpace(text); len(own) > 0 && !bytes.Equal(own, bytes.TrimSpace(c.text)) {
				_, spare := parentNames(s.reading.parent, strings.TrimPrefix(s.names.Columns[column], local(s.reading.parent)+"_"))
				addName(&s.omitted.hidden, spare)
			}
			continue
		}
		*c = cell{text: append(c.text, text...), given: true}
		if r.bytes += len(text); r.bytes > delimited.MaxRow {
			r.fail(advice.Errorf("the row is longer than %d MiB", delimited.MaxRow>>20))
		}
		s.names.Occurs(column)
	}
}

// parentOf returns the nearest element around some rows that repeats and has fields, or the one with a name if that is not "". It may be nil.
func parentOf(row *element, name string) *element {
	for e := row.parent; e != nil; e = e.parent {
		isNamed := name != "" && (e.name == name || local(e.name) == name)
		if isNamed || (name == "" && e.repeats && e.hasFields()) {
			return e
		}
	}
	return nil
}

// inherited returns the parent of some rows, followed by its simple elements, or nil.
func inherited(row *element, opts *option.Values) []*element {
	name := opts.String(parentTag.Key)
	p := parentOf(row, name)
	if p == nil || (name == "" && opts.Given(parentTag.Key)) {
		return nil
	}
	branch := row
	for branch.parent != p {
		branch = branch.parent
	}
	out := []*element{p}
	for _, c := range p.children {
		if c != branch && c.isValue() {
			out = append(out, c)
		}
	}
	return out
}

// addParent adds the columns for the result of inherited, by which the rows can be joined with a table of their parents. They are
// Nested, so that an existing target keeps its columns. The rows have the attributes of the elements in outer anyway.
func addParent(out *plugin.Recognized, elements []*element, outer []string) {
	p := elements[0]
	var fields []string
	if !slices.Contains(outer, p.name) && !slices.Contains(outer, local(p.name)) {
		fields = slices.Clone(p.attributes)
	}
	for _, c := range elements[1:] {
		fields = append(fields, local(c.name))
	}
	isAmong := func(columns []string, name string) bool {
		return slices.ContainsFunc(columns, func(other string) bool { return header.Fold(other) == header.Fold(name) })
	}
	ofRows := slices.Clone(out.Columns)
	for _, field := range fields {
		column, spare := parentNames(p.name, field)
		out.Prefixed = append(out.Prefixed, spare)
		if isAmong(ofRows, column) {
			column = spare
		}
		if !isAmong(out.Columns, column) {
			out.Columns = append(out.Columns, column)
			out.Nested = append(out.Nested, column)
		}
	}
	if fields != nil {
		out.Options = append(out.Options, conf.Entry(parentTag.Key, p.name))
	}
}
