package task

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/drift"
	"seikan/engine/runtime/rejected"
)

// A cutover is an attempt whose source catches up and pauses. After the last commit, the coordinator checks the targets,
// completes them, makes sure that the source has had no write meanwhile, and releases the source.
//
// No checkpoint says that the source has ended. Whatever stops a cutover before the release, the next attempt can therefore
// follow the changes or cut over again. Only the stored state.Cutover says that the replication slot may be gone.

// cutover is the part of a coordinator that carries out a state.Cutover.
type cutover struct {
	state.Cutover
	env Environment
}

// Cutover returns the newest cutover of the job that t identifies. It is zero if there is none.
func (e Environment) Cutover(ctx context.Context, p *plan.Plan, t plugin.Task) (state.Cutover, error) {
	if !p.Pipelines[t.Pipeline-1].Source.Source.Traits().Resyncs {
		return state.Cutover{}, nil
	}
	c, err := e.Jobs.Cutover(ctx, t.JobID)
	if err != nil {
		return c, fmt.Errorf("look for a cutover: %w", err)
	}
	return c, nil
}

// AddCutover lets an attempt carry out a cutover, if that is pending.
func (e Environment) AddCutover(cfg *CoordinatorConfig, c state.Cutover) {
	isFinal := c.Pending() && c.Step == state.CutoverRelease
	cfg.reopens = c.Number > 0 && c.Status != state.CutoverDone && !isFinal
	if !c.Pending() {
		return
	}
	cfg.cutover = &cutover{c, e}
	cfg.Task.Cutover = true
	if cfg.cutover.isReleasing() && !cfg.Plan.Env.Strict {
		jobID := cfg.Task.JobID
		cfg.SaveModeDifferences = func(ctx context.Context) ([]report.Difference, error) {
			return e.foundByCutover(ctx, jobID, c)
		}
	}
}

// foundByCutover returns the differences in the report of a cutover, for an attempt that only ends it. They have no counts,
// because the attempt restores those.
func (e Environment) foundByCutover(ctx context.Context, jobID string, c state.Cutover) ([]report.Difference, error) {
	stored, err := e.Jobs.ReportOfRun(ctx, jobID, c.RunNo)
	if errors.Is(err, state.ErrNoReport) {
		return nil, nil
	}
	for i := range stored.Differences {
		stored.Differences[i].Count = 0
	}
	return stored.Differences, err
}

// isReleasing reports whether an earlier attempt has begun to release the source. c may be nil.
func (c *cutover) isReleasing() bool { return c != nil && c.Step == state.CutoverRelease }

// CutoverError ends an attempt whose cutover has failed. The next attempt follows the changes again.
type CutoverError struct{ state.Cutover }

// Error lists the problems with their remedies.
func (e *CutoverError) Error() string { return e.Parts().Error() }

