package fit

import (
	"fmt"
	"github.com/apache/arrow-go/v18/arrow"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// The children of a slice keep the entries of the rows around it.
func TestASliceRejectsOnlyItsOwnRows(t *testing.T) {
	for format, wrap := range map[string]func(record.Type) record.Type{
		"%d":         func(t record.Type) record.Type { return t },
		"[0,%d]":     record.ArrayOf,
		`{"k":%d}`:   func(t record.Type) record.Type { return record.MapOf(record.Of(record.String), t) },
		`{"f":[%d]}`: func(t record.Type) record.Type { return record.RowOf(record.Field{Name: "f", Type: record.ArrayOf(t)}) },
	} {
		from := wrap(record.Of(record.Int))
		to := Of("c", wrap(record.Of(record.TinyInt)))
		b := array.NewBuilder(memory.DefaultAllocator, from.Arrow())
		for _, n := range []int{300, 1, 128, -128, 300} {
			if err := textvalue.JSONAppender(from, textvalue.Options{})(b, fmt.Appendf(nil, format, n)); err != nil {
				t.Fatal(err)
			}
		}
		var rejected []int
		out, _ := to.Convert(array.NewSlice(b.NewArray(), 1, 4), from, func(row int, _ error) { rejected = append(rejected, row) })
		if last := string(textvalue.AppendJSON(nil, to.Type, out, 2)); !slices.Equal(rejected, []int{1}) || last != fmt.Sprintf(format, -128) {
			t.Errorf("%s: rows %v are rejected, and the last is %s", from, rejected, last)
		}
	}
}

func TestOnlyWholeNumbersInRangeBecomeIntegers(t *testing.T) {
	for _, c := range []struct{ from, values, to, want string }{ // ! is a rejected row
		{"bigint", `[127, 128, null, -128, -129]`, "tinyint", "127 ! (null) -128 !"},
		{"int", `[32767, 32768]`, "smallint", "32767 !"},
		{"bigint", `[2147483647, 2147483648]`, "int", "2147483647 !"},
		{"tinyint", `[-1, null]`, "bigint", "-1 (null)"},
		{"boolean", `[true, false, null]`, "int", "1 0 (null)"},
		{"int", `[0, 1, 2, -1, null]`, "boolean", "false true ! ! (null)"},
		{"double", `[2, 2.5, 1e19]`, "bigint", "2 ! !"},
		{"decimal(5,2)", `["2.00", "2.01"]`, "int", "2 !"},
		{"string", `["7", "07", "x", null]`, "int", "7 ! ! (null)"},
		{"null", `[null]`, "int", "(null)"},
	} {
		from := typeOf(t, c.from)
		to := Of("c", typeOf(t, c.to))
		rejected := map[int]bool{}
		out, _ := to.Convert(fromJSON(t, from.Arrow(), c.values), from, func(row int, _ error) { rejected[row] = true })
		var got []string
		for row := range out.Len() {
			if rejected[row] {
				got = append(got, "!")
			} else {
				got = append(got, out.ValueStr(row))
			}
		}
		if !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%s %s as %s: got %v, want %s", c.from, c.values, c.to, got, c.want)
		}
	}
}

func TestNullsThatBecomeEmptyAreCountedInStoredRows(t *testing.T) {
	lists := record.ArrayOf(record.Of(record.Int))
	schema := &record.Schema{Path: record.TablePath{Table: "t"}, Columns: []record.Column{{Name: "c", Type: lists}}}
	convert := func(c Column) []report.Difference {
		values := fromJSON(t, lists.Arrow(), `[null, [1], null, null]`)
		in := record.NewBatch(schema, array.NewRecordBatch(schema.Freeze().Arrow(), []arrow.Array{values}, 4))
		in.Kinds = []record.RowKind{record.Insert, record.Insert, record.Delete, record.Insert}
		var found report.Set
		table := Table{Columns: []Column{c}, Key: []int{0}}
		table.Schema = schema.WithColumns([]record.Column{{Name: "c", Type: c.Type}})
		if _, _, err := table.Convert(in, func(d report.Difference) { found.Add(d) }); err != nil {
			t.Fatal(err)
		}
		return found.List()
	}
	neverNull := Of("c", lists)
	neverNull.NullBecomesEmpty = true
	reporttest.Remedy(t, report.ValuesChanged, convert(neverNull), func(d report.Difference) []report.Difference {
		if d.Table != "t" || d.Column != "c" || d.Count != 2 {
			t.Errorf("got %+v", d)
		}
		return convert(Of("c", record.Of(record.String)))
	})
}
