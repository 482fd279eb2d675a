package option

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
)

// common are the keys that every plugin block may have, regardless of its spec.
var common = []string{"plugin_name", "plugin_output", "plugin_input", "result_table_name", "source_table_name", "parallelism"}

// nullChoice is the choice of an Enum that a bare null selects. For other options, null is the same as no value.
const nullChoice = "NULL"

// Parse reads the options of a plugin block. It reports all problems of the block at once. If they are only warnings,
// the Values can be used.
func (s *Spec) Parse(v *conf.Node) (*Values, conf.Diagnostics) {
	if v == nil {
		v = &conf.Node{Kind: conf.Object}
	}
	p := &parser{spec: s, connection: s.ConnectionName(v)}
	owner := s.Kind + " " + s.Name
	if s.Kind == s.Name {
		owner = s.Name
	}
	rules := s.Rules
	partial := s.onlyPerTable(v)
	if partial {
		rules = nil
	}
	out := p.object(v, s.Options, rules, owner, true)
	out.partial = partial && len(s.Rules) > 0
	out.passOnInherited()
	return out, p.problems
}

// passOnInherited gives the options that are Inherited to the objects for single tables.
func (v *Values) passOnInherited() {
	for _, list := range v.options {
		if !list.PerTable || v.given[list.Key] == nil {
			continue
		}
		for _, table := range v.given[list.Key].objects {
			for _, o := range v.options {
				if o.Inherited && v.Given(o.Key) && !table.Given(o.Key) {
					table.given[o.Key] = v.given[o.Key]
				}
			}
		}
	}
}

// onlyPerTable reports whether a block sets options for single tables and none for the others.
func (s *Spec) onlyPerTable(v *conf.Node) bool {
	found := false
	for i := range s.Options {
		switch o := &s.Options[i]; {
		case v.Lookup(o.Key) == nil && !slices.ContainsFunc(o.Aliases, func(old string) bool { return v.Lookup(old) != nil }):
		case o.Inherited:
		case !o.PerTable:
			return false
		default:
			found = true
		}
	}
	return found
}

// Ignored is the label of an unknown option that resembles no known one, and of one whose other name is given too.
const Ignored = "it is ignored"

// none is the label or help of a problem that has none.
var none = &advice.Message{}

type parser struct {
	spec       *Spec
	connection string // the named connection that has yet to supply its options; "" if there is none
	problems   conf.Diagnostics
	path       string // of the block that is being read, such as "schema."; "" for the plugin's own
}

// add reports a problem with the option key of the current block, or with the block if key is "".
func (p *parser) add(pos conf.Pos, key, code string, label, help *advice.Message, format string, args ...any) {
	p.problems.Add(conf.Diagnostic{Code: code, Pos: pos, Plugin: p.spec.id(), Option: strings.TrimSuffix(p.path+key, ".")}.
		Saying(format, args...).Labeled("%s", label).Advise("%s", help))
}

func (p *parser) warn(pos conf.Pos, key, code string, label *advice.Message, format string, args ...any) {
	p.add(pos, key, code, label, none, format, args...)
	p.problems[len(p.problems)-1].Warning = true
}

// id names the plugin as kind/name.
func (s *Spec) id() string { return s.Kind + "/" + s.Name }

