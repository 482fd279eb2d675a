package views

import (
	"testing"
	"time"
)

func TestRoutineCheckpointsAreThinnedOut(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC)
	b := someHistory(now.UnixMilli(), 0)
	b.Checkpoints = nil
	for id := range int64(96) { // two days
		at := now.UnixMilli() - (96-id)*1800_000
		b.Checkpoints = append(b.Checkpoints, Checkpoint{JobID: "2", Pipeline: 1, ID: id, Kind: "CHECKPOINT", Status: "COMPLETED", TriggerMS: at, CompleteMS: at + 7, Bytes: id})
	}
	b.Checkpoints[3].Kind, b.Checkpoints[5].Status = "SAVEPOINT", "FAILED"
	w, path := newWriter(t)
	joined, _ := newWriter(t)
	err := w.Put(t.Context(), b)
	outdated, outdatedPath := newWriter(t) // of a node that has been offline since
	if err := outdated.Put(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	for i, w := range []*Writer{w, joined, w} {
		if from := []string{"", path, outdatedPath}[i]; from != "" {
			err = w.Merge(t.Context(), from)
		}
		for more := true; more && err == nil; {
			more, err = w.Upkeep(t.Context(), now)
		}
		got := w.text(t, `SELECT count(*) || ' kept, of the first day ' || group_concat(checkpoint_id ORDER BY checkpoint_id) FILTER (WHERE checkpoint_id < 48) || '; ' ||
			(SELECT group_concat(concat_ws(' ', date_utc, completed, avg_duration_ms, max_state_bytes)) FROM daily_checkpoint_stats) FROM checkpoints`)
		if err != nil || got != "50 kept, of the first day 3,5; 2026-03-03 22 7 23,2026-03-04 24 7 47" {
			t.Errorf("%s, %v", got, err)
		}
	}
}
