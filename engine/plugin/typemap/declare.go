package typemap

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

var placeholder = lazyregexp.New(`\{[a-z]+\}`)

// Rule returns the rule that applies to a column, or false if the system has no type for it. native is
// plugin.Job.NativeTypes.
func (t *Table) Rule(c record.Column, native bool) (Rule, bool) {
	if t.PlainVectors {
		c.Type = fit.Plain(c.Type)
	}
	for _, r := range t.Rules {
		matches := slices.Contains(r.Kinds, c.Type.Kind) && (r.Content == "" || r.Content == c.Content)
		if matches && (native || !r.Native) && (r.If.Holds == nil || r.If.Holds(c)) {
			return r, true
		}
	}
	return Rule{}, false
}

// Declare returns the type of a new column. It does not consider Column.Sink. native is plugin.Job.NativeTypes.
func (t *Table) Declare(c record.Column, native bool) (string, error) {
	r, found := t.Rule(c, native)
	if !found {
		return "", advice.Errorf("column %s: %s has no type for %s; exclude the column or convert it to text %s",
			advice.Column(c.Name), advice.Plain(t.System), advice.Plain(c.Type), fit.InTransform)
	}
	if r.Spell != nil {
		return r.Spell(c), nil
	}
	if !strings.Contains(r.Creates, "{") {
		return r.Creates, nil
	}
	var failure error
	declared := placeholder.ReplaceAllStringFunc(r.Creates, func(name string) string {
		text, err := t.expand(name, c, native)
		failure = cmp.Or(failure, err)
		return text
	})
	return declared, failure
}

// expand returns the text for a placeholder of Rule.Creates.
func (t *Table) expand(name string, c record.Column, native bool) (string, error) {
	typ := fit.Plain(c.Type)
	switch name {
	case "{p}":
		return strconv.Itoa(typ.Precision), nil
	case "{s}":
		return strconv.Itoa(typ.Scale), nil
	case "{digits}":
		return strconv.Itoa(cmp.Or(typ.Scale, 6)), nil
	case "{length}":
		return strconv.FormatInt(*c.Length, 10), nil
	case "{key}":
		return t.declarePart(c, record.Column{Type: *typ.Key, NotNull: true}, native)
	case "{element}":
		return t.declarePart(c, record.Column{Type: *typ.Elem, Meaning: record.Meaning{Content: c.Content}}, native)
	case "{fields}":
		return t.declareFields(c, native)
	}
	return "", fmt.Errorf("the types of %s have the unknown placeholder %s", t.System, name)
}

func (t *Table) declareFields(c record.Column, native bool) (string, error) {
	var fields []string
	for _, f := range c.Type.Fields {
		declared, err := t.declarePart(c, record.Column{Name: f.Name, Type: f.Type}, native)
		if err != nil {
			return "", err
		}
		fields = append(fields, declared)
	}
	return strings.Join(fields, ", "), nil
}

func (t *Table) declarePart(whole, part record.Column, native bool) (string, error) {
	named := part
	named.Name = whole.Name // for errors
	declared, err := t.Declare(named, native)
	if err != nil || t.Part == nil {
		return declared, err
	}
	return t.Part(part, declared), nil
}
