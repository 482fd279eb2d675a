package terminal

import (
	"strings"
	"testing"
)

func TestSampledRowsCannotControlTheTerminal(t *testing.T) {
	t.Parallel()
	if got := Printable("a\x1b[2Jb\nc\xffd"); got != "a·[2Jb·c·d" {
		t.Errorf("%q", got)
	}
	if got := []rune(Printable(strings.Repeat("é", 5000))); len(got) != 201 {
		t.Errorf("%d characters", len(got))
	}
}
