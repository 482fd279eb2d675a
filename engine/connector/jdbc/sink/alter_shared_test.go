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
