package jobs

import (
	"context"
	"errors"
	"sync"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/plugin"
)

// earlyNotes are the notes of a job of local mode, which is planned before it is recorded. What a plugin notes until then is kept
// in memory, see Prepared.StoreNotes.
type earlyNotes struct {
	plugin.Notes
	early sync.Map
}

// Get implements plugin.Notes.
func (n *earlyNotes) Get(ctx context.Context, key notekey.Key) (string, error) {
	if text, found := n.early.Load(key); found {
		return text.(string), nil
	}
	return n.Notes.Get(ctx, key)
}

// Set implements plugin.Notes.
func (n *earlyNotes) Set(ctx context.Context, key notekey.Key, text string) error {
	err := n.Notes.Set(ctx, key, text)
	if errors.Is(err, state.ErrNotFound) {
		n.early.Store(key, text)
		return nil
	}
	n.early.Delete(key)
	return err
}

// StoreNotes stores what the plugins have noted while the job was planned. The job must have been recorded since.
func (p *Prepared) StoreNotes(ctx context.Context) error {
	notes := p.common.JobNotes.(*earlyNotes)
	for key, text := range notes.early.Range {
		if err := notes.Set(ctx, key.(notekey.Key), text.(string)); err != nil {
			return err
		}
	}
	return nil
}
