package schedule

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/db/state"
)

var noon = time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC)

// played is a saved job whose steps are carried out in memory.
type played struct {
	t       *testing.T
	job     state.SavedJob
	last    state.Job
	now     time.Time
	remains Remains  // of every unfinished run
	history []string // each start as the time that it stands for, and "resume"
	record  []string // each planned time, and the skipped starts
}

func play(t *testing.T, s state.SavedJob) *played {
	s.Done = noon
	if s.Times != "" {
		s.Zone = "UTC"
	}
	return &played{t: t, job: s, now: noon}
}

func (p *played) facts() Facts {
	return Facts{Now: p.now, Last: p.last, Running: p.last.ID != "" && !p.last.Status.Ended()}
}

// run plays a script. A duration passes, "finish", "fail" and "cancel" end the run, "upstream" finishes a run of the job before
// this one, "run" is a request, and "edit" saves a new version. The job takes its steps after each of them.
func (p *played) run(script string) {
	p.steps()
	ends := map[string]state.Status{"finish": state.Finished, "fail": state.Failed, "cancel": state.Canceled}
	for word := range strings.FieldsSeq(script) {
		passes, _ := time.ParseDuration(word) // 0 for the other words
		p.now = p.now.Add(passes)
		if status, isEnd := ends[word]; isEnd {
			p.last.Status = status
		}
		switch word {
		case "upstream":
			p.job = Follow(p.job, state.SavedJob{Started: p.now}, state.Job{Finished: p.now}, 0)
			p.note(Wait)
		case "run":
			p.job.Request = state.RequestRun
		case "edit":
			p.job.Version++
		}
		p.steps()
	}
}

// decide answers the questions of Decide, as the job service does.
func (p *played) decide() (Action, state.SavedJob, error) {
	f := p.facts()
	f.Unfinished = map[string]Remains{}
	for {
		action, next, err := Decide(p.job, f)
		if err != nil || !AsksAbout(action, next, f) {
			return action, next, err
		}
		f.Unfinished[next.JobID] = p.remains
	}
}

func (p *played) steps() {
	for range 3 {
		action, next, err := p.decide()
		if err != nil {
			p.t.Fatal(err)
		}
		p.job = next
		p.note(action)
		switch action {
		case Start:
			p.job.JobID = fmt.Sprint(len(p.history) + 1)
			p.last = state.Job{ID: p.job.JobID, Mode: "BATCH", Status: state.Running, Desired: state.WantRun, Submitted: p.now}
			start := StartOf(next).Format("15:04")
			if date := next.Origin.Given.Values()["run_date"]; date != "" {
				start = date[5:]
			}
			p.history = append(p.history, start)
		case Resume:
			p.last.ID = next.JobID
			p.last.Status = state.Running
			p.history = append(p.history, "resume")
		case Fail:
			p.last.Status = state.Failing
			p.history = append(p.history, "limit")
		}
	}
}

