package mongodb

import (
	"strings"
	"testing"
)

func TestObstaclesToARename(t *testing.T) {
	for _, c := range []struct {
		facts       switchFacts
		want        string
		ifRecreated bool // the obstacle remains
	}{
		{switchFacts{}, "", false},
		{switchFacts{derived: true}, "time series", true},
		{switchFacts{sharded: true}, "sharded", true},
		{switchFacts{longName: true}, "too long", true},
		{switchFacts{missing: []string{"find"}}, "lacks find", true},
		{switchFacts{anonymous: true}, "UUID", true},
		{switchFacts{capped: true}, "capped", false},
		{switchFacts{encrypted: true}, "encrypted", false},
		{switchFacts{searched: true}, "search indexes", false},
		{switchFacts{watched: true}, "change stream", false},
	} {
		if got := c.facts.obstacle(false); got.Exists() != (c.want != "") || !strings.Contains(got.Reason, c.want) {
			t.Errorf("%+v: got %q, want %q", c.facts, got.Reason, c.want)
		}
		if got := c.facts.obstacle(true); got.Exists() != c.ifRecreated {
			t.Errorf("%+v, recreated: got %q", c.facts, got.Reason)
		}
	}
}
