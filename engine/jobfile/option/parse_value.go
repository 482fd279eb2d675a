package option

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
)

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
			for part := range strings.SplitSeq(v.Text, ",") {
				g.list = append(g.list, strings.TrimSpace(part))
			}
			if len(g.list) > 1 {
				p.note(v.Pos, o.Key, "CFG-011", advice.Text("write [a, b]"), "option %q of %s is a string; it is split at its commas",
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
	if v.Kind != conf.String || !strings.ContainsAny(v.Text, "{[") {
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
