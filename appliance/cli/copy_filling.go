package cli

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/infer"
)

// errNotFilled ends a copy whose user does not accept what it has found in the tables of an application.
var errNotFilled = errors.New("nothing was copied or deleted")

// fillingSinkOf returns nil for other sinks.
func fillingSinkOf(p *plan.Plan) plugin.FillingSink {
	tables := p.Pipelines[0].Sinks[0].Tables
	if len(tables) == 0 {
		return nil
	}
	return tables[0].FillingSink
}

// surveyFilling returns nil unless a copy fills tables that an application has created in another engine.
// refusal says why a new mirror must not delete their rows.
func surveyFilling(ctx context.Context, p *plan.Plan, log *slog.Logger) (_ *plugin.Filling, refusal error) {
	sink := fillingSinkOf(p)
	if sink == nil {
		return nil, nil
	}
	found, err := sink.SurveyFilling(ctx)
	if errors.As(err, new(plugin.RefusedDeletion)) {
		return found, fmt.Errorf("%w\n  nothing was copied or deleted; delete the referring rows first, "+
			"or add --set mirror=false to keep the rows of the target", err)
	}
	if err != nil && ctx.Err() == nil { // the job waits for the target, or fails with a remedy
		log.Warn("cannot examine the existing tables of the target, so their rows are compared only with --verify")
	}
	return found, nil
}

// fillingText words a plugin.Filling for the flags of copy.
type fillingText struct {
	*plugin.Filling
	tables []*record.Schema // of the source
}

// name returns a table of the source as --exclude takes it.
func (f fillingText) name(table string) string {
	for _, t := range f.tables {
		if t.Table() == table {
			return record.TablePath{Schema: t.Path.Schema, Table: t.Path.Table}.String()
		}
	}
	return table
}

// print lists what does not stop the copy. listsRows is false if the old rows are replaced, or listed elsewhere. It reports whether
// a flag would resolve something.
func (f fillingText) print(t *terminal, listsRows bool) (resolvable bool) {
	list := func(title string, names []string, remedy string) {
		if len(names) > 0 {
			fmt.Fprintf(t.err, "%s: %s\n  %s\n", title, withoutControls(strings.Join(names, ", ")), withoutControls(remedy))
		}
	}
	var created []string
	for _, table := range f.OnlySource {
		created = append(created, f.name(table))
	}
	if len(f.OnlyTarget) > 0 { // a shared database may have thousands
		list("note: only the target has these tables", []string{infer.List(f.OnlyTarget)}, "they stay as they are")
	}
	list("warning: these sequences of the target belong to no column, so they are not advanced", f.LooseSequences,
		"if one generates keys, run ALTER SEQUENCE name OWNED BY table.column first")
	list("warning: only the source has these tables, so the copy creates them", created, "to skip them, add "+excludeFlag(created))
	if listsRows {
		list("warning: these tables of the target already have rows, which stay unless the source has their keys", f.WithRows, installerRows)
	}
	return created != nil || (listsRows && f.WithRows != nil)
}

const installerRows = "if they are an installer's, add --replace to delete them"

func excludeFlag(tables []string) string { return "--exclude " + shellWord(strings.Join(tables, ",")) }

// refusal names all tables that cannot be filled, or returns nil.
func (f fillingText) refusal() error {
	if len(f.Unfit) == 0 {
		return nil
	}
	lines := []string{"nothing was copied, because these tables of the target cannot take the rows of the source:"}
	var names []string
	onlyColumns := true
	for _, t := range f.Unfit {
		var lacks []string
		if t.Columns != nil {
			lacks = append(lacks, "no column "+strings.Join(t.Columns, ", "))
		}
		if t.Key != nil {
			lacks = append(lacks, "no primary key or unique index on ("+strings.Join(t.Key, ", ")+")")
			onlyColumns = false
		}
		names = append(names, f.name(t.Table))
		lines = append(lines, withoutControls(f.name(t.Table)+" has "+strings.Join(lacks, ", and ")))
	}
	remedy := "to skip them, add " + withoutControls(excludeFlag(names)) + "; seikan copy --query then copies the columns that both sides have"
	if onlyColumns {
		remedy += "\n  to add the columns to the target instead, add --evolve"
	}
	return errors.New(strings.Join(append(lines, remedy), "\n  "))
}

// confirmFilling prints what a new copy has found, which may be nil. It fails if a table cannot be filled and, on a terminal, unless
// the user agrees.
func confirmFilling(ctx context.Context, r *localRun, p *plan.Plan, found *plugin.Filling, listsRows, yes bool) error {
	if found == nil {
		return nil
	}
	r.scan.end()
	text := fillingText{found, p.Pipelines[0].Source.Tables}
	resolvable := text.print(r.t, listsRows)
	if err := text.refusal(); err != nil {
		return err
	}
	if asked := (&questioner{ctx: ctx, t: r.t}); resolvable && !yes && asked.possible() && !asked.yes("Continue?") {
		return errNotFilled
	}
	return nil
}
