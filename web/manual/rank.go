package manual

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

// What each kind of evidence adds to a score, if it holds for all terms.
const (
	inTitle    = 1.7
	inContext  = 0.8
	inText     = 1.5 // at most, for many mentions in a short section
	inPassage  = 0.8 // one passage has the terms that the headings lack
	asPhrase   = 0.7 // the terms follow each other
	wholeTitle = 2.2 // the title has no other words
)

// usualWords is the length of a typical section, without small words.
const usualWords = 90

// kindFactor weighs the pages by how many readers need them.
var kindFactor = [...]float64{symptomPage: 1.2, guidePage: 1, connectorPage: 0.85, referencePage: 0.68, changelogPage: 0.4}

// candidate is a section that has some of the terms.
type candidate struct {
	entry
	score    float64
	best     passage
	complete bool // the best passage and the headings have all terms
	defines  bool // a term is one of the codes that the section lists
}

// rank returns the sections that have a term, the best first. As in BM25, rare terms and short sections count more.
func rank(terms []term) []candidate {
	var found []candidate
	for _, e := range entries() {
		if coverage(terms, e.title, e.text) == 0 {
			continue
		}
		c := candidate{entry: e, best: e.bestPassage(terms), defines: slices.ContainsFunc(terms, e.listsCode)}
		c.complete = !slices.ContainsFunc(terms, func(t term) bool { return t.presence(e.title, e.context, c.best.stems) < asSynonym })
		c.score = c.scoreFor(terms)
		found = append(found, c)
	}
	slices.SortStableFunc(found, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	return found
}

// listsCode reports whether the term is an error code or a difference code that has its row in the section.
func (e entry) listsCode(t term) bool {
	if !strings.HasSuffix(e.page.Name, "-codes") || t.stems.words() < 2 {
		return false
	}
	return strings.Contains(strings.ToLower(e.section.text), "\n| `"+t.word+"` |")
}

// bestPassage returns the passage that adds the most to the headings. Of equal ones, prose with more of the terms is the better excerpt.
func (e entry) bestPassage(terms []term) passage {
	const tieBreak = 0.01
	best, most := passage{}, -1.0
	for _, p := range e.passages {
		worth := coverage(terms, e.title, e.context, p.stems)
		if !p.code {
			worth += tieBreak * (1 + coverage(terms, p.stems) + adjacency(terms, p.stems))
		}
		if worth > most {
			best, most = p, worth
		}
	}
	return best
}

func (c candidate) scoreFor(terms []term) float64 {
	if c.defines {
		return math.Inf(1)
	}
	half := 0.6 + 0.8*float64(c.text.words())/usualWords // the number of mentions that earns half of inText
	var score, titled float64
	for _, t := range terms {
		title, context := t.presence(c.title), t.presence(c.context)
		mentions := t.mentions(c.text) + max(title, context) // a section need not repeat its headings
		score += t.weight * (max(inTitle*title, inContext*context) + inText*t.presence(c.title, c.context, c.text)*mentions/(mentions+half))
		titled += title * float64(t.stems.words())
	}
	near := coverage(terms, c.title, c.context, c.best.stems)
	score += inPassage * near * near
	score += asPhrase * adjacency(terms, c.title+"\n"+c.text)
	score += wholeTitle * coverage(terms, c.title) * min(1, titled/float64(max(c.title.words(), 1)))
	return score * kindFactor[c.page.kind] * math.Sqrt(coverage(terms, c.title, c.context, c.text)) // a missing term costs more than its share
}

// coverage returns how much of a question the texts have, from 0 to 1.
func coverage(terms []term, texts ...stems) float64 {
	sum := 0.0
	for _, t := range terms {
		sum += t.weight * t.presence(texts...)
	}
	return sum
}

// adjacency returns how much of a question stands next to the same word in the text, from 0 to 1.
func adjacency(terms []term, text stems) float64 {
	sum, afterPrevious := 0.0, false
	for i, t := range terms {
		beforeNext := i+1 < len(terms) && text.has(t.stems+terms[i+1].stems)
		if afterPrevious || beforeNext {
			sum += t.weight
		}
		afterPrevious = beforeNext
	}
	return sum
}
