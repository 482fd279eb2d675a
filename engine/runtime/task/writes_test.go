package task

import (
	"testing"
	"time"

	"seikan/engine/record"
)

func TestASourceIsQuietOnlyWhileItsLogIsRead(t *testing.T) {
	var w sourceWrites
	began := time.Unix(1000, 0)
	if got := w.read(began); got != nil {
		t.Errorf("before the log is read: %+v", got)
	}
	w.note(&record.Batch{}, began)
	w.note(&record.Batch{}, began.Add(time.Second))
	if got := w.read(began.Add(40 * time.Second)); got.Quiet != 40_000 || got.Seen {
		t.Errorf("without a write: %+v", got)
	}
}
