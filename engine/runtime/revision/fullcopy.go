package revision

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/checkpoint"
)

// A run that reads its tables in full has no state that says which version wrote its targets. A saved job tells it with
// change.Approval.Before, whose Left has what the last finished run has reported.

// approvedBefore returns the approval of a run and its Before. The approval is nil if the run has none with a Before.
func approvedBefore(ctx context.Context, jobs *state.Jobs, jobID string) (a *change.Approval, before change.Version, _ error) {
	text, err := jobs.Approval(ctx, jobID)
	if err != nil || text == "" {
		return nil, before, err
	}
	if err := json.Unmarshal([]byte(text), &a); err != nil {
		return nil, before, retry.Permanent(fmt.Errorf("read the approval of the run: %w", err))
	}
	if len(a.Before) == 0 {
		return nil, before, nil
	}
	before, err = change.Decode(a.Before)
	return a, before, err
}

// alterRecopiedTargets is alterTargets for a batch pipeline without a cursor, and for a streaming one that starts over.
func (c Config) alterRecopiedTargets(ctx context.Context, p *plan.Plan, task plugin.Task, allowed func() error) error {
	approval, before, err := approvedBefore(ctx, c.Jobs, task.JobID)
	if err != nil || approval == nil {
		return err
	}
	manifests, err := checkpoint.NewestManifests(ctx, c.Jobs, c.Blobs, task.JobID)
	if err != nil || len(manifests) > 0 { // Apply compares the job with its checkpoint
		return err
	}
	for _, pipeline := range p.Pipelines {
		if pipeline.Source == nil || pipeline.Source.Source.Traits().OnlyNew {
			continue
		}
		old := before.OfPipeline(pipeline.ID).Tables
		former := formerRoutes{rekeys: true, addsColumns: p.Env.Streaming && p.Env.SchemaChanges != ""}
		former.find = func(table string, is change.Route) (change.Route, bool) {
			i := slices.IndexFunc(old, func(t change.Table) bool { return t.Name == table })
			if i < 0 {
				return change.Route{}, false
			}
			return change.Predecessor(old[i], is)
		}
		if err := c.alterBeforeRun(ctx, p, pipeline, task, former, allowed); err != nil {
			return err
		}
	}
	return nil
}

// PrunesFullCopy reports whether a batch pipeline without a cursor can delete the rows of a table's targets that a run does not
// write. Its source must be a database, because the rows of a queue or a folder may have been delivered by earlier runs.
// all is the version of the whole job.
func PrunesFullCopy(ctx context.Context, all change.Version, p *plan.Pipeline, table string) bool {
	_, isDatabase := p.Source.Source.(plugin.TableCounter)
	replaces := func(at plan.Target) bool { return replacesRows(ctx, p.Sinks[at.Sink].Tables[at.Table]) }
	return isDatabase && p.Prunes(table) != nil && !slices.ContainsFunc(p.Targets(table), replaces) &&
		!sharesTarget(all, p.ID, table)
}

// sharesTarget reports whether another table of a job may write a target of a table.
func sharesTarget(all change.Version, pipeline int, table string) bool {
	var own, others []change.Route
	for _, t := range all.Tables {
		if t.Pipeline == pipeline && t.Name == table {
			own = append(own, t.Routes...)
		} else {
			others = append(others, t.Routes...)
		}
	}
	return slices.ContainsFunc(own, func(r change.Route) bool {
		return slices.ContainsFunc(others, func(other change.Route) bool {
			sameLocation := r.TargetLocation != "" && r.TargetLocation == other.TargetLocation
			return sameLocation || r.TargetName == other.TargetName
		})
	})
}

// fullCopy is what a batch pipeline without a cursor does about the earlier versions of its job.
type fullCopy struct {
	pruned []string // the tables whose copy ends by deleting all other rows from their targets
	left   []leftover
}

// leftover is data of an earlier version that may stay in the target of a table's route.
type leftover struct {
	change.Deletion
	route  int
	pruned bool // the run deletes these rows, as far as the target lets it
}

