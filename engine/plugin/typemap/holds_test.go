package typemap

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/engine/record"
)

func TestHoldsGivesEveryReason(t *testing.T) {
	column := func(text string) Column {
		name, source, _ := strings.Cut(text, " as ")
		typ, err := record.ParseType(name)
		if err != nil {
			t.Fatal(err)
		}
		return Describe(record.Column{Type: typ, Origin: record.Origin{Source: source}})
	}
	for _, c := range []struct {
		column, in string
		want       Answer
	}{
		{"int", "decimal(9,0)", Converts},
		{"int", "decimal(10,0)", Converts | Overflows},
		{"decimal(10,0)", "int", Yes},
		{"decimal(10,1)", "int", Overflows},
		{"decimal(4,1)", "decimal(8,2)", Overflows | Rounds},
		{"double", "int", Converts},
		{"double", "bigint", Converts | Rounds},
		{"date", "timestamp", DropsTime},
		{"timestamp", "date", Converts},
		{"timestamp(3)", "timestamp", RoundsSeconds},
		{"timestamp(3)", "timestamp as datetime", Yes},
		{"timestamp(3)", "timestamp as timestamp without time zone", RoundsSeconds},
		{"timestamp(3)", "timestamp as timestamp(0) without time zone", Yes},
		{"timestamp(3)", "timestamp as Nullable(DateTime64(6, 'UTC'))", RoundsSeconds},
		{"int", "string", Parses},
		{"string", "int", Prints},
		{"array<int>", "array<double>", OtherParts | Rounds},
	} {
		if got := Holds(column(c.column), column(c.in)); got != c.want {
			t.Errorf("%s in %s: got %b, want %b", c.in, c.column, got, c.want)
		}
	}
}

func TestCompareHasAStepForEachColumn(t *testing.T) {
	stored := Columns(&record.Schema{Columns: []record.Column{{Name: "gone", NotNull: true}, {Name: "ID", NotNull: true}}})
	wanted := Columns(&record.Schema{Columns: []record.Column{{Name: "new"}, {Name: "id", NotNull: true}}})
	actions := map[Action]string{Add: "add", Match: "match", Drop: "drop"}
	var got []string
	for _, s := range Compare(stored, wanted, func(name string, i int) bool { return strings.EqualFold(name, wanted[i].Name) }) {
		got = append(got, fmt.Sprintf("%s %s/%s %d %t", actions[s.Action], s.Stored.Name, s.Wanted.Name, s.At, s.RefusesNull()))
	}
	if want := []string{"add /new 0 false", "match ID/id 1 false", "drop gone/ -1 true"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
