package release

import "testing"

func TestReleasesAreComparedAsNumbers(t *testing.T) {
	ascending := []string{"", Unreported, "0.2.1", "0.3.0", "0.10.0", "1.0.0"}
	for i, a := range ascending {
		for k, b := range ascending {
			if Includes(a, b) != (i >= k) {
				t.Errorf("Includes(%q, %q) = %v", a, b, Includes(a, b))
			}
		}
	}
}

func TestOnlyReleasesBeforeThePreviousOneAreExpired(t *testing.T) {
	for version, want := range map[string]bool{
		"0.1.0": true, "0.2.0": true, "0.2.9-dev": true, "0.2.0+17": true,
		Previous: false, Previous + "-dev": false, Current: false, "0.10.0": false, "dev": false, "": false,
	} {
		if Expired(version) != want {
			t.Errorf("Expired(%q) = %v", version, !want)
		}
	}
}
