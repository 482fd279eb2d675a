package file

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Limits of the search for a sink's existing files.
const (
	examinedFiles     = 8
	listedObjects     = 1000 // of a Lister
	listedDirectories = 32
)

// recentFiles returns a few of the files that the sink adds to or replaces, the newest first. all indicates that there
// are no others.
func (s *sink) recentFiles(ctx context.Context) (files []Info, all bool, err error) {
	search := fileSearch{sink: s, root: s.finalDir()}
	switch lister, lists := s.sys.(Lister); {
	case s.single && s.layout == nil && !strings.Contains(s.naming.expression, "${"):
		err = search.byName(ctx)
	case lists:
		err = search.list(ctx, lister)
	default:
		err = search.walk(ctx, search.root)
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	slices.SortFunc(search.found, func(a, b Info) int {
		return cmp.Or(b.ModTime.Compare(a.ModTime), strings.Compare(b.Path, a.Path))
	})
	n := min(len(search.found), examinedFiles)
	return search.found[:n], !search.cut && n == len(search.found), err
}

// fileSearch collects the files of a sink.
type fileSearch struct {
	sink     *sink
	root     string
	name     *regexp.Regexp // see add
	found    []Info
	listings int
	cut      bool // a limit has ended the search
}

// byName finds the only file of a sink, whose directory may be full of others, or else that of its first writer.
func (f *fileSearch) byName(ctx context.Context) error {
	for _, distinct := range []string{"", "_0"} {
		info, err := f.sink.sys.Stat(ctx, path.Join(f.root, f.sink.naming.numbered(f.sink.naming.expression, 0, distinct)))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil && info.Size > 0 {
			f.found = append(f.found, info)
		}
		return err
	}
	return nil
}

func (f *fileSearch) list(ctx context.Context, lister Lister) error {
	err := lister.Files(ctx, f.root, func(info Info) error {
		f.listings++
		if f.listings > listedObjects {
			f.cut = true
			return fs.SkipAll
		}
		parts := strings.Split(relative(f.root, info.Path), "/")
		if !slices.ContainsFunc(parts, hidden) && (len(parts) == 1 || f.sink.layout != nil) {
			f.add(info)
		}
		return nil
	})
	if f.cut {
		return nil
	}
	return err
}

// walk begins with the last partitions, which are the newest if they are named by date.
func (f *fileSearch) walk(ctx context.Context, dir string) error {
	if f.listings == listedDirectories || len(f.found) > examinedFiles {
		f.cut = true
		return nil
	}
	f.listings++
	entries, err := f.sink.sys.ReadDir(ctx, dir)
	if err != nil {
		return err
	}
	slices.SortFunc(entries, func(a, b Info) int { return strings.Compare(b.Path, a.Path) })
	for _, e := range entries {
		switch {
		case hidden(path.Base(e.Path)):
		case !e.Dir:
			f.add(e)
		case f.sink.layout != nil:
			if err := f.walk(ctx, e.Path); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
	}
	return nil
}

// add takes a file if the sink could have given it its name, with any codec.
func (f *fileSearch) add(info Info) {
	if f.name == nil {
		n := f.sink.naming
		anyName := `.*(` + regexp.QuoteMeta(n.extension) + `|` + regexp.QuoteMeta(f.sink.format.Suffix()) + `.*)`
		f.name = regexp.MustCompile(`^(?s:` + cmp.Or(n.pattern(), anyName) + `)$`) // all that varies is quoted
	}
	base := path.Base(info.Path)
	if info.Size > 0 && !unfinished(base) && f.name.MatchString(base) {
		f.found = append(f.found, info)
	}
}
