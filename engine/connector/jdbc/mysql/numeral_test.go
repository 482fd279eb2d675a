package mysql

import (
	"testing"

	"seikan/engine/record"
)

func TestLoggedNumeralsHaveTheTextOfTheSnapshot(t *testing.T) {
	t.Parallel()
	for logged, want := range map[string]string{
		"-1.500000000000000000000000000000":         "-1.500000000000000000",
		"0.123456789012345678901234567890":          "0.123456789012345678901234567890",
		"-10000000000000000000.1234567890123456780": "-10000000000000000000.123456789012345678",
		"7":                     "7.000000000000000000",
		"100000000000000000000": "100000000000000000000",
	} {
		if got := string(NumeralText([]byte(logged), &record.Numeral{Places: 18})); got != want {
			t.Errorf("%s: got %s, want %s", logged, got, want)
		}
	}
}
