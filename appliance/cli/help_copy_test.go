package cli_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"seikan/appliance/cli"
)

func TestCopyHelpFitsTwoScreens(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	cli.Main([]string{"seikan", "copy", "--help"}, strings.NewReader(""), &out, &out)
	help := out.String()
	if n := strings.Count(help, "\n"); n > 80 {
		t.Errorf("the help has %d lines, want at most 80", n)
	}
	for line := range strings.SplitSeq(help, "\n") {
		if n := utf8.RuneCountInString(line); n > 120 {
			t.Errorf("a line has %d columns, want at most 120: %s", n, line)
		}
	}
	if !strings.Contains(help, "--follow deletes the target's rows") {
		t.Errorf("the help does not warn of deleted rows:\n%s", help)
	}
}
