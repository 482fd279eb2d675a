package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Writes implements plugin.DataWriter.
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
	s, err := s.asStored(ctx)
	if err != nil {
		return plugin.Drop{}, err
	}
	if s.format.Name() == binaryFormat || named(s.opts) || strings.Contains(s.naming.expression, "/") {
		return plugin.Drop{}, retry.Permanent(errors.New("the names of the files do not tell which of them the job has written"))
	}
	found, err := s.takeInventory(ctx, s.dir, s.keptDirectories(nil), s.naming.ownNames().MatchString)
	if err != nil || len(found.own) == 0 {
		return plugin.Drop{}, err
	}
	statement := fmt.Sprintf("delete the files in %s that are named like %s", s.dir, path.Base(found.own[0].Path))
	return plugin.Drop{Statement: statement, Do: func(ctx context.Context) error {
		for _, e := range found.own {
			if err := s.sys.Remove(ctx, e.Path); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return writeError("delete", e.Path, err)
			}
		}
		return nil
	}}, nil
}
