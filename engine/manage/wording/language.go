package wording

import (
	"slices"

	"seikan/engine/foundation/advice"
)

// Language translates from English. It never sees a value of a row or a server's text that is typed as such.
type Language interface {
	// Format is advice.Audience.Translate.
	Format(format string) string
	// HasFormat reports whether a format has a translation as a whole.
	HasFormat(format string) bool
	// Constant returns the translation of a text that has no arguments.
	Constant(text string) (string, bool)
	// Sentence is Constant for a text whose arguments may have been filled in.
	Sentence(text string) (string, bool)
	// Untyped is advice.Audience.TranslateText.
	Untyped(text string) string
}

// translatedWhole returns the translation of a message together with its arguments and actions, which reads better than that of
// its parts.
func (r Reader) translatedWhole(m *advice.Message) (string, bool) {
	isOurs := slices.Contains([]advice.Kind{advice.KindSentence, advice.KindPlain, advice.KindUntyped, advice.KindPlace}, m.Kind)
	if r.Language == nil || !isOurs || m.Find(isQuotation) != nil {
		return "", false
	}
	find := r.Language.Sentence
	if r.Language.HasFormat(m.Text) && m.Kind == advice.KindSentence {
		find = r.Language.Constant
	}
	r.Language = nil
	if text, ok := find(r.Render(m)); ok {
		return text, true
	}
	r.Front = advice.JobFile // translations of the words for job files name no commands
	return find(r.Render(m))
}

func isQuotation(m *advice.Message) bool {
	return m.Kind == advice.KindValue || m.Kind == advice.KindServer
}
