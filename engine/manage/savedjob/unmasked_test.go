package savedjob

import (
	"regexp"
	"strings"
	"testing"

	"seikan/engine/jobfile/change"
)

func TestP13APlanSaysWhereUnmaskedValuesStay(t *testing.T) {
	const discard = `, run: seikan jobs rejected "crm" --all-runs --discard -m cluster$`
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

func TestAnotherTargetAloneDoesNotMakeMasksNew(t *testing.T) {
	route := func(target, masks string) change.Route {
		return change.Route{TargetName: target, Digests: map[change.Aspect]string{change.Target: target, change.Masks: masks}}
	}
	for name, c := range map[string]struct {
		before []change.Route
		want   bool
	}{
		"unchanged":                 {[]change.Route{route("a", "hash")}, false},
		"other target":              {[]change.Route{route("b", "hash")}, false},
		"other masks":               {[]change.Route{route("a", "null")}, true},
		"one former target is bare": {[]change.Route{route("b", "hash"), route("c", "")}, true},
		"added table":               {nil, true},
	} {
		if got := hasNewMasks(change.Table{Routes: c.before}, route("a", "hash")); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
