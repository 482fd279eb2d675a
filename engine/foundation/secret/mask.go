// Package secret masks passwords in text that is shown to people or recorded for them.
//
// Start with Mask; Find lists the forms that it recognizes. Errors and logs go through Conceal. Masked text must never be used
// to connect.
package secret

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"

	"seikan/engine/foundation/lazyregexp"
)

// Masked replaces a secret.
const Masked = "******"

// Mask returns text with Masked in place of each password that Find finds. A JSON object or array stays valid and keeps its
// layout. Masking a text again changes nothing.
func Mask(text string) string {
	if isJSON(text) {
		return maskJSON(text)
	}
	spans := Find(text)
	if len(spans) == 0 {
		return text
	}
	var b strings.Builder
	done := 0
	for _, s := range spans {
		b.WriteString(text[done:s.Start] + Masked)
		done = s.End
	}
	return b.String() + text[done:]
}

// isJSON reports whether text is a JSON object or array.
func isJSON(text string) bool {
	start := strings.TrimLeft(text, " \t\r\n")
	return start != "" && (start[0] == '{' || start[0] == '[') && json.Valid([]byte(text))
}

// Contains reports whether Mask changes text.
func Contains(text string) bool { return Mask(text) != text }

var jsonString = lazyregexp.New(`"(?:[^"\\]|\\.)*"`)

// maskJSON masks each string after decoding it, because escapes such as \u0026 hide where a password begins and ends.
func maskJSON(text string) string {
	var b strings.Builder
	done, previous := 0, ""
	for _, at := range jsonString.FindAllStringIndex(text, -1) {
		between, literal := text[done:at[0]], text[at[0]:at[1]]
		value := literal[1 : len(literal)-1]
		if strings.Contains(value, `\`) {
			_ = json.Unmarshal([]byte(literal), &value) // the text is valid
		}
		masked := Mask(value)
		if strings.TrimSpace(between) == ":" && IsName(previous) && !harmless(value) {
			masked = Masked
		}
		if masked != value {
			literal = quote(masked)
		}
		b.WriteString(between + literal)
		done, previous = at[1], value
	}
	return b.String() + text[done:]
}

func quote(text string) string {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(text) // a Buffer takes every string
	return strings.TrimSuffix(b.String(), "\n")
}

type verbatimKey struct{}

// Verbatim returns a context for log records that must not be masked, because they are the requested output,
// such as rows of data.
func Verbatim(ctx context.Context) context.Context {
	return context.WithValue(ctx, verbatimKey{}, true)
}

// IsVerbatim reports whether ctx descends from a context of Verbatim.
func IsVerbatim(ctx context.Context) bool { return ctx != nil && ctx.Value(verbatimKey{}) != nil }
