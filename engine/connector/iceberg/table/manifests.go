// Package table lists and changes the files of Iceberg snapshots: appends, deletes by key, compaction and expiry.
package table

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/foundation/retry"
)

// Manifests returns the manifests of a snapshot, and none for nil.
func Manifests(ctx context.Context, t *catalog.Table, s *catalog.Snapshot) ([]ice.ManifestFile, error) {
	if s == nil {
		return nil, nil
	}
	if s.ManifestList == "" {
		return nil, retry.Permanent(fmt.Errorf("snapshot %d has no manifest list; rewrite the table's manifests", s.ID))
	}
	data, err := t.Files.Read(ctx, s.ManifestList)
	if err != nil {
		return nil, err
	}
	list, err := ice.ReadManifestList(bytes.NewReader(data))
	if err == nil {
		err = checkComplete(s, list)
	}
	if err != nil {
		return nil, retry.Permanent(fmt.Errorf("%s: %w", s.ManifestList, err))
	}
	return list, nil
}

// checkComplete notices a list that has only its header, which is valid Avro.
func checkComplete(s *catalog.Snapshot, list []ice.ManifestFile) error {
	if len(list) == 0 && s.Properties().GetInt("added-data-files", 0) > 0 {
		return errors.New("the manifest list is truncated")
	}
	return nil
}

// Entries visits all entries of a manifest, also those of deleted files. The files have the statistics of some columns.
func Entries(ctx context.Context, t *catalog.Table, m ice.ManifestFile, columns []int, visit func(ice.ManifestEntry, *datafile.File) error) error {
	data, err := t.Files.Read(ctx, m.FilePath())
	if err != nil {
		return err
	}
	r, err := ice.NewManifestReader(m, bytes.NewReader(data))
	if err != nil {
		return retry.Permanent(fmt.Errorf("%s: %w", m.FilePath(), err))
	}
	defer r.Close()
	for n := int32(0); ; n++ {
		entry, err := r.ReadEntry()
		if errors.Is(err, io.EOF) && n >= m.AddedDataFiles()+m.ExistingDataFiles() {
			return nil
		} else if err != nil {
			return retry.Permanent(fmt.Errorf("%s is damaged: %v", m.FilePath(), err))
		}
		f, err := datafile.FromEntry(entry, columns)
		if err == nil {
			err = visit(entry, f)
		}
		if err != nil {
			return err
		}
	}
}

// LiveFiles is Entries for the files that are not deleted.
func LiveFiles(ctx context.Context, t *catalog.Table, manifests []ice.ManifestFile, columns []int, visit func(ice.ManifestFile, *datafile.File)) error {
	for _, m := range manifests {
		err := Entries(ctx, t, m, columns, func(e ice.ManifestEntry, f *datafile.File) error {
			if e.Status() != ice.EntryStatusDELETED {
				visit(m, f)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// HasFiles reports whether a branch has data files.
func HasFiles(ctx context.Context, t *catalog.Table, branch string) (bool, error) {
	list, err := Manifests(ctx, t, t.Base(branch))
	return slices.ContainsFunc(list, func(m ice.ManifestFile) bool { return m.ManifestContent() == ice.ManifestContentData && isLive(m) }), err
}

// CountRows returns the number of rows in the data files of a branch, including those that delete files hide.
func CountRows(ctx context.Context, t *catalog.Table, branch string) (rows int64, err error) {
	list, err := Manifests(ctx, t, t.Base(branch))
	for _, m := range list {
		if m.ManifestContent() == ice.ManifestContentData && isLive(m) {
			rows += max(m.AddedRows()+m.ExistingRows(), 1) // format version 1 may omit the numbers
		}
	}
	return rows, err
}

// CountVisible returns the number of rows that a reader of a branch sees, up to limit unless that is 0. Without delete
// files, it reads only manifests.
func CountVisible(ctx context.Context, t *catalog.Table, branch string, limit int64) (rows int64, _ error) {
	data, deleteFiles, err := (&Edit{Table: t, Update: catalog.Update{Branch: branch}}).live(ctx)
	if err != nil {
		return 0, err
	}
	deletes := datafile.NewDeletes(t, deleteFiles)
	for _, f := range data {
		deleted, err := deletes.Read(ctx, f, deletes.For(f))
		if err != nil {
			return 0, err
		}
		rows += f.Rows - deleted.Cardinality()
		if limit > 0 && rows >= limit {
			return limit, nil
		}
	}
	return rows, nil
}

func isLive(m ice.ManifestFile) bool { return m.HasAddedFiles() || m.HasExistingFiles() }
