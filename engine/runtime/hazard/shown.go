package hazard

import (
	"strings"
	"time"
	"unicode"

	"seikan/engine/foundation/advice"
	"seikan/engine/record/infer"
)

// printable keeps a name from controlling a terminal.
func printable(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return '·'
		}
		return r
	}, name)
}

func shown(name string) advice.Arg { return advice.Plain(printable(name)) }

func shownTime(at time.Time) advice.Arg { return advice.Plain(at.Local().Format(time.DateTime)) }

// list shows the first few of many names.
func list(names []string) advice.Arg { return shown(infer.List(names)) }

func listAll(names []string) advice.Arg { return shown(strings.Join(names, ", ")) }

// indented puts each line below the preceding text.
func indented(lines []string) advice.Arg {
	var text strings.Builder
	for _, line := range lines {
		text.WriteString("\n  " + printable(line))
	}
	return advice.Plain(text.String())
}

func excludeFlag(tables []string) advice.Arg {
	return shown("--exclude " + infer.ShellWord(strings.Join(tables, ",")))
}
