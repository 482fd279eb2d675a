package revision

import (
	"context"
	"encoding/json"
	"slices"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// fullCopyPass is the record.Batch.Pass of a full copy that prunes. A batch job has no other passes.
const fullCopyPass = 1

// pruningVersion marks the state of a pruning enumerator. The versions of sources are positive.
const pruningVersion = -1

// pruning surrounds the splits of a bounded source with a pass over some of its tables, which deletes the rows that the source
// has not delivered. A checkpoint separates the steps, because pruning is a plugin.SplitListener. The exported fields are its
// state.
type pruning struct {
	open      func(ctx context.Context, state *plugin.State) (plugin.Enumerator, error)
	isCurrent func(ctx context.Context, table string) (bool, error)
	source    plugin.ResolvedEnumerator // zero until it is needed

	Tables     []string      `json:"tables"`
	Begun      bool          `json:"begun,omitempty"`
	Copying    bool          `json:"copying,omitempty"`
	SourceDone bool          `json:"source_done,omitempty"`
	Unread     int           `json:"unread,omitempty"` // splits that no checkpoint has covered yet
	Source     *plugin.State `json:"source,omitempty"`
}

var _ plugin.SplitListener = (*pruning)(nil)

// OpenEnumerator opens the enumerator of the source, inside a pruning one if the run prunes.
func (r *Revision) OpenEnumerator(
	ctx context.Context, source plugin.Source, task plugin.Task, state *plugin.State,
) (plugin.Enumerator, error) {
	list := r.cfg.Delivered
	e := &pruning{open: func(ctx context.Context, state *plugin.State) (plugin.Enumerator, error) {
		return source.Enumerator(ctx, task, state)
	}}
	e.isCurrent = func(context.Context, string) (bool, error) { return true, nil } // the runs of a saved job do not overlap
	pruned := r.fullCopy.pruned
	if list != nil {
		e.isCurrent = list.IsCurrent
		pruned = list.Pruned()
	}
	switch {
	case state != nil && state.Version == pruningVersion:
		return e, json.Unmarshal(state.Data, e)
	case state == nil && pruned != nil:
		e.Tables = pruned
		return e, nil
	}
	return e.open(ctx, state)
}

func actionSplit(kind record.ActionKind, table string) plugin.Split {
	return plugin.Split{ID: "pass " + string(kind) + " " + table, Table: table, Pass: fullCopyPass, Action: kind}
}

func (e *pruning) Discover(ctx context.Context) (found plugin.Discovery, err error) {
	switch {
	case !e.Begun:
		for _, table := range e.Tables {
			found.Splits = append(found.Splits, actionSplit(record.BeginPass, table))
		}
		e.Begun = true
	case !e.SourceDone && (e.Copying || e.Unread == 0):
		e.Copying = true
		found, err = e.discoverRows(ctx)
	case e.SourceDone && e.Unread == 0:
		return e.end(ctx)
	}
	e.Unread += len(found.Splits)
	return found, err
}

func (e *pruning) discoverRows(ctx context.Context) (found plugin.Discovery, err error) {
	if err := e.openSource(ctx); err != nil {
		return found, err
	}
	found, err = e.source.Enumerator.Discover(ctx)
	for i, s := range found.Splits {
		if s.Table == "" || slices.Contains(e.Tables, s.Table) {
			found.Splits[i].Pass = fullCopyPass
		}
	}
	e.SourceDone = found.Done
	found.Done = false
	return found, err
}

// end deletes nothing from a table that a later run has begun to copy, whose rows may be newer than this run's.
func (e *pruning) end(ctx context.Context) (plugin.Discovery, error) {
	found := plugin.Discovery{Done: true}
	for _, table := range e.Tables {
		current, err := e.isCurrent(ctx, table)
		if err != nil {
			return plugin.Discovery{}, err
		}
		kind := record.AbandonPass
		if current {
			kind = record.EndPass
		}
		found.Splits = append(found.Splits, actionSplit(kind, table))
	}
	return found, nil
}

func (e *pruning) openSource(ctx context.Context) error {
	if e.source.Enumerator != nil {
		return nil
	}
	source, err := e.open(ctx, e.Source)
	if err == nil {
		e.source = plugin.ResolveEnumerator(source)
	}
	return err
}

func (e *pruning) SplitsRead(ctx context.Context, splits []plugin.Split) error {
	e.Unread -= len(splits)
	if !e.Copying || e.SourceDone {
		return nil
	}
	if err := e.openSource(ctx); err != nil {
		return err
	}
	if listener := e.source.SplitListener; listener != nil {
		return listener.SplitsRead(ctx, splits)
	}
	return nil
}

func (e *pruning) Snapshot() (plugin.State, error) {
	if e.source.Enumerator != nil {
		state, err := e.source.Enumerator.Snapshot()
		if err != nil {
			return plugin.State{}, err
		}
		e.Source = &state
	}
	data, err := json.Marshal(e)
	return plugin.State{Version: pruningVersion, Data: data}, err
}

func (e *pruning) Close() error {
	if e.source.Enumerator == nil {
		return nil
	}
	return e.source.Enumerator.Close()
}
