package fit

import "testing"

func TestTextsThatADatabaseReadsAsNumbers(t *testing.T) {
	for _, c := range []struct {
		text                      string
		plain, number, withPrefix bool
	}{
		{"0", true, true, true},
		{"-1.50", true, true, true},
		{"01", false, true, true},
		{"-0.0", false, true, true},
		{"+1", false, true, true},
		{" 1 ", false, true, true},
		{"1.", false, true, true},
		{"1e999", false, true, true},
		{"0x1f", false, false, true},
		{"NaN", false, false, false},
		{"1-2", false, false, false},
		{"", false, false, false},
	} {
		text := []byte(c.text)
		got := [...]bool{PlainNumber(text), ReadsAsNumber(text, false), ReadsAsNumber(text, true)}
		if want := [...]bool{c.plain, c.number, c.withPrefix}; got != want {
			t.Errorf("%q: got %v, want %v", c.text, got, want)
		}
	}
}
