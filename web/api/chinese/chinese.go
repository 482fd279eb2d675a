// Package chinese has the Chinese texts of what the console shows but Go writes in English: plugins with their options,
// problems in job files, and reasons. Each is found by its English sentence, so that the program has one text only.
//
// A file in texts, like the zh.txt of a connector, has two lines for each text, first English, then Chinese. Between them stand empty lines and comments that
// begin with #. A name in braces, such as {key}, stands for any text; its value is translated too, if that is possible. A text
// that is missing stays English. TestChineseTexts in the folder appliance names the missing ones, and those that are no longer
// used. A name that begins with word, such as {wordtable}, stands for a text without spaces; one that begins with quoted, for
// a value in double quotes; and one that begins with phrase, for a single clause.
//
// A message with parts is found by its format, in which each name is an argument; see [Language]. Names match text only where the
// parts are unknown.
package chinese

import (
	"embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin"
)

//go:embed texts/*.txt
var files embed.FS

type entry struct {
	english, chinese string
	pattern          *regexp.Regexp // nil if english has no names in braces
	fixed            int            // length of english without them
	longest          string         // of the texts between them
}

type dictionary struct {
	exact    map[string]string
	patterns []entry // the most specific first
}

var load = sync.OnceValue(func() dictionary {
	b := dictionary{exact: map[string]string{}}
	for _, e := range entries() {
		if e.pattern == nil {
			b.exact[e.english] = e.chinese
		} else {
			b.patterns = append(b.patterns, e)
		}
	}
	slices.SortStableFunc(b.patterns, func(x, y entry) int { return y.fixed - x.fixed })
	return b
})

// named finds {name}. It also matches ${name}, which belongs to job files and is left as it is.
var named = lazyregexp.New(`\$?\{[a-z]+\}`)

// entries reads all files. It panics if a file is malformed, which the package's test notices.
func entries() (out []entry) {
	names, err := files.ReadDir("texts")
	if err != nil {
		panic(err)
	}
	all := plugin.ChineseTexts()
	for _, f := range names {
		text, err := files.ReadFile("texts/" + f.Name())
		if err != nil {
			panic(err)
		}
		all = append(all, string(text))
	}
	for _, text := range all {
		english := ""
		for i, line := range strings.Split(text, "\n") {
			switch {
			case english != "" && line != "":
				out = append(out, newEntry(english, line))
				english = ""
			case english != "":
				panic(fmt.Sprintf("line %d: %q has no Chinese text", i+1, english))
			case !strings.HasPrefix(line, "#"):
				english = line
			}
		}
	}
	return out
}

// valueOf returns the pattern of what a name stands for: by default, anything but two sentences.
func valueOf(name string) string {
	switch {
	case strings.HasPrefix(name, "{word"):
		return `[^ ]+`
	case strings.HasPrefix(name, "{quoted"):
		return `"(?:[^"\\]|\\.)*"…?`
	case strings.HasPrefix(name, "{phrase"):
		return `(?:[^:;]|[:;][^ ])+?`
	}
	return `(?:[^.]|\.[^ ])+?`
}

func newEntry(english, chinese string) entry {
	e := entry{english: english, chinese: chinese, fixed: len(english)}
	at, pattern := 0, "^"
	for _, m := range named.FindAllStringIndex(english, -1) {
		if name := english[m[0]:m[1]]; name[0] != '$' {
			pattern += regexp.QuoteMeta(english[at:m[0]]) + "(?P<" + name[1:len(name)-1] + ">" + valueOf(name) + ")"
			at = m[1]
			e.fixed -= len(name)
		}
	}
	if at > 0 {
		e.pattern = regexp.MustCompile(pattern + regexp.QuoteMeta(english[at:]) + "$")
		e.longest = slices.MaxFunc(named.Split(english, -1), func(a, b string) int { return len(a) - len(b) })
	}
	return e
}

// English returns all English texts, with names in braces.
func English() (out []string) {
	for _, e := range entries() {
		out = append(out, e.english)
	}
	return out
}

// Text returns the Chinese text for an English one, line by line. What it does not know stays English.
func Text(english string) string {
	lines := strings.Split(english, "\n")
	for i, line := range lines {
		if chinese, ok := load().find(line); ok {
			lines[i] = chinese
		}
	}
	return strings.Join(lines, "\n")
}

// find also knows texts that stand one after the other.
func (b dictionary) find(english string) (string, bool) {
	if chinese, ok := b.one(english); ok {
		return chinese, true
	}
	for at := 0; ; at++ {
		next := strings.Index(english[at:], ". ")
		if next < 0 {
			return "", false
		}
		at += next
		if first, ok := b.one(english[:at+1]); ok {
			if rest, ok := b.find(english[at+2:]); ok {
				return first + rest, true
			}
		}
	}
}

func (b dictionary) one(english string) (string, bool) {
	if chinese, ok := b.exact[english]; ok {
		return chinese, true
	}
	for _, e := range b.patterns {
		if !strings.Contains(english, e.longest) { // much faster than the pattern
			continue
		}
		values := e.pattern.FindStringSubmatch(english)
		if values == nil {
			continue
		}
		return named.ReplaceAllStringFunc(e.chinese, func(name string) string {
			i := e.pattern.SubexpIndex(strings.Trim(name, "{}"))
			if i < 0 {
				return name
			}
			if chinese, ok := b.find(values[i]); ok {
				return chinese
			}
			return values[i]
		}), true
	}
	return "", false
}
