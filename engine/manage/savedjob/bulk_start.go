package savedjob

import (
	"context"
	"errors"
	"slices"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/manage/schedule"
)

// predict adds the effects of a dry run, and skips the jobs whose starts the trigger would refuse.
func (v *Service) predict(ctx context.Context, a BulkAction, out *BulkResult) error {
	if a.Action == AddLabel {
		return nil
	}
	all, err := v.jobsByName(ctx)
	if err != nil {
		return err
	}
	out.Effects = map[string]string{}
	expected := []string{}
	for _, name := range out.Changed {
		effect, refusal := "", ""
		switch j := all[name]; {
		case a.Action == Pause && j.Trigger == Continuous && j.running:
			effect = "stops"
		case a.Action == Pause:
			effect = "skips_starts"
		case a.Action == Resume && j.Trigger != Continuous:
			effect = "awaits_trigger"
		default:
			if effect, refusal, err = v.predictStart(db.Stale(ctx), name, a.Action); err != nil {
				return err
			}
		}
		if refusal != "" {
			out.Skipped = append(out.Skipped, SkippedJob{Name: name, Reason: refusal})
			continue
		}
		out.Effects[name] = effect
		expected = append(expected, name)
	}
	out.Changed = expected
	return nil
}

// predictStart returns how an action would start a job, or why it would not.
func (v *Service) predictStart(ctx context.Context, name, action string) (effect, refusal string, err error) {
	s, f, err := v.read(ctx, name)
	if errors.Is(err, state.ErrNotFound) {
		return "", notSaved.Error(), nil
	}
	if err != nil {
		return "", "", err
	}
	if err := applyAction(&s, Action{Action: action}, f); err != nil {
		return "", err.Error(), nil
	}
	s.Problem = ""
	step, next, err := v.decide(ctx, s, &f)
	if err != nil || step == schedule.Resume || f.Running {
		return "resumes", next.Problem, err
	}
	written, found, err := v.Jobs.LastRun(ctx, s.Name, "", state.EndedRuns, state.WritingRuns)
	if planned := summaryOf(written); found && planned.Effects != nil && writesOf(s, state.Submit{}, planned).Doubles {
		return "appends", next.Problem, err
	}
	return "starts", next.Problem, err
}

// startMany takes the first step of the starts that an action has requested, and skips the jobs whose starts are refused. The
// master takes the steps for which there is no time.
func (v *Service) startMany(ctx context.Context, a BulkAction, out *BulkResult) error {
	briefs, err := v.Jobs.SavedJobBriefs(ctx, out.Changed)
	starts := func(name string) bool { return a.Action == Run || briefs[name].Continuous }
	if err != nil || !slices.ContainsFunc(out.Changed, starts) {
		return err
	}
	deadline := v.Now().Add(bulkWithin)
	for _, name := range out.Changed {
		if !starts(name) || v.Now().After(deadline) {
			continue
		}
		if err := v.step(ctx, name); err != nil {
			v.Log.Debug("the master will start the job", "name", name, "error", err)
		}
	}
	all, err := v.jobsByName(ctx)
	if err != nil {
		return err
	}
	started := []string{}
	for _, name := range out.Changed {
		if j := all[name]; starts(name) && !j.Pending && j.Problem != "" {
			out.Skipped = append(out.Skipped, SkippedJob{Name: name, Reason: j.Problem, ReasonParts: j.ProblemParts})
			continue
		}
		started = append(started, name)
	}
	if len(started) == len(out.Changed) {
		return nil
	}
	out.Changed = started
	return v.runFollowers(ctx, a, out, all)
}

// runFollowers runs the jobs that were skipped in favor of a start that has been refused since.
func (v *Service) runFollowers(ctx context.Context, a BulkAction, out *BulkResult, all map[string]Job) error {
	next := BulkAction{Action: Run}
	if a.ID != "" {
		next.ID = a.ID + "." // no request can have it
	}
	hasStarted := func(name string) bool { return slices.Contains(out.Changed, name) }
	out.Skipped = slices.DeleteFunc(out.Skipped, func(j SkippedJob) bool {
		waitsInVain := j.Code == "follows" && !slices.ContainsFunc(startersOf(all[j.Name], all), hasStarted)
		if waitsInVain {
			next.Names = append(next.Names, j.Name)
		}
		return waitsInVain
	})
	if len(next.Names) == 0 {
		return nil
	}
	more, err := v.changeMany(ctx, next)
	if err == nil {
		err = v.startMany(ctx, next, &more)
	}
	out.Add(more)
	return err
}
