package iceberg

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/connector/iceberg/table"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// committer adds the files of all writers to a table, as one snapshot.
type committer struct {
	*sink
	task     plugin.Task
	warnings plugin.WarnOnce
	done     int64 // the last checkpoint that it has committed; the engine repeats commits until they are acknowledged
}

func (c *committer) Commit(ctx context.Context, states []plugin.State) error {
	states = slices.DeleteFunc(slices.Clone(states), onlyKeeps)
	if len(states) == 0 {
		return nil
	}
	commits, err := decodeCommits(states)
	if err != nil {
		return err
	}
	last := slices.MaxFunc(commits, func(a, b commit) int { return cmp.Compare(a.Checkpoint, b.Checkpoint) })
	if last.Checkpoint == c.done {
		return nil
	}
	t, err := c.change(ctx, c.task, func(e *table.Edit) error { return c.apply(ctx, e, commits) })
	if err != nil {
		return advice.Errorf("commit to %s: %w", advice.Plain(c.name), err)
	}
	if last.Stream == streamOf(c.task) {
		c.done = last.Checkpoint
	}
	c.maintain(ctx, t)
	return nil
}

func decodeCommits(states []plugin.State) ([]commit, error) {
	commits := make([]commit, len(states))
	for i, s := range states {
		if err := json.Unmarshal(s.Data, &commits[i]); err != nil || (s.Version != commitVersion && !onlyKeeps(s)) {
			return nil, retry.Permanent(fmt.Errorf("cannot read a commit of version %d; upgrade this node", s.Version))
		}
	}
	return commits, nil
}

func (c *committer) apply(ctx context.Context, e *table.Edit, all []commit) error {
	commits, err := unapplied(e.Table.Properties, all)
	if err != nil {
		return err
	}
	maps.Copy(e.Set, markers(e.Table.Properties, all)) // a repeated commit thereby updates a Hadoop catalog's version hint
	if len(commits) == 0 {
		return nil
	}
	if lost := rolledBack(e.Table.Metadata, c.branch, commits[0].Stream); lost != nil {
		c.task.Report(report.Difference{Code: report.ChangesMissed, Table: c.input.Table(),
			Example: fmt.Sprint("snapshot ", lost.ID),
			Cause:   "the table was rolled back, so it lacks changes that this job has written", Remedy: resyncTable})
	}
	e.Summary["seikan.stream"] = commits[0].Stream
	var steps []step
	for _, commit := range commits {
		steps = append(steps, commit.Steps...)
		e.Summary["seikan.job-id"] = c.task.JobID
		e.Summary["seikan.checkpoint"] = fmt.Sprint(commit.Checkpoint)
	}
	for _, s := range steps {
		e.KeyColumns = append(e.KeyColumns, s.Key...)
		if err == nil {
			err = adopt(ctx, e.Table, s)
		}
	}
	if key := c.replaceKey(c.task.JobID); e.Property(key) != "" && err == nil {
		e.Set[key], err = "", e.Clear(ctx)
	}
	for len(steps) > 0 && err == nil {
		first := steps[0]
		changes := []table.Changes{first.Changes}
		for steps = steps[1:]; len(steps) > 0 && first.Log != nil && slices.Equal(steps[0].Key, first.Key) && steps[0].LastColumnID == first.LastColumnID; steps = steps[1:] {
			changes = append(changes, steps[0].Changes)
		}
		err = c.applyRun(ctx, e, first, changes)
	}
	return err
}

var resyncTable = advice.Define("%s", advice.Do(advice.Resync, "resync the table"))

// rolledBack returns the last snapshot of a stream if it is no longer in the history of a branch, or nil.
func rolledBack(m *catalog.Metadata, branch, stream string) (last *catalog.Snapshot) {
	for _, s := range m.Snapshots {
		if (last == nil || s.Time >= last.Time) && bytes.Contains(s.Summary, []byte(stream)) {
			last = s
		}
	}
	line := m.Ancestors(m.Refs[branch].Snapshot)
	if last == nil || slices.Contains(line, last) || (len(line) > 0 && line[len(line)-1].Time >= last.Time) { // the history may have expired
		return nil
	}
	return last
}

