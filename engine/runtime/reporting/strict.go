package reporting

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
)

// StrictError is the error of a job with env.strict that has differences.
type StrictError struct {
	differences []report.Difference
	brief       bool
}

// After returns the error for a reader who has just seen some differences. If those are all, it names only their codes.
func (e StrictError) After(seen func(report.Difference) bool) StrictError {
	e.brief = !slices.ContainsFunc(e.differences, func(d report.Difference) bool { return !seen(d) })
	return e
}

// quotedDifferences is how many differences the text of a StrictError has.
const quotedDifferences = 3

// Error quotes the first differences.
func (e StrictError) Error() string { return e.Parts().Error() }

// Parts implements advice.Structured.
func (e StrictError) Parts() *advice.Message {
	if e.brief {
		var codes []string
		for _, d := range e.differences {
			codes = append(codes, string(d.Code))
		}
		slices.Sort(codes)
		return advice.New("the job is strict, and has the differences above: %s", advice.Plain(strings.Join(slices.Compact(codes), ", ")))
	}
	list := e.differences[0].Parts()
	for _, d := range e.differences[1:min(len(e.differences), quotedDifferences)] {
		list = advice.New("%s; %s", list, d.Parts())
	}
	if more := len(e.differences) - quotedDifferences; more > 0 {
		list = advice.New("%s; and %d more", list, advice.Plain(more))
	}
	return advice.New("the job is strict, and the target would differ from the source: %s", list)
}

// CheckStrict returns a permanent error if a job with env.strict has differences that fail it.
func CheckStrict(env plan.Env, differences []report.Difference) error {
	if !env.Strict {
		return nil
	}
	if failures := report.Failures(differences); len(failures) > 0 {
		return retry.Permanent(StrictError{differences: failures})
	}
	return nil
}

// CheckStrict applies env.strict to what the subtasks have answered so far.
func (a *Account) CheckStrict(ctx context.Context) error {
	if !a.cfg.Plan.Env.Strict {
		return nil
	}
	differences, err := a.withoutAwaitedResyncs(ctx, a.Enforced(ctx))
	if err != nil {
		return err
	}
	return CheckStrict(a.cfg.Plan.Env, differences)
}

// withoutAwaitedResyncs removes the differences that a requested resync repairs, because the job must run to carry it out.
func (a *Account) withoutAwaitedResyncs(ctx context.Context, differences []report.Difference) ([]report.Difference, error) {
	if len(differences) == 0 || a.cfg.Jobs == nil || a.drained.Load() {
		return differences, nil
	}
	requests, err := a.cfg.Jobs.TableRequests(ctx, a.coordinator.Task("").JobID, int64(a.cfg.Pipeline.ID))
	if err != nil {
		return nil, fmt.Errorf("read the requests for the tables: %w", err)
	}
	awaited, prunes := map[string]bool{}, map[string]bool{}
	for _, r := range requests {
		fromUser := r.Change == state.RequestChange{} && r.Decision == ""
		if r.Failure == "" && (fromUser || r.Change.Copy) {
			awaited[r.Table] = true
			prunes[r.Table] = r.Prune
		}
	}
	return slices.DeleteFunc(differences, func(d report.Difference) bool {
		return (d.Code == report.OutOfSync && awaited[d.Table]) || (d.Code == report.RowsExtra && prunes[d.Table])
	}), nil
}

// Enforced returns the differences that fail a strict job or cutover. The account forgets those whose remedy the sinks confirm.
func (a *Account) Enforced(ctx context.Context) []report.Difference {
	// A job with a gap has asked to start at the end, and could otherwise never run again.
	differences := slices.DeleteFunc(report.Failures(a.differences(a.Counters())), isGap)
	return a.withoutRemedied(ctx, a.withoutPendingRepeats(differences))
}
