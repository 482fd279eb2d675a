package state

import (
	"strings"
	"testing"
	"time"

	"seikan/db"
	"seikan/engine/foundation/notekey"
	"seikan/migrations"
)

var rejectedLogin = Cause{Code: "login_rejected", Side: "source", Connection: "fin"}

// outcomeCase has the saved job "copy", whose runs are made by hand.
type outcomeCase struct {
	*testing.T
	j *Jobs
}

func newOutcomeCase(t *testing.T, j *Jobs) outcomeCase {
	c := outcomeCase{t, j}
	c.save("{}")
	return c
}

func (c outcomeCase) save(file string) {
	ok(c.T, c.j.SaveSchedule(c.Context(), SavedJob{Name: "copy", Times: "0 2 * * *", Zone: "UTC", Job: file}))
}

func (c outcomeCase) start(s Submit) {
	saved := must[SavedJob](c.T)(c.j.SavedJob(c.Context(), "copy"))
	saved.JobID = s.ID
	ok(c.T, c.j.AdvanceSavedJob(c.Context(), saved, &s))
	c.move(s.ID, Move{Via: []Status{Created, Pending}, To: Running})
}

func (c outcomeCase) move(id string, m Move) time.Time {
	return must[Job](c.T)(c.j.Move(c.Context(), id, m)).Finished
}

func (c outcomeCase) fail(id string, cause Cause) time.Time {
	return c.move(id, Move{Via: []Status{Failing}, To: Failed, Error: "refused", Failure: &Failure{Cause: cause}})
}

// expire deletes all ended runs and all events.
func (c outcomeCase) expire() {
	ctx, later := c.Context(), start.Add(time.Hour)
	for _, kind := range []string{ArchiveEvents, ArchiveRuns} {
		ok(c.T, c.j.DropBatch(ctx, must[Batch](c.T)(c.j.NextBatch(ctx, kind, Expired{Runs: later, Events: later}, 1000))))
	}
	ok(c.T, c.j.DeleteJobs(ctx, must[[]EndedJob](c.T)(c.j.EndedJobs(ctx, later, EndedJob{}, 1000))))
}

func (c outcomeCase) outcome() Outcome {
	return must[map[string]Outcome](c.T)(c.j.Outcomes(c.Context(), "copy"))["copy"]
}

func (c outcomeCase) want(after string, want Outcome) {
	c.Helper()
	if got := c.outcome(); got != want {
		c.Errorf("after %s:\n got %+v\nwant %+v", after, got, want)
	}
}

func TestOnlyASuccessEndsAFailure(t *testing.T) {
	t.Parallel()
	for _, runName := range []string{"copy", "copy of 2026-03-01"} {
		c := newOutcomeCase(t, newJobs(t))
		run := func(id string) {
			s := submit(id)
			s.Name = runName
			c.start(s)
		}
		run("1")
		success := c.move("1", Move{To: Finished})
		run("2")
		first := c.fail("2", Cause{Code: "other"})
		run("3")
		failing := Outcome{Success: success, FailingSince: first, Failed: c.fail("3", rejectedLogin), JobID: "3", RunNo: 1, Cause: rejectedLogin}
		c.want("two failures", failing)
		run("4")
		c.want("a start", failing)
		c.move("4", Move{Via: []Status{Canceling}, To: Canceled})
		c.want("a cancel", failing)
		c.save(`{"edited":1}`)
		c.want("an edit", failing)
		c.expire()
		c.want("the expiry of the runs", failing)
		run("5")
		recovered := Outcome{Success: c.move("5", Move{To: Finished})}
		c.want("a success", recovered)
		c.expire()
		c.want("the expiry of the success", recovered)
	}
}

func TestACheckpointOfEveryPipelineEndsAFailure(t *testing.T) {
	t.Parallel()
	c, ctx := newOutcomeCase(t, newJobs(t)), t.Context()
	stream := submit("1")
	stream.Mode = "STREAMING"
	attempt := int64(0)
	begin := func() {
		c.start(stream)
		for _, pipeline := range []int64{0, 1, 2} {
			attempt = must[Pipeline](t)(c.j.PlaceAttempt(ctx, "1", pipeline, 0, "{}", 0)).Attempt
		}
		stream.RestoredFrom = "latest"
	}
	checkpoint := func(pipeline int64, kind Kind) time.Time {
		begun := must[Checkpoint](t)(c.j.BeginCheckpoint(ctx, "1", pipeline, attempt, kind, 0))
		ok(t, c.j.CompleteCheckpoint(ctx, begun.Key, Manifest{Name: "m", Settled: true}))
		return must[Checkpoint](t)(c.j.Checkpoint(ctx, begun.Key)).Completed
	}
	begin()
	failed := c.fail("1", rejectedLogin)
	failing := Outcome{FailingSince: failed, Failed: failed, JobID: "1", RunNo: 1, Cause: rejectedLogin}
	begin()
	c.want("a resume", failing)
	recovered := Outcome{Success: checkpoint(1, Periodic)}
	checkpoint(2, Savepoint)
	c.want("a checkpoint of one pipeline, and a savepoint of the other", failing)
	checkpoint(2, Periodic)
	c.want("a checkpoint of both", recovered)
	c.move("1", Move{To: Canceling})
	must[db.Result](t)(c.j.store.Write(ctx, db.S("DELETE FROM checkpoint")))
	c.want("the deletion of the checkpoints", recovered)
}

