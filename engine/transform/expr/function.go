package expr

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// Function describes a function for the reference pages.
type Function struct {
	Name    string
	Aliases []string
	Group   string // String, Numeric, Date and time, Array, map and JSON, Vector, Encoding, System, Added
	Usage   string // LPAD(s, n[, pad])
	Type    string // STRING, or what it depends on
	Doc     string
	Example string // LPAD('ab', 5, '*-')
	Value   string // of the example: '*-*ab'
}

// builtin is a built-in function.
type builtin struct {
	name     string // name and aliases, separated by spaces
	params   string // "s:text n:int pad:text?", see param
	doc      string
	form     string // how to call it, if not as NAME(params)
	volatile bool   // returns a different value in each call
	make     func(k *call) (*node, error)
	group    string
}

// param is a declared parameter.
type param struct {
	name string
	// kind is text (anything, turned into text), string, bytes (STRING or BYTES), int, double,
	// number, temporal (or a constant text that is a date or time), array, vector, any, or unit (a constant word or text).
	kind     string
	optional bool
	repeated bool // any number of them, including none
}

func (b *builtin) parameters() []param {
	fields := strings.Fields(b.params)
	out := make([]param, len(fields))
	for i, f := range fields {
		name, kind, _ := strings.Cut(f, ":")
		p := param{name: name, optional: strings.HasSuffix(kind, "?"), repeated: strings.HasSuffix(kind, "*")}
		p.kind = strings.TrimRight(kind, "?*")
		out[i] = p
	}
	return out
}

// usage shows how to call the function by one of its names.
func (b *builtin) usage(name string) string {
	if b.form != "" {
		return b.form
	}
	var s strings.Builder
	open := 0
	s.WriteString(name + "(")
	for i, p := range b.parameters() {
		sep := ""
		if i > 0 {
			sep = ", "
		}
		switch {
		case p.repeated:
			s.WriteString(sep + p.name + "…")
			continue
		case p.optional:
			s.WriteString("[")
			open++
		}
		s.WriteString(sep + p.name)
	}
	return s.String() + strings.Repeat("]", open) + ")"
}

var registry = struct {
	sync.RWMutex
	byName map[string]*builtin
	list   []*builtin
}{byName: map[string]*builtin{}}

func register(group string, list []builtin) {
	registry.Lock()
	defer registry.Unlock()
	for i := range list {
		b := &list[i]
		b.group = group
		for name := range strings.FieldsSeq(b.name) {
			if registry.byName[name] != nil {
				panic("expr: function " + name + " is registered twice")
			}
			registry.byName[name] = b
		}
		registry.list = append(registry.list, b)
	}
}

func init() {
	register("String", stringFunctions)
	register("String", searchFunctions)
	register("String", regexFunctions)
	register("Numeric", mathFunctions)
	register("Numeric", roundFunctions)
	register("Date and time", timeFunctions)
	register("Date and time", partFunctions)
	register("Date and time", zoneFunctions)
	register("Array, map and JSON", arrayFunctions)
	register("Array, map and JSON", jsonFunctions)
	register("Vector", vectorFunctions)
	register("Encoding", encodingFunctions)
	register("Encoding", encryptionFunctions)
	register("System", systemFunctions)
}

// Functions lists all functions by group and name.
func Functions() []Function {
	registry.RLock()
	defer registry.RUnlock()
	out := make([]Function, len(registry.list))
	for i, b := range registry.list {
		names := strings.Fields(b.name)
		e := examples()[names[0]]
		out[i] = Function{Name: names[0], Aliases: names[1:], Group: b.group, Usage: b.usage(names[0]), Type: e.typ, Doc: b.doc, Example: e.text, Value: e.value}
	}
	slices.SortStableFunc(out, func(a, b Function) int {
		if a.Group != b.Group {
			return strings.Compare(a.Group, b.Group)
		}
		return strings.Compare(a.Name, b.Name)
	})
	return out
}

// aggregates get a better error message than unknown functions.
var aggregates = []string{"AVG", "COUNT", "GROUP_CONCAT", "MAX", "MIN", "STDDEV", "SUM"}

