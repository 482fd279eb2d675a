package clickhouse

import (
	"slices"
	"testing"
)

func TestColumnsThatPlaceMergedRows(t *testing.T) {
	s := storage{engine: "ReplacingMergeTree", partitionKey: "toYYYYMM(day)", shardingKey: "cityHash64(`sent at`)"}
	s.computed = map[string]string{"day": "toDate(at)", "hour": "toHour(seen)", "note": "toString(other)"}
	for name, want := range map[string]bool{"at": true, "sent at": true, "seen": true, "other": false} {
		if got := slices.Contains(s.placedBy([]string{"hour"}), name); got != want {
			t.Errorf("%s: got %v", name, got)
		}
	}
	s.engine = "MergeTree"
	if got := s.placedBy(nil); got != nil {
		t.Errorf("a table that merges no rows has %v", got)
	}
}
