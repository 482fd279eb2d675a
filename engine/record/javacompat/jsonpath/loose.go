package jsonpath

import (
	"bytes"
	"fmt"
	"strings"

	"seikan/engine/record/textvalue"
)

// loose rewrites an object or array that is nearly JSON: names and texts may be in single quotes or without quotes,
// commas may be superfluous, and None, True and False are those of Python.
func loose(doc []byte) ([]byte, error) {
	l := &looseReader{in: doc}
	l.at = textvalue.SkipSpace(doc, 0)
	if c := l.peek(); c != '{' && c != '[' {
		return nil, textvalue.Unexpected(doc, l.at, "an object or an array")
	}
	if err := l.value(0, 0); err != nil {
		return nil, err
	}
	l.at = textvalue.SkipSpace(doc, l.at)
	if l.at < len(doc) {
		return nil, textvalue.Unexpected(doc, l.at, "the end of the text")
	}
	return l.out, nil
}

type looseReader struct {
	in, out []byte
	at      int
}

// peek returns the next byte, or 0 at the end.
func (l *looseReader) peek() byte {
	if l.at < len(l.in) {
		return l.in[l.at]
	}
	return 0
}

// value copies one value. end is the bracket that closes the object or array around it.
func (l *looseReader) value(end byte, depth int) error {
	switch c := l.peek(); {
	case depth > textvalue.MaxDepth:
		return fmt.Errorf("JSON is nested deeper than %d levels", textvalue.MaxDepth)
	case c == '{':
		return l.nested('}', depth)
	case c == '[':
		return l.nested(']', depth)
	case l.quoted():
		return l.text()
	}
	word, err := l.word(",", end)
	if err != nil {
		return err
	}
	switch word {
	case "None":
		word = "null"
	case "True", "False":
		word = strings.ToLower(word)
	}
	if n, err := textvalue.ScanJSON([]byte(word), 0); err != nil || n < len(word) {
		l.out = textvalue.AppendJSONString(l.out, word)
		return nil
	}
	l.out = append(l.out, word...)
	return nil
}

// nested copies an object or an array.
func (l *looseReader) nested(end byte, depth int) error {
	l.out = append(l.out, l.peek())
	l.at++
	for first := true; ; first = false {
		l.skipCommas()
		switch l.peek() {
		case 0:
			return textvalue.ErrJSONEnd
		case end:
			l.at++
			l.out = append(l.out, end)
			return nil
		}
		if !first {
			l.out = append(l.out, ',')
		}
		if end == '}' {
			if err := l.key(); err != nil {
				return err
			}
		}
		if err := l.value(end, depth+1); err != nil {
			return err
		}
		l.at = textvalue.SkipSpace(l.in, l.at)
		if l.peek() != ',' && l.peek() != end {
			return textvalue.Unexpected(l.in, l.at, "a comma or "+string(end))
		}
	}
}

func (l *looseReader) skipCommas() {
	l.at = textvalue.SkipSpace(l.in, l.at)
	for l.peek() == ',' {
		l.at = textvalue.SkipSpace(l.in, l.at+1)
	}
}

// key copies a name and its colon.
func (l *looseReader) key() error {
	if l.quoted() {
		if err := l.text(); err != nil {
			return err
		}
	} else {
		name, err := l.word(":,", '}')
		if err != nil {
			return err
		}
		l.out = textvalue.AppendJSONString(l.out, name)
	}
	l.at = textvalue.SkipSpace(l.in, l.at)
	if l.peek() != ':' {
		return textvalue.Unexpected(l.in, l.at, "a colon")
	}
	l.out = append(l.out, ':')
	l.at = textvalue.SkipSpace(l.in, l.at+1)
	return nil
}

// word reads text without quotes, up to one of the characters in stops or to end.
func (l *looseReader) word(stops string, end byte) (string, error) {
	from := l.at
	for l.at < len(l.in) && l.in[l.at] != end && strings.IndexByte(stops, l.in[l.at]) < 0 {
		l.at++
	}
	word := string(bytes.TrimSpace(l.in[from:l.at]))
	if word == "" {
		return "", textvalue.Unexpected(l.in, l.at, "a value")
	}
	return word, nil
}

// quoted reports whether text in quotes comes next. It skips the u of Python 2.
func (l *looseReader) quoted() bool {
	if l.peek() == 'u' && l.at+1 < len(l.in) && (l.in[l.at+1] == '\'' || l.in[l.at+1] == '"') {
		l.at++
	}
	return l.peek() == '"' || l.peek() == '\''
}

// text copies text in single or double quotes.
func (l *looseReader) text() error {
	quote := l.in[l.at]
	from := len(l.out)
	l.out = append(l.out, '"')
	for l.at++; l.peek() != quote; l.at++ {
		switch c := l.peek(); {
		case l.at >= len(l.in):
			return textvalue.ErrJSONEnd
		case c == '\\' && l.at+1 < len(l.in):
			l.at++
			if l.in[l.at] != '\'' {
				l.out = append(l.out, '\\')
			}
			l.out = append(l.out, l.in[l.at])
		case c == '"':
			l.out = append(l.out, '\\', '"')
		default:
			l.out = append(l.out, c)
		}
	}
	l.at++
	l.out = append(l.out, '"')
	_, err := textvalue.ScanString(l.out, from)
	return err
}
