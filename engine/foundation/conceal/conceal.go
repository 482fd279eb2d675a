// Package conceal keeps the values of rows out of errors and log records, for the plugins that see them before a mask.
//
// Start with Text. It relies on the convention that messages put values in quotes. An error that is about a value may break
// the convention, so callers replace its whole text with Replace.
package conceal

import (
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Withheld stands for a value.
const Withheld = "[withheld]"

const quotes = "\"'`"

// Text returns a message without what it quotes, except for the names that known accepts. known may be nil. A value may contain
// quotes that its server has not escaped, so everything from the first unknown quotation to the last quote is removed.
func Text(message string, known func(name string) bool) string {
	for at := 0; at < len(message); at++ {
		if !opensQuotation(message, at) {
			continue
		}
		quote, rest := message[at:at+1], message[at+1:]
		name, _, closed := strings.Cut(rest, quote)
		switch {
		case !closed:
			return message[:at] + Withheld
		case known != nil && known(name):
			at += len(name) + 1
		default:
			return message[:at] + Withheld + afterQuotations(message[at:])
		}
	}
	return message
}

// opensQuotation reports whether a byte is a quote, and not an apostrophe. A hexadecimal literal is written x'00'.
func opensQuotation(text string, at int) bool {
	if !strings.ContainsRune(quotes, rune(text[at])) {
		return false
	}
	before, _ := utf8.DecodeLastRuneInString(text[:at])
	return text[at] != '\'' || !unicode.IsLetter(before) || strings.HasSuffix(text[:at], " x")
}

// afterQuotations returns what follows the last quotation of a text that begins with one. If a quote is unpaired, the text may
// have been cut within a value, and nothing is safe.
func afterQuotations(text string) string {
	end := 0
	for at := 0; at < len(text); at++ {
		if !opensQuotation(text, at) {
			continue
		}
		length := strings.IndexByte(text[at+1:], text[at])
		if length < 0 {
			return ""
		}
		at += length + 1
		end = at + 1
	}
	return text[max(end, strings.LastIndexByte(text, text[0])+1):]
}

// Error returns err with the text that Text leaves of it.
func Error(err error, known func(name string) bool) error {
	if err == nil {
		return nil
	}
	if text := Text(err.Error(), known); text != err.Error() {
		return Replace(err, text)
	}
	return err
}

// Replace returns an error with another text. errors.Is and errors.As see the chain of err, but errors.Unwrap does not.
func Replace(err error, text string) error { return &replaced{err, text} }

type replaced struct {
	hidden error
	text   string
}

func (r *replaced) Error() string        { return r.text }
func (r *replaced) Is(target error) bool { return errors.Is(r.hidden, target) }
func (r *replaced) As(target any) bool   { return errors.As(r.hidden, target) }