func TestStartsHappenInOrderAndOnce(t *testing.T) {
	t.Parallel()
	const hourly, resume = "0 * * * *", state.ResumeAfterFailure
	days := state.Backfill{Status: state.BackfillRunning, From: "2026-02-27", To: "2026-03-01", Total: 3}
	given := state.ParametersOf(map[string]string{"run_date": "2026-01-09"})
	for name, c := range map[string]struct {
		job          state.SavedJob
		script, want string
		skipped      int64
		backfill     string
	}{
		"overlap is skipped":   {state.SavedJob{Times: hourly}, "1h 1h 1h finish", "13:00", 2, ""},
		"overlap is queued":    {state.SavedJob{Times: hourly, Overlap: "queue"}, "1h 1h 1h finish fail finish", "13:00 14:00 15:00", 0, ""},
		"missed runs once":     {state.SavedJob{Times: hourly}, "3h30m finish", "15:00", 0, ""},
		"missed is skipped":    {state.SavedJob{Times: hourly, Missed: "skip"}, "3h30m 30m", "16:00", 0, ""},
		"a little late":        {state.SavedJob{Times: hourly, Missed: "skip"}, "1h50s", "13:00", 0, ""},
		"all missed run":       {state.SavedJob{Times: hourly, Missed: "all"}, "2h30m 30m finish finish finish", "13:00 14:00 15:00", 0, ""},
		"all, but no overlap":  {state.SavedJob{Times: hourly, Missed: "all"}, "1h 1h finish", "13:00", 1, ""},
		"within the limit":     {state.SavedJob{Times: hourly, TimeLimit: time.Minute}, "1h 1m finish 9m", "13:00", 0, ""},
		"beyond the limit":     {state.SavedJob{Times: hourly, TimeLimit: time.Minute}, "1h 2m fail 58m", "13:00 limit 14:00", 0, ""},
		"after each run":       {state.SavedJob{After: "a"}, "upstream 1m upstream 1m upstream finish fail finish", "12:00 12:01 12:02", 0, ""},
		"after, skipping":      {state.SavedJob{After: "a", Overlap: "skip"}, "upstream 1m upstream finish", "12:00", 1, ""},
		"after, paused":        {state.SavedJob{After: "a", Paused: true}, "upstream", "", 0, ""},
		"after, resuming":      {state.SavedJob{After: "a", AfterFailure: resume}, "upstream fail 1m upstream finish finish", "12:00 resume 12:01", 0, ""},
		"resumed once a start": {state.SavedJob{After: "a", AfterFailure: resume}, "upstream fail upstream fail 1h", "12:00 resume", 0, ""},
		"given values are not resumed": {
			state.SavedJob{Times: hourly, AfterFailure: resume, Request: state.RequestRun, RequestGiven: given}, "fail 1h", "01-09 13:00", 0, ""},
		"backfill":           {state.SavedJob{Backfill: days}, "finish finish finish 1h", "02-27 02-28 03-01", 0, "finished 3"},
		"backfill fails":     {state.SavedJob{Backfill: days}, "finish fail 1h", "02-27 02-28", 0, "stopped 1"},
		"its run is stopped": {state.SavedJob{Backfill: days}, "cancel", "02-27", 0, "stopped 0"},
		"its file changes":   {state.SavedJob{Backfill: days}, "edit finish", "02-27", 0, "stopped 1"},
		"the schedule goes first": {
			state.SavedJob{Times: hourly, Backfill: days}, "1h finish fail finish finish", "02-27 13:00 02-28 03-01", 0, "finished 3"},
		"a failed run is resumed first": {
			state.SavedJob{Times: hourly, AfterFailure: resume, Backfill: days}, "1h finish fail 1h finish finish",
			"02-27 13:00 resume 14:00 02-28", 0, "running 1"},
	} {
		p := play(t, c.job)
		p.run(c.script)
		backfill := ""
		if b := p.job.Backfill; b.Status != "" {
			backfill = fmt.Sprint(b.Status, " ", b.Done)
		}
		if got := strings.Join(p.history, " "); got != c.want || p.job.Skipped != c.skipped || backfill != c.backfill {
			t.Errorf("%s: starts %q, want %q; %d skipped, backfill %q", name, got, c.want, p.job.Skipped, backfill)
		}
	}
}

func TestMissedStartsBeyondTheQueueStayDue(t *testing.T) {
	t.Parallel()
	p := play(t, state.SavedJob{Times: "* * * * *", Missed: state.RunAll})
	p.run("250m" + strings.Repeat(" finish", 260))
	if len(p.history) != 250 || !slices.IsSorted(p.history) || len(slices.Compact(p.history)) != 250 {
		t.Errorf("%d starts: %v", len(p.history), p.history)
	}
}

func TestAStartDoesNotMergeWithARunWithOtherValues(t *testing.T) {
	t.Parallel()
	p := play(t, state.SavedJob{Times: "0 * * * *", Request: state.RequestRun, RequestGiven: `{"run_date":"2026-01-09"}`})
	p.now = noon.Add(time.Hour)
	p.run("finish")
	if got := strings.Join(p.history, " "); got != "01-09 13:00" {
		t.Errorf("starts %q", got)
	}
}

func TestAFollowerGetsTheDateOfItsUpstreamRun(t *testing.T) {
	t.Parallel()
	upstream := state.SavedJob{Times: "0 1 * * *", Zone: "Asia/Shanghai", Started: noon.Add(5 * time.Hour)}
	upstream.Origin.Given = `{"region":"us","run_time":"03:00:00"}`
	p := play(t, state.SavedJob{After: "a"})
	if early := Follow(p.job, upstream, state.Job{Finished: noon.Add(-time.Second)}, 0); early != p.job {
		t.Errorf("a run that finished before the job followed starts it: %+v", early)
	}
	p.job = Follow(p.job, upstream, state.Job{Finished: noon}, 0)
	p.run("")
	if got := StartOf(p.job).Format(time.DateTime); got != "2026-03-06 01:00:00" || p.job.Origin.Given != `{"run_time":"03:00:00"}` {
		t.Errorf("the start is %s with %s", got, p.job.Origin.Given)
	}
}

