package release

import "testing"

func TestReleasesAreComparedAsNumbers(t *testing.T) {
	ascending := []string{"", Unreported, "0.2.1", "0.3.0", "0.10.0", "1.0.0"}
	for i, a := range ascending {
		for k, b := range ascending {
			if Before(a, b) != (i < k) {
				t.Errorf("Before(%q, %q) = %v", a, b, Before(a, b))
			}
		}
	}
}
