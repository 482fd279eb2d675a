package conf

import (
	"fmt"
	"slices"
	"strings"
)

// Limits for substitutions. Without them, nested ones could grow exponentially.
const (
	maxSubstDepth = 256      // nested substitutions
	maxSubstSteps = 1 << 20  // values copied or visited by substitutions
	maxSubstText  = 64 << 20 // bytes of joined text
)

// resolver turns nodes into values.
//
// A key is evaluated when it is first needed, so the order of the file does not matter. If a value refers to its own
// key, it gets the key's previous value (path = ${path}":/b"). If there is none, that is a cycle.
type resolver struct {
	root   *rawObject
	lookup func(string) (string, bool)
	refers func(string) // may be nil
	log    *log

	active    map[*rawNode]int // being evaluated, with the length of trail at the start
	resolving map[*rawNode]bool
	trail     []*rawNode // substitutions being resolved, outermost first
	blamed    map[*rawNode]bool
	steps     int
	text      int
	depth     int
}

func resolve(root *rawNode, opts Options, log *log) *Node {
	r := &resolver{root: root.object, lookup: opts.Lookup, refers: opts.Refers, log: log,
		active: map[*rawNode]int{}, resolving: map[*rawNode]bool{}, blamed: map[*rawNode]bool{}}
	if r.root == nil {
		r.root = newObject()
	}
	v := r.node(root)
	if !opts.PluginSections || v == nil {
		return v
	}
	for _, f := range v.Fields {
		if slices.Contains(sections, f.Key) && f.Value.Kind == Object {
			f.Value = r.section(f.Value)
		}
	}
	return v
}

func (r *resolver) fail(p Diagnostic) {
	if len(r.log.problems) < maxProblems {
		r.log.problems.Add(p)
	}
}

// exhausted counts a step and reports whether the limit is exceeded.
func (r *resolver) exhausted(pos Pos) bool {
	if r.log.stopped {
		return true
	}
	if len(r.trail) > 0 {
		r.steps++
	}
	if r.steps > maxSubstSteps || r.text > maxSubstText || len(r.trail) > maxSubstDepth || r.depth > 2*(maxDepth+maxSubstDepth) {
		if len(r.trail) > 0 {
			pos = r.trail[0].pos
		}
		r.fail(Diagnostic{Code: codeLimit, Pos: pos, Message: "substitutions exceed the size limit",
			Help: fmt.Sprintf("at most %d values, %d MiB of text and %d levels", maxSubstSteps, maxSubstText>>20, maxSubstDepth)})
		r.log.stopped = true
	}
	return r.log.stopped
}

// stack evaluates the values assigned to a key, first to last. nil means undefined.
func (r *resolver) stack(stack []*rawNode) *Node {
	var v *Node
	for i, n := range slices.Backward(stack) {
		if n.more {
			return r.overlay(r.append(stack[:i], n), v)
		}
		below := r.node(n)
		if below == nil {
			continue
		}
		v = r.overlay(below, v)
		if v.Kind != Object || n.kind == scalarNode || n.kind == listNode {
			break
		}
	}
	return v
}

// overlay puts high, which may be nil, on top of low: objects are merged, any other value hides low.
func (r *resolver) overlay(low, high *Node) *Node {
	if high == nil || low == nil {
		if high == nil {
			return low
		}
		return high
	}
	if low.Kind != Object || high.Kind != Object {
		return high
	}
	r.steps += len(high.Fields)
	index := make(map[string]*Field, len(low.Fields))
	for _, f := range low.Fields {
		index[f.Key] = f
	}
	for _, f := range high.Fields {
		if old := index[f.Key]; old != nil {
			old.Value, old.KeyPos = r.overlay(old.Value, f.Value), f.KeyPos
		} else {
			low.Fields = append(low.Fields, f)
		}
	}
	low.Pos = high.Pos
	return low
}

// append evaluates key += n, where before are the previous values of the key.
func (r *resolver) append(before []*rawNode, n *rawNode) *Node {
	adds := []*rawNode{n}
	for len(before) > 0 && before[len(before)-1].more {
		adds = append(adds, before[len(before)-1])
		before = before[:len(before)-1]
	}
	v := r.stack(before)
	if v == nil {
		v = &Node{Kind: List, Pos: n.pos}
	}
	if v.Kind != List {
		r.fail(Diagnostic{Code: codeSubstitution, Pos: n.pos, Message: "+= needs a list to add to, and the key has another value", Label: "cannot be added"})
		return v
	}
	for _, add := range slices.Backward(adds) {
		r.active[add] = len(r.trail)
		for _, item := range add.items {
			if e := r.node(item); e != nil {
				v.Items = append(v.Items, e)
			}
		}
		delete(r.active, add)
	}
	return v
}

