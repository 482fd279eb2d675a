package table

import (
	"context"
	"errors"
	"slices"
	"time"

	ice "github.com/apache/iceberg-go"
	"github.com/google/uuid"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/foundation/failpoint"
)

// Edit collects changes to a branch, which become at most one snapshot.
type Edit struct {
	// Update has further changes to commit at the same time.
	catalog.Update
	Table *catalog.Table
	// Summary is added to that of the snapshot.
	Summary ice.Properties
	// KeyColumns are the IDs of the columns whose bounds Merge uses. It must be set first.
	KeyColumns []int

	stored   []*datafile.File          // of the parent snapshot, once they are needed
	origin   map[*datafile.File]string // their manifests
	added    []*datafile.File
	removed  map[string]*datafile.File // by ID
	written  []string                  // files that are garbage unless the edit is committed
	obsolete []string                  // files that are garbage once it is
}

// maxConflicts is how often an edit is repeated before its error is left to the caller's retries.
const maxConflicts = 10

// Change loads a table, lets edit change it, and commits. It starts over if another writer was first. After any other error the commit
// is in doubt, so edit must recognize its own effect. It returns the new state of the table.
func Change(ctx context.Context, load func(context.Context) (*catalog.Table, error), branch string, now func() time.Time, edit func(*Edit) error) (*catalog.Table, error) {
	for conflicts := 0; ; conflicts++ {
		t, err := load(ctx)
		if err != nil {
			return nil, err
		}
		e := &Edit{Table: t, Update: catalog.Update{Branch: branch, Set: ice.Properties{}}, Summary: ice.Properties{}, removed: map[string]*datafile.File{}}
		if err = edit(e); err == nil {
			e.Time = max(now().UnixMilli(), t.LastUpdated) // readers refuse a log that runs backward
			err = e.writeSnapshot(ctx)
		}
		if err != nil {
			t.Files.Discard(ctx, e.written...)
			return nil, err
		}
		if e.IsEmpty() {
			return t, nil
		}
		failpoint.Point("iceberg.commit")
		next, err := t.Catalog.Commit(ctx, t, &e.Update)
		if err == nil {
			failpoint.Point("iceberg.committed")
			t.Files.Discard(ctx, e.obsolete...)
		}
		if !errors.Is(err, catalog.ErrConflict) {
			return next, err
		}
		// A request that was repeated on its way conflicts with itself.
		if current, err := load(ctx); err == nil && e.Snapshot != nil && current.Snapshot(e.Snapshot.ID) == nil {
			t.Files.Discard(ctx, e.written...)
		}
		if conflicts == maxConflicts {
			return nil, err
		}
	}
}

// NewLocation returns a unique location in a directory. The file is deleted if the edit is certain to have failed.
func (e *Edit) NewLocation(dir, suffix string) string {
	e.written = append(e.written, dir+"/"+uuid.NewString()+suffix)
	return e.written[len(e.written)-1]
}

// DiscardLater deletes files after the commit.
func (e *Edit) DiscardLater(locations ...string) { e.obsolete = append(e.obsolete, locations...) }

// Property returns a table property as it is after the edit, or "".
func (e *Edit) Property(key string) string { return e.Set.Get(key, e.Table.Properties[key]) }

// Add adds data or delete files.
func (e *Edit) Add(files ...*datafile.File) {
	for _, f := range files {
		f.Sequence = e.sequence()
	}
	e.added = append(e.added, files...)
}

func (e *Edit) sequence() int64 { return e.Table.LastSequence + 1 }

func (e *Edit) remove(files ...*datafile.File) {
	for _, f := range files {
		e.removed[f.ID()] = f
	}
}

// Clear removes all rows.
func (e *Edit) Clear(ctx context.Context) error {
	data, _, err := e.live(ctx)
	e.remove(data...)
	return err
}

// HasFiles reports whether the table has data files after the edit so far.
func (e *Edit) HasFiles(ctx context.Context) (bool, error) {
	data, _, err := e.live(ctx)
	return len(data) > 0, err
}

// live returns the data and delete files as they are after the edit so far.
func (e *Edit) live(ctx context.Context) (data, deletes []*datafile.File, _ error) {
	if e.origin == nil {
		e.origin = map[*datafile.File]string{}
		list, err := Manifests(ctx, e.Table, e.Table.Base(e.Branch))
		if err == nil {
			err = LiveFiles(ctx, e.Table, list, e.KeyColumns, func(m ice.ManifestFile, f *datafile.File) { e.stored, e.origin[f] = append(e.stored, f), m.FilePath() })
		}
		if err != nil {
			return nil, nil, err
		}
	}
	for _, f := range slices.Concat(e.stored, e.added) {
		switch {
		case e.removed[f.ID()] != nil:
		case f.Content == ice.EntryContentData:
			data = append(data, f)
		default:
			deletes = append(deletes, f)
		}
	}
	return data, deletes, nil
}

// dropUnused removes the delete files that apply to no data file, and forgets files that the edit has both added and removed.
func (e *Edit) dropUnused(ctx context.Context) error {
	if len(e.removed) == 0 {
		return nil
	}
	data, deletes, err := e.live(ctx)
	index := datafile.NewDeletes(e.Table, deletes)
	used := map[*datafile.File]bool{}
	for _, f := range data {
		for _, d := range index.For(f) {
			used[d] = true
		}
	}
	e.remove(slices.DeleteFunc(deletes, func(d *datafile.File) bool { return used[d] })...)
	e.added = slices.DeleteFunc(e.added, func(f *datafile.File) bool {
		if e.removed[f.ID()] == nil {
			return false
		}
		delete(e.removed, f.ID())
		e.DiscardLater(f.Path)
		return true
	})
	return err
}
