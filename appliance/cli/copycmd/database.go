package copycmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// defineDatabase returns the copy of a database that the flags describe, or an error with its exit code.
func (r *Request) defineDatabase(ctx context.Context, t *terminal.Terminal, c jobgen.Copy) (d jobgen.Database, code int, _ error) {
	from, to := c.From, c.To
	switch {
	case from.HasChangeTopics() && (r.cutover || r.verify.on):
		return d, exit.Usage, errors.New("a copy from a topic has no cutover, because a topic has no end; Ctrl-C stops the copy")
	case from.HasChangeTopics() && len(r.keys) > 0:
		return d, exit.Usage, errors.New("with --follow, the key is that of the messages, or the primaryKey of --set schema; omit --key")
	case len(r.keys) > 0:
		return d, exit.Usage, errors.New("--key is for one table; the tables of a database keep their own keys")
	case r.format != "" && to.StoresTables() && !to.HasChangeTopics():
		return d, exit.Usage, errors.New("--format is for files, and the target is a database")
	case r.cutover && !r.follows:
		return d, exit.Usage, errors.New("--cutover ends a copy that follows changes: add --follow")
	case from.Same(ctx, to):
		return d, exit.Usage, errors.New("the source and the target are the same database")
	}
	d = jobgen.Database{
		Name:        r.databaseName(from, to),
		From:        from,
		To:          to,
		Tables:      r.tables,
		Exclude:     r.exclude,
		Replace:     r.replace,
		Constraints: !r.noConstraints,
		Format:      r.format,
		Follow:      r.follows,
		Keyless:     true,
		Generated:   true,
		Grows:       true,
		Confirmed:   r.yes,
		Evolve:      r.evolve,
		Types:       c.Types,
		Env:         c.Env,
		Snapshot:    true,
	}
	if err := d.FollowFolder(ctx); err != nil {
		return d, exit.Usage, err
	}
	if err := d.ChooseObjects(r.allObjects, r.privileges); err != nil {
		return d, exit.Usage, err
	}
	defer d.LogLockWaits(ctx, slog.New(terminal.PlainHandler{Terminal: t}))()
	notes, err := d.Choose(ctx, c.Choices)
	if errors.As(err, new(jobgen.UsageError)) {
		return d, exit.Usage, err
	}
	if err != nil {
		return d, exit.Failed, err
	}
	terminal.PrintNotes(t, t.RenderAll(notes)...)
	if err := d.ChooseForms(ctx); err != nil && !r.print { // a printed job may run elsewhere
		return d, exit.Failed, err
	}
	return d, exit.OK, nil
}

// copyDatabase copies the tables of a database. The same command resumes a copy that was interrupted.
func (r *Request) copyDatabase(ctx context.Context, t *terminal.Terminal, c jobgen.Copy) (int, error) {
	from, to := c.From, c.To
	d, code, err := r.defineDatabase(ctx, t, c)
	if err != nil {
		return code, err
	}
	shown := d
	if r.print && r.masks != nil && !r.follows {
		terminal.PrintNotes(t, "The job file masks the columns that the source has now. Add the masks of later tables and columns to it.")
	}
	if r.print {
		terminal.PrintNotes(t, t.RenderAll(append(shown.From.HidePassword("SOURCE_PASSWORD"), shown.To.HidePassword("TARGET_PASSWORD")...))...)
	}
	text, err := shown.Text()
	if err != nil {
		return exit.Usage, err
	}
	if err := d.Check(ctx); err != nil {
		return exit.Failed, err
	}
	if r.print {
		return exit.OK, printCopy(t, text, from, to)
	}
	run, err := r.RunOf(text, c)
	if err != nil {
		return exit.Failed, err
	}
	r.run.Restore = runcmd.RestoreLast
	if r.run.People != nil {
		r.run.People.Database = true
	}
	if r.follows {
		r.run.Intent.Selection = change.Digest(strings.Join(r.tables, ","), strings.Join(r.exclude, ","))
		r.run.Intent.Cutover = r.cutover
		f := &followRun{copyRun: run, cutover: r.cutover, verify: r.verify}
		if err := f.define(d); err != nil {
			return exit.Failed, err
		}
		f.fromTopics = from.HasChangeTopics()
		if code = f.follow(ctx, t, r.run); !f.finished {
			return code, nil
		}
	} else {
		run.restart = r.restart || r.replace // staged rows would be old by then
		r.run.Intent.Follower = d.Name + " --follow"
		batch := &databaseCopy{copyRun: run, verify: r.verify, replaces: r.replace}
		code = runcmd.Run(ctx, t, r.run, batch)
		if batch.declined {
			return code, nil
		}
		if code == exit.OK && r.verify.compares(batch.fills) {
			return batch.compare(ctx, t, r.run), nil
		}
	}
	switch {
	case code == exit.Canceled && to.URL != "":
		fmt.Fprintln(t.Err, "note: the target may lack rows, indexes and constraints; the same command starts over and completes it")
	case code != exit.OK && !to.StoresTables() && !r.replace && r.cursors == nil:
		fmt.Fprintln(t.Err, "note: if the table folders contain files, --replace replaces them")
	}
	return code, nil
}

