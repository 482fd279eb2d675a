package cutover

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/schemadrift"
	"seikan/engine/record"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/rejected"
	"seikan/engine/runtime/reporting"
	"seikan/storage"
)

// Config describes the attempt that carries out a cutover.
type Config struct {
	Plan     *plan.Plan
	Pipeline *plan.Pipeline
	Task     plugin.Task // identity: job, pipeline, attempt
	Log      *slog.Logger
	Jobs     *state.Jobs
	Blobs    storage.Store // the checkpoint storage
	Verify   Verifier
}

// Coordinator is what a cutover asks of the pipeline's coordinator.
type Coordinator interface {
	reporting.Coordinator
	// Enumerator returns the enumerator of the source, or the zero value.
	Enumerator() plugin.ResolvedEnumerator
	// SourceEnded reports whether the enumerator has ended for good.
	SourceEnded() bool
	// Scan reads source, and passes the rows that would reach each sink to yield.
	Scan(ctx context.Context, source plugin.Source, yield func(*plan.SinkNode, *record.Batch) error) error
	// CompleteSinks lets the sinks do what must follow all rows.
	CompleteSinks(ctx context.Context) error
	// SinkError adds to an error which of the Sinks has returned it.
	SinkError(err error, sink int) error
}

// Attempt carries out a state.Cutover.
type Attempt struct {
	cfg      Config
	progress state.Cutover

	coordinator Coordinator        // set by Run
	account     *reporting.Account // set by Run
}

// New returns an attempt that continues a pending cutover.
func New(pending state.Cutover, cfg Config) *Attempt { return &Attempt{cfg: cfg, progress: pending} }

// FoundBefore returns the differences in the report of a cutover, for an attempt that only ends it. They have no counts,
// because the attempt restores those.
func (a *Attempt) FoundBefore(ctx context.Context) ([]report.Difference, error) {
	stored, err := a.cfg.Jobs.ReportOfRun(ctx, a.cfg.Task.JobID, a.progress.RunNo)
	if errors.Is(err, state.ErrNoReport) {
		return nil, nil
	}
	for i := range stored.Differences {
		stored.Differences[i].Count = 0
	}
	return stored.Differences, err
}

// IsReleasing reports whether an earlier attempt has begun to release the source. a may be nil.
func (a *Attempt) IsReleasing() bool { return a != nil && a.progress.Step == state.CutoverRelease }

// Error ends an attempt whose cutover has failed. The next attempt follows the changes again.
type Error struct{ state.Cutover }

// Error lists the problems with their remedies.
func (e *Error) Error() string { return e.Parts().Error() }

// Parts implements advice.Structured.
func (e *Error) Parts() *advice.Message {
	lines := []error{advice.New("the cutover has stopped; do not switch your application")}
	var last state.CutoverObstacle
	for _, p := range e.Problems {
		if p.Code == state.TableUnsynced && last != p.Code {
			lines = append(lines, advice.New("  the job cannot finish until these tables are resynced or excluded:"))
		}
		last = p.Code
		reason := p.ReasonParts.In(p.Reason)
		if p.Table != "" {
			reason = advice.New("%s: %s", advice.Table(p.Table), reason)
		}
		lines = append(lines, advice.New("  %s\n    %s", reason, p.RemedyParts.In(p.Remedy)))
	}
	if e.MoreProblems > 0 {
		lines = append(lines, advice.New("  and %d more", e.MoreProblems))
	}
	return advice.Of(errors.Join(lines...))
}

// check is a part of a step. It returns what stops the cutover.
type check func(context.Context) ([]state.CutoverProblem, error)

