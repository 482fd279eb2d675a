package revision

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"

	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin/incremental"
)

// A run that reads its tables in full has no state that says which version wrote its targets. A saved job tells it with
// change.Approval.Before, whose Left has what the last finished run has reported.

// PrunesFullCopy reports whether a batch pipeline without a cursor can delete the rows of a table's targets that a run does not
// write. Its source must be a database, because the rows of a queue or a folder may have been delivered by earlier runs.
// all is the version of the whole job.
func PrunesFullCopy(ctx context.Context, all change.Version, p *plan.Pipeline, table string) bool {
	isDatabase := p.Source.TableCounter != nil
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
	all := sync.OnceValue(r.cfg.Plan.Version)
	run := change.Run{Approval: r.copyApproval}
	run.CanPrune = func(t change.Table) bool { return PrunesFullCopy(ctx, all(), p, t.Name) }
	for _, s := range change.Decide(lastApproved(r.copyBefore, p), r.after, run) {
		if s.Prune {
			r.fullCopy.pruned = append(r.fullCopy.pruned, s.Table)
		}
		for route := range s.Routes {
			for _, d := range r.leftInTarget(ctx, s, route) {
				r.fullCopy.left = append(r.fullCopy.left, leftover{Deletion: d, route: route, pruned: s.Prune})
			}
		}
	}
}

// leftInTarget returns the part of change.RouteSteps.MarkLeft that a target may really have.
func (r *Revision) leftInTarget(ctx context.Context, s change.Steps, route int) []change.Deletion {
	at := r.cfg.Pipeline.Targets(s.Table)[route]
	target := r.cfg.Pipeline.Sinks[at.Sink].Tables[at.Table]
	isWritten := func(d change.Deletion) bool { return d.Kind == change.DropColumn && target.Schema.Index(d.Column) >= 0 }
	left := slices.DeleteFunc(slices.Clone(s.Routes[route].MarkLeft), isWritten)
	if len(left) == 0 || replacesRows(ctx, target) {
		return nil
	}
	switch r.contentsOf(ctx, s.Table, route) {
	case incremental.Empty:
		return nil
	case incremental.Unknown: // nothing could end the difference, so only the run of the change reports it
		return slices.DeleteFunc(left, func(d change.Deletion) bool { return !slices.Contains(s.Deletions, d) })
	}
	return left
}

// finishFullCopy reports what earlier versions have left in the targets. It returns the differences about rows.
func (r *Revision) finishFullCopy(ctx context.Context) []report.Difference {
	hasOnlyWritten := r.account.OnlyWritten(ctx)
	var rows []report.Difference
	for _, left := range r.fullCopy.left {
		d := incremental.LeftDifference(left.Deletion)
		switch {
		case !left.IsRows():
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
