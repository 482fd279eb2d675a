package conf

import (
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
)

// value reads a value: one part, or several parts on one line that are joined. section says that an object is the
// content of a plugin section, fresh that the value does not start on the same line as its key. It returns nil after
// reporting a problem.
func (p *parser) value(section, fresh bool) *rawNode {
	var parts []*rawNode
	start, end := p.mark(), p.mark()
	for {
		before := p.mark()
		gap := p.blanks()
		r := p.peek()
		if r == eof || r == '\n' || r == ',' || r == '}' || r == ']' || p.comment() {
			break
		}
		if fresh && strings.ContainsRune("=:{", r) && len(parts) > 0 && onlyScalars(parts) {
			break // this is the next entry; the caller reports the missing value
		}
		if gap != "" && len(parts) > 0 {
			parts = append(parts, &rawNode{kind: scalarNode, pos: p.since(before), scalar: String, text: gap, blank: true})
		}
		n := p.part(section, len(parts) > 0)
		if n == nil {
			return nil
		}
		parts = append(parts, n)
		end = p.mark()
	}
	if len(parts) == 0 {
		p.fail(Diagnostic{Code: codeSyntax, Pos: p.here(), Label: "expected a value"}.
			Saying("unexpected %s", advice.Text(p.token())))
		return nil
	}
	here := p.mark()
	p.reset(end)
	pos := p.since(start)
	p.reset(here)
	return p.concat(parts, pos, section)
}

func onlyScalars(parts []*rawNode) bool {
	return !slices.ContainsFunc(parts, func(n *rawNode) bool { return n.kind != scalarNode })
}

// part reads one part of a value.
func (p *parser) part(section, after bool) *rawNode {
	start := p.mark()
	switch r := p.peek(); {
	case r == '"':
		text := p.quoted(true)
		return &rawNode{kind: scalarNode, pos: p.since(start), scalar: String, text: text, quoted: true}
	case r == '[':
		return p.list()
	case r == '{':
		opened := p.here()
		p.next()
		if section {
			n := &rawNode{kind: listNode, pos: opened, section: true}
			p.entries(&body{place: plugins, list: n}, opened, true)
			return n
		}
		o := newObject()
		p.entries(&body{place: inside, object: o}, opened, true)
		return &rawNode{kind: objectNode, pos: opened, object: o}
	case p.has("${"):
		return p.substitution()
	case strings.ContainsRune(reserved, r):
		problem := Diagnostic{Code: codeSyntax, Pos: p.here(), Label: "must be quoted",
			Help: `put the whole value in double quotes, as in "a:b"`}.
			Saying("unexpected %s in a value", advice.Text(p.token()))
		if r == '=' && after {
			problem.Help = "a new line or a comma must separate two entries; or put the whole value in double quotes"
		}
		p.fail(problem)
		return nil
	}
	text := p.unquoted(false)
	return plain(text, p.since(start))
}

// list reads [ … ].
func (p *parser) list() *rawNode {
	n := &rawNode{kind: listNode, pos: p.here()}
	p.next()
	p.enter(n.pos)
	defer p.leave()
	for {
		p.space()
		switch r := p.peek(); r {
		case ']':
			p.next()
			return n
		case eof, '}':
			p.fail(Diagnostic{Code: codeSyntax, Pos: n.pos, Message: `"[" is never closed`, Label: "expected a ] further down"})
			return n
		case ',':
			p.fail(Diagnostic{Code: codeSyntax, Pos: p.here(), Message: `unexpected ","`, Label: "expected a value"})
			p.next()
			continue
		}
		if item := p.value(false, false); item != nil {
			n.items = append(n.items, item)
		} else {
			p.recover()
		}
		p.separator()
	}
}

// substitution reads ${path}, ${?path} or ${name:default}.
func (p *parser) substitution() *rawNode {
	start := p.mark()
	p.take("${")
	n := &rawNode{kind: substNode, optional: p.take("?"), scope: p.scope}
	path, ok := p.substPath()
	if !ok {
		return nil
	}
	for _, e := range path {
		n.path = append(n.path, e.name)
	}
	text := p.raw(start)
	if p.take(":") {
		n.keep = true
		from := p.off
		for depth := 0; ; p.next() { // the default may be another ${name}
			r := p.peek()
			if r == '\n' || r == eof || (r == '}' && depth == 0) {
				break
			}
			if p.has("${") {
				depth++
			} else if r == '}' {
				depth--
			}
		}
		def := strings.TrimSpace(string(p.text[from:p.off]))
		if len(def) > 1 && def[0] == '"' && def[len(def)-1] == '"' {
			def = def[1 : len(def)-1]
		}
		text += ":" + def
	}
	if !p.take("}") {
		p.fail(Diagnostic{Code: codeSyntax, Pos: p.since(start), Message: `"${" is not closed on its line`, Label: "expected }"})
		return nil
	}
	n.text, n.pos = text+"}", p.since(start)
	if n.optional {
		n.text = "${" + strings.TrimPrefix(n.text, "${?")
	}
	return n
}

func (p *parser) raw(from mark) string { return strings.TrimSpace(string(p.text[from.off:p.off])) }

// substPath reads the path in ${…}, which may hold any character but : and }.
func (p *parser) substPath() ([]element, bool) {
	var path []element
	for {
		p.blanks()
		start := p.mark()
		var name string
		for {
			r := p.peek()
			if r == '"' {
				name += p.quoted(false)
				continue
			}
			if r == '}' || r == ':' || r == '\n' || r == eof || p.has("->") {
				break
			}
			name += string(p.next())
		}
		name = strings.TrimSpace(name)
		if name == "" {
			p.fail(Diagnostic{Code: codeSyntax, Pos: p.here(), Message: "a substitution names no key", Help: "write ${key}, or ${outer -> key} for a key inside another"})
			return nil, false
		}
		path = append(path, element{name, p.since(start)})
		if !p.take("->") {
			return path, true
		}
	}
}

// concat makes one node of parts. Parts without substitutions are joined right away.
func (p *parser) concat(parts []*rawNode, pos Pos, section bool) *rawNode {
	if len(parts) == 1 {
		parts[0].section = parts[0].section || section
		return parts[0]
	}
	var texts, structures, substs int
	for _, n := range parts {
		switch {
		case n.kind == substNode:
			substs++
		case n.kind != scalarNode:
			structures++
		case !n.blank:
			texts++
		}
	}
	if structures > 0 && texts > 0 {
		for i, n := range parts[1:] {
			if (n.kind == scalarNode && !n.blank) || parts[i].kind == scalarNode {
				p.fail(Diagnostic{Code: codeSyntax, Pos: n.pos, Message: "text cannot be joined to an object or a list",
					Label: "expected a comma or a new line before this"})
				return nil
			}
		}
	}
	if substs == 0 && structures == 0 {
		return joinText(parts, pos)
	}
	return &rawNode{kind: concatNode, pos: pos, items: parts, section: section}
}
