package cdc

import (
	"strings"
	"testing"

	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

func TestLikelyRenames(t *testing.T) {
	table := func(names string) *record.Schema { // a name in upper case is that of a text
		out := &record.Schema{}
		for name := range strings.FieldsSeq(names) {
			kind := record.Boolean
			if name == strings.ToUpper(name) {
				kind = record.String
			}
			out.Columns = append(out.Columns, record.Column{Name: name, Type: record.Of(kind)})
		}
		return out.Freeze()
	}
	for _, c := range []struct{ before, after, want string }{
		{"id a b", "id a b", ""},
		{"id a b", "id x b", "a is called x"},
		{"id a b", "id x y z", "a is called x, b is called y"},
		{"id a b", "id b x", ""},
		{"id a", "id X", ""},
		{"id a B", "id X", "B is called X"},
		{"id B", "id x Y", "B is called Y"},
	} {
		if got := schemadiff.Describe(likelyRenames(table(c.before), table(c.after))); got != c.want {
			t.Errorf("%s to %s: got %q, want %q", c.before, c.after, got, c.want)
		}
	}
}