// Run follows the last commit of a cutover. If the cutover fails, the error is a permanent *Error.
func (a *Attempt) Run(ctx context.Context, coordinator Coordinator, counted *reporting.Account) error {
	a.coordinator = coordinator
	a.account = counted
	counted.BeginCutover()
	c := &a.progress
	var err error
	switch {
	case c.Status == state.CutoverDone:
		return nil
	case a.coordinator.SourceEnded(): // release 0.2.0 has ended the source, which cannot continue
		err = a.runStep(ctx, state.CutoverDefinitions, a.completeTargets)
	case a.IsReleasing():
		err = a.runStep(ctx, state.CutoverRelease, a.checkWritesUnlessReleased)
	default:
		if err = a.runStep(ctx, state.CutoverRows, a.checkTables, a.checkWrites, a.checkRows, a.checkDifferences); err == nil {
			err = a.runStep(ctx, state.CutoverDefinitions,
				a.completeTargets, a.reportStanding, a.checkDoubtedRows, a.checkDifferences, a.checkWrites)
		}
	}
	if err != nil {
		return err
	}
	a.account.StoreLastReport(ctx) // see FoundBefore
	if err := a.runStep(ctx, state.CutoverRelease, a.releaseSource); err != nil {
		return err
	}
	if err := eachCompleter(ctx, coordinator, plugin.Completer.Conclude); err != nil {
		return err
	}
	if p := a.cfg.Pipeline; a.cfg.Plan.Has(release.TargetRecords) {
		if err := hazard.RecordCutover(ctx, a.cfg.Jobs, a.cfg.Plan, p, coordinator.Task(p.Sinks[0].Action)); err != nil {
			return err
		}
	}
	c.Status = state.CutoverDone
	return a.save(ctx)
}

// runStep records a step, and runs its checks until one fails.
func (a *Attempt) runStep(ctx context.Context, step state.CutoverStep, checks ...check) error {
	c := &a.progress
	c.Step = step
	if err := a.save(ctx); err != nil {
		return err
	}
	report.LogStep(a.cfg.Log, "cutting over", "step", string(step))
	for _, check := range checks {
		problems, err := check(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			problems = []state.CutoverProblem{{
				Code:   state.StepFailed,
				Reason: fault.Truncate(secret.Conceal(err.Error()), fault.LongestReason),
				Remedy: "correct the cause, and cut over again",

				ReasonParts: advice.Pack(advice.WhileHandlingRows(err)),
			}}
		}
		if len(problems) == 0 {
			continue
		}
		c.Fail(problems...)
		if err := a.save(ctx); err != nil {
			return err
		}
		return retry.Permanent(&Error{a.progress})
	}
	return nil
}

func (a *Attempt) save(ctx context.Context) error {
	t := a.cfg.Task
	return a.cfg.Jobs.SaveCutover(ctx, t.JobID, int64(t.Pipeline), t.Attempt, a.progress)
}

// checkTables finds the tables that are out of sync, and the rejected rows that are neither written nor discarded.
func (a *Attempt) checkTables(ctx context.Context) (problems []state.CutoverProblem, _ error) {
	c, jobID := &a.progress, a.cfg.Task.JobID
	stored, err := a.cfg.Jobs.Tables(ctx, jobID)
	if err != nil {
		return nil, err
	}
	foundToDiffer := map[string]string{} // by an earlier comparison, which a requested one replaces
	for _, t := range stored {
		if t.State == state.TableOutOfSync && (!c.Verify || c.ByDefault) {
			foundToDiffer[t.Name] = t.Reason
		}
	}
	for _, t := range a.coordinator.TableStates() {
		var reason *advice.Message
		remedy := resyncRemedy(jobID, t)
		switch {
		case state.TableState(t.State).NeedsResync():
			reason = t.ReasonParts.In(fault.Truncate(t.Reason, fault.LongestReason))
		case t.Change != nil && !t.Ignored:
			reason = advice.New("a change of its columns waits for a decision")
			remedy = advice.Text(schemadrift.Remedy)
		case foundToDiffer[t.Table] != "":
			reason = advice.Text(foundToDiffer[t.Table])
		default:
			continue
		}
		problems = append(problems, state.CutoverProblem{Code: state.TableUnsynced, Table: t.Table}.Explained(reason, remedy))
	}
	kept, err := rejected.CountByJob(ctx, a.cfg.Blobs)
	if n := kept[jobID]; n > 0 {
		reason := advice.New("rejected rows are neither written nor discarded: %d", int(n))
		remedy := advice.New("retry or discard the rows with seikan job rejected %s", advice.Plain(jobID)).
			For(advice.Cluster, "retry or discard the rows with seikan jobs rejected %s -m cluster", advice.Plain(jobID)).
			For(advice.Copy, "retry or discard the rows with seikan jobs rejected %s", advice.Plain(jobID)).
			For(advice.Local, "retry or discard the rows with seikan jobs rejected %s", advice.Plain(jobID))
		problems = append(problems, state.CutoverProblem{Code: state.RowsKept, Count: n}.Explained(reason, remedy))
	}
	return problems, err
}