func TestBackfillStarts(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ times, zone, from, to, want string }{
		{"", "", "2024-02-28", "2024-03-01", "02-28 00:00, 02-29 00:00, 03-01 00:00"},
		{"30 23 * * 1-5", "America/Los_Angeles", "2026-03-06", "2026-03-09", "03-06 23:30, 03-09 23:30"},
		{"0 0,12 * * *", "Pacific/Kiritimati", "2026-03-06", "2026-03-06", "03-06 00:00, 03-06 12:00"},
		{"30 2 * * *", "Europe/Berlin", "2025-10-26", "2025-10-26", "10-26 02:30"},
		{"0 0 * * 1", "UTC", "2026-03-06", "2026-03-08", "no start"},
		{"", "", "2026-03-06", "2026-03-05", "the earlier one first"},
		{"", "", "2026-02-30", "2026-03-05", "expected two dates"},
		{"* * * * *", "UTC", "2026-03-05", "2026-03-05", "at most 1000 runs"},
	} {
		starts, err := BackfillStarts(state.Backfill{Times: c.times, Zone: c.zone, From: c.from, To: c.to})
		var texts []string
		for _, at := range starts {
			texts = append(texts, at.Format("01-02 15:04"))
		}
		if got := strings.Join(texts, ", "); got != c.want && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%+v: %s, %v", c, got, err)
		}
	}
}

func TestDepth(t *testing.T) {
	t.Parallel()
	after := map[string]string{"a": "", "b": "a", "c": "b", "self": "self", "x": "y", "y": "x", "tail": "x", "orphan": "gone"}
	for name, want := range map[string]string{
		"a": "0 <nil>", "c": "2 <nil>", "self": "self after self", "tail": "tail after x after y after x", "orphan": "no such saved job",
	} {
		if got := fmt.Sprintln(Depth(name, after)); !strings.Contains(got, want) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestRunWithRejectedRowsStartsNoFollowerThatSkipsIt(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		setting  string
		rejected int64
		starts   bool
	}{{"", 1, true}, {state.StartAnyway, 1, true}, {state.SkipStart, 0, true}, {state.SkipStart, 1, false}} {
		follower := state.SavedJob{After: "load", AfterRejected: c.setting}
		got := Follow(follower, state.SavedJob{Name: "load", Started: noon}, state.Job{ID: "1", Finished: noon}, c.rejected)
		if (got.Queued != "") != c.starts || (got.Problem == "") != c.starts {
			t.Errorf("%+v: queued %q, problem %q", c, got.Queued, got.Problem)
		}
	}
}

func TestP16ABackfillResumesTheRunAtWhichItHasStopped(t *testing.T) {
	t.Parallel()
	s := state.SavedJob{Backfill: state.Backfill{Status: state.BackfillRunning, From: "2026-01-01", To: "2026-01-02", Total: 2}}
	step := func(f Facts) (action Action) {
		t.Helper()
		f.Now = noon
		action, next, err := Decide(s, f)
		if err != nil {
			t.Fatal(err)
		}
		s = next
		return action
	}
	step(Facts{})
	first := s.Origin
	s.JobID = "1"
	step(Facts{Last: state.Job{ID: "1", Status: state.Failed}})

	s.JobID = "2" // a scheduled run has come between
	s.Origin = state.Origin{}
	s.Backfill.Status = state.BackfillRunning
	action := step(Facts{Last: state.Job{ID: "2", Status: state.Finished}, Unfinished: map[string]Remains{"1": appended}})
	if action != Resume || s.JobID != "1" || s.Origin != first {
		t.Fatalf("got action %d for job %s with %+v, want to resume job 1 with %+v", action, s.JobID, s.Origin, first)
	}
	action = step(Facts{Last: state.Job{ID: "1", Status: state.Finished}})
	if action != Start || s.Backfill.Done != 1 || s.Backfill.Stopped != "" {
		t.Errorf("got action %d with %+v, want a start of the second day", action, s.Backfill)
	}
}
