package recovery

import "testing"

func TestDecide(t *testing.T) {
	for name, c := range map[string]struct {
		facts                    Facts
		restart, move, nextStart Way
	}{
		"an exact position":           {Facts{Exact: true, Published: true}, Continue, Continue, Continue},
		"exact and upserts":           {Facts{Exact: true, Upserts: true, Published: true}, Continue, Continue, ReadAgain},
		"upserts":                     {Facts{Upserts: true, Bounded: true, Published: true}, ReadAgain, ReadAgain, ReadAgain},
		"staged rows":                 {Facts{Bounded: true, HoldsBack: true}, HoldBack, HoldBack, ReadAgain},
		"staged and partly published": {Facts{Bounded: true, HoldsBack: true, Published: true}, Repeat, Wait, Refuse},
		"appended rows":               {Facts{Bounded: true, Published: true}, Repeat, Wait, Refuse},
		"an endless split":            {Facts{HoldsBack: true, Published: true}, Repeat, Repeat, Refuse},
	} {
		got := [3]Way{Decide(Restart, c.facts), Decide(Move, c.facts), Decide(NextStart, c.facts)}
		if want := [3]Way{c.restart, c.move, c.nextStart}; got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
