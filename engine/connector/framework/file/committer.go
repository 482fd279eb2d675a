package file

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

func (s *sink) Committer(ctx context.Context, task plugin.Task) (plugin.Committer, error) {
	s, err := s.withDecidedSwitches(ctx, task)
	if err != nil {
		return nil, err
	}
	return &committer{sink: s, task: task}, nil
}

type committer struct {
	sink *sink
	task plugin.Task

	once      sync.Mutex
	markerDir string         // see markers
	numbers   map[string]int // highest number in use, see free
	besides   sync.Once      // the warning of place
}

func (s *sink) decode(commits []plugin.State) ([]*transaction, error) {
	all := make([]*transaction, len(commits))
	for i, state := range commits {
		all[i] = &transaction{}
		if state.Version < stateVersion || state.Version > keepVersion {
			return nil, fmt.Errorf("a commit of %s has version %d, but this program reads only versions up to %d; restore with the version that saved it", s.connector.Name, state.Version, keepVersion)
		}
		if err := json.Unmarshal(state.Data, all[i]); err != nil {
			return nil, fmt.Errorf("read a commit of %s: %w", s.connector.Name, err)
		}
	}
	return all, nil
}

func (c *committer) Commit(ctx context.Context, commits []plugin.State) error {
	all, err := c.sink.decode(commits)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(t *transaction) bool { return t.Keep })
	if err := c.replace(ctx, all); err != nil {
		return err
	}
	for _, t := range all {
		if err := c.commit(ctx, t); err != nil {
			return err
		}
	}
	if err := c.stillMine(ctx, all); err != nil {
		return err
	}
	if slices.ContainsFunc(all, func(t *transaction) bool { return t.Last }) {
		return c.complete(ctx)
	}
	return nil
}

// commit moves the files of a transaction to path, except those moved by an earlier attempt. It deletes the
// transaction's directory last, once the names in path are durable.
func (c *committer) commit(ctx context.Context, t *transaction) error {
	group, gctx := errgroup.WithContext(ctx)
	group.SetLimit(commitsAtOnce)
	for _, f := range t.Files {
		group.Go(func() error { return c.move(gctx, t, f) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	dirs := make([]string, len(t.Files))
	for i, f := range t.Files {
		dirs[i] = path.Dir(t.to(f))
	}
	if err := c.sink.sync(ctx, dirs); err != nil {
		return err
	}
	if err := c.sink.removeStaged(ctx, c.task, t.Dir); err != nil {
		return fmt.Errorf("remove the directory of a committed transaction: %w", err)
	}
	return nil
}

func (c *committer) move(ctx context.Context, t *transaction, f written) error {
	from, to := t.from(f), t.to(f)
	var err error
	if f.At == 0 {
		var final string
		if final, err = c.place(ctx, t, f); err == nil {
			activityOf(ctx).addFile(final)
		}
	} else if _, err = c.sink.sys.Stat(ctx, from); err == nil {
		err = c.sink.sys.(Appender).AppendAt(ctx, from, to, f.At) // the writer checked that
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return c.sink.suggestDirect(c.sink.dataError("commit", from+" to "+to, err))
	}
	if _, statErr := c.sink.sys.Stat(ctx, to); statErr == nil {
		return nil // moved by an earlier attempt
	} else if !errors.Is(statErr, fs.ErrNotExist) {
		return c.sink.dataError("commit to", to, statErr)
	}
	return retry.Permanent(fmt.Errorf("commit %s to %s: neither file exists, so its rows are lost; check whether something deletes files in tmp_path", from, to))
}

// Recover commits or keeps what is pending and deletes all other transactions of earlier attempts of this run,
// so that their late renames fail. It keeps those of later attempts, since this one may be late.
func (c *committer) Recover(ctx context.Context, pending []plugin.State) error {
	if err := c.Commit(ctx, pending); err != nil || c.sink.direct {
		return err
	}
	listed, err := c.sink.decode(pending)
	if err != nil {
		return err
	}
	kept := map[string]bool{}
	for _, t := range listed {
		kept[path.Base(t.Dir)] = t.Keep
	}
	for _, dir := range c.sink.temporaries() {
		home := c.sink.home(dir, c.task)
		transactions, err := c.sink.sys.ReadDir(ctx, home)
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.ENOTDIR) {
			continue
		}
		if err != nil {
			return fmt.Errorf("look for files of earlier attempts: %w", err)
		}
		for _, t := range transactions {
			if name := path.Base(t.Path); kept[name] || attemptOf(name) >= c.task.Attempt {
				continue
			}
			if err := c.sink.removeStaged(ctx, c.task, t.Path); err != nil {
				return fmt.Errorf("remove files of earlier attempts: %w", err)
			}
		}
	}
	return nil
}

// Close removes directories that are now empty.
func (c *committer) Close() error {
	if c.sink.direct {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	for _, dir := range c.sink.temporaries() {
		home := c.sink.home(dir, c.task)
		for _, d := range []string{home, path.Dir(home), path.Dir(path.Dir(home))} {
			if err := c.sink.sys.Remove(ctx, d); err != nil && !errors.Is(err, fs.ErrNotExist) {
				break // still used by other sinks
			}
		}
		if path.Base(dir) == hiddenTemp {
			_ = c.sink.sys.Remove(ctx, dir) // fails unless it is empty
		}
	}
	return nil
}