// isObsoleteCopy reports whether an unfinished copy had another job file, or a permanent error. After such an error, the user changes
// the source or the target, and expects all to be read again.
func isObsoleteCopy(ctx context.Context, l *local.State, id string, file *job.File) (bool, error) {
	row, err := l.Jobs.Job(ctx, id)
	if err != nil {
		return false, err
	}
	before, err := submit.ParseStored(row, nil)
	if err != nil || !bytes.Equal(copyDefinition(before), copyDefinition(file)) {
		return true, nil
	}
	events, err := l.Jobs.Events(ctx, id, 0, 100_000)
	return slices.ContainsFunc(events, func(e state.Event) bool {
		var f state.Failure
		return json.Unmarshal([]byte(e.Detail), &f) == nil && f.Permanent
	}), err
}

// copyDefinition returns what must be the same for a copy to resume. Release 0.2.0 did not ask for a snapshot, and staged
// local files elsewhere. A resumed copy keeps the env.types with which it began. The job that --print abbreviates has the
// same definition.
func copyDefinition(file *job.File) []byte {
	root := submit.Redact(plan.WithDefaults(file).Root).Clone()
	if env := root.Get("env"); env != nil {
		for _, key := range []string{jobgen.TypesKey, plan.DefaultsKey, plan.SameSourceKey} {
			env.Value.Remove(key)
		}
	}
	if sources := root.Get("source"); sources != nil {
		for _, source := range sources.Value.Items {
			source.Remove(jobgen.SnapshotKey)
			source.Remove(jobgen.MixedTypesKey) // the checkpoint has the columns
			source.Remove(jobgen.JSONFieldsKey)
			source.Remove(jobgen.GeneratedKey)
			source.Remove(jobgen.GeneratedExceptKey)
			source.SortFields()
		}
	}
	if sinks := root.Get("sink"); sinks != nil {
		for _, sink := range sinks.Value.Items {
			sink.Remove("tmp_path")
			sink.Remove(jobgen.ObjectsKey)
			sink.Remove(jobgen.PrivilegesKey)
			sink.Remove(jobgen.TriggersKey)
			for _, key := range jobgen.FormKeys {
				sink.Remove(key)
			}
			sink.Remove(plugin.RoundingOption.Key) // it comes with native types
			plan.RespellAutoMode(sink)
			sink.SortFields()
		}
	}
	return conf.JSON(root)
}

// databaseName returns the name of the job. Copies of other tables may run at the same time. One that follows changes is resumed
// with other tables instead.
func (r *Request) databaseName(from, to jobgen.Endpoint) string {
	where := func(p jobgen.Endpoint) string {
		if p.Table != "" { // only in a copy from or to topics
			return secret.Mask(p.Absolute()) + "/" + p.Table + p.Via()
		}
		return secret.Mask(p.Absolute()) + p.Via()
	}
	words := []string{"copy", where(from), "to", where(to)}
	if r.follows {
		return strings.Join(append(words, "--follow"), " ")
	}
	for _, flag := range [][2]string{{"--tables", strings.Join(r.tables, ",")}, {"--exclude", strings.Join(r.exclude, ",")}} {
		if flag[1] != "" {
			words = append(words, flag[:]...)
		}
	}
	if r.cursors != nil {
		words = append(words, "--incremental")
	}
	return strings.Join(words, " ")
}
