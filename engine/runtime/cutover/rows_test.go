package cutover

import (
	"testing"
)

func TestACutoverToleratesOnlyWhatTheJobHasChosen(t *testing.T) {
	for _, c := range []struct {
		name                          string
		allowed                       tolerance
		missing, changed, extra, want int64
	}{
		{"a mirror", tolerance{}, 1, 2, 3, 6},
		{"the target's own rows", tolerance{keepsOthers: true}, 0, 0, 3, 0},
		{"missing beside own rows", tolerance{keepsOthers: true}, 1, 0, 3, 1},
		{"discarded rows", tolerance{rejected: 2}, 1, 1, 0, 0},
		{"more than the discarded rows", tolerance{rejected: 2}, 3, 0, 0, 1},
	} {
		if got := c.allowed.excess(c.missing, c.changed, c.extra); got != c.want {
			t.Errorf("%s: %d rows, want %d", c.name, got, c.want)
		}
	}
}
