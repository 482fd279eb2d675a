package advice

import (
	"errors"
	"fmt"
	"testing"
)

func TestAdviceCanBeLeftOut(t *testing.T) {
	problem := errors.New(`"a; b" is wrong`)
	both := AddColumnType(Expected(problem, "a number"), "declare it")
	for _, c := range []struct {
		err                        error
		text, without, withoutType string
	}{
		{problem, `"a; b" is wrong`, `"a; b" is wrong`, `"a; b" is wrong`},
		{Add(problem, "set %s", "x"), `"a; b" is wrong; set x`, `"a; b" is wrong`, `"a; b" is wrong; set x`},
		{fmt.Errorf("line 1: %w. Or not", both), `line 1: "a; b" is wrong: expected a number; declare it. Or not`,
			`line 1: "a; b" is wrong`, `line 1: "a; b" is wrong: expected a number`},
	} {
		got := [3]string{c.err.Error(), Without(c.err), WithoutColumnType(c.err)}
		if want := [3]string{c.text, c.without, c.withoutType}; got != want || !errors.Is(c.err, problem) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
