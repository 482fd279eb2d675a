package config

import (
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
)

// The place of a mistake in YAML is the line that has to be changed, not the one where the mapping
// or list around it begins.
func TestSyntaxErrorsNameTheLineToChange(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		text      string
		line, col int
	}{
		"indented too far":            {"a:\n  b: 1\n   c: 2\n", 3, 4},
		"indented too little":         {"a:\n  b:\n    c: 1\n   d: 2\ne: 3\n", 4, 4},
		"indented too little, nested": {"a:\n  b: 1\n c: 2\n", 3, 2},
		"list not closed":             {"a: 1\nb: [1\nc: 2\n", 2, 1},
		"quote not closed":            {"a: 1\nb: \"x\nc: 2\n", 2, 1},
		"tab":                         {"a:\n\tb: 1\n", 2, 2},
		"no comma":                    {"x: 1\na: {x: 1\n  y: 2}\n", 2, 1},
		"on one line":                 {"a: b: c\n", 1, 1},
		"no value":                    {"x: 1\r\ny: 2\r\nz\r\n", 3, 1},
		"in a second document":        {"x: 1\n---\ny: [\n", 3, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var ps conf.Diagnostics
			parse("f.yaml", []byte(c.text), &ps)
			if len(ps) != 1 || ps[0].Code != codeSyntax || ps[0].Pos.Line != c.line || ps[0].Pos.Col != c.col {
				t.Errorf("%v: expected one mistake at %d:%d", ps, c.line, c.col)
			}
		})
	}
}

// A large file with a mistake at its end is not parsed once for each of its lines.
func TestSyntaxErrorOfALargeFileIsFoundAtOnce(t *testing.T) {
	t.Parallel()
	var ps conf.Diagnostics
	text := strings.Repeat("# line\n", 30_000) + "a: [\n"
	parse("f.yaml", []byte(text), &ps)
	if len(ps) != 1 || ps[0].Code != codeSyntax {
		t.Error(ps)
	}
}

func TestByteOrderMarkOfAnOptionsFileIsNoOption(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"\ufeff# a comment\r\n-Xmx1g\r\n", "\ufeff-Xmx1g\n"} {
		c, ps := Load(Options{Env: environment(), JVMFile: "jvm", ReadFile: files(map[string]string{"jvm": text})})
		if err := ps.Err(); err != nil || c.JVM.Xmx != 1<<30 {
			t.Errorf("%q: -Xmx %d, %v", text, c.JVM.Xmx, err)
		}
	}
}
