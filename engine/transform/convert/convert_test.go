package convert

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

func TestConformance(t *testing.T) {
	input := transformtest.Schema(t, "id bigint")
	const options = "columns = [ { column = id, type = string } ]"
	transformtest.Conformance(t, "convert", input, options, `[{"id": 1}, {"id": 2}]`, record.UpdateBefore, record.UpdateAfter)
}

func TestValuesAreConvertedExactlyOrRejected(t *testing.T) {
	const uuid = "0b5e7c1a-52d4-4c7e-9f3b-6a1d2e3f4a5b"
	infinity := fmt.Sprint(int32(record.Infinity.Date()))
	for _, c := range []struct{ from, to, value, want string }{ // want is "" if the row is rejected
		{"date", "string", `"9999-12-31"`, "9999-12-31"},
		{"date", "string", infinity, "infinity"},
		{"date", "timestamp", infinity, ""},
		{"date", "json", infinity, ""},
		{"array<date>", "string", "[" + infinity + "]", ""},
		{"timestamp", "date", `"2024-01-31T10:00:00"`, ""},
		{"timestamp", "string", `"2024-01-31T10:00:00.5"`, "2024-01-31 10:00:00.5"},
		{"decimal(5,2)", "int", `"5.00"`, "5"},
		{"decimal(5,2)", "int", `"5.01"`, ""},
		{"string", "int", `"007"`, ""},
		{"string", "uuid", `"` + strings.ToUpper(uuid) + `"`, uuid},
		{"string", "uuid", `"none"`, ""},
		{"bytes", "uuid", `"C158GlLUTH6fO2odLj9KWw=="`, uuid},
		{"bytes", "string", `"/w=="`, ""},
		{"string", "json", `"{\"a\": 1}"`, `{"a": 1}`},
		{"string", "json", `"{"`, ""},
		{"array<int>", "json", "[1, 2]", "[1,2]"},
		{"string", "json", "null", "∅"},
	} {
		input := transformtest.Schema(t, "id int", "v "+c.from)
		tr := transformtest.MustOpen(t, "convert", input, fmt.Sprintf("columns = [ { column = v, type = %q } ]", c.to))
		rejected := 0
		task := plugin.Task{Dirty: func(context.Context, plugin.DirtyRow) error {
			rejected++
			return nil
		}}
		got := transformtest.Apply(t, tr, task, transformtest.Batch(t, input, `[{"id": 1, "v": `+c.value+`}]`))
		if got = strings.TrimPrefix(got, "+I|1|"); got != c.want || (rejected == 1) != (c.want == "") {
			t.Errorf("%s %s as %s: got %q and %d rejected rows, want %q", c.from, c.value, c.to, got, rejected, c.want)
		}
	}
}

func TestNamesMatchTablesAndColumns(t *testing.T) {
	table := record.TablePath{Database: "shop", Schema: "sales", Table: "orders.eu"}
	for name, want := range map[string]bool{
		"net.price":                      true,
		"orders.eu.net.price":            true,
		"sales.orders.eu.net.price":      true,
		"shop.sales.orders.eu.net.price": true,
		"order*.*price":                  true,
		"price":                          false,
		"eu.net.price":                   false,
		"orders*":                        false,
		"public.orders.eu.net.price":     false,
	} {
		if got := Matches(name, table, "net.price"); got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
