package limit

import (
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

func TestLimits(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		typ, bound, inside, outside string
		upper, open                 bool
	}{
		{typ: "int", bound: "3", inside: "3", outside: "2"},
		{typ: "int", bound: "3", open: true, inside: "4", outside: "3"},
		{typ: "int", bound: "3", upper: true, inside: "3", outside: "4"},
		{typ: "int", bound: "3", upper: true, open: true, inside: "2", outside: "3"},
		{typ: "int", bound: "3.5", upper: true, open: true, inside: "3", outside: "4"},
		{typ: "int", bound: "3.5", open: true, inside: "4", outside: "3"},
		{typ: "tinyint", bound: "-1.5", inside: "-1", outside: "-2"},
		{typ: "smallint", bound: " 1e2 ", upper: true, inside: "100", outside: "101"},
		{typ: "bigint", bound: "9007199254740993", inside: "9007199254740993", outside: "9007199254740992"},
		{typ: "bigint", bound: "-1e300", inside: "-5"},
		{typ: "bigint", bound: "1e300", outside: "5"},
		{typ: "bigint", bound: "1e-2000000", inside: "0", outside: "-1"},
		{typ: "decimal(10,2)", bound: "0.35", upper: true, inside: `"0.35"`, outside: `"0.36"`},
		{typ: "decimal(10,2)", bound: "0.35", upper: true, open: true, inside: `"0.34"`, outside: `"0.35"`},
		{typ: "decimal(38,0)", bound: "1e50", upper: true, inside: `"99999999999999999999999999999999999999"`},
		{typ: "float", bound: "1.5", inside: "1.5", outside: "1.25"},
		{typ: "double", bound: "0.1", open: true, inside: "0.2", outside: "0.1"},
		{typ: "double", bound: "0.1", upper: true, open: true, inside: "0", outside: "0.1"},
		{typ: "date", bound: "2024-01-31", open: true, inside: `"2024-02-01"`, outside: `"2024-01-31"`},
		{typ: "time", bound: "12:00:00", upper: true, inside: `"12:00:00"`, outside: `"12:00:00.000001"`},
		{typ: "timestamp", bound: "2024-01-31 12:00:00", upper: true, open: true, inside: `"2024-01-31 11:59:59"`, outside: `"2024-01-31 12:00:00"`},
	} {
		typ, err := record.ParseType(c.typ)
		if err != nil {
			t.Fatal(err)
		}
		check, err := Of(typ, Bound{Text: c.bound, Upper: c.upper, Open: c.open})
		if err != nil {
			t.Errorf("%+v: %v", c, err)
			continue
		}
		for value, want := range map[string]int{c.inside: -1, c.outside: 1} {
			if value == "" {
				continue
			}
			col, _, err := array.FromJSON(memory.DefaultAllocator, typ.Arrow(), strings.NewReader("["+value+","+value+"]"))
			if err != nil {
				t.Fatal(err)
			}
			if got := check(col, 1, 2); got != want {
				t.Errorf("%+v: %s gives row %d", c, value, got)
			}
			if got := check(col, 2, 2); got != -1 {
				t.Errorf("%+v: no rows give row %d", c, got)
			}
		}
	}
}

func TestImpossibleLimits(t *testing.T) {
	t.Parallel()
	for typ, bound := range map[string]string{"string": "1", "boolean": "1", "int": "many", "double": "NaN", "date": "soon", "timestamp": ""} {
		parsed, _ := record.ParseType(typ)
		if _, err := Of(parsed, Bound{Text: bound}); err == nil {
			t.Errorf("%s has the limit %q", typ, bound)
		}
	}
}
