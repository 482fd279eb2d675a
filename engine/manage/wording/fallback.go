package wording

import (
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
)

// simpleWord matches what no pattern rewrites, and some need as context.
var simpleWord = lazyregexp.New(`^(\w[\w.-]*)?$`)

// withFallback renders a message, and lets rewrite see the text with placeholders for the typed arguments and the actions.
func withFallback(audience advice.Audience, err error, rewrite func(string) string) string {
	var pairs []string
	restore := func(text string) string { return strings.NewReplacer(pairs...).Replace(text) }
	audience.Quote = func(text string) string {
		inner := strings.Trim(text, `"`)
		if simpleWord.MatchString(inner) {
			return text
		}
		placeholder := "\U000F0000" + strconv.Itoa(len(pairs)) + "\U000F0001"
		pairs = append(pairs, placeholder, restore(inner))
		return strings.Replace(text, inner, placeholder, 1)
	}
	phrase := audience.Phrase
	audience.Phrase = func(a advice.Action, s advice.Subject) *advice.Message {
		needsTable := a.Sink || a.Verb == advice.Widen
		lacksPlace := s.Column == "" || (needsTable && s.Table == "")
		if lacksPlace && (a.Verb == advice.SetType || a.Verb == advice.Widen) { // an untyped part may have it
			return nil
		}
		return phrase(a, s)
	}
	return restore(rewrite(audience.Render(err)))
}