func (p *parser) object(v *conf.Node, options []Option, rules []Rule, owner string, top bool) *Values {
	out := &Values{owner: owner, plugin: p.spec.id(), path: p.path, pos: v.Pos, raw: v, options: options, given: map[string]*given{}}
	used := map[*conf.Field]bool{}
	for i := range options {
		o := &options[i]
		f := v.Lookup(o.Key)
		for _, name := range o.Aliases {
			other := v.Lookup(name)
			switch {
			case other == nil:
			case f != nil && o.AnyName && !o.KeyWins:
				p.add(other.KeyPos, o.Key, "CFG-022",
					advice.New("move it into %q", f.Key), none, "%s: %q and %q are two names of one option, allowed only one of them.",
					owner, f.Key, name)
			case f == nil:
				f = other
				if !o.AnyName {
					p.warn(f.KeyPos, o.Key, "CFG-010", advice.New("use %q", o.Key), "option %q is the old name of %q", name, o.Key)
				}
			}
		}
		if f != nil && f.Value.Kind == conf.Null && slices.Contains(o.Choices, nullChoice) {
			used[f] = true
			out.given[o.Key] = &given{field: f, text: nullChoice}
			continue
		}
		if f == nil || f.Value.Kind == conf.Null {
			if f != nil {
				used[f] = true
			}
			continue
		}
		used[f] = true
		g := &given{field: f}
		p.value(g, o, f.Value, owner)
		out.given[o.Key] = g
	}
	for _, u := range p.spec.Unsupported {
		if f := lookupDotted(v, u.Key); f != nil && u.allows(f.Value) {
			used[f] = true
		}
	}
	p.unknown(v, options, used, owner, top)
	if p.connection != "" {
		p.refuseShared(v, options)
		rules = withoutShared(rules, options)
	}
	for _, r := range rules {
		p.rule(out, r, owner, v.Pos)
	}
	for _, g := range out.given {
		g.read.Store(false) // rules do not count, see Unused
	}
	return out
}

// unknown warns about keys that are not options. A nested block counts as known if a dotted option was found in it.
func (p *parser) unknown(v *conf.Node, options []Option, used map[*conf.Field]bool, owner string, top bool) {
	for _, f := range v.Fields {
		isGeneral := slices.Contains(common, f.Key) || (f.Key == ConnectionKey && p.connection != "")
		if used[f] || holdsUsed(f, used) || (top && isGeneral) {
			continue
		}
		if o := find(options, f.Key); o != nil { // both names are given
			p.warn(f.KeyPos, o.Key, "CFG-010", advice.Text(Ignored), "option %q is the old name of %q, which is given too", f.Key, o.Key)
			continue
		}
		label := advice.Text(Ignored)
		if near := Nearest(f.Key, keysOf(options)); near != "" {
			label = advice.New("did you mean %q?", near)
		}
		p.warn(f.KeyPos, "", "CFG-012", label, "unknown option %q for %s", f.Key, owner)
	}
}

func holdsUsed(f *conf.Field, used map[*conf.Field]bool) bool {
	if f.Value.Kind != conf.Object {
		return false
	}
	for _, c := range f.Value.Fields {
		if used[c] || holdsUsed(c, used) {
			return true
		}
	}
	return false
}

func keysOf(options []Option) []string {
	keys := make([]string, len(options))
	for i, o := range options {
		keys[i] = o.Key
	}
	return keys
}

func (p *parser) rule(v *Values, r Rule, owner string, pos conf.Pos) {
	var have, lack []string
	for _, k := range r.keys {
		if v.Given(k) {
			have = append(have, k)
		} else {
			lack = append(lack, k)
		}
	}
	help := advice.New("seikan connectors %s", p.spec.Name).For(advice.Console, "")
	switch r.kind {
	case required:
		if len(lack) > 0 {
			p.add(pos, lack[0], "CFG-020", advice.Text("missing in this block"), help,
				"%s: There are unconfigured options, the options(%s) are required.",
				owner, optionList(lack))
		}
	case oneOf:
		if len(have) == 0 {
			p.add(pos, r.keys[0], "CFG-021", advice.Text("missing in this block"), help,
				"%s: There are unconfigured options, the options(%s) are mutually exclusive, exactly one of them must be given.",
				owner, optionList(r.keys))
		}
		fallthrough
	case atMostOne:
		if len(have) > 1 {
			p.add(v.KeyPos(have[1]), have[1], "CFG-022",
				advice.New("excludes %q", have[0]), help, "%s: the options(%s) are mutually exclusive, allowed only one of them.",
				owner, optionList(have))
		}
	case atLeastOne:
		if len(have) == 0 {
			p.add(pos, r.keys[0], "CFG-021", advice.Text("missing in this block"), help,
				"%s: at least one of the options(%s) is required.", owner, optionList(r.keys))
		}
	case together:
		if len(have) > 0 && len(lack) > 0 {
			p.add(v.KeyPos(have[0]), lack[0], "CFG-023",
				advice.New("needs %s too", quoteJoin(lack)), help, "%s: the options(%s) are bundled, must be present or absent together.",
				owner, optionList(r.keys))
		}
	case requiredIf:
		if slices.ContainsFunc(r.equals, func(e string) bool { return strings.EqualFold(e, v.text(r.when)) }) && len(lack) > 0 {
			at := pos
			if v.Given(r.when) {
				at = v.KeyPos(r.when)
			}
			p.add(at, lack[0], "CFG-024", advice.New("then %s must be given", quoteJoin(lack)), help,
				"%s: There are unconfigured options, the options(%s) are required because ['%s' == %s] is true.",
				owner, optionList(lack), r.when, v.text(r.when))
		}
	}
}