// A master of release 0.5.0 writes only the runs, with either schema.
func TestOutcomesIncludeTheRunsOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	c, ctx := newOutcomeCase(t, jobsWithSchema(t, migrations.OldestSupported)), t.Context()
	c.start(submit("1"))
	success := c.move("1", Move{To: Finished})
	c.start(submit("2"))
	first := c.fail("2", Cause{})
	c.start(submit("3"))
	failing := Outcome{Success: success, FailingSince: first, Failed: c.fail("3", Cause{}), JobID: "3", RunNo: 1}
	c.start(submit("4"))
	c.want("failures with the old schema", failing)
	ok(t, db.Migrate(ctx, c.j.store, 1, migrations.All()))
	c.want("the migration", failing)
	c.expire()
	c.want("the expiry of the runs", failing)

	ended := c.j.now()
	must[db.Result](t)(c.j.store.Write(ctx, db.S("UPDATE job SET status = 'FINISHED', finish_ms = ?", ended.UnixMilli()), recordRun("4")))
	c.start(submit("5"))
	c.want("a success under an old master", Outcome{Success: ended})
}

func TestNeitherASuspendedRunNorOneOfARemovedJobIsAFailure(t *testing.T) {
	t.Parallel()
	c, ctx := newOutcomeCase(t, newJobs(t)), t.Context()
	c.start(submit("1"))
	ok(t, c.j.MarkSaveMode(ctx, "1", notekey.SuspendedRuns(), "1"))
	c.fail("1", Cause{})
	c.want("a suspension", Outcome{})
	c.start(submit("2"))
	c.fail("2", rejectedLogin)
	ok(t, c.j.RemoveSavedJob(ctx, "copy"))
	c.save("{}")
	c.want("a removal", Outcome{})
}

func TestOutcomesWalkNoRuns(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	query := "EXPLAIN QUERY PLAN " + currentSources.query("true") + "SELECT *, " + strings.Replace(isOutOfSync, "$live", "status = 'RUNNING'", 1) + " FROM outcome"
	indexes := map[string]bool{}
	for _, step := range must[*db.Rows](t)(j.store.Query(ctx, db.S(query))).Values {
		if _, index, found := strings.Cut(step[3].(string), " INDEX "); found {
			indexes[index] = true
		}
	}
	for _, index := range []string{"job_run_by_outcome (name=? AND status=?)", "job_run_by_outcome (name=? AND status=? AND finish_ms>?)", "job_by_success (name=?)"} {
		if !indexes[index] {
			t.Errorf("%s is not used, only %v", index, indexes)
		}
	}
}

func TestAPauseSaysWhoMadeIt(t *testing.T) {
	t.Parallel()
	c := newOutcomeCase(t, newJobs(t))
	change := func(user string, paused bool, id string) SavedJob {
		must[SavedJob](t)(c.j.ChangeSavedJob(WithActor(t.Context(), Actor{Name: user}), "copy", func(s *SavedJob) error {
			s.Paused, s.PauseID = paused, id
			s.Skipped++
			return nil
		}))
		return must[SavedJob](t)(c.j.SavedJob(t.Context(), "copy"))
	}
	first := change("ana", true, "bulk")
	if s := change("ben", true, "bulk"); s.PausedBy != "ana" || s.PausedAt.IsZero() || s.PausedAt != first.PausedAt || s.PauseID != "bulk" {
		t.Errorf("after another change: %+v", s)
	}
	if s := change("ben", true, ""); s.PausedBy != "ben" || s.PauseID != "" {
		t.Errorf("after a pause of its own: %+v", s)
	}
	if s := change("ben", false, "bulk"); s.PausedBy != "" || !s.PausedAt.IsZero() || s.PauseID != "" {
		t.Errorf("after a resume: %+v", s)
	}
}
