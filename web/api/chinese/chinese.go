// Package chinese has the Chinese texts of what the console shows but Go writes in English: plugins with their options,
// problems in job files, and reasons. Each is found by its English format, so that the program has one text only.
//
// A file in texts, like the zh.txt of a connector, has two lines for each text, first English, then Chinese. Between them stand empty
// lines and comments that begin with #. The English line is a constant text, the format of a message (package advice), or consecutive
// clauses of one. A name in braces, such as {key}, stands for an argument. Arguments are never recovered from a finished sentence.
//
// A text that is missing stays English. TestChineseTexts in appliance/builtin names the missing ones, and those that are no longer used.
package chinese

import (
	"embed"
	"fmt"
	"strings"

	"seikan/engine/plugin"
)

//go:embed texts/*.txt
var files embed.FS

type entry struct{ english, chinese string }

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
				out = append(out, entry{english, line})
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

// Language implements wording.Language.
type Language struct{}

// Format implements wording.Language. Clauses without a translation stay English.
func (Language) Format(english string) string {
	chinese, _ := load().translate(english)
	if countArguments(english) > 0 {
		chinese += usesArguments
	}
	return chinese
}

// usesArguments prints nothing, and keeps fmt from complaining of the arguments that a translation leaves out.
const usesArguments = "%.0[1]s"

// Text implements wording.Language.
func (Language) Text(english string) string { return Text(english) }

// Text translates a constant text, line by line. A line with any unknown clause stays as it is, because it may quote anything.
func Text(english string) string {
	lines := strings.Split(english, "\n")
	for i, line := range lines {
		if chinese, complete := load().translate(strings.ReplaceAll(line, "%", "%%")); complete {
			lines[i] = strings.ReplaceAll(chinese, "%%", "%")
		}
	}
	return strings.Join(lines, "\n")
}

// Unused returns the English lines that serve none of the formats, which have %s for each argument.
func Unused(formats []string) (out []string) {
	used := map[string]bool{}
	for _, format := range formats {
		for _, p := range load().passages(format) {
			used[p.entry.english] = true
		}
	}
	for _, e := range entries() {
		if !used[e.english] {
			out = append(out, e.english)
		}
	}
	return out
}