// optionList is quoteJoin for the keys of options.
func optionList(keys []string) *advice.Message {
	list := advice.New("%q", advice.Option(keys[0]))
	for _, key := range keys[1:] {
		list = advice.New("%s, %q", list, advice.Option(key))
	}
	return list
}

func (p *parser) wrong(o *Option, v *conf.Node, owner, expected string, args ...any) {
	p.add(v.Pos, o.Key, "CFG-030", none, o.Message(), "option %q of %s must be %s, not %s",
		advice.Option(o.Key), owner, advice.New(expected, args...), advice.Text(show(v)))
}

func show(v *conf.Node) string {
	switch v.Kind {
	case conf.List:
		return "a list"
	case conf.Object:
		return "a map"
	}
	if len(v.Text) > 60 {
		return strconv.Quote(v.Text[:60] + "…")
	}
	return strconv.Quote(v.Text)
}

func (p *parser) value(g *given, o *Option, v *conf.Node, owner string) {
	switch o.Type {
	case String:
		if v.Scalar() {
			g.text = v.Text
		} else {
			g.text = string(conf.JSON(v))
		}
	case Bool:
		switch {
		case v.Scalar() && strings.EqualFold(v.Text, "true"):
			g.flag = true
		case v.Scalar() && strings.EqualFold(v.Text, "false"):
		default:
			p.wrong(o, v, owner, "true or false")
		}
	case Int, Long:
		p.integer(g, o, v, owner)
	case Double:
		f, err := strconv.ParseFloat(strings.TrimSpace(v.Text), 64)
		if !v.Scalar() || err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
			p.wrong(o, v, owner, "a number")
			return
		}
		p.bounds(o, v, owner, f)
		g.number = f
	case Enum:
		for _, c := range o.Choices {
			if v.Scalar() && strings.EqualFold(c, v.Text) {
				g.text = c
				return
			}
		}
		p.wrong(o, v, owner, "one of %s", strings.Join(o.Choices, ", "))
	case List:
		p.list(g, o, v, owner)
	case Map, Object:
		p.mapping(g, o, v, owner)
	case Objects:
		p.objects(g, o, v, owner)
	case Schema:
		if v.Kind != conf.Object {
			p.wrong(o, v, owner, "a block such as schema { fields { name = type } }")
		}
	}
}

func (p *parser) integer(g *given, o *Option, v *conf.Node, owner string) {
	bits := 64
	if o.Type == Int {
		bits = 32
	}
	n, err := strconv.ParseInt(strings.TrimSpace(v.Text), 10, bits)
	if err != nil || !v.Scalar() {
		// 1.0 and 1e3 are whole numbers, too.
		f, ferr := strconv.ParseFloat(strings.TrimSpace(v.Text), 64)
		if !v.Scalar() || ferr != nil || f != math.Trunc(f) {
			p.wrong(o, v, owner, "a whole number")
			return
		}
		if math.Abs(f) >= math.Ldexp(1, bits-1) {
			p.wrong(o, v, owner, "between %d and %d", int64(math.MinInt64)>>(64-bits), int64(math.MaxInt64)>>(64-bits))
			return
		}
		n = int64(f)
	}
	p.bounds(o, v, owner, float64(n))
	g.whole = n
}

