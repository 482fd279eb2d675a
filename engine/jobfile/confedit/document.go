// Package confedit changes a job file in SeaTunnel's dialect of HOCON, and keeps the bytes of everything that does not change.
// Open a Document, change its Root, and call Text.
package confedit

import (
	"errors"
	"slices"
	"sort"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
)

// Document is a job file with the place of each of its values.
type Document struct {
	// Root is the tree of the file, with variables as they are written. Add, remove or replace its fields and items. To change a
	// scalar, replace its node.
	Root *conf.Node

	text       string
	root       *span
	spans      map[*conf.Node]*span
	lineStarts []int
}

// span is an entry of an object or an item of a list, by offsets in the text.
type span struct {
	key        string // "" for an item
	start, end int    // with the key
	valueStart int
	comma      int  // the separator after the span, or -1
	bracket    byte // with which the value opens, or 0
	children   []*span

	node      *conf.Node
	isSection bool // its children are the blocks of plugins
	isPlugin  bool // its key is the first field of node
}

// Open reads a job file. It fails if a value has no single place in the text, as with includes and repeated keys. Its errors name
// a line and do not quote values.
func Open(text string) (*Document, error) {
	d := &Document{text: text, spans: map[*conf.Node]*span{}, lineStarts: []int{0}}
	for i := range len(text) {
		if text[i] == '\n' {
			d.lineStarts = append(d.lineStarts, i+1)
		}
	}
	var err error
	if d.Root, err = parse(text); err != nil {
		return nil, err
	}
	s := scanner{text: text, unclear: -1}
	d.root = s.file()
	if s.unclear >= 0 {
		return nil, advice.Errorf("line %d builds a value from several parts", d.lineAt(s.unclear))
	}
	return d, d.bind(d.root, d.Root)
}

func parse(text string) (*conf.Node, error) {
	root, err := conf.Parse("job.conf", []byte(text), conf.Options{PluginSections: true})
	if problems, ok := errors.AsType[conf.Diagnostics](err); ok && len(problems) > 0 {
		return nil, advice.Errorf("line %d has a syntax error or includes another file", problems[0].Pos.Line)
	}
	if err != nil || root.Kind != conf.Object {
		return nil, errors.New("the text is not a job file")
	}
	return root, nil
}

// bind relates a span and those within it to their nodes.
func (d *Document) bind(s *span, node *conf.Node) error {
	s.node = node
	d.spans[node] = s
	if s.bracket == 0 {
		return nil
	}
	s.isSection = s.bracket == '{' && node.Kind == conf.List
	values := node.Items
	fields := s.fields()
	for _, f := range fields {
		values = append(values, f.Value)
	}
	for i, child := range s.children {
		if i >= len(values) || (node.Kind == conf.Object && fields[i].Key != child.key) {
			return d.repeated(child)
		}
	}
	if len(values) != len(s.children) {
		return d.repeated(s)
	}
	for i, child := range s.children {
		child.isPlugin = s.isSection
		if err := d.bind(child, values[i]); err != nil {
			return err
		}
	}
	return nil
}

func (d *Document) repeated(s *span) error {
	return advice.Errorf("line %d repeats a key, or sets it only if a variable has a value", d.lineAt(s.start))
}

// fields returns those of the span's node that are written between its brackets.
func (s *span) fields() []*conf.Field {
	if s.isPlugin && len(s.node.Fields) > 0 {
		return s.node.Fields[1:]
	}
	return s.node.Fields
}

func (d *Document) lineAt(offset int) int { return sort.SearchInts(d.lineStarts, offset+1) }

// Lines returns the lines of a value of the opened text, with its key and the comments directly above. They count from 1, and
// are 0 for a value that a substitution has copied.
func (d *Document) Lines(value *conf.Node) (first, last int) {
	s := d.spans[value]
	if s == nil {
		return 0, 0
	}
	first = d.lineAt(s.start)
	for d.startsLine(s.start) && first > 1 && isComment(strings.TrimLeft(d.text[d.lineStarts[first-2]:], blanks)) {
		first--
	}
	return first, d.lineAt(s.end - 1)
}

// HasComments reports whether the opened text has a comment directly between the brackets of a list or an object.
func (d *Document) HasComments(value *conf.Node) bool {
	s := d.spans[value]
	if s == nil {
		return false
	}
	from := s.valueStart
	for _, child := range s.children {
		if strings.ContainsAny(d.text[from:child.start], "#/") {
			return true
		}
		from = child.end
	}
	return strings.ContainsAny(d.text[from:s.end], "#/")
}

// Equal reports whether two values mean the same. Quotes and the order of keys do not matter. Either may be nil.
func Equal(a, b *conf.Node) bool {
	switch {
	case a == nil || b == nil:
		return a == b
	case a.Scalar() && b.Scalar():
		return a.Text == b.Text && (a.Kind == conf.Null) == (b.Kind == conf.Null)
	case a.Kind != b.Kind || len(a.Fields) != len(b.Fields):
		return false
	}
	for i, f := range a.Fields {
		other := b.Fields[i]
		if other.Key != f.Key {
			other = b.Get(f.Key)
		}
		if other == nil || !Equal(f.Value, other.Value) {
			return false
		}
	}
	return slices.EqualFunc(a.Items, b.Items, Equal)
}
