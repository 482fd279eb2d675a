package manual

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"sync"
)

// What a term counts where it is found.
const (
	inTitle    = 1.0
	inPage     = 0.7 // the page's title
	inQuestion = 0.4 // what the index says about the page
	inText     = 1.2 // at most, for many lines of a short section
	inRowName  = 0.7 // at least, if the first cell of a table's row is the term, as code
	byOption   = 1.0 // the text has the option that does what the term asks for
)

// Factors of a score.
const (
	asPrefix    = 0.2 // "comma" in "command"
	asSynonym   = 0.8
	wholeTitle  = 0.5 // added to 1 if the title has no other words, and less if it has some
	firstTitle  = 1.2 // the section is the page's beginning
	specialPage = 0.7 // the changelog; a page of one system or of the reference, unless the question names it
)

// usualLength is the length of a typical section, in bytes.
const usualLength = 1000

// entry is a section prepared for the search. Its texts are in lower case.
type entry struct {
	page                             *Page
	section                          Section
	title, text, pageTitle, question string
	titleWords                       int
}

var entries = sync.OnceValue(func() []entry {
	var out []entry
	for _, p := range Pages() {
		for _, s := range p.Sections {
			out = append(out, entry{page: &p, section: s, title: strings.ToLower(s.Title), text: strings.ToLower(s.text),
				pageTitle: strings.ToLower(p.Title), question: strings.ToLower(p.Question + p.systems), titleWords: len(wordsOf(s.Title))})
		}
	}
	return out
})

// hit describes how a section has a term.
type hit struct {
	weight           float64
	own, title, page float64 // its presence in the section, in the section's title, and in what describes the page
}

// candidate is a section that has some of the terms.
type candidate struct {
	entry
	hits  []hit // for each term
	score float64
}

// rank returns the sections that have a term, the best first. As in BM25, rare terms and short sections count more.
func rank(terms []term) []candidate {
	var found []candidate
	sectionsWith := make([]float64, len(terms))
	for _, e := range entries() {
		hits := make([]hit, len(terms))
		for i, t := range terms {
			hits[i] = e.hitOf(t)
			sectionsWith[i] += hits[i].own
		}
		if slices.ContainsFunc(hits, func(h hit) bool { return h.own > 0 }) {
			found = append(found, candidate{entry: e, hits: hits})
		}
	}
	rarity := make([]float64, len(terms))
	for i, n := range sectionsWith {
		rarity[i] = math.Log(1 + float64(len(entries()))/(1+n))
	}
	for i := range found {
		found[i].score = found[i].scoreWith(rarity)
	}
	slices.SortStableFunc(found, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	return found
}

func (e entry) hitOf(t term) hit {
	var lines, text float64
	for line := range strings.Lines(e.text) {
		p := t.presence(line)
		lines += p
		text = max(text, p)
	}
	title := t.presence(e.title)
	page := t.presence(e.pageTitle)
	question := t.presence(e.question)
	h := hit{own: max(title, text), title: title, page: max(page, question)}
	if e.section.Level == 1 {
		h.own = max(h.own, h.page)
	}
	half := 1 + 0.5*float64(len(e.text))/usualLength // the number of lines that earns half of inText
	if page == 1 {                                   // the sections of a page need not repeat its subject
		text = 1
		lines = max(lines, half)
	}
	h.weight = max(inTitle*title, inPage*page, inQuestion*question) + inText*text*lines/(lines+half)
	if strings.Contains(e.text, "\n| `"+t.word+"` |") {
		h.weight = max(h.weight, inRowName)
	}
	if t.option != "" && strings.Contains(e.text, t.option) {
		h.own = 1
		h.weight += byOption
	}
	return h
}

// scoreWith returns how well the section answers the question, given the rarity of each term.
func (c candidate) scoreWith(rarity []float64) float64 {
	var score, covered, titled float64
	special := c.page.Above != ""
	for i, h := range c.hits {
		score += rarity[i] * h.weight
		covered += rarity[i] * max(h.own, h.page)
		titled += h.title
		special = special && h.page < asSynonym
	}
	share := titled / float64(max(c.titleWords, len(c.hits)))
	score *= 1 + wholeTitle*share*share
	if c.section.Level == 1 {
		score *= firstTitle
	}
	if special || c.page.Name == "changelog" {
		score *= specialPage
	}
	return score * covered // having more of the terms outweighs a better place of a few
}
