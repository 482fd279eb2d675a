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
	// Within returns the identities of the directories that contain a path and of the path itself, see plugin.Data.
	Within(ctx context.Context, path string) []string
}

// Reads implements plugin.DataReader. Directories are enough: a sink replaces whole ones.
func (s *source) Reads(ctx context.Context) []plugin.Data {
	var out []plugin.Data
	for _, t := range s.tables {
		l, ok := t.sys.(Locator)
		if !ok {
			continue
		}
		seen := map[string]bool{}
		add := func(dir string) {
			if !seen[dir] {
				seen[dir] = true
				out = append(out, plugin.Data{Name: dir, Within: l.Within(ctx, dir)})
			}
		}
		for f := range t.found.files.all() {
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

// Forecast implements plugin.Forecaster. Nothing is known of directories that depend on the rows.
func (s *sink) Forecast(ctx context.Context) plugin.Forecast {
	if strings.Contains(s.dir, "${") {
		return plugin.Forecast{}
	}
	_, err := s.sys.Stat(ctx, s.dir)
	switch {
	case errors.Is(err, fs.ErrNotExist) && s.opts.String("schema_save_mode") != errorIfMissing:
		return plugin.Forecast{Creates: []string{s.dir}}
	case s.replaces == replacesNothing:
		return plugin.Forecast{}
	}
	entries, err := s.sys.ReadDir(ctx, s.dir)
	if err == nil && !slices.ContainsFunc(entries, func(i Info) bool { return path.Base(i.Path) != hiddenTemp }) {
		return plugin.Forecast{}
	}
	return plugin.Forecast{Deletes: []string{s.dir}}
}

// Replaces implements plugin.DataReplacer.
func (s *sink) Replaces(ctx context.Context) []plugin.Data {
	l, ok := s.sys.(Locator)
	if !ok || s.replaces == replacesNothing || strings.Contains(s.dir, "${") {
		return nil
	}
	return []plugin.Data{{Name: s.dir, Within: l.Within(ctx, s.dir)}}
}

// NameOf implements plugin.Named.
func (s *source) NameOf(table string) (system, name string) {
	for _, t := range s.tables {
		if t.schema.Table() == table {
			name = path.Clean(t.root)
		}
	}
	return "", name
}

// NameOf implements plugin.Named.
func (s *sink) NameOf(string) (system, name string) { return "", path.Clean(s.dir) }
