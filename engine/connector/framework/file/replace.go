package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/singleflight"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// How old files are replaced (Invariant 11): they stay until the first commit of the run, which empties the directory and then moves
// the new files in. Each writer lists in its commits the directories it writes for the first time (Replace), so the
// checkpoint says what must be emptied. A marker beside path says which job has emptied a directory (marker.go).
// It is written before any new file is moved in. So whoever repeats a commit finds the marker and only adds, and a run
// whose marker was replaced by that of another run stops. With partition_by, each partition is its own directory.

// replacing is what a sink replaces.
type replacing uint8

const (
	replacesNothing    replacing = iota
	replacesPartitions           // only the partitions that it writes
	replacesAll
)

// wholePath is the name in Replace for path itself.
const wholePath = "."

func (s *sink) replacedByOptions() replacing {
	switch {
	case s.modes.Recreates():
		return replacesAll
	case !s.modes.Deletes():
		return replacesNothing
	case s.layout != nil && !s.layout.binary && (s.layout.partitions || !s.layout.named):
		return replacesPartitions
	}
	return replacesAll
}

// TargetKey implements plugin.SharedTargetSink. The directories of any two sinks of a connector may contain each other.
func (s *sink) TargetKey() string { return s.connector.Name }

// ShareTarget implements plugin.SharedTargetSink. Sinks that share a directory replace it once, together. Directories of other
// sinks below it are left to them. The first call sets this up for all sinks.
func (s *sink) ShareTarget(sinks []plugin.Sink) {
	if s.sharing > 0 {
		return
	}
	type directory struct {
		sinks    []*sink
		replaces replacing // the most that the options of one of them say
		scope    scope     // likewise
		below    []string
	}
	dirs := map[string]*directory{}
	for _, c := range sinks {
		other, ok := c.(*sink)
		if !ok {
			continue
		}
		name := path.Clean(other.dir)
		if dirs[name] == nil {
			dirs[name] = &directory{scope: scopeOwn}
		}
		d := dirs[name]
		d.sinks = append(d.sinks, other)
		d.replaces = max(d.replaces, other.replacedByOptions())
		if other.replacedByOptions() != replacesNothing {
			d.scope = min(d.scope, other.scope)
		}
	}
	for name, d := range dirs {
		replaces, widest := d.replaces, d.scope
		for p := name; p != path.Dir(p); p = path.Dir(p) {
			if above := dirs[path.Dir(p)]; above != nil {
				above.below = append(above.below, name)
				if above.replaces == replacesAll {
					replaces = replacesAll
					widest = min(widest, above.scope)
				}
			}
		}
		for _, other := range d.sinks {
			other.sharing = len(d.sinks)
			if !other.direct {
				other.replaces = replaces
				other.scope = widest
			} else {
				other.replacedByOthers = replaces != replacesNothing
			}
		}
	}
	for _, d := range dirs {
		for _, other := range d.sinks {
			other.others = d.below
		}
	}
}

// within reports whether a path is dir or below it.
func within(p, dir string) bool {
	return p == dir || strings.HasPrefix(p, strings.TrimSuffix(dir, "/")+"/")
}

// directory returns the directory that the run replaces before it adds f.
func (t *transaction) directory(f written) string {
	if t.Replaces == replacesPartitions && f.Partition != "" {
		return f.Partition
	}
	return wholePath
}

// directories returns what the transactions write to or replace. The value says whether it is the first time for one of
// the writers.
func directories(all []*transaction) map[string]bool {
	out := map[string]bool{}
	for _, t := range all {
		if t.Replaces == replacesNothing {
			continue
		}
		for _, d := range t.Replace {
			out[d] = true
		}
		for _, f := range t.Files {
			if d := t.directory(f); !out[d] {
				out[d] = false
			}
		}
	}
	return out
}

// emptying makes pipelines of a job that replace the same directory wait for each other. They run on one node.
var emptying singleflight.Group

// replace empties the directories that the transactions write to for the first time in this run.
func (c *committer) replace(ctx context.Context, all []*transaction) error {
	dirs := directories(all)
	var emptied atomic.Bool
	err := each(ctx, dirs, func(ctx context.Context, dir string) error {
		marker, err := c.marker(ctx, dir)
		if err != nil {
			return err
		}
		_, err, _ = emptying.Do(marker+"\x00"+c.task.JobID, func() (any, error) {
			now, err := c.replaceOne(ctx, all, dir, marker, dirs[dir])
			if now {
				emptied.Store(true)
			}
			return nil, err
		})
		return err
	})
	if err != nil || !emptied.Load() {
		return err
	}
	if err := c.sink.removeOtherFiles(ctx, c.task.JobID, all); err != nil {
		return err
	}
	return writeError("sync", c.markerDir, c.sink.sys.Sync(ctx, c.markerDir)) // before any new file is there
}

// replaceOne reports whether it has emptied the directory.
func (c *committer) replaceOne(ctx context.Context, all []*transaction, dir, marker string, first bool) (bool, error) {
	now, err := c.read(ctx, marker)
	if err != nil || (now.Job == c.task.JobID && now.Emptied) {
		return false, err
	}
	if now.Job != c.task.JobID { // else it was interrupted while it emptied the directory
		waiting, published, err := c.staged(ctx, all, dir)
		switch {
		case err != nil:
			return false, err
		case waiting == 0: // a repeated commit
			return false, nil
		case !first || published > 0:
			return false, c.takenOver(dir, now)
		}
	}
	if err := c.write(ctx, marker, owner{Job: c.task.JobID}); err != nil {
		return false, err
	}
	if err := c.sink.emptyPartition(ctx, dir, all); err != nil {
		return false, err
	}
	if now, err = c.read(ctx, marker); err != nil {
		return false, err
	}
	if now.Job != c.task.JobID {
		return false, c.takenOver(dir, now)
	}
	return true, c.write(ctx, marker, owner{Job: c.task.JobID, Emptied: true})
}

