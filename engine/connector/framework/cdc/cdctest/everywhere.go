package cdctest

import "testing"

// Everywhere runs a test on several servers at the same time. parts are their names in appliance/testbed/parts.
func Everywhere[S any](t *testing.T, parts []string, open func(t testing.TB, part string, statements ...string) S, test func(t *testing.T, s S)) {
	t.Parallel()
	for _, part := range parts {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			test(t, open(t, part))
		})
	}
}
