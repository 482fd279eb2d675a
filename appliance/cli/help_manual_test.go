package cli_test

import (
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/cli"
)

func TestHelpSearchesTheManual(t *testing.T) {
	t.Parallel()
	run := func(line string) string {
		var out strings.Builder
		if code := cli.Main(strings.Fields(line), strings.NewReader(""), &out, &out); code != 0 {
			t.Errorf("%s: exit code %d\n%s", line, code, &out)
		}
		return out.String()
	}
	for _, command := range []string{"", "copy", "job stop", "sql"} {
		if got := run("seikan help " + command); got != run("seikan "+command+" --help") {
			t.Errorf("help %s differs from --help:\n%s", command, got)
		}
	}
	for question, answer := range map[string]string{"skip bad rows": "dirty.max-count", "CFG-081": "The matching rows of the table:\n  `CFG-081`"} {
		if got := run("seikan help " + question); !strings.Contains(got, answer) || !strings.Contains(got, "\nFrom the page ") {
			t.Errorf("%s has a clear winner, but prints\n%s", question, got)
		}
	}
	list := run("seikan help timeout")
	if !regexp.MustCompile(`^The best matches for "timeout":\n(\n\S.*\n    .{1,96}\n    seikan help \S+\n){3,6}$`).MatchString(list) {
		t.Errorf("a word of many sections prints\n%s", list)
	}
	commands := regexp.MustCompile(`(?m)^    seikan help \S+$`).FindAllString(list, -1)
	for _, command := range append(commands, "seikan help sql.md", "seikan help file-options", "seikan help url-schemes", "seikan help limits-files") {
		if got := run(command); !strings.Contains(got, "\n---") || strings.Contains(got, "\nFrom the page ") {
			t.Errorf("%s prints\n%s", command, got)
		}
	}
	if got := run("seikan help xyzzy"); !strings.Contains(got, `nothing about "xyzzy"`) {
		t.Errorf("an unknown word prints\n%s", got)
	}
}
