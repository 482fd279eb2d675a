package hive

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"seikan/engine/connector/hive/metastore"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

func (s *sink) Committer(_ context.Context, task plugin.Task) (plugin.Committer, error) {
	return &committer{sink: s, task: task}, nil
}

// committer moves the files and then updates the metastore. Both steps are idempotent, so a restart repeats both.
type committer struct {
	*sink
	task  plugin.Task
	files plugin.Committer // of the last commit
}

func (c *committer) Commit(ctx context.Context, commits []plugin.State) error {
	commits, _, err := separate(commits)
	if err != nil || len(commits) == 0 {
		return err
	}
	return c.publish(ctx, commits, plugin.Committer.Commit)
}

func (c *committer) Recover(ctx context.Context, pending []plugin.State) error {
	pending, keeping, err := separate(pending)
	if err != nil {
		return err
	}
	if c.task.Committed { // their partitions may have been compacted or dropped since
		pending = nil
	}
	err = c.publish(ctx, pending, func(files plugin.Committer, ctx context.Context, commits []plugin.State) error {
		return files.Recover(ctx, slices.Concat(keeping, commits))
	})
	if len(pending) == 0 && errors.Is(err, metastore.ErrNotFound) {
		return nil
	}
	return err
}

func (c *committer) publish(ctx context.Context, commits []plugin.State, move func(plugin.Committer, context.Context, []plugin.State) error) error {
	t, err := c.open(ctx, c.task)
	if err != nil {
		return err
	}
	names, replacesTable, err := t.output.Affected(commits)
	if err != nil {
		return t.problem(err)
	}
	c.files = t.output.Committer(c.task)
	if err := move(c.files, ctx, commits); err != nil || len(commits) == 0 {
		return err
	}
	failpoint.Point("hive.moved")
	return retry.Outage(c.task.Log).Do(ctx, func() (err error) {
		changed := names
		if replacesTable && len(t.PartitionKeys) > 0 {
			if changed, err = c.dropReplaced(ctx, t.table); err != nil {
				return err
			}
			changed = slices.Compact(slices.Sorted(slices.Values(append(changed, names...))))
		}
		for some := range slices.Chunk(changed, metastore.PartitionsPerCall) {
			if err := c.register(ctx, t.table, some); err != nil {
				return err
			}
		}
		return c.clearTableStatistics(ctx, t.table)
	})
}

// dropReplaced drops the partitions that a replacement of the whole table has left without files, and returns the others. If another
// sink of the job might be about to write to such a partition, it stays as an empty one.
func (c *committer) dropReplaced(ctx context.Context, t *table) (kept []string, _ error) {
	names, err := t.partitionNames(ctx)
	err = cmp.Or(err, t.eachPartition(ctx, names, func(p partition) error {
		exists, err := c.cluster.exists(ctx, t.location.Join(p.name))
		if err != nil {
			return err
		}
		if exists || c.sharing > 1 {
			kept = append(kept, p.name)
			if t.checkWritable(p) == nil {
				return nil
			}
		}
		return c.cluster.DropPartition(ctx, t.Table, p.Partition)
	}))
	return kept, err
}

// register adds the missing partitions, and clears the statistics of the others.
func (c *committer) register(ctx context.Context, t *table, names []string) error {
	var stale, added []metastore.Partition
	exists := map[string]bool{}
	err := t.eachPartition(ctx, names, func(p partition) error {
		exists[p.name] = true
		if clearStatistics(p.Parameters) {
			stale = append(stale, p.Partition)
		}
		return t.checkWritable(p)
	})
	for _, name := range names {
		if !exists[name] {
			spec, invalid := parseSpec(name)
			p := metastore.Partition{Values: spec.values, Storage: t.Storage}
			p.Storage.Location = t.location.Join(name).String()
			added, err = append(added, p), cmp.Or(err, invalid)
		}
	}
	if err == nil && len(added) > 0 {
		err = c.cluster.AddPartitions(ctx, t.Table, added)
	}
	if err == nil && len(stale) > 0 {
		err = c.tolerateRefusal(c.cluster.AlterPartitions(ctx, t.Table, stale, keepStatistics))
	}
	return err
}

var keepStatistics = map[string]string{"DO_NOT_UPDATE_STATS": "true"}

// clearStatistics reports whether there were any. Hive answers count(*) from them without reading files.
func clearStatistics(parameters map[string]string) bool {
	before := len(parameters)
	maps.DeleteFunc(parameters, func(key, _ string) bool {
		return strings.HasPrefix(key, "spark.sql.statistics.") || slices.Contains([]string{"COLUMN_STATS_ACCURATE", "numRows", "rawDataSize", "numFiles", "totalSize"}, key)
	})
	return len(parameters) < before
}

func (c *committer) clearTableStatistics(ctx context.Context, t *table) error {
	current, err := c.cluster.Table(ctx, t.Database, t.Name) // an older copy would undo the changes of others
	if err != nil || !clearStatistics(current.Parameters) {
		return err
	}
	return c.tolerateRefusal(c.cluster.AlterTable(ctx, current, keepStatistics))
}

// tolerateRefusal lets a user write who may not alter the table.
func (c *committer) tolerateRefusal(err error) error {
	if errors.As(err, new(*metastore.Exception)) {
		c.task.Log.Warn("outdated statistics could not be cleared, so Hive may report wrong counts; run ANALYZE TABLE", "table", c.path.String(), "error", err)
		return nil
	}
	return err
}

func (c *committer) Close() error {
	if c.files == nil {
		return nil
	}
	return c.files.Close()
}
