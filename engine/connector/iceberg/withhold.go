package iceberg

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// The versions of a writer's state.
const (
	uuidVersion     = 1 // only the UUID of the table
	withheldVersion = 2 // a withheldState
)

// withheldState is the state of a writer at a provisional checkpoint.
type withheldState struct {
	Table   string   `json:"table"` // UUID
	Commits []commit `json:"commits"`
}

// Withholds implements plugin.WithholdingSink. Recover cannot discard the files of a table that several inputs share.
func (s *sink) Withholds() bool { return !s.Shared() }

// prepared returns the unpublished commits of an output, and its state. At a provisional barrier the commits only keep their
// files, and are returned again.
func (o *output) prepared(task plugin.Task, barrier record.Barrier) (out plugin.Prepared, err error) {
	version := commitVersion
	if barrier.Provisional {
		version = keepVersion
	}
	uuid := cmp.Or(o.uuid, o.restored)
	for _, c := range o.unpublished {
		if uuid != "" {
			c.Target = commitTarget{Namespace: o.name.Namespace, Table: o.name.Table, Branch: o.branch, UUID: uuid}
		}
		c.Stream = streamOf(task)
		c.Checkpoint = barrier.Checkpoint
		c.Time = task.Now().UnixMilli()
		data, err := json.Marshal(c)
		if err != nil {
			return out, err
		}
		out.Commits = append(out.Commits, plugin.State{Version: version, Data: data})
	}
	if !barrier.Provisional {
		o.unpublished = nil
	}
	if o.unpublished != nil {
		out.Writer.Version = withheldVersion
		out.Writer.Data, err = json.Marshal(withheldState{Table: uuid, Commits: o.unpublished})
	} else if uuid != "" {
		out.Writer = plugin.State{Version: uuidVersion, Data: []byte(uuid)}
	}
	return out, err
}

// restore takes over the state of an earlier writer.
func (o *output) restore(state plugin.State) error {
	if state.Version <= uuidVersion {
		o.restored = cmp.Or(string(state.Data), o.restored)
		return nil
	}
	var saved withheldState
	if err := json.Unmarshal(state.Data, &saved); err != nil || state.Version != withheldVersion {
		return retry.Permanent(fmt.Errorf("cannot read a writer's state of version %d; upgrade this node", state.Version))
	}
	o.restored = cmp.Or(saved.Table, o.restored)
	o.unpublished = append(o.unpublished, saved.Commits...)
	return nil
}

func onlyKeeps(state plugin.State) bool { return state.Version == keepVersion }

// keptSteps returns the steps with files that commits keep without publishing them, by ID.
func keptSteps(states []plugin.State) (map[string]step, error) {
	commits, err := decodeCommits(slices.DeleteFunc(slices.Clone(states), func(s plugin.State) bool { return !onlyKeeps(s) }))
	kept := map[string]step{}
	for _, c := range commits {
		for _, s := range c.Steps {
			if s.ID != "" {
				kept[s.ID] = s
			}
		}
	}
	return kept, err
}

// StillStaged implements plugin.WithholdingSink. The files may have been removed as orphans, or the table dropped.
func (s *sink) StillStaged(ctx context.Context, task plugin.Task, commits []plugin.State) (staged bool, _ error) {
	kept, err := keptSteps(commits)
	if err != nil {
		return false, s.fail(err)
	}
	err = task.Outage().Do(ctx, func() (err error) {
		staged, err = s.hasSteps(ctx, kept)
		return err
	})
	return staged, s.fail(err)
}

// hasSteps reports whether steps were written for the present table, and all their files exist.
func (s *sink) hasSteps(ctx context.Context, steps map[string]step) (bool, error) {
	t, err := s.load(ctx)
	if errors.Is(err, catalog.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	for _, kept := range steps {
		if kept.Table != t.UUID {
			return false, nil
		}
		files := slices.Clone(kept.Files)
		if kept.Log != nil {
			files = append(files, kept.Log)
		}
		for _, f := range files {
			if found, err := t.Files.Exists(ctx, f.Path); !found {
				return false, err
			}
		}
	}
	return true, nil
}
