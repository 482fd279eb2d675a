package conf

import "strings"

// rawKind is what a node is before substitutions are resolved.
type rawKind uint8

const (
	scalarNode rawKind = iota
	listNode
	objectNode
	substNode
	concatNode
	pluginNode
)

// rawNode is a value as written, before substitutions are resolved.
type rawNode struct {
	kind    rawKind
	pos     Pos
	scalar  Kind       // scalarNode
	text    string     // scalarNode: the text; substNode: the text to keep if it cannot be resolved; pluginNode: its name
	quoted  bool       // scalarNode
	blank   bool       // scalarNode: white space between the parts of a concatenation
	items   []*rawNode // listNode, concatNode; pluginNode: its one value
	object  *rawObject
	section bool // the value of a plugin section
	more    bool // listNode of +=: appended to the previous values of the key

	path     []string // substNode
	optional bool
	keep     bool       // substNode with a default: its text stays even if optional
	scope    *rawObject // substNode of an included file: the object that contains the include
}

// rawObject has its entries in the order in which their keys first appear.
type rawObject struct {
	slots []*rawField
	index map[string]*rawField
}

// rawField is an entry with the values assigned to its key that may still matter, in order.
type rawField struct {
	key    string
	keyPos Pos
	stack  []*rawNode
}

func newObject() *rawObject { return &rawObject{index: map[string]*rawField{}} }

// put assigns another value to key.
func (o *rawObject) put(key string, keyPos Pos, n *rawNode) {
	s := o.index[key]
	if s == nil {
		s = &rawField{key: key}
		o.index[key] = s
		o.slots = append(o.slots, s)
	}
	s.keyPos = keyPos
	s.push(n)
}

// push assigns n. It merges n with the previous values unless that requires resolving a substitution.
func (s *rawField) push(n *rawNode) {
	var top *rawNode
	if len(s.stack) > 0 {
		top = s.stack[len(s.stack)-1]
	}
	switch {
	case top == nil:
		s.stack = append(s.stack, n)
	case n.kind == objectNode && top.kind == objectNode:
		top.object.merge(n.object)
		top.pos = n.pos
	case n.more && top.kind == listNode && !n.refers():
		top.items = append(top.items, n.items...)
	case n.more:
		s.stack = append(s.stack, n)
	case n.kind == listNode && n.section && top.kind == listNode && top.section:
		top.items = append(top.items, n.items...)
	case n.kind == scalarNode, n.kind == listNode && !n.refers(), n.kind == objectNode && (top.kind == scalarNode || top.kind == listNode):
		s.stack = []*rawNode{n} // n replaces all previous values
	default:
		s.stack = append(s.stack, n)
	}
}

// merge appends the entries of from to o.
func (o *rawObject) merge(from *rawObject) {
	for _, s := range from.slots {
		for _, n := range s.stack {
			o.put(s.key, s.keyPos, n)
		}
	}
}

// refers reports whether n contains a substitution, not counting the entries of objects.
func (n *rawNode) refers() bool {
	if n.kind == substNode || n.kind == concatNode {
		return true
	}
	for _, item := range n.items {
		if item.refers() || item.kind == objectNode {
			return true
		}
	}
	return false
}

// plain makes a scalar of unquoted text.
func plain(text string, pos Pos) *rawNode {
	n := &rawNode{kind: scalarNode, pos: pos, text: text, scalar: String}
	switch {
	case text == "null":
		n.scalar = Null
	case text == "true", text == "false":
		n.scalar = Bool
	case isNumber(text):
		n.scalar = Number
	}
	return n
}

// joinText joins the scalars of a concatenation into one.
func joinText(parts []*rawNode, pos Pos) *rawNode {
	if len(parts) == 1 {
		return parts[0]
	}
	var b strings.Builder
	n := &rawNode{kind: scalarNode, pos: pos, scalar: String}
	for _, p := range parts {
		b.WriteString(p.text)
		n.quoted = n.quoted || p.quoted
	}
	n.text = b.String()
	return n
}
