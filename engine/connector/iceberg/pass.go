package iceberg

import (
	"cmp"
	"context"
	"encoding/json"

	"seikan/engine/connector/iceberg/table"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// passProperty, followed by a digest of the job, has the location of a passState.
const passProperty = "seikan.resync."

// pass keeps the key logs that are committed during a resync. At its end, the rows whose keys are in none of them are deleted.
// Sequence numbers could not tell these rows, because compaction changes them.
type pass struct {
	edit     *table.Edit
	property string
}

type passState struct {
	Number  int             `json:"number"`
	Changes []table.Changes `json:"changes"`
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
	for _, c := range changes {
		state.Changes = append(state.Changes, table.Changes{Log: c.Log, Key: c.Key})
	}
	return p.put(ctx, state)
}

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
	case action.Kind == record.EndPass:
		err = p.edit.Retain(ctx, state.Changes)
		fallthrough
	default:
		p.discard(state.Changes)
	}
	if action.Kind != record.BeginPass {
		return err
	}
	if found, err := p.edit.HasFiles(ctx); !found { // there will be nothing to delete
		return err
	}
	return p.put(ctx, &passState{Number: action.Pass})
}
