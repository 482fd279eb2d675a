package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"path"
	"slices"
	"strings"

	"seikan/engine/plugin"
)

// Versions implements plugin.VersionedSource.
func (s *source) Versions() iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		for _, t := range s.tables {
			for f := range t.found.files.all() {
				version := ""
				if !f.ModTime.IsZero() {
					version = fmt.Sprint(f.Size, f.ModTime.UnixNano(), f.Version)
				}
				if !yield(f.Path, version) {
					return
				}
			}
		}
	}
}

// Appending implements plugin.AppendingSink. A binary file that exists with the same content is not written again.
func (s *sink) Appending(ctx context.Context) (plugin.Appending, error) {
	if s.binary() {
		return plugin.Appending{KeepsOne: true}, nil
	}
	out := plugin.Appending{Unreplaceable: s.direct || named(s.opts), CountsFiles: true}
	if strings.Contains(s.dir, "${") {
		return out, errors.ErrUnsupported
	}
	out.HasFileOf = s.hasFileOf
	entries, err := s.sys.ReadDir(ctx, s.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return out, nil
	}
	entries = slices.DeleteFunc(entries, func(entry Info) bool { return hidden(path.Base(entry.Path)) })
	out.HasRows = len(entries) > 0
	// A partition may have lost files, and names of the user's choice may keep the runs apart.
	isFlat := !slices.ContainsFunc(entries, func(entry Info) bool { return entry.Dir })
	if err == nil && isFlat && !out.Unreplaceable {
		out.Count = func(context.Context, plugin.Task, int64) (int64, error) { return int64(len(entries)), nil }
	}
	return out, err
}

// hasFileOf is plugin.Appending.HasFileOf. It finds only names with a transaction.
func (s *sink) hasFileOf(ctx context.Context, jobID string) (found bool, _ error) {
	err := s.walk(ctx, s.dir, func(e Info) bool {
		name := path.Base(e.Path)
		found = found || (!e.Dir && !hidden(name) && strings.Contains(name, "T_"+jobID+"_"))
		return !found && !strings.HasPrefix(name, ".") && s.isPartition(relative(s.dir, e.Path))
	})
	return found, err
}
