package iceberg

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/connector/iceberg/table"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

// passProperty, followed by a digest of the job, has the location of a passState.
const passProperty = "seikan.resync."

// pass keeps the key logs that are committed during a resync. At its end, the rows whose keys are in none of them are deleted.
// Sequence numbers could not tell these rows, because compaction changes them.
//
// A swap keeps its data files instead. At its end, one snapshot replaces all files of the table by them.
type pass struct {
	edit     *table.Edit
	property string
}

type passState struct {
	Number  int             `json:"number"`
	Changes []table.Changes `json:"changes"`
	Swap    bool            `json:"swap,omitempty"`
}

// take returns the state, or nil outside a pass, and removes it from the table.
func (p pass) take(ctx context.Context) (state *passState, _ error) {
	location := p.edit.Property(p.property)
	if location == "" {
		return nil, nil
	}
	data, err := p.edit.Table.Files.Read(ctx, location)
	if err != nil {
		return nil, err
	}
	p.edit.Set[p.property] = ""
	p.edit.DiscardLater(location)
	err = json.Unmarshal(data, &state)
	return state, retry.Permanent(err)
}

func (p pass) put(ctx context.Context, state *passState) error {
	data, err := json.Marshal(state)
	p.edit.Set[p.property] = p.edit.NewLocation(workDir(p.edit.Table), ".resync")
	return cmp.Or(err, p.edit.Table.Files.Write(ctx, p.edit.Set[p.property], data))
}

// record keeps the logs of changes during a pass, and otherwise discards them.
func (p pass) record(ctx context.Context, changes []table.Changes) error {
	state, err := p.take(ctx)
	if state == nil || err != nil {
		p.discard(changes)
		return err
	}
	if state.Swap { // that was never ended, because its table left the job
		p.discard(changes)
		return p.put(ctx, state)
	}
	for _, c := range changes {
		state.Changes = append(state.Changes, table.Changes{Log: c.Log, Key: c.Key})
	}
	return p.put(ctx, state)
}

// hold keeps the files of a step out of the table if they belong to its swap, and reports whether they do.
func (p pass) hold(ctx context.Context, s step) (bool, error) {
	if s.Pass == 0 {
		return false, nil
	}
	state, err := p.take(ctx)
	if state == nil || err != nil {
		return false, err
	}
	held := state.Swap && state.Number == s.Pass
	if held {
		state.Changes = append(state.Changes, s.Changes)
	}
	return held, p.put(ctx, state)
}

// endSwap replaces the rows of the table by those that a swap has held if it is complete, and otherwise discards them.
func (p pass) endSwap(ctx context.Context, state *passState, complete bool) error {
	var files []*datafile.File
	for _, c := range state.Changes {
		files = append(files, c.Files...)
	}
	if !complete {
		for _, f := range files {
			p.edit.DiscardLater(f.Path)
		}
		return nil
	}
	if err := checkPrepared(ctx, p.edit.Table, files); err != nil {
		return err
	}
	if err := p.edit.Clear(ctx); err != nil {
		return err
	}
	p.edit.Add(files...)
	failpoint.Point("switch.before")
	return nil
}

// actUnlessRowsAdded applies an action, but abandons a swap that would delete the rows of others. It counts the snapshot on which
// the commit depends, so no write can come between. It marks the table, because an error of a committer fails all tables.
func (c *committer) actUnlessRowsAdded(ctx context.Context, p pass, action record.TableAction) error {
	if isRepeated := p.edit.Property(p.property) == ""; isRepeated || action.MaxRows == nil {
		return p.act(ctx, action)
	}
	rows, err := table.CountRows(ctx, p.edit.Table, c.branch)
	if err != nil {
		return err
	}
	if rows <= *action.MaxRows {
		return p.act(ctx, action)
	}
	if c.task.OutOfSync == nil {
		return savemode.ErrRowsAdded
	}
	const reason = "others have added rows during a swap, so the table keeps its old rows until a resync replaces them all"
	if err := c.task.OutOfSync(ctx, c.input.Table(), reason, true); err != nil {
		return err
	}
	action.Kind = record.AbandonPass
	return p.act(ctx, action)
}

// Clearable implements plugin.Clearer.
func (s *sink) Clearable() string {
	if s.Shared() || !s.job.Swaps() {
		return ""
	}
	name := s.address + "/" + s.name.String()
	if s.branch != catalog.MainBranch {
		name += "@" + s.branch
	}
	return name
}

// SwapObstacle implements plugin.Clearer.
func (s *sink) SwapObstacle(ctx context.Context) (plugin.Obstacle, error) {
	t, err := s.load(ctx)
	if errors.Is(err, catalog.ErrNotFound) {
		return plugin.Obstacle{}, retry.Permanent(err)
	}
	if err == nil && (s.Key() != nil || len(t.Schema().IdentifierFieldIDs) > 0) {
		return plugin.Obstacle{Reason: "the target has a key that the table lacks", Remedy: plugin.ReplaceByHand}, nil
	}
	return plugin.Obstacle{}, err
}

// ForeignColumns implements plugin.Clearer. It does not look at the values.
func (s *sink) ForeignColumns(ctx context.Context) (names []string, _ error) {
	t, err := s.load(ctx)
	if err != nil {
		return nil, err
	}
	for _, f := range t.Schema().Fields() {
		if findName(s.opts, s.input.Names(), f.Name) < 0 {
			names = append(names, f.Name)
		}
	}
	return names, nil
}

// SwapKeepsRows implements plugin.Clearer. The sink commits each row once, so the count tells enough.
func (*sink) SwapKeepsRows(context.Context, plugin.Task, int) (bool, error) { return false, nil }

func (p pass) discard(changes []table.Changes) {
	for _, c := range changes {
		if c.Log != nil {
			p.edit.DiscardLater(c.Log.Path)
		}
	}
}

func (p pass) act(ctx context.Context, action record.TableAction) error {
	if action.Kind == record.Clear {
		return p.edit.Clear(ctx)
	}
	state, err := p.take(ctx)
	switch {
	case err != nil:
		return err
	case state == nil:
	case action.Kind != record.BeginPass && state.Number != action.Pass: // the action is repeated after the next pass has begun
		return p.put(ctx, state)
	case state.Swap:
		err = p.endSwap(ctx, state, action.Kind == record.EndPass)
	case action.Kind == record.EndPass:
		err = p.edit.Retain(ctx, state.Changes)
		fallthrough
	default:
		p.discard(state.Changes)
	}
	if action.Kind != record.BeginPass {
		return err
	}
	if action.Targets != "" {
		return p.put(ctx, &passState{Number: action.Pass, Swap: true})
	}
	if found, err := p.edit.HasFiles(ctx); !found { // there will be nothing to delete
		return err
	}
	return p.put(ctx, &passState{Number: action.Pass})
}
