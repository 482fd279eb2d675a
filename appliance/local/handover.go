package local

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"seikan/appliance/config"
	"seikan/storage"
	"seikan/storage/open"
)

// withSeaTunnelStorage is jobs.Service.WithSeaTunnelStorage. SeaTunnel uses the storage of seatunnel.yaml in local mode, too.
func withSeaTunnelStorage(ctx context.Context, use func(storage.Store) error) error {
	program, _ := os.Executable() // without it, only the environment and the usual directories lead to the configuration
	// Only the problems of the storage matter, and Settings has them.
	cfg, _ := config.Load(config.Options{Role: config.Hybrid, Executable: program})
	if cfg.Checkpoint.Storage.Kind == "" {
		return nil
	}
	const failed = "open the checkpoint storage of seatunnel.yaml, to look for a savepoint of SeaTunnel: %w"
	settings, err := cfg.Checkpoint.Storage.Settings()
	if err != nil {
		return fmt.Errorf(failed, err)
	}
	if settings.Kind == open.Local {
		if _, err := os.Stat(settings.Location); errors.Is(err, fs.ErrNotExist) { // Open would create it
			return nil
		}
	}
	store, err := open.Open(ctx, settings)
	if err != nil {
		return fmt.Errorf(failed, err)
	}
	defer func() { _ = store.Close() }() // nothing was written
	return use(store)
}
