package savedjob

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"seikan/db/state"
	"seikan/engine/manage/submit"
)

// WithLabel returns the jobs that have a label, or all if label is empty.
func WithLabel(all []Job, label string) []Job {
	return slices.DeleteFunc(slices.Clone(all), func(j Job) bool { return !j.HasLabel(label) })
}

// HasLabel reports whether the job has a label, or label is empty.
func (j Job) HasLabel(label string) bool { return label == "" || slices.Contains(j.LabelList(), label) }

// LabelAction is something to do with all saved jobs that have a label.
type LabelAction struct {
	Label  string `json:"label"`
	Action string `json:"action"` // pause, resume or run
}

// LabelResult says what a LabelAction has done.
type LabelResult struct {
	Jobs    []Job        `json:"jobs"` // to which it was applied
	Skipped []SkippedJob `json:"skipped"`
}

// SkippedJob is a job to which an action does not apply.
type SkippedJob struct {
	Name   string `json:"name"`
	Reason string `json:"reason"`
}

// ActOnLabel applies an action to each job with a label, and skips those to which it does not apply. It returns
// state.ErrNotFound if no job has the label.
func (v *Service) ActOnLabel(ctx context.Context, a LabelAction) (LabelResult, error) {
	out := LabelResult{Jobs: []Job{}, Skipped: []SkippedJob{}}
	if !slices.Contains([]string{Pause, Resume, Run}, a.Action) {
		return out, submit.Invalid("action: expected pause, resume or run, not %.70q", a.Action)
	}
	if a.Label == "" {
		return out, submit.Invalid("label: expected the label of the jobs")
	}
	all, err := List(ctx, v.Jobs, v.Now())
	if err != nil {
		return out, err
	}
	labeled := WithLabel(all, a.Label)
	if len(labeled) == 0 {
		return out, fmt.Errorf("saved jobs with the label %.70q: %w", a.Label, state.ErrNotFound)
	}
	byName := map[string]Job{}
	for _, j := range all {
		byName[j.Name] = j
	}
	if a.Action == Run { // whether a job starts decides about its followers
		slices.SortStableFunc(labeled, func(a, b Job) int { return len(startersOf(a, byName)) - len(startersOf(b, byName)) })
	}
	wasStarted := func(name string) bool {
		return slices.ContainsFunc(out.Jobs, func(j Job) bool { return j.Name == name })
	}
	for i, j := range labeled {
		if a.Action == Run && slices.ContainsFunc(startersOf(j, byName), wasStarted) {
			out.Skipped = append(out.Skipped, SkippedJob{j.Name, fmt.Sprintf("it starts when %s has finished", j.After)})
			continue
		}
		if a.Action == Run && j.Trigger == Continuous && j.Paused { // running it would end the pause
			out.Skipped = append(out.Skipped, SkippedJob{j.Name, "it is continuous and paused; resume it"})
			continue
		}
		changed, err := v.Act(ctx, Action{Name: j.Name, Action: a.Action})
		switch {
		case errors.Is(err, state.ErrConflict), errors.Is(err, state.ErrNotFound):
			out.Skipped = append(out.Skipped, SkippedJob{j.Name, err.Error()})
		case err != nil:
			return out, fmt.Errorf("job %s, after %d of %d jobs: %w", j.Name, i, len(labeled), err)
		default:
			out.Jobs = append(out.Jobs, changed)
		}
	}
	return out, nil
}

// startersOf returns the jobs whose runs lead to a run of j, the nearest first. A paused job does not follow another.
func startersOf(j Job, byName map[string]Job) (names []string) {
	for ; j.After != "" && !j.Paused && !slices.Contains(names, j.After); j = byName[j.After] {
		names = append(names, j.After)
	}
	return names
}