// resyncRemedy is reporting.TableRemedy with the whole command.
func resyncRemedy(jobID string, t plugin.TableStatus) *advice.Message {
	return reporting.TableRemedy(t, "seikan job resync "+jobID+" "+t.Table)
}

// checkWrites finds the tables that have changed since the source caught up. It fails for a replica that lacks changes.
func (a *Attempt) checkWrites(ctx context.Context) (problems []state.CutoverProblem, _ error) {
	source := a.coordinator.Enumerator().ChangeEnumerator
	if source == nil {
		return nil, errors.New("the source cannot tell whether it was written to")
	}
	writes, err := source.LaterWrites(ctx)
	if err != nil {
		return nil, fmt.Errorf("look for writes to the source: %w", a.cfg.Pipeline.Exposure(0).Error(err))
	}
	for _, table := range slices.Sorted(maps.Keys(writes)) {
		problems = append(problems, state.CutoverProblem{
			Code:   state.SourceWritten,
			Table:  table,
			Count:  writes[table],
			Reason: "the source was written to during the cutover",
			Remedy: "stop everything that writes to the source, and cut over again",
		})
	}
	return problems, nil
}

// checkWritesUnlessReleased is checkWrites for a source whose log may be gone. The job could not continue without the log, so
// the result of the last check stands.
func (a *Attempt) checkWritesUnlessReleased(ctx context.Context) ([]state.CutoverProblem, error) {
	problems, err := a.checkWrites(ctx)
	if err != nil {
		a.cfg.Log.Warn("the last step of the cutover was interrupted; later writes are not copied", "reason", err)
	}
	return problems, nil
}

// checkDifferences returns the differences of the report as problems, if the cutover or the job is strict.
func (a *Attempt) checkDifferences(ctx context.Context) (problems []state.CutoverProblem, _ error) {
	c, jobID := &a.progress, a.cfg.Task.JobID
	differences := a.account.Enforced(ctx) // also for the report
	if !c.Strict && !a.cfg.Plan.Env.Strict {
		return nil, nil
	}
	retried, err := a.cfg.Jobs.RetriedRows(ctx, jobID)
	for _, d := range differences {
		if d.Code == report.RowsRejected && retried[jobID][d.Table] >= d.Count {
			continue
		}
		p := state.CutoverProblem{Code: state.StrictDifference, Table: d.Table, Count: d.Count, Reason: d.Cause, Remedy: d.Remedy}
		if d.Column != "" {
			p.Reason = "column " + d.Column + ": " + d.Cause
		}
		problems = append(problems, p)
	}
	return problems, err
}

func (a *Attempt) completeTargets(ctx context.Context) ([]state.CutoverProblem, error) {
	return nil, a.coordinator.CompleteSinks(ctx)
}

// reportStanding adds to the report what a first start warns of, as far as it still applies. The user has accepted that by
// starting, so it does not stop a strict cutover.
func (a *Attempt) reportStanding(ctx context.Context) ([]state.CutoverProblem, error) {
	differences, err := hazard.Standing(ctx, a.cfg.Pipeline, a.cfg.Task.JobID)
	for _, d := range differences {
		a.account.Unenforced.Report(a.cfg.Log, d)
	}
	return nil, err
}

// releaseSource drops what the source's server keeps for the job. The targets are complete, so a failure is only noted.
func (a *Attempt) releaseSource(ctx context.Context) ([]state.CutoverProblem, error) {
	source := a.cfg.Pipeline.Source.Releaser
	if source == nil {
		return nil, nil
	}
	if err := source.Release(ctx, false); err != nil {
		a.progress.Note = strings.TrimPrefix(a.progress.Note+"; "+err.Error(), "; ")
		a.cfg.Log.Warn("cannot release the job's resources in the source",
			"source", a.cfg.Pipeline.Source.Action, "reason", err)
	}
	return nil, nil
}
