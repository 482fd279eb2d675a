// Package hashkey keeps the secret with which the Mask transform hashes values. A cluster or a local state has one, which is
// sealed in its state store and so is part of its backups.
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
	// Former returns the sealer of the cluster key before its replacement, or an error that says how to provide that key. It is
	// nil in local mode.
	Former func() (*job.Sealer, error)
}

// ErrNone is the error of Existing if no job has hashed a value yet.
var ErrNone = retry.Permanent(errors.New("no job has hashed a column here, so there is no hash key; " +
	"use the cluster or the user that ran the job"))

// Key is plugin.Job.HashKey. Concurrent first calls get the same key.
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
		return s.sealAgain(ctx, sealer, sealed)
	}
	return []byte(key), nil
}

// sealAgain opens the key with the former cluster key, and stores it sealed with the present one.
func (s *Store) sealAgain(ctx context.Context, present *job.Sealer, sealed string) ([]byte, error) {
	if s.Former == nil {
		const text = "the hash key is sealed with another key; restore connections.key in the state directory"
		return nil, retry.Permanent(errors.New(text))
	}
	former, err := s.Former()
	if err != nil {
		return nil, fmt.Errorf("the hash key is sealed with another cluster key: %w", err)
	}
	key, err := former.OpenText(name, sealed)
	if err != nil {
		return nil, errors.New("the hash key is sealed with neither the present nor the former cluster key")
	}
	return []byte(key), s.Jobs.SwapSecret(ctx, name, sealed, present.SealText(name, key))
}
