package hazard

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/storage"
)

// Guard finds the hazards of one run. It is not safe for concurrent use.
type Guard struct {
	Jobs  *state.Jobs   // nil if no job has run on this host
	Blobs storage.Store // the checkpoint storage; nil for a draft that has no name
	Plan  *plan.Plan
	// JobID is that of the run, which need not be recorded yet, or "" for a draft.
	JobID string
	// Name and File identify the earlier runs of the same job, as state.Jobs.Identity does. Both may be empty.
	Name, File string
	// TrialOf is the name of the saved job whose new version is tried without a Name. The masks of that job are its own.
	TrialOf string
	Intent  Intent

	found *facts // nil until all targets have answered
	load  loadState
}

// OfRun returns the guard of a recorded run that no front end has reviewed.
func OfRun(ctx context.Context, jobs *state.Jobs, blobs storage.Store, p *plan.Plan, jobID string) (*Guard, error) {
	g := &Guard{Jobs: jobs, Blobs: blobs, Plan: p, JobID: jobID}
	run, err := jobs.Job(ctx, jobID)
	if err != nil {
		return nil, err
	}
	if g.Name, g.File, err = jobs.Identity(ctx, run); err != nil {
		return nil, err
	}
	consent, err := jobs.Notes(jobID).Get(ctx, notekey.StartsOver())
	g.Intent.StartsOver = consent != ""
	return g, err
}

// Review finds the hazards before a run is recorded. It does not wait for a target: after a *SinkError, the run may be recorded,
// and Admit asks again.
func (g *Guard) Review(ctx context.Context) (Review, error) { return g.review(ctx, false) }

func (g *Guard) review(ctx context.Context, waits bool) (Review, error) {
	found, err := g.gather(ctx, waits)
	if err != nil {
		return Review{}, err
	}
	g.found = found
	return decide(*found), nil
}

// Check returns the refusals as problems of the job file, and logs the other hazards. It leaves a target that does not answer
// to the dry run of the save modes.
func (g *Guard) Check(ctx context.Context, log *slog.Logger) (problems conf.Diagnostics, _ error) {
	review, err := g.Review(ctx)
	if err != nil && !errors.As(err, new(*SinkError)) {
		return nil, err
	}
	for _, h := range review.Hazards {
		if h.Level != Refusal {
			h.log(log)
			continue
		}
		problem := conf.Diagnostic{Pos: h.Sink.Tables[0].Options.Pos(), Plugin: "sink/" + h.Sink.Factory.Spec.Name}
		problems.Add(problem.Saying("%s", h.Message))
	}
	return problems, nil
}

func (h Hazard) log(to *slog.Logger) {
	if h.Level == Note {
		to.Info(h.Error())
		return
	}
	advice.Warn(to, h.Message)
}

// Admit calls saveModes unless a hazard stops the run, and does in the targets what must precede and follow them. task is the
// identity of the run. allowed is called before each change of a target.
func (g *Guard) Admit(ctx context.Context, task plugin.Task, allowed func() error, saveModes func(plugin.Task) error) error {
	if g.found == nil {
		review, err := g.review(ctx, true)
		if err != nil {
			return err
		}
		for _, h := range review.Hazards {
			if h.Level != Refusal {
				h.log(task.Log)
			}
		}
	}
	if err := decide(*g.found).Refusal(); err != nil {
		return err
	}
	task.Notes = g.Jobs.Notes(g.JobID)
	if err := g.inherit(ctx); err != nil {
		return err
	}
	if err := g.noteMasks(ctx); err != nil {
		return err
	}
	if err := g.noteLostTargets(ctx, task); err != nil {
		return err
	}
	if err := g.endRivals(ctx, task, allowed); err != nil {
		return err
	}
	if err := g.markReloads(ctx, task, allowed); err != nil {
		return err
	}
	err := g.eachSurveyor(task, allowed, func(t target, task plugin.Task) error {
		return t.group.Surveyor.BeforeSaveModes(ctx, task, t.Survey)
	})
	if err != nil {
		return err
	}
	task.LoadNote = g.loadNote()
	if err := saveModes(task); err != nil {
		return err
	}
	if err := g.recordMasks(ctx, task, allowed); err != nil {
		return err
	}
	if err := g.beginLoad(ctx); err != nil {
		return err
	}
	if err := g.recordStreams(ctx, task, allowed); err != nil {
		return err
	}
	err = g.eachSurveyor(task, allowed, func(t target, task plugin.Task) error {
		return t.group.Surveyor.AfterSaveModes(ctx, task, t.pipeline.Source.Source, t.Survey)
	})
	if err != nil || !g.Intent.StartsOver {
		return err
	}
	return task.Notes.Set(ctx, notekey.StartsOver(), "") // the consent does not cover a later cutover
}

func (g *Guard) eachSurveyor(task plugin.Task, allowed func() error, call func(target, plugin.Task) error) error {
	for _, t := range g.found.targets {
		if t.group.Surveyor == nil {
			continue
		}
		if err := allowed(); err != nil {
			return err
		}
		task.Pipeline, task.Action = t.pipeline.ID, t.sink.Action
		if err := call(t, task); err != nil {
			return &SinkError{t.pipeline, t.sink, err}
		}
	}
	return nil
}

// SinkError is the error of a sink that a guard has asked.
type SinkError struct {
	Pipeline *plan.Pipeline
	Sink     *plan.SinkNode
	Err      error
}

// Error returns the text of Err.
func (e *SinkError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *SinkError) Unwrap() error { return e.Err }

// OfDeletions returns the hazards of the folders that a new run would replace. The save modes find them too, so only a front end
// that wants them before the run needs this.
func OfDeletions(ctx context.Context, p *plan.Plan, intent Intent) []Hazard {
	refusals := p.RefusedDeletions(ctx)
	if refusals == nil {
		return nil
	}
	var lists []error
	for _, err := range refusals {
		if refused, _ := errors.AsType[plugin.RefusedDeletion](err); refused.Confirmable && intent.Copy {
			lists = append(lists, refused)
		}
	}
	if lists == nil {
		return []Hazard{{Kind: ProtectedData, Level: Refusal, Message: advice.Of(errors.Join(refusals...))}}
	}
	message := advice.New("%w\n  nothing was copied or deleted; choose another folder, or add --yes to delete these files, "+
		"with --format unless they are csv", errors.Join(lists...))
	return []Hazard{{Kind: OtherFiles, Level: Refusal, Message: message}}
}

// CutOverAt returns when targets of the job that still have rows were cut over, or the zero time.
func (g *Guard) CutOverAt(ctx context.Context) (time.Time, error) {
	found, err := g.gather(ctx, false)
	if err != nil {
		return time.Time{}, err
	}
	for _, t := range found.targets {
		if !t.cutOver.IsZero() {
			return t.cutOver, nil
		}
	}
	return time.Time{}, nil
}
