package expr

import (
	"os"
	"strings"
	"testing"
)

// TestExamplesOfTheManual checks value and type of every example in examples.tsv, and that no function lacks one.
func TestExamplesOfTheManual(t *testing.T) {
	t.Parallel()
	b := dialectRow(t)
	var out strings.Builder
	for line := range strings.Lines(examplesText) {
		cells := append(strings.Split(strings.TrimSuffix(line, "\n"), "\t"), "", "", "")
		typ, value, _ := strings.Cut(strings.Replace(plainResult(result(t, cells[0], b, ZETA, false)), "MAP<STRING, INT>", "MAP<STRING,INT>", 1), " ")
		if typ == "row" || typ == "refused" {
			t.Errorf("%s fails", cells[0])
		}
		if (cells[1] != value || cells[2] != typ) && !*update {
			t.Errorf("%s is %s %s, not %s %s", cells[0], typ, value, cells[2], cells[1])
		}
		out.WriteString(strings.TrimRight(strings.Join([]string{cells[0], value, typ, cells[3]}, "\t"), "\t") + "\n")
	}
	if *update {
		if err := os.WriteFile("examples.tsv", []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, f := range Functions() {
		if f.Group != "Added" && f.Example == "" {
			t.Errorf("%s has no example in examples.tsv", f.Name)
		}
	}
}
