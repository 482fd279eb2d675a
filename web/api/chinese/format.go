package chinese

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"seikan/engine/foundation/lazyregexp"
)

// argument finds {name} with the quotes that %q adds to an argument. Like named, it also matches ${name}.
var argument = lazyregexp.New(`"\{[a-z]+\}"|“\{[a-z]+\}”|\$?\{[a-z]+\}`)

var formats = sync.OnceValue(func() map[string]string {
	out := map[string]string{"expected %s": "应为%s"}
	for _, e := range entries() {
		var names []string
		english := asFormat(e.english, func(name string) string {
			names = append(names, name)
			return "%s"
		})
		chinese := asFormat(e.chinese, func(name string) string {
			bare := strings.Trim(name, `"“”`)
			if at := slices.Index(names, `"`+bare+`"`); at >= 0 { // the argument brings its quotes
				return fmt.Sprintf("%%[%d]s", at+1)
			}
			if at := slices.Index(names, bare); at >= 0 {
				return strings.Replace(name, bare, fmt.Sprintf("%%[%d]s", at+1), 1)
			}
			return name
		})
		if len(names) > 0 && !strings.Contains(chinese, "%[") {
			chinese += usesArguments
		}
		out[english] = chinese
	}
	return out
})

// asFormat returns a text with a verb in place of each name in braces and its quotes.
func asFormat(text string, verb func(name string) string) string {
	return argument.ReplaceAllStringFunc(strings.ReplaceAll(text, "%", "%%"), func(name string) string {
		if name[0] == '$' {
			return name
		}
		return verb(name)
	})
}

// Language implements wording.Language.
type Language struct{}

// firstMark stands for the first argument while a format is translated. It begins a private area of Unicode.
const firstMark = '\U000F0000'

func isMark(r rune) bool { return r >= firstMark }

// Format implements wording.Language. A format without a translation is translated clause by clause.
func (Language) Format(english string) string {
	if chinese, ok := formats()[english]; ok {
		return chinese
	}
	marks := make([]any, strings.Count(strings.ReplaceAll(english, "%%", ""), "%s"))
	verbs := []string{"%", "%%"}
	for i := range marks {
		mark := string(firstMark + rune(i))
		marks[i] = mark
		verbs = append(verbs, mark, fmt.Sprintf("%%[%d]s", i+1))
	}
	chinese := strings.NewReplacer(verbs...).Replace(finder(findMarked).clauses(fmt.Sprintf(english, marks...), maxClauses))
	if len(marks) > 0 {
		chinese += usesArguments
	}
	return chinese
}

// usesArguments prints nothing, and keeps fmt from complaining of the arguments that a translation leaves out.
const usesArguments = "%.0[1]s"

// findMarked translates a piece of a format that has marks for its arguments.
func findMarked(english string) (string, bool) {
	format := strings.ReplaceAll(english, "%", "%%")
	var marks []any
	for _, r := range english {
		if isMark(r) {
			format = strings.Replace(format, string(r), "%s", 1)
			marks = append(marks, string(r))
		}
	}
	if chinese, ok := finder(findFormat).alsoAsSentence(format); ok {
		return fmt.Sprintf(chinese, marks...), true
	}
	return load().find(english)
}

func findFormat(english string) (string, bool) {
	chinese, ok := formats()[english]
	return chinese, ok
}

// alsoAsSentence also finds the text of an error that is listed as the API writes it, with a capital and a full stop.
func (find finder) alsoAsSentence(english string) (string, bool) {
	if chinese, ok := find(english); ok || english == "" {
		return chinese, ok
	}
	chinese, ok := find(strings.ToUpper(english[:1]) + english[1:] + ".")
	return strings.TrimSuffix(chinese, "。"), ok
}

// HasFormat implements wording.Language.
func (Language) HasFormat(english string) bool {
	_, ok := finder(findFormat).alsoAsSentence(english)
	return ok
}

// Constant implements wording.Language.
func (Language) Constant(english string) (string, bool) {
	chinese, ok := load().exact[english]
	return chinese, ok
}

// Sentence implements wording.Language.
func (Language) Sentence(english string) (string, bool) {
	if !strings.Contains(english, " ") { // probably a name
		return load().find(english)
	}
	if valid, isExpectation := strings.CutPrefix(english, "expected "); isExpectation && load().exact[english] == "" { // see advice.Expected
		if chinese, ok := load().find(valid); ok {
			return "应为" + chinese, true
		}
	}
	return finder(load().find).alsoAsSentence(english)
}

// Untyped implements wording.Language, for plain errors and for texts that were stored without their parts.
func (l Language) Untyped(english string) string {
	lines := strings.Split(english, "\n")
	for i, line := range lines {
		lines[i] = finder(l.Sentence).clauses(line, maxClauses)
	}
	return strings.Join(lines, "\n")
}
