package file

import (
	"context"
	"errors"
	"io/fs"
	"strings"

	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

// The save modes of a directory.
const (
	recreate        = savemode.Recreate
	createIfMissing = savemode.CreateIfMissing
	errorIfMissing  = savemode.ErrorIfMissing
	ignore          = savemode.Ignore

	dropData    = savemode.DropData
	appendData  = savemode.AppendData
	errorIfData = savemode.ErrorIfData
)

// PrepareTable checks the save modes and creates the directory path, which is the table. Old files are replaced by the
// first commit (replace.go).
func (s *sink) PrepareTable(ctx context.Context, _ plugin.Task) error {
	if s.replacedByOthers {
		return s.opts.Problem(publishMode.Key, "", "direct uploads cannot replace existing files; remove DROP_DATA or RECREATE_SCHEMA")
	}
	info, err := s.sys.Stat(ctx, s.dir)
	exists := err == nil
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return writeError("look at", s.dir, err)
	}
	if exists && !info.Dir {
		return s.opts.Problem("path", "a directory", "%s is a file", s.dir)
	}
	if s.replaces != replacesNothing && strings.Contains(s.dir, "${") {
		return s.opts.Problem("path", "a directory", "variable in %q has no value, so the directory to replace is unknown", s.dir)
	}
	switch mode := s.opts.String("schema_save_mode"); {
	case mode == errorIfMissing && !exists:
		return s.opts.Problem("path", "an existing directory", "The sink table not exist: there is no directory %s", s.dir)
	case (mode == recreate || mode == createIfMissing) && !exists:
		return writeError("create", s.dir, s.sys.MkdirAll(ctx, s.dir))
	}
	if exists && s.replaces == replacesNothing && s.opts.String("data_save_mode") == errorIfData {
		f, err := filter{}.list(ctx, s.sys, s.dir)
		if err != nil {
			return err
		}
		if n := f.files.len() + f.empty + len(f.unfinished); n > 0 {
			return s.opts.Problem("path", "an empty directory", "The target data source already has data: %d files in %s", n, s.dir)
		}
	}
	return nil
}
