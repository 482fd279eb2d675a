package file

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"

	"golang.org/x/sync/errgroup"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Withholds implements plugin.WithholdingSink. A checkpoint ends the open files, so it must be free to choose their number
// and their names.
func (s *sink) Withholds() bool { return !s.direct && !s.single && !s.binary() && s.naming.unique() }

// commits returns the commits of the transactions that have ended and are not published. At a provisional barrier they only
// keep the files, and the writer reports them again.
func (w *writer) commits(barrier record.Barrier) (out []plugin.State, _ error) {
	if len(w.transaction.Files) > 0 || w.transaction.Last {
		w.withheld = append(w.withheld, w.transaction)
	}
	for _, t := range w.withheld {
		t.Keep = barrier.Provisional
		commit, err := state(&t)
		if err != nil {
			return nil, err
		}
		switch {
		case t.Keep:
			commit.Version = keepVersion
		case len(t.Replace) > 0:
			commit.Version = commitVersion
		}
		out = append(out, commit)
	}
	if !barrier.Provisional {
		w.withheld = nil
	}
	return out, nil
}

// StillStaged implements plugin.WithholdingSink. A restart of the machine may have emptied tmp_path.
func (s *sink) StillStaged(ctx context.Context, task plugin.Task, commits []plugin.State) (bool, error) {
	all, err := s.decode(commits)
	if err != nil {
		return false, err
	}
	ofOtherTarget := func(t *transaction) bool { return path.Base(path.Dir(t.Dir)) != s.uuid(task) }
	if slices.ContainsFunc(all, ofOtherTarget) {
		return false, nil
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(commitsAtOnce)
	for _, t := range all {
		for _, f := range t.Files {
			group.Go(func() error {
				_, err := s.sys.Stat(ctx, t.from(f))
				if errors.Is(err, fs.ErrNotExist) {
					return fs.ErrNotExist
				}
				return s.dataError("look at", t.from(f), err)
			})
		}
	}
	err = group.Wait()
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}
