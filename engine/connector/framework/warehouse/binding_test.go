package warehouse

import (
	"slices"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

func TestALoadKeepsOneRowOfEachKeyInAnyOrder(t *testing.T) {
	schema := (&record.Schema{Columns: []record.Column{{Name: "id", Type: record.Of(record.BigInt)}}}).Freeze()
	for _, c := range []struct {
		batches [][]int64
		want    []int64
	}{
		{[][]int64{{-1, 2}, {}, {3}}, []int64{-1, 2, 3}},
		{[][]int64{{1, 2, 2}}, []int64{1, 2}},
		{[][]int64{{1, 2}, {}, {2, 3}}, []int64{1, 2, 3}},
		{[][]int64{{1, 3}, {1, 2}}, []int64{3, 1, 2}},
	} {
		load := Load{Key: []int{0}}
		for _, ids := range c.batches {
			column := array.NewInt64Builder(memory.DefaultAllocator)
			column.AppendValues(ids, nil)
			data := array.NewRecordBatch(schema.Arrow(), []arrow.Array{column.NewArray()}, int64(len(ids)))
			load.Rows = append(load.Rows, &record.Batch{Schema: schema, Data: data})
		}
		if err := lastPerKey(load); err != nil {
			t.Fatal(err)
		}
		var got []int64
		for _, b := range load.Rows {
			got = append(got, b.Data.Column(0).(*array.Int64).Int64Values()...)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%v: got %v, want %v", c.batches, got, c.want)
		}
	}
}
