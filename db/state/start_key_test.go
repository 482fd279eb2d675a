package state

import (
	"testing"
	"time"

	"seikan/db"
)

func TestAKeyOutlivesItsJobAndThenExpires(t *testing.T) {
	t.Parallel()
	ctx, now := t.Context(), start
	j := New(newStore(t), func() time.Time { return now }, counting("op-")).WithPause(noPause)
	key := StartKey{Job: "sales", Key: "monday", Variables: "digest"}
	create := func(id string, key StartKey) error {
		_, err := j.CreateJob(ctx, Submit{ID: id, Name: "sales", Mode: "BATCH", TextFormat: "json", Key: key}, RandomID())
		return err
	}
	ok(t, create("1", key))
	want(t, create("2", StartKey{Job: "sales", Key: "tuesday"}), ErrRunning)
	ok(t, j.do(ctx, "finish", func() ([]db.Statement, error) {
		return []db.Statement{db.S("UPDATE job SET status = ?, finish_ms = ?", string(Finished), now.UnixMilli())}, nil
	}))

	now = now.Add(KeyLifetime - time.Minute)
	ok(t, j.DeleteJobs(ctx, must[[]EndedJob](t)(j.EndedJobs(ctx, now, EndedJob{}, 10))))
	_, err := j.Job(ctx, "1")
	want(t, err, ErrNotFound)
	if got := must[KeyedStart](t)(j.StartOf(ctx, key)); got != (KeyedStart{"digest", "1", Finished}) {
		t.Errorf("the key has started %+v", got)
	}
	want(t, create("2", key), ErrRunning)

	now = now.Add(2 * time.Minute)
	ok(t, create("2", key))
	now = now.Add(2 * KeyLifetime)
	if got := must[KeyedStart](t)(j.StartOf(ctx, key)); got.JobID != "2" {
		t.Errorf("the key of an active job has started %+v", got)
	}
	for _, status := range []Status{Failing, Failed} {
		must[Job](t)(j.Move(ctx, "2", Move{To: status}))
	}
	now = now.Add(-2 * KeyLifetime)
	want(t, create("3", key), ErrRunning)
	ok(t, j.DropUnfinishedKeys(ctx, "sales"))
	ok(t, create("3", key))
	if !(RetentionPolicy{}).Retains(EndedJob{Status: Failed, Keyed: true}, now) {
		t.Error("a failed job expires before its key")
	}
}
