package checkpoint

import (
	"context"
	"errors"
	"fmt"

	"seikan/db/state"
	"seikan/storage"
)

// Presence says which objects of a pipeline's newest checkpoint are on the storage. It tells a storage that lost
// a file from one that never had any.
type Presence struct {
	Found   int
	Missing string // name of the first missing one, "" if all are there
}

// Present looks for the objects that a restore of the pipeline needs. A small checkpoint needs none.
func Present(ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string, pipeline int64) (p Presence, err error) {
	c, err := jobs.LatestCheckpoint(ctx, jobID, pipeline)
	if errors.Is(err, state.ErrNotFound) {
		return p, nil
	}
	if err != nil {
		return p, fmt.Errorf("find the newest checkpoint of job %s: %w", jobID, err)
	}
	if c.Manifest.Inline == nil {
		if err := p.check(ctx, blobs, c.Manifest.Name); err != nil || p.Missing != "" {
			return p, err
		}
	}
	m, err := manifestOfRow(ctx, blobs, c)
	if errors.Is(err, ErrDamaged) || errors.Is(err, ErrVersion) {
		return p, nil // it is there, which is all that is asked here
	}
	if err != nil {
		return p, err
	}
	for _, b := range m.StateBlobs() {
		if err := p.check(ctx, blobs, b.Name); err != nil {
			return p, err
		}
	}
	return p, nil
}

func (p *Presence) check(ctx context.Context, blobs storage.Store, name string) error {
	_, err := blobs.Stat(ctx, name)
	switch {
	case err == nil:
		p.Found++
	case !errors.Is(err, storage.ErrNotExist):
		return err
	case p.Missing == "":
		p.Missing = name
	}
	return nil
}
