package savedjob

import (
	"regexp"
	"strings"
	"testing"
)

func TestP13APlanSaysWhereUnmaskedValuesStay(t *testing.T) {
	const discard = `, run: seikan job rejected "crm" --all-runs --discard$`
	for want, u := range map[string]Unmasked{
		`^$`:      {AllRejected: 2},
		`^parts$`: {Histories: []string{"parts"}},

		`^parts\n.* 1 rejected row without.*` + discard:         {Histories: []string{"parts"}, Rejected: 1, AllRejected: 1},
		` 2 rejected rows .* all its 5 rejected rows` + discard: {Rejected: 2, AllRejected: 5},
		`could not be counted.*` + discard:                      {Uncounted: true},
	} {
		got := strings.Join(reviewOf("crm", Outcome{Compared: true, Unmasked: u}).Warnings, "\n")
		if !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%+v: got %q, want %q", u, got, want)
		}
	}
}
