package sink

import (
	"testing"

	"seikan/engine/plugin/typemap/typemaptest"
	"seikan/engine/record"
)

// shardsWith returns a writer for each column, whose input has only that column.
func shardsWith(columns ...record.Column) (out []*tableWriter) {
	for _, c := range columns {
		s := &sink{}
		s.Input = (&record.Schema{Columns: []record.Column{c}}).Freeze()
		out = append(out, &tableWriter{s: s})
	}
	return out
}

func TestMatrixOfTypeChangesThatWaitForTheLastShard(t *testing.T) {
	typemaptest.Matrix(t, "shard_waits", func(old, next record.Column) byte {
		got := widest(record.ColumnChange{OldName: old.Name, Column: next}, shardsWith(old))
		return typemaptest.Mark(got.Source != next.Source)
	})
}

func TestASharedColumnKeepsTheWidestTypeOfAllShards(t *testing.T) {
	places := func(n int) record.Column { return record.Column{Name: "c", Type: record.DecimalOf(5+n, n)} }
	got := widest(record.ColumnChange{OldName: "c", Column: places(1)}, shardsWith(places(2), places(4), places(3)))
	if !got.Type.Equal(places(4).Type) {
		t.Errorf("the column gets the type %s", got.Type)
	}
}
