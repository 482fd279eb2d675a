package job

import (
	"strings"
	"unicode/utf8"

	"seikan/engine/jobfile/conf"
)

// locate returns the position of text inside the value v, or that of v if the file has it elsewhere.
func (w *filler) locate(v *conf.Node, text string) conf.Pos {
	rest := w.from(v.Pos.File, v.Pos.Line, v.Pos.Col)
	i := strings.Index(rest[:min(len(rest), 2*len(v.Text)+16)], text)
	if i < 0 {
		return v.Pos
	}
	pos := v.Pos
	if lines := strings.Count(rest[:i], "\n"); lines > 0 {
		pos.Line, pos.Col = pos.Line+lines, 1
		rest, i = rest[strings.LastIndex(rest[:i], "\n")+1:], i-strings.LastIndex(rest[:i], "\n")-1
	}
	pos.Col += utf8.RuneCountInString(rest[:i])
	pos.EndCol = pos.Col + utf8.RuneCountInString(text)
	if strings.HasPrefix(text, "${") {
		pos.EndCol++ // its closing brace
	}
	return pos
}

// from returns the text of a file from a position on.
func (w *filler) from(file string, line, col int) string {
	t, ok := w.texts[file]
	if !ok {
		t = index(string(w.file.TextOf(file)))
		w.texts[file] = t
	}
	return t.from(line, col)
}

// indexed is a text in which a position is found quickly, even if all of it is on one line.
type indexed struct {
	text  string
	lines []int // number of the first character of each line
	marks []int // offset of each character whose number is a multiple of markEvery
}

const markEvery = 256

func index(text string) indexed {
	t := indexed{text: text, lines: []int{0}}
	n := 0
	for i, r := range text {
		if n%markEvery == 0 {
			t.marks = append(t.marks, i)
		}
		n++
		if r == '\n' {
			t.lines = append(t.lines, n)
		}
	}
	return t
}

func (t indexed) from(line, col int) string {
	if line < 1 || line > len(t.lines) {
		return ""
	}
	n := t.lines[line-1] + max(col, 1) - 1
	if n/markEvery >= len(t.marks) {
		return ""
	}
	text := t.text[t.marks[n/markEvery]:]
	for range n % markEvery {
		_, size := utf8.DecodeRuneInString(text)
		text = text[size:]
	}
	return text
}
