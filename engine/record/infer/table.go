package infer

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"

	"seikan/engine/record/header"
	"seikan/engine/record/textvalue"
)

// Limits of inferred tables.
const (
	// MaxColumns is the maximum number of columns, including nested fields.
	MaxColumns = 10_000
	// maxMembers is the number of names from which a nested object is kept as JSON text, because its names are data.
	maxMembers = 500
	// maxDepth is the depth below which nested values are kept as JSON text.
	maxDepth = 60
)

// ErrTooWide is the error for data with more than MaxColumns.
var ErrTooWide = fmt.Errorf("the data has more than %d columns, which is the limit; a job file can read some of them", MaxColumns)

// Table collects the values of all columns. It is not safe for concurrent use.
type Table struct {
	Hint    Hint
	root    value
	columns int // including nested fields
}

// value is what the values at one place of the rows have in common.
type value struct {
	Column
	name    string
	objects bool
	members []*value // of objects, in the order in which they appear
	index   map[string]int
	element *value // of lists; nil if there are none
	opaque  string // why the values are kept as JSON text, or ""
}

// NewTable returns an empty table. given has the formats that the user has named.
func NewTable(given textvalue.Options) *Table {
	given.Strictness = textvalue.Exact
	return &Table{root: value{Column: Column{given: formatsOf(given)}}}
}

// Columns returns the columns with the names of a header, which it adds if necessary. Names may differ in case from those of earlier calls.
func (t *Table) Columns(names []string) []*Column {
	known := map[string]string{}
	for _, m := range t.root.members {
		known[header.Fold(m.name)] = m.name
	}
	out := make([]*Column, len(names))
	for i, name := range names {
		at := t.member(&t.root, []byte(cmp.Or(known[header.Fold(name)], name)))
		out[i] = &t.root.members[at].Column
	}
	return out
}

// Names returns the names of the columns.
func (t *Table) Names() []string {
	names := make([]string, len(t.root.members))
	for i, m := range t.root.members {
		names[i] = m.name
	}
	return names
}

// Rename gives the columns other names, in their order. Nothing can be added afterwards.
func (t *Table) Rename(names []string) {
	for i, m := range t.root.members {
		m.name = names[i]
	}
}

// DropEmpty removes up to n columns from the end that have no values. Nothing can be added afterwards.
func (t *Table) DropEmpty(n int) {
	for ; n > 0 && len(t.root.members) > 1 && t.root.members[len(t.root.members)-1].longest == 0; n-- {
		t.root.members = t.root.members[:len(t.root.members)-1]
	}
}

// DropUnless removes those of some columns that are not wanted. Nothing can be added afterwards.
func (t *Table) DropUnless(names []string, wanted func(column string) bool) {
	unwanted := func(m *value) bool { return slices.Contains(names, m.name) && !wanted(m.name) }
	t.root.members = slices.DeleteFunc(t.root.members, unwanted)
}

// Err returns ErrTooWide if the table is.
func (t *Table) Err() error {
	if t.columns > MaxColumns {
		return ErrTooWide
	}
	return nil
}

// member returns the index of a member of an object, which it adds if necessary.
func (t *Table) member(v *value, name []byte) int {
	i, known := v.index[string(name)]
	if !known {
		if v.index == nil {
			v.index = map[string]int{}
		}
		m := &value{name: string(name), Column: Column{given: formatsOf(v.given.options.Field(string(name)))}}
		i, v.members = len(v.members), append(v.members, m)
		v.index[m.name] = i
		t.columns++
	}
	return i
}

// AddJSON adds a row, which must be a valid JSON object without space around it.
func (t *Table) AddJSON(row []byte) error {
	t.addJSON(&t.root, row, 0)
	return t.Err()
}

func (t *Table) addJSON(v *value, raw []byte, depth int) {
	switch {
	case raw[0] == 'n':
	case raw[0] == '"':
		text := raw[1 : len(raw)-1]
		if v.excluded != anyKind && bytes.IndexByte(text, '\\') >= 0 {
			text, _ = textvalue.UnescapeJSON(nil, text) // the reader reports an error
		}
		v.Add(text, textvalue.Text)
	case raw[0] != '{' && raw[0] != '[':
		v.Add(raw, textvalue.Typed)
	case v.opaque != "":
	case depth > maxDepth:
		t.keepAsText(v, fmt.Sprintf("it is nested deeper than %d levels", maxDepth))
	case raw[0] == '[':
		if v.element == nil {
			v.element = &value{Column: Column{given: v.given}}
		}
		_ = textvalue.JSONElements(raw, func(element []byte) error { // raw is valid
			t.addJSON(v.element, element, depth+1)
			return nil
		})
	default:
		t.addObject(v, raw, depth)
	}
}

func (t *Table) addObject(v *value, raw []byte, depth int) {
	v.objects = true
	next := 0                                                           // most objects have their members in the same order
	_, _ = textvalue.JSONMembers(raw, 0, func(name, raw []byte) error { // the reader reports an invalid name
		if next >= len(v.members) || v.members[next].name != string(name) {
			next = t.member(v, name)
			if depth > 0 && next >= maxMembers {
				t.keepAsText(v, fmt.Sprintf("it has more than %d fields", maxMembers))
				return io.EOF
			}
			if depth > 0 && (len(name) == 0 || bytes.ContainsAny(name, "\"`")) {
				t.keepAsText(v, "its field names are not valid column names")
				return io.EOF
			}
		}
		t.addJSON(v.members[next], raw, depth+1)
		next++
		return t.Err()
	})
}

// keepAsText forgets the structure of a value.
func (t *Table) keepAsText(v *value, why string) {
	for _, m := range v.members {
		t.keepAsText(m, why)
	}
	if v.element != nil {
		t.keepAsText(v.element, why)
	}
	t.columns -= len(v.members)
	v.opaque = why
	v.members = nil
	v.index = nil
	v.element = nil
}
