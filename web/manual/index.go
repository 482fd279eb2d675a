package manual

import (
	"slices"
	"strings"
	"sync"

	"seikan/engine/foundation/lazyregexp"
)

// entry is a section prepared for the search.
type entry struct {
	page     *Page
	section  Section
	title    stems
	context  stems // the headings above it; for the beginning of a page, what the index says about the page
	text     stems
	passages []passage
}

// passage is a paragraph, an item of a list, a row of a table or a line of code.
type passage struct {
	text  string // without markup
	stems stems
	code  bool
}

var entries = sync.OnceValue(func() []entry {
	var out []entry
	for _, p := range Pages() {
		var headings []string // from the page's title down to the section's
		for _, s := range p.Sections {
			headings = headings[:min(len(headings), s.Level-1)]
			e := entry{page: &p, section: s, title: stemsOf(s.Title), context: stemsOf(p.Name + " " + strings.Join(headings, " ")), passages: passagesOf(s.text)}
			headings = append(headings, s.Title)
			if s.Level == 1 {
				about := passagesOf(p.Question + p.systems)
				e.passages = append(e.passages, about...)
				e.context += stemsOf(p.Title) + joined(about)
			}
			e.text = joined(e.passages)
			out = append(out, e)
		}
	}
	return out
})

func joined(passages []passage) stems {
	var b strings.Builder
	for _, p := range passages {
		b.WriteString(string(p.stems) + "\n") // a phrase ends with its passage
	}
	return stems(b.String())
}

var (
	linkOrComment = lazyregexp.New(`!\[[^\]]*\]\([^)]*\)|\[([^\]]*)\]\([^)]*\)|<!--.*?-->`)
	emphasis      = strings.NewReplacer("**", "", "`", "")
)

func passagesOf(text string) []passage {
	var out []passage
	continues := false // the last passage may have another line
	eachLine(text, func(line string, code bool) string {
		line = strings.TrimSpace(line)
		row := !code && strings.HasPrefix(line, "|")
		empty := strings.Trim(line, "|:- ") == "" || strings.HasPrefix(line, "```")
		marker := listMarker.FindString(line)
		switch {
		case empty:
		case row:
			cells := slices.DeleteFunc(cellsOf(line), func(c string) bool { return c == "" })
			out = append(out, passage{text: strings.Join(cells, " | ")})
		case continues && marker == "":
			out[len(out)-1].text += " " + line
		default:
			out = append(out, passage{text: line[len(marker):], code: code})
		}
		continues = !empty && !row && !code
		return ""
	})
	for i := range out {
		p := &out[i]
		if !p.code {
			p.text = withoutMarkup(p.text)
		}
		p.stems = stemsOf(p.text)
	}
	return out
}

func withoutMarkup(text string) string {
	if strings.ContainsAny(text, "[<") { // spares most passages the slow expression
		text = linkOrComment.ReplaceAllString(text, "$1")
	}
	return emphasis.Replace(text)
}
