package wording

import (
	"slices"

	"seikan/engine/foundation/advice"
)

// Language translates from English. It never sees a value of a row or a server's text that is typed as such.
type Language interface {
	// Format is advice.Audience.Translate.
	Format(format string) string
	// Text is advice.Audience.TranslateText. It changes only constant texts.
	Text(text string) string
}

// translatedWhole returns the translation of a message that is constant together with its arguments and actions, which reads better
// than that of its parts.
func (r Reader) translatedWhole(m *advice.Message) (string, bool) {
	isOurs := slices.Contains([]advice.Kind{advice.KindSentence, advice.KindPlain, advice.KindUntyped}, m.Kind)
	if r.Language == nil || !isOurs || m.Find(isQuotation) != nil {
		return "", false
	}
	language := r.Language
	r.Language = nil
	for _, front := range []advice.Front{r.Front, advice.JobFile} { // translations of the words for job files name no commands
		r.Front = front
		english := r.Render(m)
		if text := language.Text(english); text != english {
			return text, true
		}
	}
	return "", false
}

func isQuotation(m *advice.Message) bool {
	return m.Kind == advice.KindValue || m.Kind == advice.KindServer
}
