package iceberg

import (
	"context"
	"errors"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// commitTarget lets a job find the table of a commit after the source has lost the input from which the name was made.
type commitTarget struct {
	Namespace string `json:"namespace"`
	Table     string `json:"table"`
	Branch    string `json:"branch"`
	UUID      string `json:"uuid"` // a restored job may have another catalog
}

var _ plugin.OrphanCommitter = (*sink)(nil)

// CommitOrphans implements plugin.OrphanCommitter.
func (s *sink) CommitOrphans(ctx context.Context, task plugin.Task, table string, states []plugin.State) (bool, error) {
	to := targetOf(states)
	if to.UUID == "" {
		return false, nil
	}
	owner := *s
	owner.input = &record.Schema{Path: record.TablePath{Table: table}}
	owner.name = catalog.Name{Namespace: to.Namespace, Table: to.Table}
	owner.branch = to.Branch
	var stored *catalog.Table
	err := retry.Outage(task.Log).Do(ctx, func() (err error) {
		stored, err = owner.load(ctx)
		if errors.Is(err, catalog.ErrNotFound) {
			stored = nil
			return nil
		}
		return err
	})
	if err != nil {
		return false, advice.Errorf("commit to %s: %w", advice.Plain(owner.name), err)
	}
	if stored == nil || stored.UUID != to.UUID {
		return false, nil
	}
	c := &committer{sink: &owner, task: task}
	return true, c.Commit(ctx, states)
}

// targetOf returns the target that commits name. It is zero if they cannot be read, or if one only keeps its files.
func targetOf(states []plugin.State) (to commitTarget) {
	commits, err := decodeCommits(states)
	if err != nil {
		return commitTarget{}
	}
	for i, c := range commits {
		if onlyKeeps(states[i]) {
			return commitTarget{}
		}
		if c.Target.UUID != "" {
			to = c.Target
		}
	}
	return to
}
