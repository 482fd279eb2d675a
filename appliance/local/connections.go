package local

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/connection"
	"seikan/engine/manage/hashkey"
)

// Connections returns the service for this user's named connections.
func (l *State) Connections() *connection.Service {
	s := &connection.Service{Jobs: l.Jobs, Sealer: l.sealer}
	s.Everywhere = func(ctx context.Context, c state.Connection) ([]connection.Result, error) {
		result := s.Probe(ctx, c, nil)
		result.Node = "this machine"
		return []connection.Result{result}, nil
	}
	return s
}

// HashKey returns the store of this user's hash key.
func (l *State) HashKey() *hashkey.Store { return &hashkey.Store{Jobs: l.Jobs, Sealer: l.sealer} }

// sealer reads the key of the connections, and creates it the first time.
func (l *State) sealer() (*job.Sealer, error) {
	path := filepath.Join(l.dir, "connections.key")
	key, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		if err = createKey(path); err == nil || errors.Is(err, fs.ErrExist) {
			key, err = os.ReadFile(path)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read the key of the connections: %w", err)
	}
	return job.NewSealer(key)
}

// createKey links a complete file into place, so that concurrent processes agree on one key.
func createKey(path string) error {
	f, err := os.CreateTemp(filepath.Dir(path), ".key-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.WriteString(rand.Text() + rand.Text())
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Link(f.Name(), path)
}
