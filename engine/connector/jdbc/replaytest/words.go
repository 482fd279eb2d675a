package replaytest

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

const null = "NULL"

var (
	bareWord = regexp.MustCompile(`^[\w.:+-]+$`)
	anyWord  = regexp.MustCompile("`[^`]*`" + `|"(?:[^"\\]|\\.)*"|\S+`)
)

// quote returns a text as one word, with few escapes.
func quote(text string) string {
	switch {
	case bareWord.MatchString(text) && text != null:
		return text
	case strings.ContainsAny(text, `"\`) && strconv.CanBackquote(text) && !strings.Contains(text, "\t"):
		return "`" + text + "`"
	}
	return strconv.Quote(text)
}

// joinWords returns the text of a message. A nil value is null.
func joinWords(kind string, values ...[]byte) string {
	for _, v := range values {
		if v == nil {
			kind += " " + null
		} else {
			kind += " " + quote(string(v))
		}
	}
	return kind
}

func splitWords(text string) []string { return anyWord.FindAllString(text, -1) }

func valueOf(word string) []byte {
	if word == null {
		return nil
	}
	if text, err := strconv.Unquote(word); err == nil {
		return []byte(text)
	}
	return []byte(word)
}

// abridge returns a request as a recording has it. A digest stands for most of a long one, such as a query of the catalog.
func abridge(text string) string {
	text = random.ReplaceAllString(text, randomMark)
	hasLines := strings.Contains(text, `\nFROM `) || strings.Contains(text, `\n  `)
	if len(text) <= 200 || (len(text) <= 800 && !hasLines) {
		return text
	}
	return fmt.Sprintf("%.100s… %d bytes, digest %.6x", text, len(text), sha256.Sum256([]byte(text)))
}
