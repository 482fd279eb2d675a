package option

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
)

// Values are the checked options of a block. Getters panic if the spec does not have the key or has another type for
// it, because that is a bug in the plugin, not an error in the job file.
type Values struct {
	owner   string
	plugin  string // see conf.Diagnostic
	path    string // of the options around this block, such as "schema."; "" for the plugin's own block
	pos     conf.Pos
	raw     *conf.Node
	options []Option
	given   map[string]*given
	partial bool // see Partial

	mu       sync.Mutex
	warnings conf.Diagnostics // see Warn
}

type given struct {
	field   *conf.Field
	text    string
	flag    bool
	whole   int64
	number  float64
	list    []string
	tree    *conf.Node
	object  *Values
	objects []*Values
	read    atomic.Bool // whether a getter has returned it
	ignored string      // see Ignore
}

// Pos returns the position of the block.
func (v *Values) Pos() conf.Pos { return v.pos }

// Owner returns the name of the block for messages: "source LocalFile".
func (v *Values) Owner() string { return v.owner }

// Raw returns the block as written.
func (v *Values) Raw() *conf.Node { return v.raw }

// Partial reports whether the block only has options for single tables, and needs others to apply to the rest.
func (v *Values) Partial() bool { return v.partial }

// ReadAll counts all options as read, see Unused.
func (v *Values) ReadAll() {
	for _, g := range v.given {
		g.read.Store(true)
	}
}

// Given reports whether the job file sets key.
func (v *Values) Given(key string) bool { return v.given[key] != nil }

// KeyPos returns the position of key, or of the block if key is not set.
func (v *Values) KeyPos(key string) conf.Pos {
	if g := v.given[key]; g != nil {
		return g.field.KeyPos
	}
	return v.pos
}

// ValuePos returns the position of the value of key, or of the block if key is not set.
func (v *Values) ValuePos(key string) conf.Pos {
	if g := v.given[key]; g != nil {
		return g.field.Value.Pos
	}
	return v.pos
}

// Problem returns an error at the value of key.
func (v *Values) Problem(key, label, format string, args ...any) conf.Diagnostic {
	m := advice.New("option %q of %s: %s", advice.Option(key), advice.Plain(v.owner), advice.New(format, args...))
	return conf.Diagnostic{Code: "CFG-040", Pos: v.ValuePos(key), Label: label, Plugin: v.plugin, Option: v.path + key,
		Message: m.Error(), MessageParts: advice.Pack(m), Cause: conf.CauseAmong(args...), Facts: conf.FactsAmong(args...)}
}

func (v *Values) get(key string, types ...Type) (*given, any) {
	o := find(v.options, key)
	if o == nil {
		panic(fmt.Sprintf("%s has no option %q", v.owner, key))
	}
	if slices.Contains(types, o.Type) {
		g := v.given[o.Key]
		if g != nil {
			g.read.Store(true)
		}
		return g, o.Default
	}
	panic(fmt.Sprintf("option %q of %s is a %s", key, v.owner, o.Type))
}

// String returns a String or Enum option, its default, or "".
func (v *Values) String(key string) string {
	g, def := v.get(key, String, Enum)
	if g != nil {
		return g.text
	}
	s, _ := def.(string)
	return s
}

// Bool returns a Bool option, its default, or false.
func (v *Values) Bool(key string) bool {
	g, def := v.get(key, Bool)
	if g != nil {
		return g.flag
	}
	b, _ := def.(bool)
	return b
}

// Int returns an Int or Long option, its default, or 0.
func (v *Values) Int(key string) int64 {
	g, def := v.get(key, Int, Long)
	if g != nil {
		return g.whole
	}
	switch d := def.(type) {
	case int64:
		return d
	case int:
		return int64(d)
	}
	return 0
}

// Double returns a Double option, its default, or 0.
func (v *Values) Double(key string) float64 {
	g, def := v.get(key, Double)
	if g != nil {
		return g.number
	}
	switch d := def.(type) {
	case float64:
		return d
	case int:
		return float64(d)
	}
	return 0
}

// List returns a List option, its default, or nil.
func (v *Values) List(key string) []string {
	g, def := v.get(key, List)
	if g != nil {
		return g.list
	}
	l, _ := def.([]string)
	return l
}

// Tree returns a Map, Object, Objects, Schema or Any option as written, or nil.
func (v *Values) Tree(key string) *conf.Node {
	g, _ := v.get(key, Map, Object, Objects, Schema, Any)
	switch {
	case g == nil:
		return nil
	case g.tree != nil:
		return g.tree
	}
	return g.field.Value
}

// Pair is one entry of a Map option.
type Pair struct {
	Key, Value  string
	KeyPos, Pos conf.Pos
	Null        bool // the value is null, not the text "null"
}

// Map returns a Map option in file order. Values that are lists or maps are returned as JSON.
func (v *Values) Map(key string) []Pair {
	tree := v.Tree(key)
	if tree == nil {
		return nil
	}
	out := make([]Pair, 0, len(tree.Fields))
	for _, f := range tree.Fields {
		text := f.Value.Text
		if !f.Value.Scalar() {
			text = string(conf.JSON(f.Value))
		}
		out = append(out, Pair{Key: f.Key, Value: text, KeyPos: f.KeyPos, Pos: f.Value.Pos, Null: f.Value.Kind == conf.Null})
	}
	return out
}

// Properties returns a Map option whose keys have dots, in file order. Without quotes, a.b = 1 is a nested map, and is returned as
// a.b = 1 again. A list is returned as its elements with commas between them.
func (v *Values) Properties(key string) []Pair { return properties("", v.Tree(key)) }

func properties(prefix string, tree *conf.Node) []Pair {
	if tree == nil {
		return nil
	}
	var out []Pair
	for _, f := range tree.Fields {
		if f.Value.Kind == conf.Object {
			out = append(out, properties(prefix+f.Key+".", f.Value)...)
			continue
		}
		text := f.Value.Text
		if f.Value.Kind == conf.List {
			elements := make([]string, len(f.Value.Items))
			for i, item := range f.Value.Items {
				elements[i] = item.Text
			}
			text = strings.Join(elements, ",")
		}
		out = append(out, Pair{Key: prefix + f.Key, Value: text, KeyPos: f.KeyPos, Pos: f.Value.Pos, Null: f.Value.Kind == conf.Null})
	}
	return out
}

// Object returns a nested block, or nil when it is not given.
func (v *Values) Object(key string) *Values {
	if g, _ := v.get(key, Object); g != nil {
		return g.object
	}
	return nil
}

// Objects returns a list of nested blocks.
func (v *Values) Objects(key string) []*Values {
	if g, _ := v.get(key, Objects); g != nil {
		return g.objects
	}
	return nil
}

// text returns the value of a scalar option for comparison in rules.
func (v *Values) text(key string) string {
	o := find(v.options, key)
	if o == nil {
		return ""
	}
	switch o.Type {
	case String, Enum:
		return v.String(key)
	case Bool:
		return strconv.FormatBool(v.Bool(key))
	case Int, Long:
		return strconv.FormatInt(v.Int(key), 10)
	}
	return ""
}
