package jobgen

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/infer"
	"seikan/engine/record/textvalue"
)

// StrictKey is the option of env that fails a run with a difference.
const StrictKey = "strict"

// Runner is what a copy needs of the program that runs it.
type Runner struct {
	Out  io.Writer // gets the rows if the target is a stream
	Note func(*advice.Message)
	// Scan returns the context for a pass over the source before the job, such as "Checking". It may be nil.
	Scan func(ctx context.Context, doing string) context.Context
	// Run runs a job to its end, and returns why it has failed.
	Run func(ctx context.Context, j *Job) error
}

func (r Runner) scan(ctx context.Context, doing string) context.Context {
	if r.Scan == nil {
		return ctx
	}
	return r.Scan(ctx, doing)
}

// Run copies the data. The source must have been fetched. A file appears, and a stream gets its rows, when all of them are written.
func (c Copy) Run(ctx context.Context, r Runner) error {
	if err := c.checkCursors(); err != nil {
		return err
	}
	isFile := c.To.IsFile()
	if c.Format == BinaryFormat {
		isFile = c.To.namesBinaryFile()
	}
	singleFile := c.To.Stream || isFile
	if singleFile && (hasKey(c.Env, "parallelism") || hasKey(c.Env, "checkpoint.interval")) {
		return usage("a single file is written by one writer at once; for parallelism or checkpoints, copy to a folder")
	}
	switch {
	case c.To.Stream:
		return c.toStream(ctx, r)
	case isFile:
		return c.toFile(ctx, r)
	}
	return c.run(ctx, r)
}

// run infers the types from a sample if the job can start over, because its files only appear at the end. Other targets keep the rows
// of a failed job, so all rows are checked before the first one is written.
func (c Copy) run(ctx context.Context, r Runner) error {
	size := int64(plugin.WholeData)
	usualEnv := !slices.ContainsFunc(c.Env, func(f *conf.Field) bool { return f.Key != StrictKey && f.Key != TypesKey && f.Key != plan.MaxRowsKey })
	if c.To.hasFiles() && usualEnv && !c.From.sets(textvalue.StrictnessOption.Key) {
		size = FirstSample
	}
	noted := map[string]bool{}
	for {
		j, err := c.draft(r.scan(ctx, "Examining"), size, false)
		if isOneFile := c.To.Stream || c.replaced != ""; errors.Is(err, file.ErrNoFiles) && c.readsNewFiles() && !isOneFile {
			r.Note(advice.New("Nothing is new: %v.", err))
			return nil
		}
		if err != nil {
			return err
		}
		for _, note := range j.Notes {
			if !noted[note.Error()] {
				noted[note.Error()] = true
				r.Note(note)
			}
		}
		for _, t := range j.tables {
			if err := c.check(ctx, t, r); err != nil {
				return err
			}
		}
		j.Provisional = j.Provisional && size != plugin.WholeData
		j.ReplacesFile = c.replaced != ""
		if err = r.Run(ctx, j); !j.Provisional || plugin.MismatchOf(err) == nil {
			return err
		}
		mismatch := plugin.MismatchOf(err)
		cause := advice.Of(mismatch).Excerpt(advice.Without(mismatch))
		if c.Choices.hasMasks() {
			cause = advice.New("a row does not fit its types")
		}
		r.Note(advice.New("The sample was not representative: %s. Nothing was written. "+
			"The copy starts over, with columns that fit all rows.", cause).Harmless())
		size = plugin.WholeData
	}
}

// check fails if a table that cannot take its rows back would reject one, or a value does not fit the types of a folder.
func (c Copy) check(ctx context.Context, t table, r Runner) error {
	tolerant := slices.ContainsFunc(c.Env, func(f *conf.Field) bool { return strings.HasPrefix(f.Key, "dirty") })
	tableMayReject := !c.To.hasFiles() && (t.Rejects || t.declared.Unproven)
	if !tolerant && (tableMayReject || t.declared.UnprovenInFiles) {
		task := checkTask(func(row plugin.DirtyRow) error {
			if file.IsHalfWritten(row) {
				return nil
			}
			return c.rejection(t, row.Err)
		})
		if err := plugin.ReadAll(r.scan(ctx, "Checking"), t.Source, task, func(*record.Batch) error { return nil }); err != nil {
			return err
		}
	}
	if tolerant && tableMayReject && c.Replace && t.stored.HasRows {
		if err := c.checkAnyRow(ctx, t); err != nil {
			return err
		}
	}
	return t.checkLimits(ctx)
}

