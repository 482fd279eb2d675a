package api

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
)

// sentenceOf writes an error as a sentence. A name such as run_date keeps its case.
func sentenceOf(err error) string { return asSentence(err.Error()) }

func asSentence(text string) string {
	text = strings.TrimSpace(text)
	first, size := utf8.DecodeRuneInString(text)
	if text == "" {
		return text
	}
	if word, _, _ := strings.Cut(text, " "); !strings.Contains(word, "_") {
		text = string(unicode.ToUpper(first)) + text[size:]
	}
	if !strings.HasSuffix(text, ".") {
		text += "."
	}
	return text
}

// sentence renders an error as a sentence.
func (w reworder) sentence(err error) string {
	return w.finished(w.render(advice.Of(err), ""), asSentence)
}

// finished ends a translated text as a sentence, and leaves any other to english.
func (w reworder) finished(text string, english func(string) string) string {
	if isChinese(w.language) && strings.ContainsFunc(text, func(r rune) bool { return unicode.Is(unicode.Han, r) }) {
		return strings.TrimSuffix(text, "。") + "。"
	}
	return english(text)
}
