package file

import (
	"context"
	"errors"
	"io/fs"
	"strings"
	"sync"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

// saveModeOptions returns the options schema_save_mode and data_save_mode.
func saveModeOptions() (schema, data option.Option) {
	schema = savemode.SchemaOption()
	schema.Group = option.Writing
	schema.Doc = "What to do with the directory `path`. RECREATE_SCHEMA replaces all files in it when the job publishes its first ones; " +
		"the other modes apply before the job starts."
	data = savemode.DataOption()
	data.Group = option.Writing
	data.Doc = "What to do with existing files in `path`. DROP_DATA replaces them when the job publishes its first files, " +
		"with `partition_by` only in the partitions that the job writes. " +
		"ERROR_WHEN_DATA_EXISTS stops the job before it starts."
	return schema, data
}

// PrepareTable implements plugin.TablePreparer.
func (s *sink) PrepareTable(ctx context.Context, task plugin.Task) error {
	if task.DryRun && !s.isChecked() {
		return nil
	}
	s, err := s.decideSwitches(ctx, task)
	if err != nil {
		return err
	}
	if err := s.applySaveModes(ctx, task); err != nil {
		return err
	}
	if err := s.decideSpelling(ctx, task); err != nil {
		return err
	}
	if err := s.decideForms(ctx, task); err != nil || s.records == nil {
		return err
	}
	sample := sync.OnceValues(func() ([]byte, error) { return s.sampleText(ctx) })
	return s.records.FollowTarget(ctx, task, func(string) ([]byte, error) { return sample() })
}

// isChecked reports whether a check examines the directory. A SeaTunnel job can be checked without its file server, unless the
// save modes may refuse what is there.
func (s *sink) isChecked() bool {
	mayRefuse := s.modes.RequiresTarget() || s.modes.DataStep() == savemode.RequireEmpty
	return s.connector.NodeBound != "" || s.scope != scopeAll || mayRefuse
}

// applySaveModes checks the save modes and creates the directory path, which is the table. Old files are replaced by the
// first commit (replace.go).
func (s *sink) applySaveModes(ctx context.Context, task plugin.Task) error {
	if s.replacedByOthers {
		return s.opts.Problem(publishMode.Key, "", "direct uploads cannot replace existing files; remove DROP_DATA or RECREATE_SCHEMA")
	}
	info, err := s.sys.Stat(ctx, s.dir)
	exists := err == nil
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return writeError("look at", s.dir, err)
	}
	if exists && !info.Dir {
		return s.opts.Problem("path", "", "%s is a file, not a directory; choose another path", s.dir)
	}
	if err := s.refuseTableTarget(ctx, exists); err != nil {
		return err
	}
	if s.replaces != replacesNothing && strings.Contains(s.dir, "${") {
		return s.opts.Problem("path", "a directory", "variable in %q has no value, so the directory to replace is unknown", s.dir)
	}
	if err := s.checkReplacement(ctx); err != nil {
		return err
	}
	// With ReplacedOnCommit, the plan has no step that deletes.
	plan := savemode.Decide(s.modes, savemode.Facts{Exists: exists, ReplacedOnCommit: s.replaces != replacesNothing})
	switch {
	case plan.Schema == savemode.FailMissing:
		return s.opts.Problem("path", "an existing directory", "The sink table not exist: there is no directory %s", s.dir)
	case plan.Schema == savemode.CreateTarget && !task.DryRun:
		return writeError("create", s.dir, s.sys.MkdirAll(ctx, s.dir))
	case plan.Data == savemode.RequireEmpty:
		return s.requireEmpty(ctx)
	}
	return nil
}

func (s *sink) requireEmpty(ctx context.Context) error {
	found, err := filter{}.list(ctx, s.sys, s.dir)
	if err != nil {
		return err
	}
	if n := found.files.len() + found.empty + len(found.unfinished); n > 0 {
		return s.opts.Problem("path", "an empty directory is needed, or data_save_mode = APPEND_DATA", "The target data source already has data: %d files in %s", n, s.dir)
	}
	return nil
}

// CheckNeedsTarget implements plugin.DryPreparer.
func (*sink) CheckNeedsTarget() bool { return false }
