package jobs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// guard returns the guard of a planned run. jobID is "" for a draft.
func (s *Service) guard(p *plan.Plan, jobID string, same submit.Identity) *hazard.Guard {
	return &hazard.Guard{Jobs: s.State, Blobs: s.Blobs, Plan: p, JobID: jobID, Name: same.Name, File: same.File}
}

// Review passes the hazards of the run to confirm, which may ask the user. It returns the error of confirm, or else the
// hazard.Hazard that stops the run. If a target does not answer, the run waits for it, and its guard decides then.
func (p *Prepared) Review(ctx context.Context, confirm func(hazard.Review) error) error {
	review, err := p.Guard.Review(ctx)
	if err != nil && (ctx.Err() != nil || !errors.As(err, new(*hazard.SinkError))) {
		return err
	}
	if !p.job.Restore {
		review.Hazards = append(review.Hazards, hazard.OfDeletions(ctx, p.Plan, p.Guard.Intent)...)
	}
	if err := confirm(review); err != nil {
		return err
	}
	return review.Refusal()
}

// EndLoad follows the run of a hazard.Load, and returns how many rows the run has left without finishing.
func (p *Prepared) EndLoad(ctx context.Context, out master.Outcome) (int64, error) {
	if out.Job.Status == state.Finished {
		return 0, nil
	}
	var published int64
	if partial, ok := errors.AsType[*master.PartialError](out.Err); ok {
		published = partial.Appended
	} else if p.Plan.Pipelines[0].Sinks[0].Guarantee != plugin.TwoPhaseCommit {
		published = task.Sum(out.Counters, "SinkWriteCount")
	} else if out.Job.Status != state.Failed { // as after a kill, the next run finds out whether a checkpoint has committed
		return 0, nil
	}
	return p.Guard.EndLoad(ctx, published)
}

// checkHazards returns the refusals that a new run of a draft would meet, and logs its other hazards.
func (s *Service) checkHazards(ctx context.Context, d Draft, p *plan.Plan, log *slog.Logger) (conf.Diagnostics, error) {
	same, err := s.visibleIdentity(ctx, d)
	if err != nil {
		return nil, err
	}
	problems, err := s.guard(p, "", same).Check(ctx, log)
	for i := range problems {
		problems[i].Warning = d.Lenient
	}
	return problems, err
}

// checkTargetsNotCutOver returns ErrCutOver if a new run of the job would be refused because of a cutover.
func (i *Inspection) checkTargetsNotCutOver(ctx context.Context) error {
	j, err := submit.FromFile(submit.Request{Path: i.subject.Path}, i.subject.File)
	if err != nil {
		return err
	}
	at, err := i.service.guard(i.Plan, "", j.Identity()).CutOverAt(ctx)
	if err != nil || at.IsZero() {
		return err
	}
	return fmt.Errorf("%w; if you want that, first run the job with --restart, or start a saved job with --start-over", ErrCutOver)
}
