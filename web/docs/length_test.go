package docs

import (
	"io/fs"
	"strings"
	"testing"
	"unicode"
)

// TestHandwrittenPagesStayShort counts the whitespace-separated tokens that contain a letter or digit, including code blocks.
func TestHandwrittenPagesStayShort(t *testing.T) {
	t.Parallel()
	const limit = 35_000
	words := 0
	for _, page := range pages(t) {
		if strings.HasPrefix(page, "web/docs/reference/") {
			continue
		}
		text, err := fs.ReadFile(repository, page)
		if err != nil {
			t.Fatal(err)
		}
		for token := range strings.FieldsSeq(string(text)) {
			if strings.ContainsFunc(token, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) {
				words++
			}
		}
	}
	t.Logf("%d handwritten words", words)
	if words > limit {
		t.Errorf("the manual exceeds its limit of %d words", limit)
	}
}
