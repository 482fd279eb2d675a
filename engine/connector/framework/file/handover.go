package file

import (
	"context"
	"errors"
	"io/fs"

	"seikan/engine/plugin"
)

var _ plugin.FileFinder = (*sink)(nil)

// HasFile implements plugin.FileFinder.
func (s *sink) HasFile(ctx context.Context, path string) (bool, error) {
	_, err := s.sys.Stat(ctx, path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, writeError("look at", path, err)
	}
	return err == nil, nil
}
