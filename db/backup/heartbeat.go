package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

	"seikan/storage"
)

// The master of a running cluster regularly updates a small object next to its backups, the
// heartbeat. A node checks it before it restores the cluster from these backups: a node with a copy of
// the configuration would otherwise run the jobs twice and delete the staged data of the first run.
// Only changes of the object count; no clocks are compared.

const (
	aliveName  = "alive"
	aliveEvery = 2 * time.Second
	// watchFor is longer than it takes to replace a master that was killed.
	watchFor  = 6 * time.Second
	watchEach = 250 * time.Millisecond
	// maxNote limits how many bytes are read of the small objects next to the backups.
	maxNote = 2048
)

// ErrAlive: the cluster that these backups belong to is running.
var ErrAlive = errors.New("the cluster that these backups belong to is still running")

// Heartbeat is the content of the object that shows that a cluster is running.
type Heartbeat struct {
	Cluster string    `json:"cluster"`    // name
	ID      string    `json:"cluster_id"` // incarnation
	Node    string    `json:"node"`       // address of the master
	Time    time.Time `json:"time"`       // of the master's clock, so that each heartbeat differs
}

// Run writes heartbeats until ctx ends.
func (a Heartbeat) Run(ctx context.Context, store storage.Store, want Selector, log *slog.Logger) {
	next := time.NewTicker(aliveEvery)
	defer next.Stop()
	for failed := false; ctx.Err() == nil; {
		err := a.write(ctx, store, want)
		if err != nil && !failed && ctx.Err() == nil {
			log.Warn("cannot write the cluster's heartbeat to the backup storage: a node with a copy of this configuration could restore the backups while this cluster is running", "error", err)
		}
		failed = err != nil
		select {
		case <-ctx.Done():
		case <-next.C:
		}
	}
}

func (a Heartbeat) write(ctx context.Context, store storage.Store, want Selector) error {
	a.Time = time.Now().UTC()
	text, err := json.Marshal(a)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute) // in case the storage hangs
	defer cancel()
	_, err = store.Put(ctx, folder(want.folder())+aliveName, bytes.NewReader(text))
	return err
}

// EnsureAbandoned returns ErrAlive if the cluster that the selected backups belong to is running.
// It watches the heartbeat for some seconds. A cluster without one counts as stopped.
func EnsureAbandoned(ctx context.Context, store storage.Store, want Selector) error {
	name := folder(want.folder()) + aliveName
	var first []byte
	for began := time.Now(); ; {
		var now []byte
		err := repeatRead(ctx, func() (err error) {
			now, err = readNote(ctx, store, name)
			return err
		})
		switch {
		case errors.Is(err, storage.ErrNotExist):
			return nil
		case err != nil:
			return fmt.Errorf("check whether the cluster that the backups belong to is running: %w", err)
		case first == nil:
			first = now
		case !bytes.Equal(now, first):
			var a Heartbeat
			_ = json.Unmarshal(now, &a) // another version may have written it; the cluster is running anyway
			return fmt.Errorf("%w: %q (%s) with master %s updates %s/%s. Stop it first", ErrAlive, a.Cluster, a.ID, a.Node, store, name)
		case time.Since(began) > watchFor:
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(watchEach):
		}
	}
}

// readNote reads a small object.
func readNote(ctx context.Context, store storage.Store, name string) ([]byte, error) {
	r, err := store.Get(ctx, name, 0, maxNote)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(r)
	return text, errors.Join(err, r.Close())
}
