package cli

import (
	"context"
	"errors"
	"fmt"

	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// errDeclined ends a copy whose user does not want rows of the target to be deleted.
var errDeclined = errors.New("nothing was copied or deleted; to keep these rows, add --set mirror=false, or --exclude their tables")

// errStaysCutOver ends a copy whose user does not want to repeat it after its cutover.
var errStaysCutOver = errors.New("nothing was copied or deleted")

// errCutOver ends a copy whose target an application may be using since the cutover.
var errCutOver = errors.New("nothing was copied or deleted\n  with --restart, it starts over and overwrites the target with the source")

// errOtherFiles ends a copy whose folders have files of its format that it may not delete unasked.
var errOtherFiles = errors.New("nothing was copied or deleted; choose another folder, or add --yes to delete these files")

// approve returns why a new run must not start because of what it would delete.
func (*copyRun) approve(ctx context.Context, r *localRun, p *plan.Plan) error {
	if r.restore != "" {
		return nil
	}
	refusals := p.RefusedDeletions(ctx)
	var lists []error
	for _, err := range refusals {
		if refused, _ := errors.AsType[plugin.RefusedDeletion](err); refused.Confirmable {
			lists = append(lists, refused)
		}
	}
	if lists == nil {
		return errors.Join(refusals...)
	}
	return fmt.Errorf("%w\n  %w", errors.Join(lists...), errOtherFiles)
}

// confirmRestart says that a new copy undoes a cutover. On a terminal, it returns errStaysCutOver unless the user agrees.
// It returns errCutOver unless the user starts over or has emptied the target, as after a rehearsal.
func (f *followRun) confirmRestart(ctx context.Context, t *terminal, p *plan.Plan) error {
	if f.lastCutover.IsZero() || targetsAreEmpty(ctx, p.Pipelines[0]) {
		return nil
	}
	if !f.restart && !f.replaces {
		return fmt.Errorf("this copy was cut over at %s, so %w", f.lastCutover.Local().Format(boxTime), errCutOver)
	}
	warnOfCutover(t, f.lastCutover, "copying again")
	if f.replaces {
		fmt.Fprintln(t.err, "  --replace deletes everything that was written to the copied tables since the cutover")
	}
	if asked := (&questioner{ctx: ctx, t: t}); !f.yes && asked.possible() && !asked.yes("Overwrite the target?") {
		return errStaysCutOver
	}
	return nil
}

// confirmDeletes names the tables from which the first snapshot may delete rows. On a terminal, it returns errDeclined unless the user agrees.
func (f *followRun) confirmDeletes(ctx context.Context, t *terminal, p *plan.Plan) error {
	if !p.Env.Mirror || f.replaces {
		return nil
	}
	tables := tablesWithRows(ctx, p.Pipelines[0])
	if len(tables) == 0 || ctx.Err() != nil {
		return ctx.Err()
	}
	fmt.Fprintln(t.err, "warning: these tables of the target already have rows, and --follow deletes those that the source does not have:")
	for _, table := range tables {
		fmt.Fprintln(t.err, "  "+withoutControls(table))
	}
	if f.fills {
		fmt.Fprintln(t.err, "  "+installerRows+" before the copy")
	}
	asked := &questioner{ctx: ctx, t: t}
	if f.yes || !asked.possible() || asked.yes("Continue?") {
		return nil
	}
	return errDeclined
}

// tablesWithRows describes the target tables from which a mirror deletes rows, unless they are known to be empty.
func tablesWithRows(ctx context.Context, p *plan.Pipeline) (tables []string) {
	for _, source := range p.Source.Tables {
		targets := p.Targets(source.Table())
		for i, name := range p.Prunes(source.Table()) {
			rows, err := countRows(ctx, p.Sinks[targets[i].Sink].Tables[targets[i].Table].ResolvedSink)
			if err != nil {
				tables = append(tables, fmt.Sprintf("%s: its rows cannot be counted: %v", name, err))
			} else if rows > 0 {
				tables = append(tables, name+": "+counted(rows, "row"))
			}
		}
	}
	return tables
}

// targetsAreEmpty reports whether all target tables are known to have no rows.
func targetsAreEmpty(ctx context.Context, p *plan.Pipeline) bool {
	for _, sink := range p.Sinks {
		for _, table := range sink.Tables {
			if rows, err := countRows(ctx, table.ResolvedSink); err != nil || rows > 0 {
				return false
			}
		}
	}
	return true
}

func countRows(ctx context.Context, sink plugin.ResolvedSink) (int64, error) {
	counter := sink.Pruner
	if counter == nil {
		return 0, errors.ErrUnsupported
	}
	return counter.CountRows(ctx)
}
