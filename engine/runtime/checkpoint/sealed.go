package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"seikan/engine/foundation/seal"
	"seikan/engine/plugin"
)

func (p StateBlobs) seal(ctx context.Context, data []byte) ([]byte, error) {
	sealed, err := p.Sealer.Seal(ctx, data)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotStored, err)
	}
	return sealed, nil
}

func (p StateBlobs) open(ctx context.Context, data []byte) ([]byte, error) {
	plain, err := p.Sealer.Open(ctx, data)
	if errors.Is(err, seal.ErrOtherKey) {
		return nil, fmt.Errorf("%w; restore the backup that has this key, or start the job from the beginning", err)
	}
	return plain, err
}

// loadState is the inverse of saveState.
func (p StateBlobs) loadState(ctx context.Context, s *plugin.State, blob *StateBlob) (err error) {
	if err := loadStateBlob(ctx, p.Blobs, s, blob); err != nil {
		return err
	}
	s.Data, err = p.open(ctx, s.Data)
	return err
}

// convertSplits returns a copy of splits in which convert has replaced what may have values of rows: bounds and positions.
func convertSplits(
	ctx context.Context, splits []plugin.Split, convert func(context.Context, []byte) ([]byte, error),
) (out []plugin.Split, err error) {
	out = slices.Clone(splits)
	for i, s := range splits {
		if out[i].Data, err = convert(ctx, s.Data); err != nil {
			return nil, err
		}
		if out[i].At.Token, err = convert(ctx, s.At.Token); err != nil {
			return nil, err
		}
	}
	return out, nil
}
