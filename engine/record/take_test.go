package record

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
)

// The expected array is built by Arrow from the chosen JSON values. The input is a slice, so that every offset matters.
func TestTakeReturnsTheChosenValuesOfEveryType(t *testing.T) {
	text := arrow.BinaryTypes.String
	flags := arrow.ListOf(arrow.FixedWidthTypes.Boolean)
	row := arrow.StructOf(arrow.Field{Name: "a", Type: text, Nullable: true}, arrow.Field{Name: "b", Type: flags, Nullable: true})
	for _, c := range []struct {
		typ    arrow.DataType
		values string
	}{
		{arrow.Null, `[null, null, null, null, null]`},
		{arrow.FixedWidthTypes.Boolean, `[false, true, null, false, true]`},
		{arrow.PrimitiveTypes.Int16, `[9, 1, null, 2, 3]`},
		{text, `["z", "a", null, "", "bc"]`},
		{arrow.ListOf(text), `[["z"], ["a", null], null, [], ["b", "c", "d"]]`},
		{arrow.ListOf(flags), `[[[true]], [[false, true], null], null, [], [[], [true]]]`},
		{arrow.MapOf(text, flags), `[[{"key": "z", "value": [true]}], [{"key": "a", "value": null}], null, [], [{"key": "b", "value": [false]}, {"key": "c", "value": []}]]`},
		{row, `[{"a": "z"}, {"a": "x", "b": [true]}, null, {}, {"b": [false, null]}]`},
		{arrow.ListOf(row), `[[{"a": "z"}], [{"a": "x"}, null], null, [], [{"b": [true]}]]`},
		{arrow.LargeListOf(text), `[["z"], ["a"], null, [], ["b", "c"]]`},
	} {
		t.Run(c.typ.String(), func(t *testing.T) {
			var values []json.RawMessage
			if err := json.Unmarshal([]byte(c.values), &values); err != nil {
				t.Fatal(err)
			}
			input := array.NewSlice(fromJSON(t, c.typ, c.values), 1, int64(len(values)))
			for _, index := range [][]int32{{}, {-1}, {2}, {3, 0, -1, 1, 3, 2, 0, 0, 3}} {
				var chosen []string
				for _, k := range index {
					value := "null"
					if k >= 0 {
						value = string(values[k+1])
					}
					chosen = append(chosen, value)
				}
				want := fromJSON(t, c.typ, "["+strings.Join(chosen, ",")+"]")
				got, err := Take(input, index)
				if err != nil {
					t.Fatal(err)
				}
				if !array.Equal(got, want) {
					t.Errorf("Take(%v) = %v, want %v", index, got, want)
				}
			}
		})
	}
}

func fromJSON(t *testing.T, typ arrow.DataType, text string) arrow.Array {
	t.Helper()
	a, _, err := array.FromJSON(memory.DefaultAllocator, typ, strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return a
}
