package revision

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
func (c Config) alterIncrementalTargets(
	ctx context.Context, p *plan.Plan, pipeline *plan.Pipeline, task plugin.Task, allowed func() error,
) error {
	if pipeline.Source == nil || !pipeline.Source.Source.Traits().OnlyNew || !slices.ContainsFunc(pipeline.Sinks, altersTables) {
		return nil
	}
	task.Pipeline = pipeline.ID
	list, err := Delivered(ctx, c.Jobs, c.Blobs, p, task)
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
	return c.alterBeforeRun(ctx, p, pipeline, task, formerRoutes{find: earlier, rekeys: approval != nil}, allowed)
}

// formerRoutes says how the targets of a pipeline were written, and how far they are adapted.
type formerRoutes struct {
	find        func(table string, is change.Route) (was change.Route, found bool)
	rekeys      bool // a target gets a new key
	addsColumns bool // the target of an unchanged table gets the columns that it lacks
}

// alterBeforeRun adapts the existing targets of a pipeline before its save modes.
func (c Config) alterBeforeRun(
	ctx context.Context, p *plan.Plan, pipeline *plan.Pipeline, task plugin.Task, former formerRoutes, allowed func() error,
) error {
	task.Pipeline = pipeline.ID
	task.Differences = new(report.Set)
	for i, t := range p.VersionOf(pipeline).Tables {
		for k, target := range pipeline.Targets(t.Name) {
			is, sink := t.Routes[k], pipeline.Sinks[target.Sink]
			table := sink.Tables[target.Table]
			was, continues := former.find(t.Name, is)
			differs := func(a change.Aspect) bool { return reshapes(a) && was.Digests[a] != is.Digests[a] }
			alterer, alters := table.Sink.(plugin.TableAlterer)
			if !continues || !alters || !former.addsColumns && !slices.ContainsFunc(change.Aspects, differs) {
				continue
			}
			if !former.rekeys {
				was.KeyColumns = is.KeyColumns
			}
			source := pipeline.Source.WithExcluded(pipeline.Source.Tables[i])
			alteration, otherTypes := alterationOf(source, table.Schema, was, is)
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
	return c.Jobs.AddSaveModeDifferences(ctx, task.JobID, int64(task.Pipeline), task.Differences.Take())
}

func altersTables(s *plan.SinkNode) bool {
	return slices.ContainsFunc(s.Tables, func(t plan.SinkTable) bool {
		_, alters := t.Sink.(plugin.TableAlterer)
		return alters
	})
}

// AlterBeforeRun adapts the existing targets of all pipelines that start without a checkpoint. It precedes the save modes.
func AlterBeforeRun(ctx context.Context, c Config, allowed func() error) error {
	for _, pipeline := range c.Plan.Pipelines {
		if err := c.alterIncrementalTargets(ctx, c.Plan, pipeline, c.Task, allowed); err != nil {
			return err
		}
	}
	return c.alterRecopiedTargets(ctx, c.Plan, c.Task, allowed)
}