func findFunction(name string) (*builtin, string) {
	registry.RLock()
	defer registry.RUnlock()
	upper := strings.ToUpper(name)
	if b := registry.byName[upper]; b != nil {
		return b, ""
	}
	if slices.Contains(aggregates, upper) {
		return nil, "; a transform sees one row at a time and cannot aggregate"
	}
	switch here := elsewhere[upper]; {
	case strings.ContainsAny(here, "( "):
		return nil, "; write " + here
	case here != "":
		return nil, "; did you mean " + here + "?"
	}
	names := make([]string, 0, len(registry.byName))
	for n := range registry.byName {
		names = append(names, n)
	}
	slices.Sort(names)
	if near := option.Nearest(upper, names); near != "" {
		return nil, "; did you mean " + near + "?"
	}
	return nil, ""
}

// call is a function call that is being compiled. args are converted to the kinds of the parameters; the argument of
// a unit is nil.
type call struct {
	c     *compiler
	def   *builtin
	e     syntax.Expr
	name  string
	exprs []syntax.Expr
	args  []*node
	unit  string // upper case, "" when not given
}

func (c *compiler) call(e *syntax.Call, name string, exprs []syntax.Expr) (*node, error) {
	def, hint := findFunction(name)
	if def == nil || e.Star {
		return nil, at(e, "Unsupported function: %s%s", strings.ToUpper(name), hint)
	}
	params := def.parameters()
	minArgs, maxArgs := 0, len(params)
	for _, p := range params {
		if p.repeated {
			maxArgs = 1 << 16
		} else if !p.optional {
			minArgs++
		}
	}
	if len(exprs) < minArgs || len(exprs) > maxArgs {
		return nil, at(e, "%s has %d arguments; usage: %s", e, len(exprs), def.usage(strings.ToUpper(name)))
	}
	k := &call{c: c, def: def, e: e, name: strings.ToUpper(name), exprs: exprs}
	for i, x := range exprs {
		p := params[min(i, len(params)-1)]
		if p.kind == "unit" {
			var err error
			if k.unit, err = unitOf(x); err != nil {
				return nil, err
			}
			k.args = append(k.args, nil)
			continue
		}
		n, err := c.expr(x)
		if err == nil {
			n, err = c.argument(k, p, i, n)
		}
		if err != nil {
			return nil, err
		}
		k.args = append(k.args, n)
	}
	return def.make(k)
}

// unitOf reads a unit argument: MONTH or 'MONTH'.
func unitOf(x syntax.Expr) (string, error) {
	switch u := x.(type) {
	case *syntax.Text:
		return strings.ToUpper(u.Value), nil
	case *syntax.Column:
		if len(u.Parts) == 1 {
			return strings.ToUpper(u.Parts[0].Text), nil
		}
	}
	return "", at(x, "the unit must be a literal, as in 'MONTH'")
}

// argument converts n to the kind of its parameter.
func (c *compiler) argument(k *call, p param, i int, n *node) (*node, error) {
	e := k.exprs[i]
	null, kind := n.typ.Kind == record.Null, n.typ.Kind
	mistyped := func(expected string) error {
		return at(e, "argument %d (%s) of %s is %s; expected %s", i+1, p.name, k.def.usage(k.name), n.typ, expected)
	}
	number := func(t record.Type) (*node, error) {
		switch {
		case null:
			return c.nullOf(n.at, t), nil
		case !kind.Numeric():
		case t.Kind == record.Double:
			return c.toDouble(e, n), nil
		case t.Kind == record.BigInt && p.kind == "int":
			return c.count(e, n), nil
		default:
			return n, nil
		}
		return nil, mistyped("a number")
	}
	switch p.kind {
	case "text":
		if familyOf(kind) == famArray {
			return nil, mistyped("a text")
		}
		return c.convert(e, n, record.Of(record.String))
	case "string":
		if null || kind == record.String {
			return c.convert(e, n, record.Of(record.String))
		}
		return nil, mistyped("a STRING")
	case "array":
		if !null && kind != record.Array {
			return nil, mistyped("an ARRAY")
		}
	case "vector":
		switch {
		case null:
			return c.nullOf(n.at, record.Of(record.FloatVector)), nil
		case kind != record.FloatVector && kind != record.Float16Vector && kind != record.BFloat16Vector && (kind != record.Array || !n.typ.Elem.Kind.Numeric()):
			return nil, mistyped("a FLOAT_VECTOR or an array of numbers")
		}
	case "bytes":
		if kind == record.Bytes {
			return n, nil
		}
		if familyOf(kind) == famArray {
			return nil, mistyped("a string or BYTES")
		}
		return c.convert(e, n, record.Of(record.String))
	case "int":
		return number(record.Of(record.BigInt))
	case "double":
		return number(record.Of(record.Double))
	case "number":
		if null {
			return number(record.Of(record.Int))
		}
		return number(n.typ)
	case "temporal":
		switch {
		case null:
			return c.nullOf(n.at, record.Of(record.Timestamp)), nil
		case kind.Temporal():
			return c.local(e, n), nil
		case kind == record.String && n.constant():
			if out := c.momentIn(e, n.value.str(0)); out != nil {
				return out, nil
			}
		}
		return nil, mistyped("a DATE, TIME or TIMESTAMP")
	}
	return n, nil
}

