package servercmd

import (
	"context"
	"errors"
	"fmt"

	"seikan/appliance/config"
	"seikan/appliance/node"
	"seikan/storage"
)

// openBlobs opens the checkpoint storage and the backup storage, which is nil on nodes without backups.
func openBlobs(ctx context.Context, cfg *config.Config) (checkpoints, backups storage.Store, err error) {
	checkpoints, err = node.OpenStorage(ctx, cfg.Checkpoint.Storage)
	if err != nil {
		return nil, nil, fmt.Errorf("open the checkpoint storage %s: %w; check seatunnel.engine.checkpoint.storage in seatunnel.yaml", cfg.Checkpoint.Storage, err)
	}
	if !cfg.MapStore.Enabled || cfg.Role == config.Worker {
		return checkpoints, nil, nil
	}
	backups, err = node.OpenBackups(ctx, cfg)
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("open the backup storage %s: %w; check map-store in hazelcast.yaml", cfg.MapStore.Storage, err), checkpoints.Close())
	}
	return checkpoints, backups, nil
}
