package manual

import (
	_ "embed"
	"math"
	"slices"
	"strings"
	"sync"
)

// What a term counts in another form than the reader's.
const (
	asSynonym = 0.75
	asPrefix  = 0.5 // "checkp" in "checkpoint", while the reader is typing
)

// fewSections keeps a word that the manual hardly uses from outweighing the subject of a question.
const fewSections = 12

// mostTerms bounds the work for a long question.
const mostTerms = 24

//go:embed synonyms.txt
var synonymsFile string

// synonyms has the expressions that each expression also finds.
var synonyms = sync.OnceValue(func() map[stems][]stems {
	out := map[stems][]stems{}
	for line := range strings.Lines(synonymsFile) {
		if line[0] == '#' || line == "\n" {
			continue
		}
		equal, _, _ := strings.Cut(line, ">")
		for asked := range strings.SplitSeq(equal, ",") {
			key := stemsOf(asked)
			for written := range strings.SplitSeq(strings.Replace(line, ">", ",", 1), ",") {
				if other := stemsOf(written); other != key {
					out[key] = append(out[key], other)
				}
			}
		}
	}
	return out
})

// term is a word of a question, or a name such as dirty.max-count.
type term struct {
	word   string // in lower case
	stems  stems
	forms  []form  // the surest first
	weight float64 // its share of the question; a rare term has more
}

// form is a way in which the manual may write a term.
type form struct {
	stems stems
	worth float64
}

func termsOf(question string) []term {
	terms := wordsOf(question)
	for first := range terms {
		var phrase stems
		for last := first; last < len(terms); last++ {
			phrase += terms[last].stems
			for i := first; i <= last; i++ {
				terms[i].addSynonyms(synonyms()[phrase], terms)
			}
		}
	}
	total := 0.0
	for i := range terms {
		t := &terms[i]
		if t.sections() == 0 {
			t.forms = append(t.forms, form{t.stems[:len(t.stems)-1], asPrefix})
		}
		if n := t.sections(); n > 0 {
			t.weight = math.Log(1 + float64(len(entries()))/(fewSections+n))
		}
		total += t.weight
	}
	if total == 0 {
		return nil
	}
	for i := range terms {
		terms[i].weight /= total
	}
	return terms
}

// wordsOf returns the terms of a question, without synonyms and weights. A name that the manual lacks is split into its words.
func wordsOf(question string) []term {
	const joiners = "_-."
	var out []term
	fields := strings.FieldsFunc(chinese.Replace(strings.ToLower(question)), func(r rune) bool { return separates(r) && !strings.ContainsRune(joiners, r) })
	for _, field := range fields[:min(len(fields), 2*mostTerms)] {
		words := strings.FieldsFunc(field, separates)
		if len(words) > 1 && newTerm(field).sections() > 0 {
			words = []string{strings.Trim(field, joiners)}
		}
		for _, word := range words {
			if t := newTerm(word); t.stems != "" && len(out) < mostTerms {
				out = append(out, t)
			}
		}
	}
	return out
}

func newTerm(word string) term {
	s := stemsOf(word)
	return term{word: word, stems: s, forms: []form{{s, 1}}}
}

// addSynonyms leaves out the words of the question, so that one word of a heading does not answer for two terms.
func (t *term) addSynonyms(expressions []stems, question []term) {
	for _, s := range expressions {
		isAsked := slices.ContainsFunc(question, func(other term) bool { return other.stems == s })
		if !isAsked && !slices.ContainsFunc(t.forms, func(f form) bool { return f.stems == s }) {
			t.forms = append(t.forms, form{s, asSynonym})
		}
	}
}

// presence returns how surely one of the texts has the term, from 0 to 1.
func (t term) presence(texts ...stems) float64 {
	for _, f := range t.forms {
		if slices.ContainsFunc(texts, func(text stems) bool { return text.has(f.stems) }) {
			return f.worth
		}
	}
	return 0
}

// mentions returns how often a text has the term.
func (t term) mentions(text stems) float64 {
	sum := 0.0
	for _, f := range t.forms {
		sum += f.worth * float64(strings.Count(string(text), string(f.stems)))
	}
	return sum
}

// sections returns how many sections have the term.
func (t term) sections() float64 {
	sum := 0.0
	for _, e := range entries() {
		sum += t.presence(e.title, e.text)
	}
	return sum
}
