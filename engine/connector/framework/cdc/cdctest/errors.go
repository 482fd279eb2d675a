package cdctest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
)

// WantError checks that an error, or the help in it, has some texts.
func WantError(t testing.TB, err error, parts ...string) {
	t.Helper()
	text := fmt.Sprint(err)
	if problems, ok := errors.AsType[conf.Diagnostics](err); ok {
		for _, p := range problems {
			text += "\n" + p.Help
		}
	}
	for _, p := range parts {
		if err == nil || !strings.Contains(text, p) {
			t.Fatalf("%s\nlacks %q", text, p)
		}
	}
}