// applyRun applies steps that have the same schema and key as the first.
func (c *committer) applyRun(ctx context.Context, e *table.Edit, first step, changes []table.Changes) error {
	resync := pass{e, passProperty + digest(c.task.JobID, c.branch)}
	if first.Action != nil {
		return c.actUnlessRowsAdded(ctx, resync, *first.Action)
	}
	if held, err := resync.hold(ctx, first); held || err != nil {
		return err
	}
	err := c.alter(e).backfill(ctx, first.LastColumnID)
	if err == nil && first.Log != nil {
		err = e.Merge(ctx, changes, c.equality)
	} else {
		e.Add(first.Files...)
	}
	if err != nil || first.ID == "" {
		return err
	}
	return resync.record(ctx, changes)
}

// adopt protects the files of a step from Recover, and checks that they still exist.
func adopt(ctx context.Context, t *catalog.Table, s step) error {
	if s.Table != "" && s.Table != t.UUID {
		return retry.Permanent(advice.Errorf("the table was dropped and created again while the job ran; start a new job"))
	}
	if s.ID == "" {
		return nil
	}
	if t.IsManaged() { // its steps have no intent
		return checkPrepared(ctx, t, s.Files)
	}
	if err := t.Files.Remove(ctx, workDir(t)+"/"+s.ID+intentSuffix); err != nil {
		return err
	}
	return checkPrepared(ctx, t, s.Files)
}

// checkPrepared fails if one of some files that are not part of the table yet is missing.
func checkPrepared(ctx context.Context, t *catalog.Table, files []*datafile.File) error {
	for _, f := range files {
		if found, err := t.Files.Exists(ctx, f.Path); !found {
			return cmp.Or(err, retry.Permanent(fmt.Errorf("the prepared file %s is missing: it was removed as an orphan, or the nodes do not share the directory; start a new job", f.Path)))
		}
	}
	return nil
}

func (c *committer) Recover(ctx context.Context, pending []plugin.State) error {
	if !c.task.Committed {
		if err := c.Commit(ctx, pending); err != nil {
			return err
		}
	}
	if c.Shared() { // another committer may not have adopted its steps yet
		return nil
	}
	kept, err := keptSteps(pending)
	if err != nil {
		return err
	}
	if err := c.removeOrphans(ctx, kept); err != nil && !errors.Is(err, catalog.ErrNotFound) {
		c.task.Log.Warn("cannot remove the uncommitted files of earlier attempts", "table", c.name.String(), "error", err)
	}
	return nil
}

// removeOrphans deletes the files of the steps that still have their intent, except the kept ones.
func (c *committer) removeOrphans(ctx context.Context, kept map[string]step) error {
	t, err := c.load(ctx)
	if err != nil || t.IsManaged() {
		return err
	}
	names, _, err := t.Files.List(ctx, workDir(t))
	var data []string
	for _, name := range names {
		var attempt int64
		id, isIntent := strings.CutSuffix(name, intentSuffix)
		if n, _ := fmt.Sscanf(id, streamOf(c.task)+"-%d-", &attempt); n == 0 || !isIntent || attempt > c.task.Attempt {
			continue
		}
		if _, isKept := kept[id]; isKept {
			continue
		}
		if data == nil {
			if data, _, err = t.Files.List(ctx, t.DataDir()); err != nil {
				return err
			}
		}
		var garbage []string
		for _, name := range data {
			if strings.HasPrefix(name, id+"-") {
				garbage = append(garbage, t.DataDir()+"/"+name)
			}
		}
		if err := t.Files.Remove(ctx, append(garbage, workDir(t)+"/"+id+logSuffix, workDir(t)+"/"+name)...); err != nil {
			return err
		}
	}
	return err
}

func (*committer) Close() error { return nil }
