package task

import (
	"context"
	"fmt"
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// alterIncrementalTargets is alterTargets for a pipeline that reads only what is new. Its earlier versions are stored with its
// cursors, and are replaced only after the save modes, so a run that fails here leaves the work to the next one.
func (e Environment) alterIncrementalTargets(
	ctx context.Context, p *plan.Plan, pipeline *plan.Pipeline, task plugin.Task, allowed func() error,
) error {
	if pipeline.Source == nil || !pipeline.Source.Source.Traits().OnlyNew || !slices.ContainsFunc(pipeline.Sinks, altersTables) {
		return nil
	}
	task.Pipeline = pipeline.ID
	task.Differences = new(report.Set)
	list, err := e.delivered(ctx, task)
	if err != nil || list == nil {
		return err
	}
	approval, err := approvalOf(ctx, list)
	if err != nil {
		return err
	}
	earlier, err := list.EarlierRoutes(ctx, approval)
	if err != nil {
		return err
	}
	for i, t := range p.VersionOf(pipeline).Tables {
		for k, target := range pipeline.Targets(t.Name) {
			is, sink := t.Routes[k], pipeline.Sinks[target.Sink]
			table := sink.Tables[target.Table]
			was, continues := earlier(t.Name, is)
			differs := func(a change.Aspect) bool { return reshapes(a) && was.Digests[a] != is.Digests[a] }
			alterer, alters := table.Sink.(plugin.TableAlterer)
			if !continues || !alters || !slices.ContainsFunc(change.Aspects, differs) {
				continue
			}
			if approval == nil {
				was.KeyColumns = is.KeyColumns
			}
			alteration, otherTypes := alterationOf(pipeline.Source.Tables[i], table.Schema, was, is)
			for _, column := range otherTypes {
				task.Report(keptType(table.Table, column))
			}
			if err := allowed(); err != nil {
				return err
			}
			task.Action = sink.Action
			task.Revision = "@" + task.JobID
			err := alterer.AlterTable(ctx, task, alteration)
			if err != nil && !retry.IsPermanent(err) {
				return fmt.Errorf("%s: alter %s: %w", sink.Action, is.TargetName, err)
			}
			if err != nil { // the save modes or the writer fail if the rows do not fit
				task.Log.Warn("the target cannot follow the changed job", "target", is.TargetName, "error", err)
			}
		}
	}
	return e.Jobs.AddSaveModeDifferences(ctx, task.JobID, int64(task.Pipeline), task.Differences.Take())
}

func altersTables(s *plan.SinkNode) bool {
	return slices.ContainsFunc(s.Tables, func(t plan.SinkTable) bool {
		_, alters := t.Sink.(plugin.TableAlterer)
		return alters
	})
}
