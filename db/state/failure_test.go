package state

import (
	"slices"
	"testing"
	"time"
)

func TestFailureHistoryCountsByPipelineRunAndTime(t *testing.T) {
	t.Parallel()
	ctx, j := t.Context(), newJobs(t)
	running(t, j, "1")
	fall := func(pipeline int64, f FailureReason) {
		p := must[Pipeline](t)(j.StartAttempt(ctx, "1", pipeline))
		p.Status, p.Error = PipelineFailed, "it broke"
		must[Pipeline](t)(j.SavePipeline(ctx, p, f))
		must[Pipeline](t)(j.SavePipeline(ctx, p, f)) // repeating it does not count twice
	}
	fall(1, ReasonFailure)
	fall(11, ReasonFailure)
	fall(1, ReasonOffline)
	later := j.now()
	fall(1, ReasonFailure)
	fall(1, ReasonMoved)
	for since, want := range map[time.Time]FailureHistory{
		{}:    {Failures: 2, Offline: 1, Moved: 1, Last: ReasonMoved},
		later: {Failures: 1, Moved: 1, Last: ReasonMoved},
	} {
		if got := must[FailureHistory](t)(j.FailureHistory(ctx, "1", 1, since)); got != want {
			t.Errorf("since %v: %+v, not %+v", since, got, want)
		}
	}
	must[Job](t)(j.SetStatus(ctx, "1", nil, Failing))
	must[Job](t)(j.FinishJob(ctx, "1", Failed, "it broke", ""))
	must[Job](t)(j.Restart(ctx, submit("1"), "again"))
	if got := must[FailureHistory](t)(j.FailureHistory(ctx, "1", 1, time.Time{})); got != (FailureHistory{}) {
		t.Errorf("the next run begins with %+v", got)
	}
}

func TestFailureIsRecordedWithItsDetails(t *testing.T) {
	t.Parallel()
	ctx, j := t.Context(), newJobs(t)
	running(t, j, "1")
	subtask := 0
	for _, f := range []*Failure{nil, {RootCause: "no", Vertex: 2, Subtask: &subtask, Permanent: true}} {
		p := must[Pipeline](t)(j.StartAttempt(ctx, "1", 1))
		p.Status = PipelineFailed
		p.Error = "Sink[0]: no"
		p.Failure = f
		must[Pipeline](t)(j.SavePipeline(ctx, p, ReasonFailure))
	}
	must[Job](t)(j.Move(ctx, "1", Move{To: Failing, Error: "bad file", Failure: &Failure{Code: "CFG-020", Line: 7}}))
	want := []string{"Sink[0]: no", `{"pipeline":1,"attempt":1}`,
		"Sink[0]: no", `{"pipeline":1,"attempt":2,"root_cause":"no","vertex":2,"subtask":0,"permanent":true}`,
		"bad file", `{"code":"CFG-020","line":7}`}
	var got []string
	for _, e := range must[[]Event](t)(j.Events(ctx, "1", 0, 100)) {
		if e.Kind == string(ReasonFailure) {
			got = append(got, e.Message, e.Detail)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q\nwant %q", got, want)
	}
	if got := must[FailureHistory](t)(j.FailureHistory(ctx, "1", 1, time.Time{})); got.Failures != 2 {
		t.Errorf("%d failures of pipeline 1", got.Failures)
	}
}

func TestCrashesCountOnceAndForAWindow(t *testing.T) {
	t.Parallel()
	ctx, j := t.Context(), newJobs(t)
	running(t, j, "1")
	p := must[Pipeline](t)(j.StartAttempt(ctx, "1", 1))
	p.Status, p.Error = PipelineFailed, "node a was lost"
	must[Pipeline](t)(j.SavePipeline(ctx, p, ReasonOffline))
	began := j.now()
	for _, c := range []struct {
		process string
		after   time.Duration
		want    int64
	}{{"a.1", 0, 1}, {"a.1", 0, 1}, {"b.1", 30 * time.Minute, 2}, {"a.2", 61 * time.Minute, 2}, {"a.3", 62 * time.Minute, 3}} {
		crash := Failure{RootCause: "panic", Stack: "main.main()", Crashed: c.process}
		if got := must[int64](t)(j.AddCrash(ctx, "1", began.Add(c.after), crash, time.Hour)); got != c.want {
			t.Errorf("%+v: %d crashes", c, got)
		}
	}
	p = must[Pipeline](t)(j.StartAttempt(ctx, "1", 1))
	p.Status = PipelineFailed
	p.Error = "a caught panic"
	p.Failure = &Failure{Stack: "main.main()"}
	must[Pipeline](t)(j.SavePipeline(ctx, p, ReasonFailure))
	want := FailureHistory{Failures: 1, Panics: 1, Offline: 1, Last: ReasonFailure}
	if got := must[FailureHistory](t)(j.FailureHistory(ctx, "1", 1, time.Time{})); got != want {
		t.Errorf("%+v, not %+v", got, want)
	}
}

func TestMovesForBalanceAreToldFromOthers(t *testing.T) {
	t.Parallel()
	ctx, j := t.Context(), newJobs(t)
	running(t, j, "1")
	for _, rebalanced := range []bool{false, true, false} {
		p := must[Pipeline](t)(j.StartAttempt(ctx, "1", 2))
		p.Status = PipelineCanceled
		p.Failure = &Failure{Rebalanced: rebalanced, RootCause: `"rebalanced":true`}
		must[Pipeline](t)(j.SavePipeline(ctx, p, ReasonMoved))
		if got := must[FailureHistory](t)(j.FailureHistory(ctx, "1", 2, time.Time{})); got.Rebalanced != rebalanced {
			t.Errorf("after attempt %d: %+v", p.Attempt, got)
		}
	}
	if got := must[[]Pipeline](t)(j.Rebalanced(ctx, time.Time{})); !slices.Equal(got, []Pipeline{{JobID: "1", ID: 2}}) {
		t.Errorf("rebalanced: %+v", got)
	}
}
