package job

import (
	"slices"
	"strings"
	"unicode/utf8"

	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
)

// Excerpts returns a function like TextOf for error messages, which print the line with the problem: the secrets that Redact
// masks are asterisks, as many as they have characters. In a file with a syntax error, whose options are unknown, only what
// secret.Find recognizes is masked.
func (f *File) Excerpts(sensitive func(plugin, key string) bool) func(name string) []byte {
	return func(name string) []byte {
		text := f.TextOf(name)
		if text == nil {
			return nil
		}
		lines := strings.Split(string(text), "\n")
		if f.Root != nil {
			eachSecret(f.Root, "", "", sensitive, func(e *conf.Field) { maskValue(lines, name, e.Value) })
		}
		for i, line := range lines {
			for _, s := range slices.Backward(secret.Find(line)) {
				lines[i] = lines[i][:s.Start] + strings.Repeat("*", utf8.RuneCountInString(line[s.Start:s.End])) + lines[i][s.End:]
			}
		}
		return []byte(strings.Join(lines, "\n"))
	}
}

// maskValue replaces the scalars in v with asterisks. References to variables stay, unless they have a default.
func maskValue(lines []string, file string, v *conf.Node) {
	for _, item := range v.Items {
		maskValue(lines, file, item)
	}
	for _, e := range v.Fields {
		maskValue(lines, file, e.Value)
	}
	if !v.Scalar() || v.Pos.File != file || v.Pos.Line < 1 || v.Pos.Line > len(lines) {
		return
	}
	line := []rune(lines[v.Pos.Line-1])
	from, to := v.Pos.Col-1, v.Pos.EndCol-1
	if from < 0 || from >= len(line) {
		return
	}
	if to <= from || to > len(line) { // it ends on another line
		to = len(line)
	}
	if text := strings.Trim(string(line[from:to]), `"`); strings.HasPrefix(text, "${") && strings.IndexByte(text, '}') == len(text)-1 && !strings.Contains(text, ":") {
		return
	}
	for i := from; i < to; i++ {
		if line[i] != '"' {
			line[i] = '*'
		}
	}
	lines[v.Pos.Line-1] = string(line)
}
