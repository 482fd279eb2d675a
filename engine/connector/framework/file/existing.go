package file

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"seikan/engine/format/compress"
)

// Existing describes the files that a folder has, as far as a few listings show.
type Existing struct {
	// Files are the paths of data files, from the first partition that has any, or else from the folder itself.
	Files []string
	// Partitions are the names in the k=v directories between the folder and Files.
	Partitions []string
	// Flat are the data files in the folder itself.
	Flat []string
}

// Examine returns what a folder has. The result is empty if it does not exist. tables indicates that it has a subfolder for each table.
func Examine(ctx context.Context, sys System, dir string, tables bool) (Existing, error) {
	budget := listedDirectories
	found, err := examine(ctx, sys, dir, tables, &budget)
	if errors.Is(err, fs.ErrNotExist) {
		return Existing{}, nil
	}
	return found, err
}

func examine(ctx context.Context, sys System, dir string, tables bool, budget *int) (found Existing, _ error) {
	*budget--
	entries, err := sys.ReadDir(ctx, dir)
	if err != nil {
		return found, err
	}
	entries = slices.DeleteFunc(entries, func(e Info) bool { return hidden(path.Base(e.Path)) })
	for _, e := range entries {
		name := path.Base(e.Path)
		isDescription := strings.HasPrefix(strings.ToUpper(name), "README")
		if !e.Dir && e.Size > 0 && !unfinished(name) && !isDescription && !tables {
			found.Flat = append(found.Flat, e.Path)
		}
	}
	found.Files = found.Flat
	for _, e := range entries {
		key, _, isPartition := strings.Cut(path.Base(e.Path), "=")
		if *budget <= 0 || !e.Dir || isPartition == tables {
			continue
		}
		inner, err := examine(ctx, sys, e.Path, false, budget)
		if err != nil {
			return found, err
		}
		if len(inner.Files) > 0 {
			found.Files = inner.Files
			found.Partitions = slices.Concat([]string{key}, inner.Partitions)
			break
		}
	}
	return found, nil
}

// IsOwn reports whether a file has a name that sinks give by default.
func IsOwn(file string) bool { return strings.HasPrefix(path.Base(file), "T_") }

// FormatOf returns the format that the first bytes of a file show, or "" if they do not.
func FormatOf(ctx context.Context, sys System, file string) (string, error) {
	r, err := sys.Open(ctx, file)
	if err != nil {
		return "", err
	}
	head := make([]byte, 512)
	n, err := io.ReadFull(r, head)
	return compress.FormatOf(head[:n]), errors.Join(ignoreEnd(err), r.Close())
}
