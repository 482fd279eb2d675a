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
	out := map[string]string{"%s; %s": "%s；%s", "%s: %s": "%s：%s", "expected %s": "应为%s"}
	for _, e := range entries() {
		var names []string
		english := asFormat(e.english, func(name string) string {
			names = append(names, name)
			return "%s"
		})
		chinese := asFormat(e.chinese, func(name string) string {
			if at := slices.Index(names, name); at >= 0 {
				return fmt.Sprintf("%%[%d]s", at+1)
			}
			return name
		})
		if len(names) > 0 && !strings.Contains(chinese, "%[") { // fmt would complain of unused arguments
			chinese += "%.0[1]s"
		}
		out[english] = chinese
	}
	return out
})

// asFormat returns a text with a verb in place of each name in braces.
func asFormat(text string, verb func(name string) string) string {
	return argument.ReplaceAllStringFunc(strings.ReplaceAll(text, "%", "%%"), func(name string) string {
		if name[0] == '$' {
			return name
		}
		return verb(strings.Trim(name, `"“”`))
	})
}

// Format returns the Chinese form of the format of an advice.Message, or the format itself.
func Format(english string) string {
	if chinese, ok := formats()[english]; ok {
		return chinese
	}
	return english
}
