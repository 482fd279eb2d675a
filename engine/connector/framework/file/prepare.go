package file

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"

	"golang.org/x/sync/errgroup"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// prepare ends the transaction, whose files are complete and durable, and returns its commit.
func (w *writer) prepare(ctx context.Context, barrier record.Barrier) (plugin.Prepared, error) {
	var out plugin.Prepared
	if err := w.replace(ctx, barrier); err != nil {
		return out, err
	}
	var err error
	if out.Commits, err = w.commits(barrier); err != nil {
		return out, err
	}
	now := writerState{Checkpoint: max(barrier.Checkpoint, w.checkpoint), Wrote: w.wrote, Unfinished: w.unfinished,
		Replaces: w.replaces, Replaced: slices.Sorted(maps.Keys(w.replaced)), Withheld: w.withheld}
	w.forgetFiles()
	if len(w.next) > 0 {
		now.Next = maps.Clone(w.next)
	}
	maps.DeleteFunc(w.renamed, func(name, _ string) bool {
		_, open := w.unfinished[name]
		return !open
	})
	now.Renamed = maps.Clone(w.renamed)
	if out.Writer, err = state(now); err != nil {
		return out, err
	}
	w.begin(now.Checkpoint + 1)
	return out, nil
}

// replace adds to the transaction what its commit must replace first: the directories that this writer has not written
// to in any earlier transaction. If the job ends without rows, the first writer has the old files replaced by nothing.
func (w *writer) replace(ctx context.Context, barrier record.Barrier) error {
	t := &w.transaction
	t.Replaces = w.replaces
	if t.Replaces == replacesNothing {
		return nil
	}
	add := func(dir string) {
		if !w.replaced[dir] {
			w.replaced[dir] = true
			t.Replace = append(t.Replace, dir)
		}
	}
	for _, f := range t.Files {
		add(t.directory(f))
	}
	if barrier.Kind != record.CompletedPoint || w.task.Subtask > 0 || w.task.Replica > 0 {
		return nil
	}
	if err := w.findHome(ctx); err != nil {
		return err
	}
	t.Last = true
	if t.Replaces == replacesAll {
		add(wholePath)
	} else if w.sink.static != "" {
		add(w.sink.static)
	}
	if len(t.Files) == 0 && len(t.Replace) > 0 { // the directory shows that the transaction is not committed yet
		return writeError("create", t.Dir, w.sink.sys.MkdirAll(ctx, t.Dir))
	}
	return nil
}

// endAll finishes all open parts.
func (w *writer) endAll(ctx context.Context, barrier record.Barrier) error {
	if w.needsEmptyFile(barrier) {
		if err := w.learnForms(ctx); err != nil {
			return err
		}
		if _, err := w.part(ctx, "", nil, 0); err != nil {
			return err
		}
	}
	w.unfinished = map[string]int64{}
	for dir, p := range w.open {
		if err := w.budget.finish(p); err != nil {
			return err
		}
		if w.sink.binary() {
			w.unfinished[dir] = p.file.At + p.bytes
			i := slices.Index(w.transaction.Files, p.file)
			w.transaction.Files[i].More = barrier.Kind != record.CompletedPoint
		}
	}
	return nil
}

// syncDirectories makes the names of the transaction's files durable, in the background.
func (w *writer) syncDirectories(ctx context.Context) {
	w.releaseNames()
	dirs := map[string]bool{}
	for _, f := range w.transaction.Files {
		dirs[path.Dir(w.transaction.from(f))] = true
	}
	for dir := range dirs {
		w.budget.syncs.Go(func() error { return w.wrap(w.sink.dataError("sync", dir, w.sink.sys.Sync(ctx, dir))) })
	}
}

// needsEmptyFile reports whether the job ends without rows and must write an empty file.
func (w *writer) needsEmptyFile(barrier record.Barrier) bool {
	return w.sink.createEmpty && barrier.Kind == record.CompletedPoint && !w.wrote &&
		w.sink.layout == nil && w.task.Subtask == 0 && w.task.Replica == 0
}

// sync makes the file names in the given directories durable.
func (s *sink) sync(ctx context.Context, dirs []string) error {
	slices.Sort(dirs)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(syncsAtOnce)
	for _, dir := range slices.Compact(dirs) {
		group.Go(func() error { return s.dataError("sync", dir, s.sys.Sync(ctx, dir)) })
	}
	return group.Wait()
}

func state(v any) (plugin.State, error) {
	data, err := json.Marshal(v)
	if err != nil {
		return plugin.State{}, fmt.Errorf("save the state of a file sink: %w", err)
	}
	return plugin.State{Version: stateVersion, Data: data}, nil
}

// discard deletes the files of an unprepared transaction, which are closed.
func (w *writer) discard(ctx context.Context) error {
	w.releaseNames()
	if len(w.transaction.Files) == 0 {
		return nil
	}
	files := w.transaction
	w.begin(w.checkpoint)
	if err := w.sink.removeStaged(ctx, w.task, files.Dir); err != nil {
		return fmt.Errorf("remove the files that were not committed: %w", err)
	}
	return nil
}
