package cdc

import (
	"testing"

	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

func TestTheFormerDefinitionSuitsEveryCandidate(t *testing.T) {
	table := func(columns ...record.Column) *record.Schema { return &record.Schema{Columns: columns} }
	a := record.Column{Name: "a"}
	b := record.Column{Name: "b"}
	c := record.Column{Name: "c"}
	shortB := record.Column{Name: "b", Origin: record.Origin{Source: "smallint"}}
	now := table(a, b)
	for want, candidates := range map[string][]*record.Schema{
		"":                              {table(a, b), table(b, a)},
		"c is gone":                     {table(a, b), table(a, b, c)},
		"c is gone, b is new":           {table(a), table(a, b, c)},
		"c is gone, a is new":           {table(a, b, c), table(b)},
		"c is gone, b has another type": {table(a, b, c), table(a, shortB)},
	} {
		got := ""
		if before := formerDefinition(candidates, now); before != nil {
			got = schemadiff.Describe(schemadiff.Between(before, now))
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