func (p *parser) bounds(o *Option, v *conf.Node, owner string, f float64) {
	if o.Min == o.Max {
		return
	}
	if f < o.Min || (o.Max > o.Min && f > o.Max) {
		expected := advice.New("at least %s", plain(o.Min))
		if o.Max > o.Min {
			expected = advice.New("between %s and %s", plain(o.Min), plain(o.Max))
		}
		p.wrong(o, v, owner, "%s", expected)
	}
}

// plain formats a number without an exponent.
func plain(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

func (p *parser) list(g *given, o *Option, v *conf.Node, owner string) {
	if v.Kind == conf.Object {
		p.wrong(o, v, owner, "a list")
		return
	}
	if v.Scalar() {
		text := strings.TrimSpace(v.Text)
		if strings.HasPrefix(text, "[") {
			inner, err := conf.ParseJSON(v.Pos.File, []byte(text))
			if err == nil && inner.Kind == conf.List {
				moveTo(inner, v.Pos)
				v = inner
			} else if elements, ok := TextList(text); ok { // as passed on a command line, where quotes get lost
				g.list = elements
				return
			} else {
				p.wrong(o, v, owner, "a list")
				return
			}
		} else {
			for _, part := range strings.Split(v.Text, ",") {
				g.list = append(g.list, strings.TrimSpace(part))
			}
			if len(g.list) > 1 {
				p.warn(v.Pos, o.Key, "CFG-011", advice.Text("write [a, b]"), "option %q of %s is a string; it is split at its commas",
					o.Key, owner)
			}
			return
		}
	}
	for _, item := range v.Items {
		if item.Scalar() {
			g.list = append(g.list, item.Text)
		} else {
			g.list = append(g.list, string(conf.JSON(item)))
		}
	}
}

func (p *parser) mapping(g *given, o *Option, v *conf.Node, owner string) {
	v = Inline(v, conf.Object)
	if v.Kind != conf.Object {
		p.wrong(o, v, owner, "a map such as { key = value }")
		return
	}
	g.tree = v
	if o.Type == Object {
		g.object = p.nested(o, v, o.Key+" of "+owner)
	}
}

func (p *parser) objects(g *given, o *Option, v *conf.Node, owner string) {
	v = Inline(v, conf.List)
	if v.Kind == conf.Object { // a single object without the brackets
		v = &conf.Node{Kind: conf.List, Items: []*conf.Node{v}, Pos: v.Pos}
	}
	if v.Kind != conf.List {
		p.wrong(o, v, owner, "a list of maps such as [ { key = value } ]")
		return
	}
	g.tree = v
	for i, item := range v.Items {
		item = Inline(item, conf.Object)
		if item.Kind != conf.Object {
			p.wrong(o, item, owner, "a map such as { key = value }")
			continue
		}
		g.objects = append(g.objects, p.nested(o, item, fmt.Sprintf("%s[%d] of %s", o.Key, i, owner)))
	}
}

// nested reads a block inside an option.
func (p *parser) nested(o *Option, v *conf.Node, owner string) *Values {
	outside := p.path
	p.path += o.Key + "."
	defer func() { p.path = outside }()
	return p.object(v, o.Fields, o.Rules, owner, false)
}

// Inline parses a string that contains a list or map in JSON, or in HOCON, as passed on a command line.
func Inline(v *conf.Node, want conf.Kind) *conf.Node {
	if v.Kind != conf.String {
		return v
	}
	tree, err := conf.ParseJSON(v.Pos.File, []byte(v.Text))
	if text := strings.TrimSpace(v.Text); err != nil && text != "" && strings.Contains("{[", text[:1]) {
		tree, err = conf.Parse(v.Pos.File, []byte(text), conf.Options{})
	}
	if err != nil || tree.Kind != want {
		return v
	}
	moveTo(tree, v.Pos)
	return tree
}

// moveTo sets all positions in a tree that was parsed from a string to the position of that string.
func moveTo(v *conf.Node, pos conf.Pos) {
	v.Pos = pos
	for _, i := range v.Items {
		moveTo(i, pos)
	}
	for _, f := range v.Fields {
		f.KeyPos = pos
		moveTo(f.Value, pos)
	}
}
