// Package hashkey keeps the secret with which the Mask transform hashes values. A cluster or a local state has one, which is
// sealed in its state store and so is part of its backups. Jobs with masks also seal their state with it; see engine/foundation/seal.
//
// Start with Store. The key must never be shown, and never be replaced: targets have its hashes in their keys.
package hashkey

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"seikan/db/state"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/job"
)

// name is that of the secret in the state store.
const name = "hash key"

// Store has the hash key of an installation.
type Store struct {
	Jobs   *state.Jobs
	Sealer func() (*job.Sealer, error)
	// Remedy says what to do if the sealer does not open the key.
	Remedy string
}

// ErrNone is the error of Existing if no job has hashed a value yet.
var ErrNone = retry.Permanent(errors.New("no job has hashed a column here, so there is no hash key; " +
	"use the cluster or the user that ran the job"))

// Key is plugin.Services.HashKey. Concurrent first calls get the same key.
func (s *Store) Key(ctx context.Context) ([]byte, error) {
	key, err := s.Existing(ctx)
	if !errors.Is(err, ErrNone) {
		return key, err
	}
	sealer, err := s.Sealer()
	if err != nil {
		return nil, err
	}
	if err := s.Jobs.SwapSecret(ctx, name, "", sealer.SealText(name, rand.Text()+rand.Text())); err != nil {
		return nil, err
	}
	return s.Existing(ctx)
}

// Existing is Key for callers that compare with hashes in a target, which a new key cannot match.
func (s *Store) Existing(ctx context.Context) ([]byte, error) {
	sealed, err := s.Jobs.Secret(ctx, name)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read the hash key: %w", err)
	case sealed == "":
		return nil, ErrNone
	}
	sealer, err := s.Sealer()
	if err != nil {
		return nil, err
	}
	key, err := sealer.OpenText(name, sealed)
	if err != nil {
		return nil, retry.Permanent(errors.New("the hash key is sealed with another key; " + s.Remedy))
	}
	return []byte(key), nil
}

// Forget deletes a hash key that cannot be opened, so that the next job makes another one. It refuses to delete any other.
func (s *Store) Forget(ctx context.Context) error {
	sealed, err := s.Jobs.Secret(ctx, name)
	if err != nil || sealed == "" {
		return err
	}
	sealer, err := s.Sealer()
	if err != nil {
		return err
	}
	if _, err := sealer.OpenText(name, sealed); err == nil {
		return errors.New("the hash key is readable and is kept, because targets have its hashes")
	}
	return s.Jobs.DeleteSecret(ctx, state.HashKeyDeleted, name, sealed)
}
