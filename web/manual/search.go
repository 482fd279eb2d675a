package manual

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// ShortList is how many results a reader takes in at a glance.
const ShortList = 6

const (
	clearLead   = 1.35 // how many times the next score a winner has
	headedShare = 0.7  // how much of the question the headings of a winner have
	tooWeak     = 0.2  // the share of the best score below which a section is left out
	strong      = 0.5  // the share from which it is listed, however many of its page precede it
)

// Match is a section of the manual that was found.
type Match struct {
	Page    Page
	Section Section
	Wins    bool   // it has all words of the question, and no other section comes close
	passage string // the one that matches best
	terms   []term
}

// Search returns the sections that best match the words of a question, or their synonyms. The best comes first.
func Search(question string, limit int) []Match {
	terms := termsOf(question)
	found := rank(terms)
	var out []Match
	listed := map[*Page]int{}
	for _, c := range found {
		least := min(tooWeak*float64(1+listed[c.page]), strong) // weak sections of one page must not fill the list
		worthListing := c.score >= least*found[0].score || found[0].defines
		if worthListing && len(out) < limit {
			listed[c.page]++
			out = append(out, Match{Page: *c.page, Section: c.section, passage: c.best.text, terms: terms})
		}
	}
	if len(out) == 0 {
		return nil
	}
	out[0].Wins = hasWinner(found, terms)
	return out
}

func hasWinner(found []candidate, terms []term) bool {
	best := found[0]
	leads := !slices.ContainsFunc(found[1:], func(c candidate) bool {
		introducesBest := c.page == best.page && c.section.Level == 1
		return !introducesBest && clearLead*c.score > best.score
	})
	onTopic := coverage(terms, best.title, best.context) >= headedShare
	return best.defines || (leads && onTopic && best.complete && best.page.kind != changelogPage)
}

// Excerpt returns the part of the section that shows best why it was found, in at most width characters and without markup.
func (m Match) Excerpt(width int) string {
	const midSentence = 0.6 // what an excerpt is worth if it does not begin a sentence
	words := strings.Fields(m.passage)
	best, most := "", -1.0
	for i := range words {
		line, worth := strings.Join(words[i:min(len(words), i+max(width, 1))], " "), 1.0
		if i > 0 && !strings.HasSuffix(words[i-1], ".") {
			line, worth = "… "+line, midSentence
		}
		line = shorten(line, width)
		if worth *= coverage(m.terms, stemsOf(line)); worth > most {
			best, most = line, worth
		}
	}
	return best
}

// shorten cuts a line that is too wide, if possible after a word.
func shorten(line string, width int) string {
	if utf8.RuneCountInString(line) <= width {
		return line
	}
	line = string([]rune(line)[:max(width-1, 0)])
	if i := strings.LastIndex(line, " "); i > 0 {
		line = line[:i+1]
	}
	return line + "…"
}
