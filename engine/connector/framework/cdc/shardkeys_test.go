package cdc

import (
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

// shardWindow returns a batch for each change, such as "a-D1", in the opposite order.
func shardWindow(changes string) (events []record.Event) {
	kinds := map[string]record.RowKind{"+I": record.Insert, "-U": record.UpdateBefore, "+U": record.UpdateAfter, "-D": record.Delete}
	for i, change := range strings.Fields(changes) {
		columns := []record.Column{{Name: "id", Type: record.Type{Kind: record.BigInt}}, {Name: "code", Type: record.Type{Kind: record.String}}}
		t := &record.Schema{Path: record.TablePath{Table: change[:1]}, Columns: columns, PrimaryKey: &record.PrimaryKey{Columns: []string{"id"}}}
		t = t.Freeze()
		rows := array.NewRecordBuilder(memory.DefaultAllocator, t.Arrow())
		rows.Field(0).(*array.Int64Builder).Append(int64(change[3] - '0'))
		rows.Field(1).(*array.StringBuilder).Append(change[3:])
		b := record.NewBatch(t, rows.NewRecordBatch())
		b.Kinds = []record.RowKind{kinds[change[1:3]]}
		b.Ordinals = []int64{int64(i)}
		events = append([]record.Event{{Batch: b}}, events...)
	}
	return events
}

func TestShardsAreSearchedForTheKeysThatAWindowLeavesRemoved(t *testing.T) {
	for _, c := range []struct{ key, changes, want string }{
		{"id", "a+I1 a-U1 a+U1 x-D1", ""},
		{"id", "b+I1 a-D1 a-D2", "[1] not in [a]; [2] not in [a]; "},
		{"id", "a-D1 b+I1", ""},
		{"id", "a-D1 b-U1 b+U1", "[1] not in [a]; "},
		{"id", "a-D1 b-D1", "[1] not in [a b]; "},
		{"id", "a-D1 a+I1 b-D1", "[1] not in [b]; "},
		{"code", "a-U1 a+U1", ""},
		{"code", "a-U1 a+U2", "[1] not in [a]; "},
		{"code", "a-U1 a+U1 b-D1", "[1] not in [b]; "},
	} {
		got := ""
		for _, r := range (shardGroup{keys: map[string][]string{"a": {c.key}, "b": {c.key}}}).removals(shardWindow(c.changes)) {
			got += fmt.Sprintf("%v not in %v; ", r.key, r.tables)
		}
		if got != c.want {
			t.Errorf("%s by %s: got %q, want %q", c.changes, c.key, got, c.want)
		}
	}
}