// beginFullCopy sets r.fullCopy. It must precede the first row of the attempt.
func (r *Revision) beginFullCopy(ctx context.Context) {
	p := r.cfg.Pipeline
	if r.copyApproval == nil {
		return
	}
	before := r.copyBefore.OfPipeline(p.ID)
	changes := change.Compare(before, r.after)
	all := sync.OnceValue(r.cfg.Plan.Version)
	for i, t := range r.after.Tables {
		c := changes[i]
		c.MirrorDeletes = false
		prunes := prunesAll(c, r.copyApproval) && PrunesFullCopy(ctx, all(), p, t.Name)
		if prunes {
			r.fullCopy.pruned = append(r.fullCopy.pruned, t.Name)
		}
		var remasked []int
		if k := slices.IndexFunc(before.Tables, func(old change.Table) bool { return old.Name == t.Name }); k >= 0 {
			remasked = change.Remasked(before.Tables[k], t)
		}
		for route := range t.Routes {
			for _, d := range r.leftInTarget(ctx, t, route, c, slices.Contains(remasked, route)) {
				if isRows(d) || !r.copyApproval.Requests(d) {
					r.fullCopy.left = append(r.fullCopy.left, leftover{Deletion: d, route: route, pruned: prunes})
				}
			}
		}
	}
}

// leftInTarget returns the rows and columns of earlier versions that copying a table does not overwrite in one of its targets.
func (r *Revision) leftInTarget(
	ctx context.Context, t change.Table, route int, c change.TableChange, remasked bool,
) []change.Deletion {
	at, name := r.cfg.Pipeline.Targets(t.Name)[route], t.Routes[route].TargetName
	target := r.cfg.Pipeline.Sinks[at.Sink].Tables[at.Table]
	all := slices.Clone(c.Deletions)
	if !c.Restricts && !slices.Contains(c.Aspects, change.Key) {
		all = slices.DeleteFunc(all, isRows)
	}
	all = append(all, r.copyBefore.Left...)
	if remasked {
		all = append(all, change.Deletion{Kind: change.DeleteRows, Table: t.Name, Target: name})
	}
	var left []change.Deletion
	for _, d := range all {
		d.Pipeline = t.Pipeline
		stays := isRows(d) || d.Kind == change.DropColumn && target.Schema.Index(d.Column) < 0
		if stays && d.Table == t.Name && d.Target == name && !slices.Contains(left, d) {
			left = append(left, d)
		}
	}
	if len(left) == 0 || replacesRows(ctx, target) {
		return nil
	}
	switch r.contentsOf(ctx, t.Name, route) {
	case incremental.Empty:
		return nil
	case incremental.Unknown: // nothing could end the difference, so only the run of the change reports it
		return slices.DeleteFunc(left, func(d change.Deletion) bool { return !slices.Contains(c.Deletions, d) })
	}
	return left
}

func isRows(d change.Deletion) bool { return d.Kind == change.DeleteRows }

// finishFullCopy reports what earlier versions have left in the targets. It returns the differences about rows.
func (r *Revision) finishFullCopy(ctx context.Context) []report.Difference {
	hasOnlyWritten := r.account.OnlyWritten(ctx)
	var rows []report.Difference
	for _, left := range r.fullCopy.left {
		d := incremental.LeftDifference(left.Deletion)
		switch {
		case !isRows(left.Deletion):
			r.account.Unenforced.Report(r.cfg.Task.Log, d)
		case left.pruned && !r.account.KeptRows(left.Table, left.route):
		case !hasOnlyWritten(left.Table, left.route):
			r.account.Planned.Report(r.cfg.Task.Log, d)
			rows = append(rows, d)
		}
	}
	return rows
}

// ReportedLeftovers returns the data of earlier versions that the report of a batch run names, without the pipelines.
func ReportedLeftovers(differences []report.Difference) (left []change.Deletion) {
	for _, reported := range differences {
		target, err := strconv.Unquote(strings.TrimPrefix(reported.Example, "target "))
		d := change.Deletion{Kind: change.DeleteRows, Table: reported.Table, Target: target, Column: reported.Column}
		if d.Column != "" {
			d.Kind = change.DropColumn
		}
		if own := incremental.LeftDifference(d); err == nil && reported.Cause == own.Cause && reported.Remedy == own.Remedy {
			left = append(left, d)
		}
	}
	return left
}
