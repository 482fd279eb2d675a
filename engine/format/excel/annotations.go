package excel

import (
	"io"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// annotations are what the cells of a sheet have besides their values and formats.
type annotations struct {
	hasComments bool
	links       map[string]string // the targets of links, by their bareLink
}

// addLink adds a link to a place at an address. Without an address, it only leads to other cells.
func (a *annotations) addLink(address, place string) {
	if address == "" || address[0] == '#' {
		return
	}
	if place != "" {
		address += "#" + place
	}
	if a.links == nil {
		a.links = map[string]string{}
	}
	a.links[bareLink(address)] = address
}

// schemes matches the beginnings of an address that people leave out.
const schemes = `mailto:|tel:|file:|ftp://|https?://`

var (
	cellReference = lazyregexp.New(`^(.*!)?(\$?[A-Z]+\$?\d+|R[\d[\]-]*C[\d[\]-]*)$|^[\pL\d_.]*\[.*\]$`)
	quotedScheme  = lazyregexp.New(`^"(?i:` + schemes + `)"\s*&\s*`)
	leadingScheme = lazyregexp.New(`^(` + schemes + `)?/*`)
	quotedText    = lazyregexp.New(`^"([^"]|"")*"$`)
)

// addFormula adds the link of a formula that shows a label in place of its target, unless the target is the value of a cell.
func (a *annotations) addFormula(formula string) {
	_, arguments, isLink := strings.Cut(formula, "HYPERLINK(")
	target, rest, hasLabel := firstArgument(arguments)
	isLabel := strings.HasPrefix(strings.TrimSpace(rest), target+")")
	switch {
	case !isLink, !hasLabel, isLabel, strings.HasPrefix(target, `"#`):
	case quotedText.MatchString(target):
		a.addLink(strings.ReplaceAll(target[1:len(target)-1], `""`, `"`), "")
	case !cellReference.MatchString(quotedScheme.ReplaceAllString(target, "")):
		a.addLink(target, "")
	}
}

// firstArgument returns that of a function if another one follows. text begins after the parenthesis.
func firstArgument(text string) (argument, rest string, isFollowed bool) {
	depth, quoted := 0, false
	for i := 0; i < len(text) && depth >= 0; i++ {
		switch c := text[i]; {
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '(', c == '[':
			depth++
		case c == ')', c == ']':
			depth--
		case c == ',' && depth == 0:
			return strings.TrimSpace(text[:i]), text[i+1:], true
		}
	}
	return "", "", false
}

// annotations returns those of the worksheet in a part.
func (b *xlsx) annotations(part string) (found annotations, err error) {
	var list []relation
	if b.entry(relationsOf(part)) != nil {
		if list, err = b.relations(part); err != nil {
			return found, err
		}
	}
	addresses := map[string]string{}
	for _, r := range list {
		switch path.Base(r.Type) {
		case "comments", "threadedComment":
			return annotations{hasComments: true}, nil
		case "hyperlink":
			addresses[r.ID] = r.Target
		}
	}
	if len(addresses) == 0 {
		if hasLinks, err := b.mentions(part, "HYPERLINK("); !hasLinks {
			return found, err
		}
	}
	err = b.addLinks(&found, part, addresses)
	return found, err
}

// addLinks adds the links of a worksheet. addresses has the targets of its relationships.
func (b *xlsx) addLinks(to *annotations, part string, addresses map[string]string) error {
	in, err := b.open(part)
	if err != nil {
		return err
	}
	defer in.Close()
	p := newParser(in)
	for inFormula := false; ; {
		kind, err := p.next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if kind == startTag && string(p.name) == "hyperlink" {
			to.addLink(addresses[p.attribute("id")], p.attribute("location"))
		}
		if kind == charData && inFormula {
			formula, err := p.appendChars(nil)
			if err != nil {
				return err
			}
			to.addFormula(string(formula))
		}
		inFormula = kind == startTag && string(p.name) == "f"
	}
}

// bareLink returns an address without what a spreadsheet adds when it makes a link of a cell's text.
func bareLink(address string) string {
	if unescaped, err := url.PathUnescape(address); err == nil {
		address = unescaped
	}
	address = strings.ToLower(strings.TrimSpace(strings.ReplaceAll(address, `\`, "/")))
	address = address[len(leadingScheme.FindString(address)):]
	return strings.TrimSuffix(withoutEmptyPath.Replace(address), "/")
}

var withoutEmptyPath = strings.NewReplacer("/?", "?", "/#", "#")

// unreadAnnotation describes an annotation of a sheet whose content no cell shows. It returns "" if there is none.
func (b *book) unreadAnnotation(from *sheet) (string, error) {
	found, err := from.annotations()
	if err != nil {
		return "", err
	}
	if found.hasComments {
		return "comments", nil
	}
	if err := b.dropShownLinks(from, found.links); err != nil || len(found.links) == 0 {
		return "", err
	}
	target := slices.Min(slices.Collect(maps.Values(found.links)))
	withoutQuery, _, _ := strings.Cut(target, "?") // which may have a token
	return "a link to " + withoutQuery, nil
}

// dropShownLinks removes the links whose target is the text of a cell, or a word in it.
func (b *book) dropShownLinks(from *sheet, links map[string]string) error {
	if len(links) == 0 {
		return nil
	}
	rows, err := from.open()
	if err != nil {
		return err
	}
	defer rows.Close()
	s := &scanner{book: b, sheet: from, rows: rows, row: row{all: true}}
	for len(links) > 0 {
		if err := rows.next(&s.row); err == io.EOF {
			break
		} else if err != nil {
			return err
		}
		for _, text := range s.texts() {
			delete(links, bareLink(text))
			for word := range strings.FieldsSeq(text) {
				if strings.ContainsAny(word, "./@") {
					delete(links, bareLink(strings.Trim(word, `()<>".,;`)))
				}
			}
		}
	}
	return b.texts.err
}

// noteAnnotations adds a difference if the sheet that is read has annotations, and the options ask for that.
func (r *reading) noteAnnotations(f plugin.File, b *book, l *layout) error {
	if !r.reportsAnnotations {
		return nil
	}
	unread, err := b.unreadAnnotation(l.sheet)
	if unread != "" {
		l.Differ(report.Difference{Code: report.InputSkipped, Cause: "the comments and link targets of cells are not read",
			Remedy:  plugin.AcceptOmitted,
			Example: f.Name() + " has " + unread})
	}
	return err
}
