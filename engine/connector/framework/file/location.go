package file

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"seikan/engine/plugin"
)

// Locator is a System that can tell whether two paths lead to the same place. Without it, the plan cannot notice that a
// job replaces files that it reads.
type Locator interface {
	// Within returns the identities of the directories that contain a path and of the path itself, see plugin.Dataset.
	Within(ctx context.Context, path string) []string
}

// Reads implements plugin.DataReader. Directories are enough: a sink replaces whole ones.
func (s *source) Reads(ctx context.Context) []plugin.Dataset {
	var out []plugin.Dataset
	for _, t := range s.tables {
		l, ok := t.sys.(Locator)
		if !ok {
			continue
		}
		seen := map[string]bool{}
		add := func(dir string) {
			if !seen[dir] {
				seen[dir] = true
				out = append(out, plugin.Dataset{Name: dir, Within: l.Within(ctx, dir)})
			}
		}
		for f := range t.found.files.all() {
			if in, isEntry := t.found.archives.containing(f.Path); isEntry {
				f = in.Info
			}
			add(path.Dir(f.Path))
			if f.Link {
				add(f.Path)
			}
		}
		if t.found.files.len() == 0 {
			add(t.root)
		}
	}
	return out
}

// Impact implements plugin.DataReplacer. Directories that depend on the rows are not reported.
func (s *sink) Impact(ctx context.Context) plugin.TargetImpact {
	if strings.Contains(s.dir, "${") {
		return plugin.TargetImpact{}
	}
	_, err := s.sys.Stat(ctx, s.dir)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !s.modes.RequiresTarget():
		return plugin.TargetImpact{Creates: []string{s.dir}}
	case s.replaces == replacesNothing:
		return plugin.TargetImpact{}
	}
	entries, err := s.sys.ReadDir(ctx, s.dir)
	if err == nil && !slices.ContainsFunc(entries, func(i Info) bool { return path.Base(i.Path) != hiddenTemp }) {
		return plugin.TargetImpact{}
	}
	return plugin.TargetImpact{Deletes: []string{s.dir}}
}

// Replaces implements plugin.DataReplacer.
func (s *sink) Replaces(ctx context.Context) []plugin.Dataset {
	l, ok := s.sys.(Locator)
	if !ok || s.replaces == replacesNothing || strings.Contains(s.dir, "${") {
		return nil
	}
	return []plugin.Dataset{{Name: s.dir, Within: l.Within(ctx, s.dir)}}
}

// DeletesFirst implements plugin.DataReplacer. The old files are replaced by the first commit.
func (*sink) DeletesFirst(context.Context) plugin.Obstacle { return plugin.Obstacle{} }

// NameOf implements plugin.TableNamer.
func (s *source) NameOf(table string) (system, name string) {
	for _, t := range s.tables {
		if t.schema.Table() == table {
			name = path.Clean(t.root)
		}
	}
	return "", name
}

// ReplacementPrefix begins the name of a directory whose file is moved to the parent directory after the job.
const ReplacementPrefix = ".seikan-copy-"

// NameOf implements plugin.TableNamer.
func (s *sink) NameOf(string) (system, name string) { return "", s.finalDir() }

// finalDir returns the directory in which the files end up.
func (s *sink) finalDir() string {
	dir := path.Clean(s.dir)
	if strings.HasPrefix(path.Base(dir), ReplacementPrefix) {
		return path.Dir(dir)
	}
	return dir
}
