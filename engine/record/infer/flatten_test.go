package infer_test

import (
	"slices"
	"strings"
	"testing"

	"seikan/engine/record/infer"
	"seikan/engine/record/textvalue"
)

func TestFlatNamesDoNotDependOnTheOrder(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ row, stored, want string }{
		{`{"a":{"id":1,"_id":1},"b":1}`, "", "a._id=a__id a.id=a_id b=b"},
		{`{"a":{"id":1},"A_id":1}`, "", "A_id=A_id a.id=a__dot__id"},
		{`{"a":{"b_c":1},"a_b":{"c":1}}`, "", "a.b_c=a__dot__b_c a_b.c=a_b__dot__c"},
		{`{"a":{"id":1}}`, "a_id A__DOT__ID", "a.id=a__dot__id"},
		{`{"p":1,"P":1}`, "", "P=P p=p"},
		{`{"p":1,"P":1,"a":{"b":1}}`, "", "P=P__b969be79 a.b=a_b p=p"},
	} {
		table := infer.NewTable(textvalue.Options{})
		if err := table.AddJSON([]byte(c.row)); err != nil {
			t.Fatal(err)
		}
		declared, err := table.Declare(infer.Target{Flat: true})
		if err != nil {
			t.Fatal(err)
		}
		for range 2 {
			slices.Reverse(declared.Columns)
			var names []string
			for _, column := range infer.Flatten(declared.Columns, infer.Target{Omitted: strings.Fields(c.stored)}) {
				names = append(names, strings.Join(column.Path, ".")+"="+column.Name)
			}
			slices.Sort(names)
			if got := strings.Join(names, " "); got != c.want {
				t.Errorf("%s: got %s, want %s", c.row, got, c.want)
			}
		}
	}
}
