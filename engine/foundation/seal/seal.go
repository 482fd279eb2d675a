// Package seal encrypts the state of a job with masks, because a position in its source may be a value of a masked column.
//
// Start with Sealer. Its key is derived from the hash key, which outlasts rotations of the cluster key, so stored state is never
// encrypted again. State that cannot be opened must never be taken for missing or damaged: the job would repeat its rows.
package seal

import (
	"bytes"
	"context"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"sync"

	"golang.org/x/crypto/chacha20poly1305"

	"seikan/engine/foundation/retry"
)

// magic begins sealed data. The nonce and the XChaCha20-Poly1305 ciphertext follow. That cipher has no practical limit on the
// number of random nonces for one key.
const magic = "\x00sealed1"

const headerSize = len(magic) + chacha20poly1305.NonceSizeX

// ErrOtherKey is the permanent error for data that the key does not open.
var ErrOtherKey = retry.Permanent(errors.New("it is encrypted with the hash key of another installation, or with one that was deleted"))

// Sealer seals and opens state, and is safe for concurrent use. A nil Sealer has no key, and seals nothing.
type Sealer struct {
	key    func(context.Context) ([]byte, error)
	active bool

	mu   sync.Mutex
	aead cipher.AEAD
}

// New returns a sealer that calls key when it first needs it, or nil if key is nil. Unless it is active, it only opens.
func New(key func(context.Context) ([]byte, error), active bool) *Sealer {
	if key == nil {
		return nil
	}
	return &Sealer{key: key, active: active}
}

// Active reports whether Seal encrypts.
func (s *Sealer) Active() bool { return s != nil && s.active }

// Prepare gets the key of an active sealer. After that, Seal cannot fail.
func (s *Sealer) Prepare(ctx context.Context) error {
	if !s.Active() {
		return nil
	}
	_, err := s.cipher(ctx)
	return err
}

// Seal returns an encrypted copy of data. It returns data itself if that is empty or the sealer is not active.
func (s *Sealer) Seal(ctx context.Context, data []byte) ([]byte, error) {
	if !s.Active() || len(data) == 0 {
		return data, nil
	}
	aead, err := s.cipher(ctx)
	if err != nil {
		return nil, err
	}
	out := make([]byte, headerSize, headerSize+len(data)+aead.Overhead())
	nonce := out[copy(out, magic):]
	_, _ = rand.Read(nonce) // it never fails
	return aead.Seal(out, nonce, data, nil), nil
}

// Open returns what was given to Seal. It returns data that is not sealed unchanged.
func (s *Sealer) Open(ctx context.Context, data []byte) ([]byte, error) {
	if !bytes.HasPrefix(data, []byte(magic)) {
		return data, nil
	}
	if s == nil || len(data) < headerSize {
		return nil, ErrOtherKey
	}
	aead, err := s.cipher(ctx)
	if err != nil {
		return nil, err
	}
	plain, err := aead.Open(nil, data[len(magic):headerSize], data[headerSize:], nil)
	if err != nil {
		return nil, ErrOtherKey
	}
	return plain, nil
}

func (s *Sealer) cipher(ctx context.Context) (cipher.AEAD, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.aead != nil {
		return s.aead, nil
	}
	secret, err := s.key(ctx)
	if err != nil {
		return nil, err
	}
	// Not an HMAC with the secret as its key, which any job can compute with a mask.
	key, err := hkdf.Key(sha256.New, secret, nil, "seikan job state", chacha20poly1305.KeySize)
	if err != nil {
		return nil, err
	}
	s.aead, err = chacha20poly1305.NewX(key)
	return s.aead, err
}