// count returns a number as BIGINT for arguments such as lengths. What is beyond its range becomes its limit, which is
// as good there.
func (c *compiler) count(e syntax.Expr, n *node) *node {
	n = n.full()
	if familyOf(n.typ.Kind) == famInt {
		return c.toNumber(e, n, record.Of(record.BigInt))
	}
	return c.rows(e, record.Of(record.BigInt), []*node{c.toDouble(e, n)}, func(r *row) error {
		switch x := math.Round(r.float(0)); {
		case math.IsNaN(x):
			return advice.Errorf("NaN is not a whole number")
		case x >= 1<<63:
			r.setInt(math.MaxInt64)
		case x < -1<<63:
			r.setInt(math.MinInt64)
		default:
			r.setInt(int64(x))
		}
		return nil
	})
}

// given returns the arguments except units.
func (k *call) given() []*node {
	return slices.DeleteFunc(slices.Clone(k.args), func(n *node) bool { return n == nil })
}

func (k *call) has(i int) bool { return i < len(k.args) && k.args[i] != nil }

// rows returns a node computed row by row. It is null where an argument is null.
func (k *call) rows(t record.Kind, set func(r *row) error) (*node, error) {
	return k.typed(record.Of(t), set)
}

func (k *call) typed(t record.Type, set func(r *row) error) (*node, error) {
	if k.def.volatile {
		args := k.given()
		return k.c.raw(k.e, t, func(f *frame, out *vec) { runRows(f, out, args, true, set) }), nil
	}
	return k.c.rows(k.e, t, k.given(), set), nil
}

// loose is rows for a function that handles nulls itself, except in its first argument if first is set.
func (k *call) loose(t record.Kind, first bool, set func(r *row) error) (*node, error) {
	args := k.given()
	return k.c.node(k.e, record.Of(t), args, func(f *frame, out *vec) {
		runRows(f, out, args, false, func(r *row) error {
			if first && r.isNull(0) {
				r.null = true
				return nil
			}
			return set(r)
		})
	}), nil
}

// literal returns the text of a constant argument.
func (k *call) literal(i int) (string, bool) {
	if !k.has(i) || !k.args[i].constant() || k.args[i].isNull() || k.args[i].typ.Kind != record.String {
		return "", false
	}
	return strings.Clone(k.args[i].value.str(0)), true
}

// writtenInt returns the value of a whole number that is written out, possibly with a sign.
func writtenInt(e syntax.Expr) (int, bool) {
	switch x := e.(type) {
	case *syntax.Number:
		n, err := strconv.Atoi(x.Text)
		return n, err == nil
	case *syntax.Paren:
		return writtenInt(x.X)
	case *syntax.Unary:
		n, ok := writtenInt(x.X)
		if x.Op == "-" {
			n = -n
		}
		return n, ok && x.Op != "NOT"
	}
	return 0, false
}

func (k *call) fail(i int, format string, args ...any) error {
	return at(k.exprs[i], "argument %d of %s: %s", i+1, k.name, advice.New(format, args...))
}