// Parts implements advice.Structured.
func (e *CutoverError) Parts() *advice.Message {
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

// cutoverCheck is a part of a step. It returns what stops the cutover.
type cutoverCheck func(context.Context) ([]state.CutoverProblem, error)

// cutOver follows the last commit of a cutover. If the cutover fails, the error is a permanent *CutoverError.
func (pc *PipelineCoordinator) cutOver(ctx context.Context) error {
	c := pc.cfg.cutover
	var err error
	switch {
	case c.Status == state.CutoverDone:
		return nil
	case pc.enumeration.exhaustedSource(): // release 0.2.0 has ended the source, which cannot continue
		err = pc.cutoverStep(ctx, state.CutoverDefinitions, pc.completeTargets)
	case c.isReleasing():
		err = pc.cutoverStep(ctx, state.CutoverRelease, pc.checkWritesUnlessReleased)
	default:
		if err = pc.cutoverStep(ctx, state.CutoverRows, pc.checkTables, pc.checkRows, pc.checkDifferences); err == nil {
			err = pc.cutoverStep(ctx, state.CutoverDefinitions,
				pc.completeTargets, pc.checkDoubtedRows, pc.checkDifferences, pc.checkWrites)
		}
	}
	if err != nil {
		return err
	}
	pc.storeLastReport(ctx) // see foundByCutover
	if err := pc.cutoverStep(ctx, state.CutoverRelease, pc.releaseSource); err != nil {
		return err
	}
	if err := pc.eachReopener(ctx, reopener.Conclude); err != nil {
		return err
	}
	c.Status = state.CutoverDone
	return pc.saveCutover(ctx)
}

// cutoverStep records a step, and runs its checks until one fails.
func (pc *PipelineCoordinator) cutoverStep(ctx context.Context, step state.CutoverStep, checks ...cutoverCheck) error {
	c := pc.cfg.cutover
	c.Step = step
	if err := pc.saveCutover(ctx); err != nil {
		return err
	}
	pc.cfg.Log.Info("cutting over", "step", string(step))
	for _, check := range checks {
		problems, err := check(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			problems = []state.CutoverProblem{{
				Code:   state.StepFailed,
				Reason: truncateText(secret.Conceal(err.Error()), longestReason),
				Remedy: "correct the cause, and cut over again",

				ReasonParts: advice.Pack(handlingRows(err)),
			}}
		}
		if len(problems) == 0 {
			continue
		}
		c.Fail(problems...)
		if err := pc.saveCutover(ctx); err != nil {
			return err
		}
		return retry.Permanent(&CutoverError{c.Cutover})
	}
	return nil
}

func (pc *PipelineCoordinator) saveCutover(ctx context.Context) error {
	c, t := pc.cfg.cutover, pc.cfg.Task
	return c.env.Jobs.SaveCutover(ctx, t.JobID, int64(t.Pipeline), t.Attempt, c.Cutover)
}

// checkTables finds the tables that are out of sync, and the rejected rows that are neither written nor discarded.
func (pc *PipelineCoordinator) checkTables(ctx context.Context) (problems []state.CutoverProblem, _ error) {
	c, jobID := pc.cfg.cutover, pc.cfg.Task.JobID
	stored, err := c.env.Jobs.Tables(ctx, jobID)
	if err != nil {
		return nil, err
	}
	foundToDiffer := map[string]string{} // by an earlier comparison, which Verify replaces
	for _, t := range stored {
		if t.State == state.TableOutOfSync && !c.Verify {
			foundToDiffer[t.Name] = t.Reason
		}
	}
	for _, t := range pc.tableStates() {
		var reason *advice.Message
		remedy := resyncRemedy(jobID, t)
		switch {
		case state.TableState(t.State).NeedsResync():
			reason = t.ReasonParts.In(truncateText(t.Reason, longestReason))
		case t.Change != nil && !t.Ignored:
			reason = advice.New("a change of its columns waits for a decision")
			remedy = advice.Text(drift.Remedy)
		case foundToDiffer[t.Table] != "":
			reason = advice.Text(foundToDiffer[t.Table])
		default:
			continue
		}
		problems = append(problems, state.CutoverProblem{Code: state.TableUnsynced, Table: t.Table}.Explained(reason, remedy))
	}
	kept, err := rejected.CountByJob(ctx, c.env.Blobs)
	if n := kept[jobID]; n > 0 {
		reason := advice.New("rejected rows are neither written nor discarded: %d", int(n))
		remedy := advice.New("retry or discard the rows with seikan job rejected %s", advice.Plain(jobID)).
			For(advice.Copy, "retry or discard the rows with seikan jobs rejected %s", advice.Plain(jobID)).
			For(advice.Local, "retry or discard the rows with seikan jobs rejected %s", advice.Plain(jobID))
		problems = append(problems, state.CutoverProblem{Code: state.RowsKept, Count: n}.Explained(reason, remedy))
	}
	return problems, err
}

// resyncRemedy is tableRemedy with the whole command.
func resyncRemedy(jobID string, t plugin.TableStatus) *advice.Message {
	return tableRemedy(t, "seikan job resync "+jobID+" "+t.Table)
}

// checkWrites finds the tables that have changed since the source caught up.
func (pc *PipelineCoordinator) checkWrites(ctx context.Context) (problems []state.CutoverProblem, _ error) {
	source, ok := pc.enumeration.source.(plugin.CutoverEnumerator)
	if !ok {
		return nil, errors.New("the source cannot tell whether it was written to")
	}
	writes, err := source.LaterWrites(ctx)
	if err != nil {
		return nil, fmt.Errorf("look for writes to the source: %w", pc.enumeration.exposure.Error(err))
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
func (pc *PipelineCoordinator) checkWritesUnlessReleased(ctx context.Context) ([]state.CutoverProblem, error) {
	problems, err := pc.checkWrites(ctx)
	if err != nil {
		pc.cfg.Log.Warn("the last step of the cutover was interrupted; later writes are not copied", "reason", err)
	}
	return problems, nil
}

// checkDifferences returns the differences of the report as problems, if the cutover or the job is strict.
func (pc *PipelineCoordinator) checkDifferences(ctx context.Context) (problems []state.CutoverProblem, _ error) {
	c, jobID := pc.cfg.cutover, pc.cfg.Task.JobID
	counters, _ := pc.account.totals()
	differences := pc.withoutRemedied(ctx, pc.differences(counters)) // also for the report
	if !c.Strict && !pc.cfg.Plan.Env.Strict {
		return nil, nil
	}
	retried, err := c.env.Jobs.RetriedRows(ctx, jobID)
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

func (pc *PipelineCoordinator) completeTargets(ctx context.Context) ([]state.CutoverProblem, error) {
	return nil, pc.completeSinks(ctx)
}

// releaseSource drops what the source's server keeps for the job. The targets are complete, so a failure is only noted.
func (pc *PipelineCoordinator) releaseSource(ctx context.Context) ([]state.CutoverProblem, error) {
	source, ok := pc.cfg.Pipeline.Source.Source.(plugin.Releaser)
	if !ok {
		return nil, nil
	}
	if err := source.Release(ctx, false); err != nil {
		pc.cfg.cutover.Note = err.Error()
		pc.cfg.Log.Warn("cannot release the job's resources in the source",
			"source", pc.cfg.Pipeline.Source.Action, "reason", err)
	}
	return nil, nil
}
