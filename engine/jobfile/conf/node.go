// Package conf reads configuration text, in SeaTunnel's dialect of HOCON or in JSON, into a tree in which
// every key and value has its position.
package conf

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Pos is a range of one line of a file. Lines and columns count from 1, columns in
// characters; EndCol is the column after the last character. The zero Pos means that the position is unknown.
type Pos struct {
	File              string
	Line, Col, EndCol int
}

// Kind is the kind of a Node.
type Kind uint8

// The kinds of nodes.
const (
	Null Kind = iota
	Bool
	Number
	String
	List
	Object
)

// String returns the kind with its article, for messages.
func (k Kind) String() string {
	return [...]string{"null", "a boolean", "a number", "text", "a list", "an object"}[k]
}

// Node is a node of the tree.
type Node struct {
	Kind   Kind
	Text   string   // scalar: its text, unquoted and unescaped; a number keeps its spelling
	Quoted bool     // String that was written in quotes, wholly or in part
	Items  []*Node  // List
	Fields []*Field // Object, in file order; keys are unique
	Pos    Pos
	// Template identifies what the file has written for a String or a List with variables, whatever their values are. It is a
	// digest, because the text may contain a secret. It is "" for a value without variables.
	Template string
}

// Field is one entry of an Object.
type Field struct {
	Key    string
	KeyPos Pos
	Value  *Node
}

// Get returns the entry whose key is exactly key, or nil.
func (v *Node) Get(key string) *Field {
	if v == nil {
		return nil
	}
	for _, f := range v.Fields {
		if f.Key == key {
			return f
		}
	}
	return nil
}

// Lookup returns the entry of an option: the one whose key is exactly key, otherwise the one found by following the
// dot-separated parts of key through nested objects, or nil.
func (v *Node) Lookup(key string) *Field {
	if f := v.Get(key); f != nil {
		return f
	}
	parts := strings.Split(key, ".")
	if len(parts) == 1 {
		return nil
	}
	var f *Field
	for _, part := range parts {
		f = v.Get(part)
		if f == nil {
			return nil
		}
		v = f.Value
	}
	return f
}

// Scalar reports whether v is neither a list nor an object.
func (v *Node) Scalar() bool { return v.Kind < List }

// Clone returns a copy that shares nothing with v.
func (v *Node) Clone() *Node {
	if v == nil {
		return nil
	}
	out := *v
	out.Items, out.Fields = nil, nil
	for _, item := range v.Items {
		out.Items = append(out.Items, item.Clone())
	}
	for _, f := range v.Fields {
		out.Fields = append(out.Fields, &Field{Key: f.Key, KeyPos: f.KeyPos, Value: f.Value.Clone()})
	}
	return &out
}

// AsWritten returns a copy of v in which each value with variables is replaced by a text that stands for its Template. The copies
// of two values are equal if the file writes them alike.
func (v *Node) AsWritten() *Node {
	if v.Template != "" {
		return TextAt(v.Pos, "${"+v.Template+"}")
	}
	out := &Node{Kind: v.Kind, Text: v.Text, Quoted: v.Quoted, Pos: v.Pos}
	for _, item := range v.Items {
		out.Items = append(out.Items, item.AsWritten())
	}
	for _, f := range v.Fields {
		out.Fields = append(out.Fields, &Field{Key: f.Key, KeyPos: f.KeyPos, Value: f.Value.AsWritten()})
	}
	return out
}

// Set replaces the value of key, or adds key at the end.
func (v *Node) Set(key string, keyPos Pos, value *Node) {
	if f := v.Get(key); f != nil {
		f.Value, f.KeyPos = value, keyPos
		return
	}
	v.Fields = append(v.Fields, &Field{Key: key, KeyPos: keyPos, Value: value})
}

// TextAt returns a String node at pos.
func TextAt(pos Pos, text string) *Node {
	return &Node{Kind: String, Text: text, Quoted: true, Pos: pos}
}

// Entry returns a Field for text that is written by a program. value is a string, a bool, an int, a []string or a *Node.
func Entry(key string, value any) *Field {
	switch v := value.(type) {
	case string:
		return &Field{Key: key, Value: TextAt(Pos{}, v)}
	case bool:
		return &Field{Key: key, Value: &Node{Kind: Bool, Text: strconv.FormatBool(v)}}
	case int:
		return &Field{Key: key, Value: &Node{Kind: Number, Text: strconv.Itoa(v)}}
	case []string:
		list := &Node{Kind: List}
		for _, item := range v {
			list.Items = append(list.Items, TextAt(Pos{}, item))
		}
		return &Field{Key: key, Value: list}
	case *Node:
		return &Field{Key: key, Value: v}
	}
	panic(fmt.Sprintf("not a configuration value: %T", value))
}

// ObjectOf returns an object with pairs of a key and a value, as Entry takes them.
func ObjectOf(pairs ...any) *Node {
	out := &Node{Kind: Object}
	for i := 0; i < len(pairs); i += 2 {
		out.Fields = append(out.Fields, Entry(pairs[i].(string), pairs[i+1]))
	}
	return out
}

// Put is Set for a value as Entry takes it.
func (v *Node) Put(key string, value any) { v.Set(key, Pos{}, Entry(key, value).Value) }

// Remove deletes a field of an object, if it has it.
func (v *Node) Remove(key string) {
	v.Fields = slices.DeleteFunc(v.Fields, func(f *Field) bool { return f.Key == key })
}

// SortFields orders the fields of an object by their keys. Nested objects keep their order, which may be that of columns.
func (v *Node) SortFields() {
	slices.SortFunc(v.Fields, func(a, b *Field) int { return strings.Compare(a.Key, b.Key) })
}
