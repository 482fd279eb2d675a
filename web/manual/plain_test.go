package manual

import (
	"strings"
	"testing"
)

func TestPlainText(t *testing.T) {
	t.Parallel()
	p := Page{Name: "p", Sections: sections("# P\n\n## A\n\n**Read** `a/**` and\n[more](/manual/sql).![x](y.png)\n\n" +
		"- one two three four five six seven eight nine\n- [b](#b)\n\n### B\n\n```sh\n# a  **b**\n```\n\n" +
		"| K | V | |\n|---|---|---|\n| a \\| b | c | d |\n\n## C\n")}
	want := "A\n-\n\nRead `a/**` and more (seikan help\nsql.md).\n\n- one two three four five six seven\n  eight nine\n" +
		"- b (seikan help p#b)\n\nB\n-\n\n    # a  **b**\n\n  a | b\n      V: c\n      d\n"
	if got := p.Plain("a", 40); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	for _, p := range Pages() {
		if text := p.Plain("", 80); strings.Contains(text, "](/manual") || strings.Contains(text, "|---|") {
			t.Errorf("%s keeps markup", p.Name)
		}
	}
}

func TestTheBestSectionHasTheAnswer(t *testing.T) {
	t.Parallel()
	for question, answer := range map[string]string{
		"skip bad rows":           "dirty.max-count",
		"ignoring malformed rows": "dirty.max-count",
		"upsert":                  "--key",
		"throttle":                "read_limit.rows_per_second",
		"throttling":              "read_limit.rows_per_second",
		"anonymize":               "--mask",
		"CFG-081":                 "matching rows of the table",
	} {
		found := Search(question, 1)
		if len(found) == 0 {
			t.Errorf("%q finds nothing", question)
		} else if m := found[0]; !strings.Contains(m.Plain(100), answer) {
			t.Errorf("%q leads to %s#%s, which lacks %s", question, m.Page.Name, m.Section.Anchor, answer)
		}
	}
}
