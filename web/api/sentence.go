package api

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// sentenceOf writes an error as a sentence. A name such as run_date keeps its case.
func sentenceOf(err error) string {
	text := strings.TrimSpace(err.Error())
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
