package account

import (
	"context"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
)

// StrictError is the error of a job with env.strict that has differences.
type StrictError struct{ differences []report.Difference }

// quotedDifferences is how many differences the text of a StrictError has.
const quotedDifferences = 3

// Error quotes the first differences.
func (e StrictError) Error() string { return e.Parts().Error() }

// Parts implements advice.Structured.
func (e StrictError) Parts() *advice.Message {
	list := e.differences[0].Parts()
	for _, d := range e.differences[1:min(len(e.differences), quotedDifferences)] {
		list = advice.New("%s; %s", list, d.Parts())
	}
	if more := len(e.differences) - quotedDifferences; more > 0 {
		list = advice.New("%s; and %d more", list, advice.Plain(more))
	}
	return advice.New("the job is strict, and the target would differ from the source: %s", list)
}

// CheckStrict returns a permanent error if a job with env.strict has differences.
func CheckStrict(env plan.Env, differences []report.Difference) error {
	if !env.Strict || len(differences) == 0 {
		return nil
	}
	return retry.Permanent(StrictError{differences})
}

// CheckStrict applies env.strict to what the subtasks have answered so far.
func (a *Account) CheckStrict(ctx context.Context) error {
	if !a.cfg.Plan.Env.Strict {
		return nil
	}
	return CheckStrict(a.cfg.Plan.Env, a.Enforced(ctx))
}

// Enforced returns the differences that fail a strict job or cutover. The account forgets those whose remedy the sinks confirm.
func (a *Account) Enforced(ctx context.Context) []report.Difference {
	return a.withoutRemedied(ctx, a.withoutPendingRepeats(a.differences(a.Counters())))
}