// checkAnyRow fails if all rows would be rejected. That is a wrong format rather than bad rows, and would empty the table.
func (c Copy) checkAnyRow(ctx context.Context, t table) error {
	var rejected error
	task := checkTask(func(row plugin.DirtyRow) error {
		rejected = cmp.Or(rejected, row.Err)
		return nil
	})
	found := errors.New("a row can be read")
	err := plugin.ReadAll(ctx, t.Source, task, func(b *record.Batch) error {
		if b.Rows() > 0 {
			return found
		}
		return nil
	})
	switch {
	case errors.Is(err, found):
		return nil
	case err != nil || rejected == nil:
		return err
	case c.Choices.hasMasks():
		rejected = errMaskedRow
	}
	return advice.Errorf("%s\n  nothing was written: no row can be read, so --replace would empty the table. "+
		"Correct the values, or name their format with an option such as date_format", advice.Of(rejected).Excerpt(advice.WithoutColumnType(rejected)))
}

// checkTask returns a task that reads a source outside a job. reject returns the error for a rejected row.
func checkTask(reject func(plugin.DirtyRow) error) plugin.Task {
	task := plugin.Task{Action: "check", Parallelism: 1, Attempt: 1, Log: unlogged.Log, Now: time.Now}
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error { return reject(row) }
	return task
}

// rejection returns the error of a copy whose check has found a row that cannot be read.
func (c Copy) rejection(t table, cause error) error {
	if c.Choices.hasMasks() {
		cause = errMaskedRow
	}
	if t.declared.UnprovenInFiles && !t.Rejects {
		return advice.Errorf("%s\n  nothing was written. The types are those of the folder's files: to widen them, %s; %s",
			advice.Of(cause).Excerpt(advice.WithoutColumnType(cause)), newFolderAdvice(t.folderFlags), SkipAdvice)
	}
	typesOfTarget := !t.Rejects && t.stored.Columns != nil && !c.Evolve
	if !typesOfTarget {
		return advice.Errorf("%w\n  nothing was written; %s", cause, SkipAdvice)
	}
	remedy := advice.New("Correct the value, or the type of its column")
	switch t.declared.Misfit { // of all columns, because --evolve changes them all
	case infer.TooNarrow:
		remedy = advice.New("The types are those of the table: use --evolve to widen them")
	case infer.OnlyAsText:
		remedy = advice.New("Only text keeps such numbers: correct the value, or use --evolve to change the table's column to text")
	}
	return advice.Errorf("%s\n  nothing was written. %s; %s", advice.Of(cause).Excerpt(advice.WithoutColumnType(cause)), remedy, SkipAdvice)
}

// SkipAdvice says how a copy gets past rows that cannot be read.
const SkipAdvice = "to skip up to N such rows, use --set dirty.max-count=N"

// toFile replaces an existing file by renaming the new one, because a sink never overwrites a single file.
func (c Copy) toFile(ctx context.Context, r Runner) error {
	block, err := c.To.sinkBlock(c.WriteRequest)
	if err != nil {
		return err
	}
	system, err := file.OpenSystem(ctx, unlogged, c.To.Scheme.Plugin, block)
	if err != nil {
		return err
	}
	target := c.To.Path
	if _, err := system.Stat(ctx, target); err != nil { // the job reports other errors than a missing file
		return c.run(ctx, r)
	}
	if !c.Replace {
		return usage("%s exists; add --replace to replace it", target)
	}
	if c.dropsData() && c.readsTarget() {
		return usage("%s is a source of this copy, and would lose what the copy masks or leaves out; write to another file", target)
	}
	dir := path.Join(path.Dir(target), file.ReplacementPrefix+rand.Text())
	defer func() { _ = system.RemoveAll(context.WithoutCancel(ctx), dir) }() // readers ignore the directory
	c.To.Path = path.Join(dir, path.Base(target))
	c.replaced = target
	if err := c.run(ctx, r); err != nil {
		return err
	}
	if err := system.Rename(ctx, c.To.Path, target); err != nil {
		return fmt.Errorf("replace %s: %w", target, err)
	}
	return system.Sync(ctx, path.Dir(target))
}

func (c Copy) toStream(ctx context.Context, r Runner) error {
	dir, err := os.MkdirTemp("", "seikan-copy-")
	if err != nil {
		return fmt.Errorf("make a folder for the copy: %w", err)
	}
	defer os.RemoveAll(dir)
	c.To.Path = filepath.Join(dir, "rows.csv") // Format overrides the extension
	// The programs that read the output expect what earlier releases wrote.
	c.Env = slices.DeleteFunc(slices.Clone(c.Env), func(f *conf.Field) bool { return f.Key == TypesKey })
	if err := c.run(ctx, r); err != nil {
		return err
	}
	f, err := os.Open(c.To.Path)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err = io.Copy(r.Out, f); err != nil {
		return fmt.Errorf("write to standard output: %w", err)
	}
	return nil
}