// node evaluates n. nil means undefined.
func (r *resolver) node(n *rawNode) *Node {
	if r.exhausted(n.pos) {
		return nil
	}
	r.depth++
	defer func() { r.depth-- }()
	if n.kind != objectNode && n.kind != scalarNode {
		if _, ok := r.active[n]; !ok {
			r.active[n] = len(r.trail)
			defer delete(r.active, n)
		}
	}
	switch n.kind {
	case listNode:
		v := &Node{Kind: List, Pos: n.pos, Items: make([]*Node, 0, len(n.items))}
		for _, item := range n.items {
			if e := r.node(item); e != nil {
				v.Items = append(v.Items, e)
			}
		}
		return v
	case objectNode:
		v := &Node{Kind: Object, Pos: n.pos, Fields: make([]*Field, 0, len(n.object.slots))}
		for _, s := range n.object.slots {
			if e := r.stack(s.stack); e != nil {
				v.Fields = append(v.Fields, &Field{Key: s.key, KeyPos: s.keyPos, Value: e})
			}
		}
		return v
	case substNode:
		return r.substitute(n)
	case concatNode:
		return r.concat(n)
	case pluginNode:
		if v := r.node(n.items[0]); v != nil {
			return r.plugin(n.text, n.pos, v)
		}
		return nil
	}
	if len(r.trail) > 0 {
		r.text += len(n.text)
	}
	return &Node{Kind: n.scalar, Text: n.text, Quoted: n.quoted, Pos: n.pos}
}

// substitute evaluates ${…}.
func (r *resolver) substitute(n *rawNode) *Node {
	if r.resolving[n] { // an object that contains itself
		if !n.optional {
			r.blame(n, r.trail[slices.Index(r.trail, n):])
		}
		return nil
	}
	if r.refers != nil {
		for _, key := range n.path {
			r.refers(key)
		}
	}
	r.resolving[n] = true
	r.trail = append(r.trail, n)
	v, cycle := r.target(n)
	trail := r.trail
	r.trail = r.trail[:len(r.trail)-1]
	delete(r.resolving, n)
	switch {
	case v != nil:
		return v
	case r.log.stopped:
		return nil
	case cycle != nil && !n.optional:
		r.blame(n, trail[*cycle:])
		return nil
	}
	if n.optional && !n.keep {
		return nil
	}
	return &Node{Kind: String, Text: n.text, Pos: n.pos}
}

// scopes returns the objects in which to look up n's path. For an included file, the object that contains the include
// comes first.
func (r *resolver) scopes(n *rawNode) []*rawObject {
	if n.scope == nil || n.scope == r.root {
		return []*rawObject{r.root}
	}
	return []*rawObject{n.scope, r.root}
}

// target looks up n's path in the configuration and then outside it. If nothing is found because of a cycle, cycle
// is the index in the trail where the cycle starts.
func (r *resolver) target(n *rawNode) (v *Node, cycle *int) {
	if len(n.path) == 1 && (n.path[0] == "env" || slices.Contains(sections, n.path[0])) {
		if v := r.outside(n); v != nil || n.keep { // ${env} and ${env:NAME} mean a variable, not the section of a job file
			return v, nil
		}
	}
	for _, scope := range r.scopes(n) {
		found := r.find(scope, n.path)
		r.steps += len(found) / 16
		for i, below := range found { // the lowest value being evaluated: the result is below it
			if at, ok := r.active[below]; ok {
				found, cycle = found[:i], &at
				break
			}
		}
		if v := r.stack(found); v != nil {
			return v, nil
		}
	}
	return r.outside(n), cycle
}

// outside looks up n's path outside the configuration.
func (r *resolver) outside(n *rawNode) *Node {
	if len(n.path) > 1 || r.lookup == nil {
		return nil
	}
	text, ok := r.lookup(n.path[0])
	if !ok {
		return nil
	}
	r.text += len(text)
	return &Node{Kind: String, Text: text, Pos: n.pos}
}

// find returns the values assigned to the key at path, first to last.
func (r *resolver) find(from *rawObject, path []string) []*rawNode {
	s := from.index[path[0]]
	if s == nil {
		return nil
	}
	stack := s.stack
	for _, key := range path[1:] {
		stack = r.child(stack, key)
	}
	return stack
}

