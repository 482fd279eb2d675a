package node

import (
	"context"
	"fmt"
	"sync"
	"time"

	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/engine/foundation/clock"
	"seikan/storage"
	"seikan/storage/open"
)

// storages checks the storages for checkpoints and backups at startup, and cleans them up.
type storages struct {
	*cluster.Env
}

// At startup, an error that persists until someone changes the configuration stops the node: rejected
// credentials, a missing bucket, a host name that does not resolve, a folder that is not writable, a clock so
// wrong that signatures fail. A storage that is offline, busy, or full only causes a warning and is retried;
// checkpoints are delayed meanwhile, but rows keep flowing. "Connection refused" can mean either; it counts as
// offline, because a node that does not start while its storage restarts would be worse.

const (
	tryWithin = 10 * time.Second
	tryEvery  = 10 * time.Second

	clockLimit = time.Minute // clock difference between node and storage that is worth a warning
)

// OpenStorage opens a storage. If it is offline, it is opened on first use once it is back.
func OpenStorage(ctx context.Context, c config.Storage) (storage.Store, error) {
	settings, err := c.Settings()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, tryWithin)
	defer cancel()
	s, err := open.Open(ctx, settings)
	if err != nil && open.IsTransient(err) {
		return open.Lazy(settings), nil // Start checks it and logs a warning
	}
	return s, err
}

// OpenBackups opens the storage for backups. It creates a missing folder only on a host that has never been in
// a cluster. A cluster key without state means that this host may have lost its disk: then a missing mount must
// not look like a storage without backups, or the cluster would start from scratch.
func OpenBackups(ctx context.Context, cfg *config.Config) (storage.Store, error) {
	settings, err := cfg.MapStore.Storage.Settings()
	if err != nil {
		return nil, err
	}
	if settings.Kind == open.Local {
		if err := cluster.BackupsMissing(cfg, settings.Location); err != nil {
			return nil, err
		}
	}
	return OpenStorage(ctx, cfg.MapStore.Storage)
}

// namedStorage is a storage with its name in messages.
type namedStorage struct {
	what  string
	key   string // where it is configured
	store storage.Store
}

func (t *storages) places() []namedStorage {
	out := []namedStorage{{"the checkpoint storage", "seatunnel.engine.checkpoint.storage in seatunnel.yaml", t.Blobs}}
	if t.Backups != nil {
		out = append(out, namedStorage{"the backup storage", "map-store in hazelcast.yaml", t.Backups})
	}
	return out
}

// tryStorages writes, reads, and deletes a small object on each storage. It returns the storages that are
// offline, and an error if one needs a change of configuration.
func (t *storages) tryStorages(ctx context.Context) (down []namedStorage, err error) {
	all := t.places()
	for _, p := range all {
		storage.OnNotice(p.store, func(note string) { t.Log.Error(p.what+": "+note, "storage", p.store.String()) })
	}
	failures := make([]error, len(all))
	ahead := make([]time.Duration, len(all))
	var wg sync.WaitGroup
	for i, p := range all {
		wg.Go(func() { ahead[i], failures[i] = try(ctx, p.store) })
	}
	wg.Wait()
	for i, p := range all {
		switch err := failures[i]; {
		case err == nil && ahead[i].Abs() > clockLimit:
			t.Log.Warn("the clock of this machine differs from that of the storage; correct it: beyond 15 minutes, S3 and OSS reject every request, which must then be sent again", "storage", p.store.String(), "ahead", ahead[i].Round(time.Second))
		case err == nil:
		case open.IsTransient(err):
			t.Log.Warn(p.what+" is not available; retrying", "storage", p.store.String(), "error", err)
			down = append(down, p)
		default:
			return nil, fmt.Errorf("%s cannot be used: %w; see %s", p.what, err, p.key)
		}
	}
	return down, nil
}

func try(ctx context.Context, store storage.Store) (ahead time.Duration, err error) {
	ctx, cancel := context.WithTimeout(ctx, tryWithin)
	defer cancel()
	return open.Probe(ctx, store)
}

// tryAgain retries a storage that was offline at startup, and logs when it is available.
func (t *storages) tryAgain(ctx context.Context, p namedStorage) {
	logged := ""
	for clock.Sleep(ctx, tryEvery) == nil {
		_, err := try(ctx, p.store)
		switch {
		case err == nil:
			t.Log.Info(p.what+" is available again", "storage", p.store.String())
			return
		case ctx.Err() == nil && err.Error() != logged:
			logged = err.Error()
			t.Log.Warn(p.what+" is still not available", "storage", p.store.String(), "error", err, "see", p.key)
		}
	}
}
