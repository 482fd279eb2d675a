package expr

import (
	"os"
	"strings"
	"testing"

	"seikan/engine/transform/expr/syntax"
)

// TestColumnsKeepTheTypesOfFormat1 checks the types of testdata/types-031d948.tsv, which that release gave.
func TestColumnsKeepTheTypesOfFormat1(t *testing.T) {
	t.Parallel()
	schema := sample(t).Schema
	in, err := os.ReadFile("testdata/types-031d948.tsv")
	if err != nil {
		t.Fatal(err)
	}
	seen := 0
	for line := range strings.Lines(string(in)) {
		cells := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if len(cells) != 3 {
			continue
		}
		e, err := syntax.ParseExpr(cells[0])
		if err != nil {
			t.Fatal(err)
		}
		for mode, want := range map[Mode]string{ZETA: cells[1], ANSI: cells[2]} {
			if _, err := Compile(e, schema, mode); want == "" || err != nil {
				continue // refused then or now
			}
			seen++
			p, err := CompileOldTypes(e, schema, mode)
			if err != nil {
				t.Errorf("%s in %s: %v", cells[0], mode, err)
			} else if got := typeName(p.Type()); got != want {
				t.Errorf("%s in %s is %s; it was %s", cells[0], mode, got, want)
			}
		}
	}
	if seen < 1000 {
		t.Errorf("only %d types", seen)
	}
}
