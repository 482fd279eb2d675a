package task

import (
	"context"
	"slices"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// reopener is a plugin.Completer whose work for a cutover is provisional, because the job may follow changes again.
type reopener interface {
	// Reopen precedes the rows of an attempt that follows an unfinished cutover. It must be idempotent.
	Reopen(ctx context.Context, task plugin.Task) error
	// Conclude follows the release of the source. It must be idempotent.
	Conclude(ctx context.Context, task plugin.Task) error
}

// remedyChecker is a plugin.JoinedSink that can tell whether a user has carried out the remedy of a difference.
type remedyChecker interface {
	Remedied(ctx context.Context, d report.Difference) (bool, error)
}

// eachReopener calls a method of the sinks that are reopeners.
func (pc *PipelineCoordinator) eachReopener(ctx context.Context, call func(reopener, context.Context, plugin.Task) error) error {
	for i, s := range pc.sinks() {
		for _, g := range s.Groups() {
			sink, ok := g.Joined.(reopener)
			if !ok {
				continue
			}
			if err := call(sink, ctx, pc.task(s.Action)); err != nil {
				return pc.atSink(inVertex(s.Action, err), i)
			}
		}
	}
	return nil
}

// reopenTargets returns the targets to the state in which they follow changes.
func (pc *PipelineCoordinator) reopenTargets(ctx context.Context) error {
	if !pc.cfg.reopens {
		return nil
	}
	return pc.eachReopener(ctx, reopener.Reopen)
}

// remedyTimeout limits the check of a remedy. If it expires, the difference stays.
const remedyTimeout = 30 * time.Second

// withoutRemedied removes the missed changes whose remedy all sinks confirm from some differences, and from the account.
func (pc *PipelineCoordinator) withoutRemedied(ctx context.Context, differences []report.Difference) []report.Difference {
	return slices.DeleteFunc(differences, func(d report.Difference) bool {
		if d.Code != report.ChangesMissed || !pc.isRemedied(ctx, d) {
			return false
		}
		pc.account.found.Delete(func(other report.Difference) bool { return other.Table == d.Table && other.Cause == d.Cause })
		return true
	})
}

func (pc *PipelineCoordinator) isRemedied(ctx context.Context, d report.Difference) bool {
	ctx, cancel := context.WithTimeout(ctx, remedyTimeout)
	defer cancel()
	var answers []bool
	for _, s := range pc.sinks() {
		for _, g := range s.Groups() {
			checker, ok := g.Joined.(remedyChecker)
			if !ok {
				return false
			}
			remedied, err := checker.Remedied(ctx, d)
			answers = append(answers, remedied && err == nil) // the next check asks again
		}
	}
	return answers != nil && !slices.Contains(answers, false)
}
