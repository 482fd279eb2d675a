package chinese

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"seikan/engine/foundation/lazyregexp"
)

// dictionary has the entries by their English formats.
type dictionary map[string]entry

var load = sync.OnceValue(func() dictionary {
	d := dictionary{}
	for _, e := range entries() {
		format, _ := e.englishFormat()
		d[format] = e
	}
	return d
})

// find returns the entry of a format. A clause also finds the sentence that the API makes of it, and a sentence its clause.
func (d dictionary) find(format string) (entry, bool) {
	e, found := d[format]
	if found || !strings.Contains(format, " ") { // a single word is probably a name
		return e, found
	}
	if clause, isSentence := strings.CutSuffix(format, "."); isSentence {
		e, found = d[clause]
		e.chinese += "。"
		return e, found
	}
	e, found = d[strings.ToUpper(format[:1])+format[1:]+"."]
	e.chinese = strings.TrimSuffix(e.chinese, "。")
	return e, found
}

// argument finds {name} in an entry, with the quotes that %q adds. It also matches ${name}, which belongs to job files.
var argument = lazyregexp.New(`"\{[a-z]+\}"|“\{[a-z]+\}”|\$?\{[a-z]+\}`)

// englishFormat returns the English line with %s for each argument, and the names of the arguments.
func (e entry) englishFormat() (format string, names []string) {
	format = asFormat(e.english, func(name string) string {
		names = append(names, name)
		return "%s"
	})
	return format, names
}

// chineseFormat returns the Chinese line with %[n]s for each argument. first is the number of the first English one.
func (e entry) chineseFormat(first int) string {
	_, names := e.englishFormat()
	return asFormat(e.chinese, func(name string) string {
		bare := strings.Trim(name, `"“”`)
		if at := slices.Index(names, `"`+bare+`"`); at >= 0 { // the argument brings its quotes
			return numberedVerb(first + at)
		}
		if at := slices.Index(names, bare); at >= 0 {
			return strings.Replace(name, bare, numberedVerb(first+at), 1)
		}
		return name
	})
}

// asFormat returns a text with a verb in place of each name in braces and its quotes.
func asFormat(text string, verb func(name string) string) string {
	return argument.ReplaceAllStringFunc(strings.ReplaceAll(text, "%", "%%"), func(name string) string {
		if name[0] == '$' {
			return name
		}
		return verb(name)
	})
}

func numberedVerb(n int) string { return fmt.Sprintf("%%[%d]s", n) }

func countArguments(format string) int {
	return strings.Count(strings.ReplaceAll(format, "%%", ""), "%s")
}

// numbered returns a format with %[n]s for each argument, beginning with first.
func numbered(format string, first int) string {
	verbs := make([]any, countArguments(format))
	for i := range verbs {
		verbs[i] = numberedVerb(first + i)
	}
	return fmt.Sprintf(strings.ReplaceAll(format, "%%", "%%%%"), verbs...)
}
