package kafka

import (
	"errors"
	"fmt"
	"strings"
)

// loginModule is the content of sasl.jaas.config.
type loginModule struct {
	name       string            // of the class, without its package
	options    map[string]string // keys in lower case
	extensions map[string]string // extension_NAME=value: what else a token's user tells the brokers
}

// loginModuleOf parses a text such as
//
//	org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="secret";
//
// Quotes may be double, single or missing, and the semicolon may be missing, too.
func loginModuleOf(text string) (loginModule, error) {
	m := loginModule{options: map[string]string{}, extensions: map[string]string{}}
	words, err := jaasWords(text)
	if err != nil || len(words) == 0 {
		return m, err
	}
	m.name = words[0][strings.LastIndexByte(words[0], '.')+1:]
	if strings.Contains(words[0], "=") {
		return m, errors.New("it must begin with the class of a login module, such as org.apache.kafka.common.security.plain.PlainLoginModule required")
	}
	for _, word := range words[1:] {
		key, value, ok := strings.Cut(word, "=")
		if name, extends := strings.CutPrefix(key, "extension_"); extends {
			m.extensions[name] = value
		} else if ok {
			m.options[strings.ToLower(key)] = value
		}
	}
	return m, nil
}

const jaasSpace = " \t\r\n\\" // a \ ends a line in properties files

// jaasWords splits a text at spaces outside quotes, up to the semicolon, and removes the quotes.
func jaasWords(text string) (words []string, err error) {
	var word strings.Builder
	var quote byte
	begun := false
	end := func() {
		if begun {
			words = append(words, word.String())
		}
		word.Reset()
		begun = false
	}
	for i := 0; i < len(text); i++ {
		ch := text[i]
		switch {
		case quote != 0 && ch == '\\' && i+1 < len(text):
			i++
			word.WriteByte(text[i])
		case quote != 0 && ch == quote:
			quote = 0
		case quote != 0:
			word.WriteByte(ch)
		case ch == '"' || ch == '\'':
			quote, begun = ch, true
		case ch == ';':
			end()
			return words, nil
		case strings.IndexByte(jaasSpace, ch) >= 0:
			before := strings.TrimRight(text[:i], jaasSpace)
			after := strings.TrimLeft(text[i:], jaasSpace)
			if strings.HasPrefix(after, "=") || (strings.HasSuffix(before, "=") && strings.Count(word.String(), "=") == 1) {
				continue // key = value
			}
			end()
		default:
			word.WriteByte(ch)
			begun = true
		}
	}
	end()
	if quote != 0 {
		return nil, fmt.Errorf("a quote %c is not closed", quote)
	}
	return words, nil
}