// child returns the values assigned to key in the objects of stack. It evaluates as little as possible, because
// entries of the same object may refer to each other.
func (r *resolver) child(stack []*rawNode, key string) []*rawNode {
	for i, n := range stack {
		if r.busy(n) {
			stack = stack[:i]
			break
		}
	}
	var out []*rawNode
	for _, n := range stack {
		if r.exhausted(n.pos) {
			return nil
		}
		switch n.kind {
		case objectNode:
			if s := n.object.index[key]; s != nil {
				out = append(out, s.stack...)
			}
		case substNode:
			r.resolving[n] = true
			r.trail = append(r.trail, n)
			var found []*rawNode
			for _, scope := range r.scopes(n) {
				found = r.find(scope, n.path)
				if len(found) > 0 {
					break
				}
			}
			out = append(out, r.child(found, key)...)
			r.trail = r.trail[:len(r.trail)-1]
			delete(r.resolving, n)
		case concatNode:
			out = append(out, r.child(n.items, key)...)
		default:
			if !n.blank {
				out = nil
			}
		}
	}
	return out
}

// busy reports whether n, or a part of it, is a substitution that is being resolved.
func (r *resolver) busy(n *rawNode) bool {
	return r.resolving[n] || (n.kind == concatNode && slices.ContainsFunc(n.items, r.busy))
}

// blame reports a cycle of substitutions once, not for each of them.
func (r *resolver) blame(n *rawNode, ring []*rawNode) {
	var names []string
	known := false
	for _, s := range ring {
		known = known || r.blamed[s]
		r.blamed[s] = true
		names = append(names, s.text)
	}
	if known {
		return
	}
	r.fail(Diagnostic{Code: codeSubstitution, Pos: n.pos, Label: "ends where it began", Help: "give one of these keys its own value"}.
		Saying("substitutions depend on each other: %s", strings.Join(append(names, names[0]), " → ")))
}

// concat joins the parts of a value.
func (r *resolver) concat(n *rawNode) *Node {
	var texts, structures []*Node // all parts, and those that are not text
	defined := false
	for _, item := range n.items {
		v := r.node(item)
		if v == nil {
			continue
		}
		defined = defined || !item.blank
		if !v.Scalar() {
			structures = append(structures, v)
		}
		if !item.blank || len(structures) == 0 {
			texts = append(texts, v)
		}
	}
	switch {
	case !defined:
		return nil
	case len(structures) == 0:
		return r.join(texts, n.pos)
	}
	var out *Node
	for _, v := range texts {
		if v.Scalar() && !v.Quoted && strings.TrimSpace(v.Text) == "" {
			continue // white space between objects or lists
		}
		if out != nil && n.section && v.Kind != out.Kind { // plugin blocks joined with a list of blocks
			out, v = r.section(out), r.section(v)
		}
		switch {
		case out == nil:
			out = v
		case out.Kind == List && v.Kind == List:
			out.Items = append(out.Items, v.Items...)
		case out.Kind == Object && v.Kind == Object:
			out = r.overlay(out, v)
		default:
			r.fail(Diagnostic{Code: codeSubstitution, Pos: n.pos, Message: fmt.Sprintf("%s cannot be joined to %s", v.Kind, out.Kind),
				Help: "only text joins text, objects join objects and lists join lists"})
			return out
		}
	}
	return out
}

// join concatenates scalars. A single one keeps its kind.
func (r *resolver) join(parts []*Node, pos Pos) *Node {
	if len(parts) == 1 {
		return parts[0]
	}
	var b strings.Builder
	out := &Node{Kind: String, Pos: pos}
	for _, p := range parts {
		r.text += len(p.Text)
		if r.exhausted(pos) {
			return nil
		}
		b.WriteString(p.Text)
		out.Quoted = out.Quoted || p.Quoted
	}
	out.Text = b.String()
	return out
}

// section turns an object of plugin blocks into their list.
func (r *resolver) section(v *Node) *Node {
	if v.Kind != Object {
		return v
	}
	list := &Node{Kind: List, Pos: v.Pos, Items: make([]*Node, 0, len(v.Fields))}
	for _, f := range v.Fields {
		list.Items = append(list.Items, r.plugin(f.Key, f.KeyPos, f.Value))
	}
	return list
}

// plugin makes an element of a plugin section: v with plugin_name as its first entry.
func (r *resolver) plugin(name string, keyPos Pos, v *Node) *Node {
	if v.Kind != Object {
		r.fail(Diagnostic{Code: codeSection, Pos: keyPos, Label: "expected a block { … } after a plugin's name",
			Help: "source, transform and sink hold plugins only; their options belong inside the plugin's block"}.
			Saying("%q is not a plugin", name))
		return v
	}
	if v.Get(pluginName) == nil {
		named := &Field{Key: pluginName, KeyPos: keyPos, Value: &Node{Kind: String, Text: name, Pos: keyPos}}
		v.Fields = append([]*Field{named}, v.Fields...)
	}
	return v
}
