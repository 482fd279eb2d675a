package schedule

import (
	"fmt"
	"strings"
	"testing"

	"seikan/db/state"
)

// note takes the Step of the job, as the write that stores the job does.
func (p *played) note(action Action) {
	const clock = "15:04"
	step := p.job.Step
	p.job.Step = state.Step{}
	for _, s := range step.Skips() {
		p.record = append(p.record, fmt.Sprintf("%d %s %s-%s", s.Count, s.Reason, s.First.UTC().Format(clock), s.Last.UTC().Format(clock)))
	}
	switch {
	case !step.Planned.IsZero():
		p.record = append(p.record, step.Planned.Format(clock))
	case action == Start || action == Resume:
		p.record = append(p.record, "unplanned")
	}
}

func TestEachPlannedStartIsMadeOrRecordedAsSkipped(t *testing.T) {
	t.Parallel()
	const hourly = "0 * * * *"
	for name, c := range map[string]struct {
		job          state.SavedJob
		script, want string
	}{
		"on time":           {state.SavedJob{Times: hourly}, "1h finish 1h", "13:00, 14:00"},
		"late":              {state.SavedJob{Times: hourly}, "1h5m", "13:00"},
		"merged":            {state.SavedJob{Times: hourly}, "3h5m", "2 missed 13:00-14:00, 15:00"},
		"missed":            {state.SavedJob{Times: hourly, Missed: state.SkipStart}, "3h5m 55m", "3 missed 13:00-15:00, 16:00"},
		"running":           {state.SavedJob{Times: hourly}, "1h 3h", "13:00, 2 missed 14:00-15:00, 1 still_running 16:00-16:00"},
		"queued":            {state.SavedJob{Times: hourly, Overlap: state.QueueStart}, "1h 1h 1h 5m finish finish", "13:00, 14:00, 15:00"},
		"all":               {state.SavedJob{Times: hourly, Missed: state.RunAll}, "2h5m finish", "13:00, 14:00"},
		"caught up":         {state.SavedJob{Times: hourly, Missed: state.CatchUp}, "2h5m finish", "13:00, 14:00"},
		"resumed":           {state.SavedJob{Times: hourly, AfterFailure: state.ResumeAfterFailure}, "1h fail 1h finish", "13:00, 14:00, 14:00"},
		"on request":        {state.SavedJob{Times: hourly}, "run finish 5m run", "unplanned, unplanned"},
		"paused":            {state.SavedJob{Times: hourly, Paused: true}, "3h", ""},
		"cut over":          {state.SavedJob{Times: hourly, Origin: state.Origin{CutOver: true}}, "1h", "1 refused 13:00-13:00"},
		"after another job": {state.SavedJob{After: "a", Overlap: state.SkipStart}, "upstream 5m upstream", "12:00, 1 still_running 12:05-12:05"},
	} {
		p := play(t, c.job)
		p.run(c.script)
		if got := strings.Join(p.record, ", "); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAStartIsSkippedIfTheQueueIsFull(t *testing.T) {
	t.Parallel()
	p := play(t, state.SavedJob{Times: "* * * * *", Overlap: state.QueueStart})
	p.run(strings.Repeat("1m ", MaxQueued+2))
	if got := strings.Join(p.record, ", "); got != "12:01, 1 queue_full 13:42-13:42" {
		t.Errorf("recorded %q", got)
	}
}
