package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Writes implements plugin.Dropper.
func (s *sink) Writes(ctx context.Context) plugin.Dataset {
	l, ok := s.sys.(Locator)
	if !ok || strings.Contains(s.dir, "${") {
		return plugin.Dataset{}
	}
	return plugin.Dataset{Name: "files in " + s.dir, Within: l.Within(ctx, s.dir)}
}

// FindDrop implements plugin.Dropper. It deletes only files with names that the sink gives, and leaves the directories.
func (s *sink) FindDrop(ctx context.Context, column string) (plugin.Drop, error) {
	if column != "" {
		return plugin.Drop{}, retry.Permanent(errors.New("a column cannot be removed from files that are written"))
	}
	if s.format.Name() == binaryFormat || named(s.opts) || strings.Contains(s.naming.expression, "/") {
		return plugin.Drop{}, retry.Permanent(errors.New("the names of the files do not tell which of them the job has written"))
	}
	files, err := s.ownFiles(ctx, s.dir, s.naming.ownNames())
	if err != nil || len(files) == 0 {
		return plugin.Drop{}, err
	}
	statement := fmt.Sprintf("delete the files in %s that are named like %s", s.dir, path.Base(files[0]))
	return plugin.Drop{Statement: statement, Do: func(ctx context.Context) error {
		for _, name := range files {
			if err := s.sys.Remove(ctx, name); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return writeError("delete", name, err)
			}
		}
		return nil
	}}, nil
}

// ownFiles lists the files in a directory, and in its partitions, whose names match. It follows no link.
func (s *sink) ownFiles(ctx context.Context, dir string, names *regexp.Regexp) (files []string, _ error) {
	entries, err := s.sys.ReadDir(ctx, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, writeError("list", dir, err)
	}
	for _, e := range entries {
		name := path.Base(e.Path)
		isPartition := s.layout != nil && (!s.layout.keyed || strings.Contains(name, "="))
		switch {
		case e.Link || strings.HasPrefix(name, ".") || name == hiddenTemp:
		case e.Dir && isPartition:
			below, err := s.ownFiles(ctx, e.Path, names)
			if err != nil {
				return nil, err
			}
			files = append(files, below...)
		case !e.Dir && names.MatchString(name):
			files = append(files, e.Path)
		}
	}
	return files, nil
}

// ownNames matches the results of name, and as few other names as possible.
func (n naming) ownNames() *regexp.Regexp {
	expression := strings.NewReplacer(
		regexp.QuoteMeta(transactionVar), `T_.+`,
		regexp.QuoteMeta(uuidVar), `[0-9a-f-]{36}`,
		regexp.QuoteMeta(nowVar), `.*\d.*`,
	).Replace(regexp.QuoteMeta(n.expression))
	return regexp.MustCompile(`^` + expression + `(_\d+(r\d+)?)*` + regexp.QuoteMeta(n.extension) + `$`)
}
