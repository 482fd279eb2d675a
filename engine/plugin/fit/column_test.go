package fit

import (
	"fmt"
	"slices"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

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