// staged counts what is yet to be published in a directory, and what is published.
func (c *committer) staged(ctx context.Context, all []*transaction, dir string) (waiting, published int, err error) {
	count := func(p string) {
		_, e := c.sink.sys.Stat(ctx, p)
		switch {
		case e == nil:
			waiting++
		case errors.Is(e, fs.ErrNotExist):
			published++
		default:
			err = writeError("look at", p, e)
		}
	}
	for _, t := range all {
		if len(t.Files) == 0 && slices.Contains(t.Replace, dir) {
			count(t.Dir)
		}
		for _, f := range t.Files {
			if t.directory(f) == dir {
				count(t.from(f))
			}
		}
	}
	return waiting, published, err
}

func (c *committer) takenOver(dir string, by owner) error {
	who := "another job"
	if by.Job != "" {
		who = "job " + by.Job
	}
	return retry.Permanent(fmt.Errorf("%s has replaced the files in %s since this job (%s) began to replace them, so this job adds nothing more; "+
		"run one job at a time, and submit this one again if its data is the right one", who, path.Join(c.sink.dir, dir), c.task.JobID))
}

// stillMine fails if another run has replaced a directory while files were moved there. These files are removed.
func (c *committer) stillMine(ctx context.Context, all []*transaction) error {
	return each(ctx, directories(all), func(ctx context.Context, dir string) error {
		marker, err := c.marker(ctx, dir)
		if err != nil {
			return err
		}
		now, err := c.read(ctx, marker)
		if err != nil || now.Job == c.task.JobID || now.Job == "" { // "": a repeated commit
			return err
		}
		for _, t := range all {
			for _, f := range t.Files {
				if t.directory(f) == dir && c.sink.naming.unique() {
					_ = c.sink.sys.Remove(ctx, t.to(f)) // the other run may have done it
				}
			}
		}
		return c.takenOver(dir, now)
	})
}

// keptDirectories returns those of uncommitted files, which may belong to other jobs, and those of other sinks.
func (s *sink) keptDirectories(all []*transaction) []string {
	kept := append([]string{path.Join(path.Clean(s.temp), "seatunnel")}, s.others...)
	for _, t := range all {
		kept = append(kept, path.Dir(path.Dir(path.Dir(t.Dir))))
	}
	slices.Sort(kept)
	return slices.Compact(kept)
}

// empty deletes the contents of a directory, as far as the scope goes. It keeps the directory itself, which may be a link or a
// mount point, and the keptDirectories.
func (s *sink) empty(ctx context.Context, dir string, all []*transaction) error {
	kept := s.keptDirectories(all)
	if s.scope != scopeAll {
		return s.removeInScope(ctx, dir, kept)
	}
	if err := s.checkEmptying(ctx, dir); err != nil {
		return err
	}
	var inside [][]string
	own := s.within(ctx, dir)
	for _, k := range kept {
		if chain := s.within(ctx, k); slices.Contains(chain, own[len(own)-1]) {
			inside = append(inside, chain)
		}
	}
	return s.emptyExcept(ctx, dir, kept, inside)
}

// within returns the identities of a path and of what contains it. Without a Locator, these are just the names.
func (s *sink) within(ctx context.Context, p string) []string {
	if l, ok := s.sys.(Locator); ok {
		return l.Within(ctx, p)
	}
	var out []string
	for p = path.Clean(p); ; p = path.Dir(p) {
		out = append(out, p)
		if p == path.Dir(p) {
			slices.Reverse(out)
			return out
		}
	}
}

// emptyExcept gets the paths to keep by name and, of those inside, by identity.
func (s *sink) emptyExcept(ctx context.Context, dir string, names []string, kept [][]string) error {
	entries, err := s.sys.ReadDir(ctx, dir)
	if errors.Is(err, fs.ErrNotExist) || (err == nil && len(entries) == 0) {
		return nil
	}
	if err != nil {
		return writeError("empty", dir, err)
	}
	var old []Info
	for _, e := range entries {
		if path.Base(e.Path) == hiddenTemp {
			continue
		}
		if e.Link && slices.ContainsFunc(names, func(k string) bool { return within(k, path.Clean(e.Path)) }) {
			continue // staged files are reached through it
		}
		around, exact := false, false // whether the entry contains something to keep, or is that
		if e.Dir && !e.Link && len(kept) > 0 {
			id := s.identity(ctx, e.Path)
			for _, k := range kept {
				around = around || slices.Contains(k, id)
				exact = exact || k[len(k)-1] == id
			}
		}
		switch {
		case exact:
		case around:
			err = s.emptyExcept(ctx, e.Path, names, kept)
		default:
			old = append(old, e)
		}
		if err != nil {
			return writeError("empty", dir, err)
		}
	}
	if err := s.remove(ctx, old); err != nil {
		return writeError("empty", dir, err)
	}
	return writeError("empty", dir, s.sys.Sync(ctx, dir)) // else old files could come back after a power failure
}

// remove deletes files, and directories with all that is in them.
func (s *sink) remove(ctx context.Context, old []Info) error {
	if r, ok := s.sys.(Remover); ok {
		return r.RemoveEach(ctx, old)
	}
	for _, e := range old {
		if err := s.sys.RemoveAll(ctx, e.Path); err != nil {
			return err
		}
	}
	return nil
}
